/** The dialog that closes an incident: service status, follow-up work, runbook updates and signature. */
import { proposeStatuses } from '../../../../../electron/contract/incident-outcome.ts';
import {
  findImpossibleDataTime,
  findImpossibleRecoveryTime,
} from '../../../../../electron/contract/impossible-times.ts';
import type { IncidentView } from '../../../../../electron/contract/incident-view.ts';
import {
  describeKept,
  describeUnkept,
  type KeepOffer,
  listKeepOffers,
} from '../../../../../electron/contract/keep-offers.ts';
import { summariseIncident } from '../../../../../electron/contract/summarise-incident.ts';
import { type IncidentSummary, orderAttempts } from '../../../../../electron/contract/incident-summary.ts';
import {
  describeIncidentPage,
  type IncidentFigure,
  type IncidentPage,
} from '../../../../../electron/contract/incident-page.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { acceptsDataTime, withStatedLoss } from '../../../../../electron/contract/run/stated-loss.ts';
import { Button } from '../../../components/Buttons.tsx';
import { CheckField, memberOf, PassphraseField, TextField, usePassphrase } from '../../../components/Fields.tsx';
import { firstMissing, FormDialog, useForm } from '../../../components/FormDialog.tsx';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { NameField, usePeopleNames } from '../../../components/NameField.tsx';
import { FORM } from '../../../components/texts.ts';
import { useAction, useEngine, useQuery } from '../../../engine-context.ts';
import { useNow } from '../../../use-now.ts';
import type { ClosingAnswers, OpenWork } from '../../../../../electron/contract/closing.ts';
import { readTimeField } from '../../../components/time-field.ts';
import { Flag } from '../../../components/StatusLabels.tsx';
import { Table } from '../../../components/Table.tsx';
import { TONES } from '../texts.ts';
import { StatusFields } from './StatusFields.tsx';
import { CLOSING, OPEN_WORK } from './texts.ts';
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

const MAX_COUNT = 12;

/** Inputs for the follow-up work of an incident. Each row becomes an action item. */
function OpenWorkFields({
  owner,
  value,
  onChange,
}: {
  owner: string;
  value: OpenWork[];
  onChange(value: OpenWork[]): void;
}) {
  return (
    <fieldset className="stack tight">
      <legend className="label">{OPEN_WORK.title}</legend>
      {value.map((work, index) => {
        const put = (part: Partial<OpenWork>): void => onChange(value.with(index, { ...work, ...part }));
        return (
          <div key={index} className="seen">
            <TextField
              label={OPEN_WORK.what(index + 1)}
              autoFocus
              value={work.title}
              onChange={(title) => put({ title })}
            />
            <NameField label={OPEN_WORK.owner} value={work.owner} onChange={(name) => put({ owner: name })} />
          </div>
        );
      })}
      {value.length < MAX_COUNT && (
        <div className="row">
          <Button onPress={() => onChange([...value, OPEN_WORK.blank(owner)])}>{OPEN_WORK.add}</Button>
        </div>
      )}
    </fieldset>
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
  const since = readTimeField(form.since, now);
  const answers = toClosingAnswers(form, since.at);
  const dataAsOf = readTimeField(form.dataAsOf, now);
  const problems = {
    since: since.notes.problem ?? findImpossibleRecoveryTime(answers, summary.since, runs),
    dataAsOf: dataAsOf.notes.problem ?? findImpossibleDataTime(dataAsOf.at, summary.since),
  };
  const stated = dataAsOf.at === null || problems.dataAsOf !== null ? null : { as_of: dataAsOf.at, by: form.by };
  const isUnfinished = runs.some(({ finished_at }) => finished_at === null);
  const close = useAction(async () => {
    const typed = passphrase.take();
    await client.call('incident.close', {
      id: incident.id,
      by: form.by.trim(),
      answers,
      keep: form.keep,
      ...(stated === null ? {} : { data_as_of: stated.as_of }),
      ...(isUnfinished ? { reason: form.reason } : {}),
      ...(typed === '' ? {} : { passphrase: typed }),
    });
    onClose();
  });
  const missing = firstMissing(
    ...systems.map((system) => [system in form.works, CLOSING.needAnswer(system)] as const),
    [(problems.since ?? problems.dataAsOf) === null, CLOSING.needTime],
    [!isUnfinished || form.reason, FORM.needReason],
    [form.by, FORM.needName],
  );
  // The form opens complete, so one Enter too many must not close the incident without a signature.
  const isUnsigned = maySign && !passphrase.isTyped;
  const kept = describeKept(offers.filter((offer) => form.keep.includes(offer.id)));
  const closing = {
    ...answers,
    ...(problems.since !== null && { works_at: null }),
    kept,
    ...describeUnkept(offers, form.keep),
    by: form.by,
    at: new Date(now).toISOString(),
    unattended: false,
  };
  const previewed = runs.map((run) =>
    stated !== null && acceptsDataTime(run) ? { ...run, rpo: withStatedLoss(run.rpo, summary.since, stated) } : run,
  );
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
            <TextField {...CLOSING.since} {...field('since')} {...since.notes} problem={problems.since} />
          </div>
          {runs.some(acceptsDataTime) && (
            <TextField {...CLOSING.dataAsOf} {...field('dataAsOf')} {...dataAsOf.notes} problem={problems.dataAsOf} />
          )}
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
          <SummaryPagePreview page={describeIncidentPage(summariseIncident(previewed, closing, summary.incident))} />
        )}
      </div>
    </FormDialog>
  );
}

