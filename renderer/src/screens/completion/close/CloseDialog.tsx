/** The dialog that closes an incident: service status, follow-up work, runbook updates and signature. */
import { proposeStatuses } from '../../../../../electron/contract/incident-outcome.ts';
import type { IncidentView } from '../../../../../electron/contract/incident-view.ts';
import {
  describeKept,
  describeUnkept,
  type KeepOffer,
  listKeepOffers,
} from '../../../../../electron/contract/keep-offers.ts';
import { summariseIncident } from '../../../../../electron/contract/summarise-incident.ts';
import { type IncidentSummary, orderAttempts } from '../../../../../electron/contract/incident-summary.ts';
import { describeOutage } from '../../../../../electron/contract/outage-words.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { Button } from '../../../components/Buttons.tsx';
import { CheckField, memberOf, PassphraseField, TextField, usePassphrase } from '../../../components/Fields.tsx';
import { firstMissing, FormDialog, useForm } from '../../../components/FormDialog.tsx';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { NameField, usePeopleNames } from '../../../components/NameField.tsx';
import { FORM } from '../../../components/texts.ts';
import { useAction, useEngine, useQuery } from '../../../engine-context.ts';
import { useNow } from '../../../use-now.ts';
import { SummaryPagePreview } from './SummaryPagePreview.tsx';
import { type ClosingDraft, emptyClosingDraft, toClosingAnswers } from './closing-draft.ts';
import { StatusFields } from './StatusFields.tsx';
import { OpenWorkFields } from './OpenWorkFields.tsx';
import { CLOSING } from './texts.ts';
import '../../start/start.css';
import './closing.css';

interface CloseProps {
  incident: IncidentView;
  runs: readonly RunView[];
  onClose(): void;
}

const systemsOf = ({ members }: IncidentView): string[] => [...new Set(members.map(({ system }) => system))];

export function CloseDialog({ incident, runs, onClose }: CloseProps) {
  const { result, error } = useQuery('incident.summary', { id: incident.id });
  if (result !== null)
    return <ClosingForm incident={incident} runs={orderAttempts(runs)} summary={result} onClose={onClose} />;
  if (error === null) return null;
  return (
    <DialogBox title={CLOSING.title} error={error} actions={null} onClose={onClose}>
      {null}
    </DialogBox>
  );
}

/** A caution that an earlier offer has shown is not repeated. */
function OfferLabel({ offer, earlier }: { offer: KeepOffer; earlier: readonly KeepOffer[] }) {
  const cautions = offer.cautions.filter((caution) => !earlier.some((one) => one.cautions.includes(caution)));
  return (
    <>
      {offer.words}
      {cautions.length > 0 && <span className="caution s13">{cautions.join(' ')}</span>}
    </>
  );
}

function ClosingForm({ incident, runs, summary, onClose }: CloseProps & { summary: IncidentSummary }) {
  const { client } = useEngine();
  const now = useNow();
  const operator = incident.operator?.name ?? runs.at(-1)?.operator?.name ?? '';
  const { form, field } = useForm<ClosingDraft>(() => emptyClosingDraft(summary, operator));
  const passphrase = usePassphrase();
  const maySign = usePeopleNames().includes(form.by.trim());
  // The field also appears while a name is being typed, and must not take the focus then.
  const isSigner = form.by === operator;
  const systems = systemsOf(incident);
  const offers = listKeepOffers(runs);
  const answers = toClosingAnswers(form, now);
  const isUnfinished = runs.some(({ finished_at }) => finished_at === null);
  const close = useAction(async () => {
    const typed = passphrase.take();
    await client.call('incident.close', {
      id: incident.id,
      by: form.by.trim(),
      answers,
      keep: form.keep,
      ...(isUnfinished ? { reason: form.reason } : {}),
      ...(typed === '' ? {} : { passphrase: typed }),
    });
    onClose();
  });
  const missing = firstMissing(
    ...systems.map((system) => [system in form.works, CLOSING.needAnswer(system)] as const),
    [form.since.trim() === '' || answers.works_at !== null, CLOSING.needTime],
    [!isUnfinished || form.reason, FORM.needReason],
    [form.by, FORM.needName],
  );
  // The form opens complete, so one Enter too many must not close the incident without a signature.
  const isUnsigned = maySign && !passphrase.isTyped;
  const kept = describeKept(offers.filter((offer) => form.keep.includes(offer.id)));
  const closing = {
    ...answers,
    kept,
    ...describeUnkept(offers, form.keep),
    by: form.by,
    at: new Date(now).toISOString(),
    unattended: false,
  };
  const unsigned = isUnsigned && (
    <Button look="quiet" disabled={missing !== undefined || close.busy} onPress={close.run}>
      {CLOSING.submit(false)}
    </Button>
  );
  return (
    <FormDialog
      wide
      id={`sign ${incident.id}`}
      title={CLOSING.title}
      label={close.busy ? CLOSING.closing : CLOSING.submit(maySign)}
      missing={missing ?? (isUnsigned ? FORM.needPassphrase : undefined)}
      submit={close}
      more={unsigned}
      onClose={onClose}
    >
      <div className="closing">
        <div className="stack">
          <p className="t2">{CLOSING.detail}</p>
          <StatusFields members={incident.members} proposed={proposeStatuses(summary)} {...field('works')} />
          <div className="seen">
            <TextField label={CLOSING.note} {...field('note')} />
            <TextField {...CLOSING.since} {...field('since')} />
          </div>
          {summary.what === '' && <TextField label={CLOSING.what} {...field('what')} />}
          <OpenWorkFields owner={form.by} {...field('open')} />
          {offers.length > 0 && (
            <fieldset className="stack tight">
              <legend className="label">{CLOSING.keep}</legend>
              {offers.map((offer, index) => (
                <CheckField
                  key={offer.id}
                  label={<OfferLabel offer={offer} earlier={offers.slice(0, index)} />}
                  {...memberOf(form.keep, offer.id, field('keep').onChange)}
                />
              ))}
            </fieldset>
          )}
          {isUnfinished && <TextField label={CLOSING.unfinished} {...field('reason')} />}
          <div className="pair2 signing">
            <NameField {...field('by')} />
            {maySign && <PassphraseField label={CLOSING.passphrase} autoFocus={isSigner} {...passphrase.field} />}
          </div>
        </div>
        {runs.length > 0 && (
          <SummaryPagePreview page={describeOutage(summariseIncident(runs, closing, summary.incident))} />
        )}
      </div>
    </FormDialog>
  );
}
