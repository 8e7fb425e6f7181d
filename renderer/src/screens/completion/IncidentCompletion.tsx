/** Loads the result of an incident for the completion screen, and adds the incident's actions. */
import { judgeIncident } from '../../../../electron/contract/incident-outcome.ts';
import { orderAttempts } from '../../../../electron/contract/incident-summary.ts';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { useNavigation } from '../../app/navigation.ts';
import { useFocusOnMount } from '../../app/Page.tsx';
import { routeToReport } from '../../app/route-to-work.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import type { IncidentDialog } from '../incident/IncidentDialogs.tsx';
import type { IncidentRuns } from '../incident/use-incident.ts';
import { useStartMember } from '../incident/use-start-member.ts';
import { Completion, OutcomeBanner } from './Completion.tsx';
import { SiteButton } from './RunCompletion.tsx';
import { END } from './texts.ts';

interface IncidentCompletionProps {
  incident: IncidentView;
  runs: IncidentRuns;
  onDialog(dialog: IncidentDialog): void;
}

function Actions({ incident, runs, onDialog }: IncidentCompletionProps) {
  const { go } = useNavigation();
  const { begin } = useStartMember(incident, onDialog);
  const { id, state, members } = incident;
  const only = members.length === 1 ? members[0]?.run?.id : undefined;
  const steps = only === undefined ? undefined : () => go({ screen: 'run', run: only });
  useShortcuts([steps !== undefined && { key: 'i', label: END.viewSteps, run: steps }]);
  const aborted = members.find((member) => member.state === 'ended');
  const close = (): void => onDialog({ kind: 'close' });
  // A system that was rehearsed with its dependencies is the only one that no other waits for.
  const leaves = members.filter(({ runbook }) => !members.some(({ after }) => after.includes(runbook)));
  const subject = leaves.length === 1 ? runs.get(leaves[0]?.run?.id ?? '') : undefined;
  return (
    <>
      {subject !== undefined && <SiteButton view={subject.view} />}
      {steps !== undefined && (
        <Button tall letter="I" onPress={steps}>
          {END.viewSteps}
        </Button>
      )}
      {state === 'closed' ? (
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

export function IncidentCompletion(props: IncidentCompletionProps) {
  const { incident, runs } = props;
  const place = useFocusOnMount<HTMLElement>();
  const query = useQuery('incident.summary', { id: incident.id });
  const list = useQuery('normal.view', { incident: incident.id });
  useReloadOnHomeChange(query);
  useReloadOnHomeChange(list);
  const summary = query.result;
  const outcome = summary && judgeIncident(summary);
  const attempts = orderAttempts([...runs.values()].map(({ view }) => view));
  return (
    <main className="incident-end" ref={place} tabIndex={-1}>
      <ErrorMessage error={query.error ?? list.error} />
      {summary !== null && outcome !== null && (
        <>
          <OutcomeBanner outcome={outcome}>
            <Actions {...props} />
          </OutcomeBanner>
          <Completion summary={summary} outcome={outcome} attempts={attempts} normal={list.result?.normal ?? null} />
        </>
      )}
    </main>
  );
}