// Form state for closing an incident.

interface ClosingDraft extends Pick<ClosingAnswers, 'works' | 'note' | 'what' | 'open'> {
  since: string;
  dataAsOf: string;
  /** IDs of the suggested changes to save to the runbook. */
  keep: string[];
  /** Reason for closing the incident while a run is unfinished. */
  reason: string;
  by: string;
}

function emptyClosingDraft(summary: IncidentSummary, by: string): ClosingDraft {
  return {
    works: proposeStatuses(summary),
    note: '',
    since: '',
    dataAsOf: '',
    what: summary.what,
    open: [],
    keep: [],
    reason: '',
    by,
  };
}

function toClosingAnswers(
  { works, note, what, open }: ClosingDraft,
  works_at: string | null,
): Omit<ClosingAnswers, 'kept'> {
  return {
    works,
    works_at,
    note: note.trim(),
    what: what.trim(),
    open: open.filter(({ title }) => title.trim() !== ''),
  };
}

function Judgement({ met, judgement }: IncidentFigure) {
  return <Flag tone={met === null ? 'grey' : met ? 'green' : 'red'}>{judgement}</Flag>;
}

/** Live preview of the report's first page, based on the current form values. */
function SummaryPagePreview({ page }: { page: IncidentPage }) {
  const { headline, outcome, warnings, figures, systems, sections } = page;
  return (
    <aside className="card boss-page" aria-label={CLOSING.page}>
      <p className="label">{CLOSING.page}</p>
      <h2>{headline}</h2>
      {outcome !== null && <Flag tone={TONES[outcome.result]}>{outcome.title}</Flag>}
      {warnings.map((text, index) => (
        <p key={index}>{text}</p>
      ))}
      <div className="figures">
        {figures.map((figure) => (
          <div key={figure.label}>
            <div className="s12 t2">{figure.label}</div>
            <div className="figure">{figure.value}</div>
            <Judgement {...figure} />
          </div>
        ))}
      </div>
      {systems.length > 0 && (
        <Table columns={CLOSING.columns}>
          {systems.map(({ name, status, downtime, loss }) => (
            <tr key={name}>
              <td>
                <div className="med">{name}</div>
                <div className="s12 t2">{status}</div>
              </td>
              {[downtime, loss].map((figure) => (
                <td key={figure.label}>
                  <div>{figure.value}</div>
                  <Judgement {...figure} />
                </td>
              ))}
            </tr>
          ))}
        </Table>
      )}
      {sections.map(({ title, paragraphs }) => (
        <section key={title}>
          <h3>{title}</h3>
          {paragraphs.map((text, index) => (
            <p key={index}>{text}</p>
          ))}
        </section>
      ))}
    </aside>
  );
}
