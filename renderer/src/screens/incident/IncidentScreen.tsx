/** The one screen of an incident: the running recovery of all its systems, and then its result. */
import { describeOperator } from '../../../../electron/contract/run/operator.ts';
import { useState } from 'react';
import { hasEnded, type IncidentView } from '../../../../electron/contract/incident-view.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { useNavigation } from '../../app/navigation.ts';
import { LoadingPage } from '../../app/Page.tsx';
import { routeToReport } from '../../app/route-to-work.ts';
import type { ScreenProps } from '../../app/route.ts';
import { useWindowLayout } from '../../app/use-window-layout.ts';
import { MoreMenu } from '../../components/MoreMenu.tsx';
import { RunBar } from '../run/RunBar.tsx';
import { IncidentCompletion } from '../completion/IncidentCompletion.tsx';
import { type IncidentDialog, IncidentDialogs, operatorOf } from './IncidentDialogs.tsx';
import { RunningIncident } from './RunningIncident.tsx';
import { INCIDENT, LOADING } from './texts.ts';
import { type IncidentRuns, useIncident } from './use-incident.ts';
import '../run/run.css';
import '../start/start.css';
import './incident.css';

export function IncidentScreen({ route: { id, member }, home }: ScreenProps<'incident'>) {
  const { incident, runs, error, reload } = useIncident(id);
  if (incident === null) return <LoadingPage texts={LOADING} error={error} />;
  const others = home?.incidents?.filter((one) => one.id !== incident.id) ?? [];
  return <Incident incident={incident} runs={runs} first={member} others={others} reload={reload} />;
}

interface IncidentProps {
  incident: IncidentView;
  runs: IncidentRuns;
  first: string | undefined;
  others: readonly IncidentView[];
  reload(): void;
}

function Incident({ incident, runs, first, others, reload }: IncidentProps) {
  useWindowLayout('run', incident.mode);
  const { go, start } = useNavigation();
  const [dialog, setDialog] = useState<IncidentDialog | null>(null);
  const { mode } = incident;
  const isOpen = incident.state === 'open';
  const isEnded = hasEnded(incident);
  const operator = operatorOf(incident, runs);
  const items = [
    isOpen && { id: 'add', label: INCIDENT.addSystems, run: () => start({ runbook: null, mode }) },
    !isEnded &&
      operator !== null && { id: 'hand', label: INCIDENT.handOver, run: () => setDialog({ kind: 'handover' }) },
    isOpen && { id: 'services', label: INCIDENT.services, run: () => go({ screen: 'services' }) },
    incident.report_run !== undefined && {
      id: 'report',
      label: INCIDENT.report,
      run: () => go(routeToReport(incident)),
    },
    isOpen && { id: 'close', label: INCIDENT.close, run: () => setDialog({ kind: 'close' }) },
    ...others.map((other) => ({
      id: other.id,
      label: INCIDENT.other(other.title),
      run: () => go({ screen: 'incident', id: other.id }),
    })),
  ];
  const bar = (view?: RunView) => (
    <RunBar
      mode={mode}
      title={INCIDENT.title(incident)}
      detail={INCIDENT.detail(incident, operator == null ? undefined : describeOperator(operator))}
      view={view}
    >
      <MoreMenu below label={INCIDENT.menu} items={items} />
    </RunBar>
  );
  const shared = { incident, runs, reload, isCovered: dialog !== null, onDialog: setDialog };
  return (
    <>
      {isEnded ? (
        <>
          {bar()}
          <IncidentCompletion key={incident.state} {...shared} />
        </>
      ) : (
        <RunningIncident {...shared} first={first} bar={bar} />
      )}
      {dialog !== null && (
        <IncidentDialogs
          incident={incident}
          runs={runs}
          dialog={dialog}
          onClose={() => {
            setDialog(null);
            reload();
          }}
        />
      )}
    </>
  );
}
