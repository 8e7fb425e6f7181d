/** The form that closes an incident: service status, follow-up work, runbook updates and signature. */
import type { WorksAnswer } from '../../../../electron/contract/closing.ts';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import {
  describeKept,
  describeUnkept,
  type KeepOffer,
  listKeepOffers,
} from '../../../../electron/contract/keep-offers.ts';
import { type OutageSummary, summariseOutage } from '../../../../electron/contract/outage-summary.ts';
import { describeOutage } from '../../../../electron/contract/outage-words.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import { routeToReport } from '../../app/route-to-work.ts';
import type { ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import {
  CheckField,
  memberOf,
  PassphraseField,
  RadioField,
  TextField,
  usePassphrase,
} from '../../components/Fields.tsx';
import { firstMissing, useForm } from '../../components/FormDialog.tsx';
import { NameField, usePeopleNames } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { SummaryPagePreview } from './SummaryPagePreview.tsx';
import { type ClosingDraft, emptyClosingDraft, toClosingAnswers } from './closing-draft.ts';
import { OpenWorkFields } from './OpenWorkFields.tsx';
import { CLOSING } from './texts.ts';
import '../start/start.css';
import './closing.css';

interface Outage {
  incident: IncidentView;
  runs: readonly RunView[];
  summary: OutageSummary;
}

const systemsOf = ({ members }: IncidentView): string[] => [...new Set(members.map(({ system }) => system))];

export function ClosingScreen({ route: { id } }: ScreenProps<'closing'>) {
  const view = useQuery('incident.view', { id });
  const all = useQuery('incident.runs', { id });
  const summary = useQuery('incident.summary', { id });
  if (view.result === null || all.result === null || summary.result === null)
    return <LoadingPage texts={CLOSING} error={view.error ?? all.error ?? summary.error} />;
  const outage = { incident: view.result, runs: all.result.runs, summary: summary.result };
  const reload = (): void => {
    summary.reload();
    all.reload();
    view.reload();
  };
  return outage.incident.state === 'open' ? <ClosingForm {...outage} onClosed={reload} /> : <Closed {...outage} />;
}

function Closed({ incident, summary }: Outage) {
  return (
    <Page className="closing">
      <PageHead title={CLOSING.closed}>
        {incident.report_run !== undefined && (
          <PrimaryButton id={`closed ${incident.id}`} label={CLOSING.report} to={routeToReport(incident)} />
        )}
      </PageHead>
      <SummaryPagePreview page={describeOutage(summary)} />
    </Page>
  );
}

function OfferLabel({ words, cautions }: KeepOffer) {
  return (
    <>
      {words}
      {cautions.length > 0 && <span className="caution s13">{cautions.join(' ')}</span>}
    </>
  );
}

function ClosingForm({ incident, runs, summary, onClosed }: Outage & { onClosed(): void }) {
  const { client } = useEngine();
  const now = useNow();
  const { form, field, put } = useForm<ClosingDraft>(() => emptyClosingDraft(runs, summary.what));
  const passphrase = usePassphrase();
  const maySign = usePeopleNames().includes(form.by.trim());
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
    onClosed();
  });
  const missing = firstMissing(
    ...systems.map((system) => [system in form.works, CLOSING.needAnswer(system)] as const),
    [form.since.trim() === '' || answers.works_at !== null, CLOSING.needTime],
    [!isUnfinished || form.reason, FORM.needReason],
    [form.by, FORM.needName],
  );
  const kept = describeKept(offers.filter((offer) => form.keep.includes(offer.id)));
  const closing = {
    ...answers,
    kept,
    ...describeUnkept(offers, form.keep),
    by: form.by,
    at: new Date(now).toISOString(),
    unattended: false,
  };
  const answer = (system: string) => (said: WorksAnswer) => put({ works: { ...form.works, [system]: said } });
  return (
    <Page className="closing" mode={incident.mode}>
      <PageHead title={CLOSING.title} detail={CLOSING.detail} />
      <div className="two">
        <div className="stack">
          {systems.map((system) => (
            <RadioField
              key={system}
              inline
              legend={CLOSING.works(system)}
              options={CLOSING.answers}
              value={form.works[system] ?? ''}
              onChange={answer(system)}
            />
          ))}
          <div className="seen">
            <TextField label={CLOSING.note} {...field('note')} />
            <TextField {...CLOSING.since} {...field('since')} />
          </div>
          <TextField label={CLOSING.what} {...field('what')} />
          <OpenWorkFields owner={form.by} {...field('open')} />
          {offers.length > 0 && (
            <fieldset className="stack tight">
              <legend className="label">{CLOSING.keep}</legend>
              {offers.map((offer) => (
                <CheckField
                  key={offer.id}
                  label={<OfferLabel {...offer} />}
                  {...memberOf(form.keep, offer.id, field('keep').onChange)}
                />
              ))}
            </fieldset>
          )}
          {isUnfinished && <TextField label={CLOSING.unfinished} {...field('reason')} />}
          <div className="pair2">
            <NameField {...field('by')} />
            {maySign && <PassphraseField label={CLOSING.passphrase} {...passphrase.field} />}
          </div>
          <ErrorMessage error={close.error} />
          <div className="row wrap">
            <PrimaryButton
              id={`close ${incident.id}`}
              label={close.busy ? CLOSING.closing : CLOSING.submit(maySign && passphrase.isTyped)}
              missing={missing}
              busy={close.busy}
              onPress={close.run}
            />
            <Button look="quiet" to={{ screen: 'incident', id: incident.id }}>
              {CLOSING.later}
            </Button>
          </div>
        </div>
        {runs.length > 0 && (
          <SummaryPagePreview page={describeOutage(summariseOutage(runs, closing, summary.incident))} />
        )}
      </div>
    </Page>
  );
}
