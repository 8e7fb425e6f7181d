/** Loads the result of an incident for the completion screen, and adds the incident's actions. */
import { findNextItem } from '../../../../electron/contract/return-to-normal.ts';
import { judgeIncident } from '../../../../electron/contract/incident-outcome.ts';
import { orderAttempts } from '../../../../electron/contract/incident-summary.ts';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { useFocusOnMount } from '../../app/Page.tsx';
import { routeToReport } from '../../app/route-to-work.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import type { IncidentDialog } from '../incident/IncidentDialogs.tsx';
import { soleRunOf } from '../incident/members.ts';
import type { IncidentRuns } from '../incident/use-incident.ts';
import { useStartMember } from '../incident/use-start-member.ts';
import { RunPanes } from '../run/RunPanes.tsx';
import { useRunControls } from '../run/use-run-controls.ts';
import { type Received, useRun } from '../run/use-run.ts';
import { Completion, OutcomeBanner, type Result } from './Completion.tsx';
import { ReviewButtons, SiteButton } from './RunCompletion.tsx';
import { END } from './texts.ts';

interface IncidentCompletionProps {
  incident: IncidentView;
  runs: IncidentRuns;
  /** True while a dialog of the incident is open. */
  isCovered: boolean;
  onDialog(dialog: IncidentDialog): void;
}

function Actions({ incident, runs, onDialog, result }: IncidentCompletionProps & { result: Result }) {
  const { begin } = useStartMember(incident, onDialog);
  const { id, state, members } = incident;
  const aborted = members.find((member) => member.state === 'ended');
  const close = (): void => onDialog({ kind: 'close' });
  // A system that was rehearsed with its dependencies is the only one that no other waits for.
  const leaves = members.filter(({ runbook }) => !members.some(({ after }) => after.includes(runbook)));
  const subject = leaves.length === 1 ? runs.get(leaves[0]?.run?.id ?? '') : undefined;
  return (
    <>
      {subject !== undefined && <SiteButton view={subject.view} />}
      {result.next !== undefined ? (
        <>
          <Button tall to={routeToReport(incident)}>
            {END.report}
          </Button>
          {state !== 'closed' && (
            <Button tall onPress={close}>
              {END.close}
            </Button>
          )}
        </>
      ) : state === 'closed' ? (
        incident.report_run !== undefined && (
          <PrimaryButton id={`report ${id}`} label={END.report} to={routeToReport(incident)} />
        )
      ) : aborted === undefined ? (
        <>
          <Button tall to={routeToReport(incident)}>
            {END.report}
          </Button>
          <PrimaryButton id={`close ${id}`} label={END.close} onPress={close} />
        </>
      ) : (
        <>
          <Button tall onPress={close}>
            {END.close}
          </Button>
          <PrimaryButton
            id={`again ${aborted.runbook}`}
            label={END.startAgain(members.length === 1 ? null : aborted.system)}
            onPress={() => begin(aborted)}
          />
        </>
      )}
    </>
  );
}

/** The result of a single system has its steps beside it, like that of a run without an incident. */
function WithSteps({ known, result, ...props }: IncidentCompletionProps & { known: Received; result: Result }) {
  const run = useRun(known.view.id, known);
  const controls = useRunControls(run, run.view ?? known.view);
  return (
    <>
      <OutcomeBanner outcome={result.outcome}>
        <ReviewButtons controls={controls} />
        <Actions {...props} result={result} />
      </OutcomeBanner>
      <RunPanes controls={controls} result={result} isCovered={props.isCovered} hasActions={false} />
    </>
  );
}

export function IncidentCompletion(props: IncidentCompletionProps) {
  const { incident, runs } = props;
  const place = useFocusOnMount<HTMLElement>();
  const query = useQuery('incident.summary', { id: incident.id });
  const list = useQuery('normal.view', { incident: incident.id });
  useReloadOnHomeChange(query);
  useReloadOnHomeChange(list);
  const summary = query.result;
  const attempts = orderAttempts([...runs.values()].map(({ view }) => view));
  const normal = list.result?.normal ?? null;
  // A system that is still down comes before the return to normal.
  const next = incident.members.some(({ state }) => state === 'ended') ? undefined : findNextItem(normal);
  const isLoaded = list.result !== null || list.error !== null;
  const result =
    summary === null || !isLoaded ? null : { summary, outcome: judgeIncident(summary), attempts, normal, next };
  const error = query.error ?? list.error;
  const only = runs.get(soleRunOf(incident) ?? '');
  if (result !== null && error === null && only?.view.finished_at != null)
    return <WithSteps key={only.view.id} {...props} known={only} result={result} />;
  return (
    <main className="incident-end" ref={place} tabIndex={-1}>
      <ErrorMessage error={error} />
      {result !== null && (
        <>
          <OutcomeBanner outcome={result.outcome}>
            <Actions {...props} result={result} />
          </OutcomeBanner>
          <Completion {...result} />
        </>
      )}
    </main>
  );
}
