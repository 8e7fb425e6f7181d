/** The result of an incident: its measurements, what is left to do, and the way to its report. */
import { Fragment } from 'react';
import type { IncidentView } from '../../../../../electron/contract/incident-view.ts';
import { orderAttempts } from '../../../../../electron/contract/incident-summary.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { isServiceRecovered } from '../../../../../electron/contract/run/outcome.ts';
import {
  describeRotation,
  ROTATION_TEXTS,
  type SecretRotation,
} from '../../../../../electron/contract/secret-rotation.ts';
import { useNavigation } from '../../../app/navigation.ts';
import { useFocusOnMount } from '../../../app/Page.tsx';
import { routeToReport } from '../../../app/route-to-work.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { Card } from '../../../components/Card.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../../engine-context.ts';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { OpenActionItems } from '../../run/end/OpenActionItems.tsx';
import { OutcomeBanner } from '../../run/end/RunResult.tsx';
import { DnsRecords, KeptItems, PausedServices } from '../../run/rebuild/Handover.tsx';
import { ServicesLeftRunning } from '../../run/ServicesLeftRunning.tsx';
import type { IncidentDialog } from '../IncidentDialogs.tsx';
import type { IncidentRuns } from '../use-incident.ts';
import { useStartMember } from '../use-start-member.ts';
import { Figures } from './Figures.tsx';
import { judgeIncident, listResults } from './judge-incident.ts';
import { END } from './texts.ts';
import { RunComparison } from '../../comparison/RunComparison.tsx';
import { systemName } from '../../../wording.ts';
import './end.css';

interface IncidentEndProps {
  incident: IncidentView;
  runs: IncidentRuns;
  onDialog(dialog: IncidentDialog): void;
}

function Actions({ incident, onDialog }: IncidentEndProps) {
  const { go } = useNavigation();
  const { begin } = useStartMember(incident, onDialog);
  const { id, state, members } = incident;
  const only = members.length === 1 ? members[0]?.run?.id : undefined;
  const steps = only === undefined ? undefined : () => go({ screen: 'run', run: only });
  useShortcuts([steps !== undefined && { key: 'i', label: END.viewSteps, run: steps }]);
  const aborted = members.find((member) => member.state === 'ended');
  const closing = { screen: 'closing', id } as const;
  return (
    <>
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
          <PrimaryButton id={`close ${id}`} label={END.close} to={closing} />
        </>
      ) : (
        <>
          <Button tall to={closing}>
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

function Lines({ label, lines, tone }: { label: string; lines: readonly string[]; tone: 'amber' | 'grey' }) {
  if (lines.length === 0) return null;
  return (
    <Notice tone={tone}>
      <ul className="end-lines" tabIndex={0} aria-label={label}>
        {lines.map((line, index) => (
          <li key={index}>{line}</li>
        ))}
      </ul>
    </Notice>
  );
}

function SecretsToRotate({ rotation }: { rotation: SecretRotation }) {
  const lines = describeRotation(rotation);
  if (lines.length === 0) return null;
  return (
    <Card title={ROTATION_TEXTS.title} action={<span className="s13 t2">{ROTATION_TEXTS.intro}</span>}>
      <ul className="rotation">
        {lines.map((line) => (
          <li key={line}>{line}</li>
        ))}
        <li className="t3">{ROTATION_TEXTS.inData}</li>
      </ul>
    </Card>
  );
}

/** @param views The last run of each system. */
function Handovers({ views }: { views: readonly RunView[] }) {
  return views.map((view) => (
    <Fragment key={view.id}>
      {view.rebuild?.handover != null && (
        <PausedServices
          title={END.paused(view.system)}
          paused={view.rebuild.handover.paused}
          site={view.rebuild.site}
        />
      )}
      <KeptItems title={END.kept(view.system)} kept={view.rebuild?.handover?.kept} />
      <ServicesLeftRunning view={view} />
    </Fragment>
  ));
}

export function IncidentEnd(props: IncidentEndProps) {
  const { incident, runs } = props;
  const place = useFocusOnMount<HTMLElement>();
  const query = useQuery('incident.summary', { id: incident.id });
  useReloadOnHomeChange(query);
  const summary = query.result;
  const attempts = orderAttempts([...runs.values()].map(({ view }) => view));
  const systems = listResults(summary?.systems ?? [], attempts);
  const outcome = judgeIncident(incident, systems);
  const views = systems.flatMap(({ view }) => view ?? []);
  const moved = views.filter(({ rebuild }) => rebuild?.handover != null);
  const records = moved.flatMap(({ rebuild }) => rebuild?.handover?.dns ?? []);
  const dns = [...new Map(records.map((record) => [`${record.name} ${record.type}`, record])).values()];
  return (
    <main className="incident-end" ref={place} tabIndex={-1}>
      {summary !== null && (
        <OutcomeBanner outcome={outcome}>
          <Actions {...props} />
        </OutcomeBanner>
      )}
      <div className="end-body">
        <ErrorMessage error={query.error} />
        {summary !== null && (
          <>
            <Lines tone="amber" label={END.warnings} lines={outcome.warnings} />
            {systems.length > 0 && <Figures incident={incident} systems={systems} />}
            {views.map((view) => (
              <RunComparison key={view.id} view={view} name={views.length > 1 ? systemName(view.system) : undefined} />
            ))}
            <Lines tone="grey" label={END.saved} lines={summary.closing?.kept ?? []} />
            <div className="end-pair">
              {moved.length > 0 && <DnsRecords dns={dns} isPending={!moved.every(isServiceRecovered)} />}
              <OpenActionItems runs={attempts} />
              {summary.incident !== undefined && <SecretsToRotate rotation={summary.incident.rotation} />}
            </div>
            <Handovers views={views} />
          </>
        )}
      </div>
    </main>
  );
}
