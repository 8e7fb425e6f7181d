/** The run screen: the current step, the RTO and RPO clocks, and the operator's next action. */
import { Layers } from 'lucide-react';
import { hasEnded } from '../../../../electron/contract/incident-view.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { BarLink } from '../../app/TopBar.tsx';
import { useWindowLayout } from '../../app/use-window-layout.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { IncidentScreen } from '../incident/IncidentScreen.tsx';
import { soleRunOf } from '../incident/members.ts';
import { TabletopScreen } from '../tabletop/TabletopScreen.tsx';
import { ResumeRunDialog } from './dialogs/ResumeDialog.tsx';
import { OutcomeBanner } from '../completion/Completion.tsx';
import { RunActions } from '../completion/RunCompletion.tsx';
import { RunBar } from './RunBar.tsx';
import { RunClocksPanel } from './RunClocksPanel.tsx';
import { RunPanes, RunReminders } from './RunPanes.tsx';
import { RUN } from './texts.ts';
import { useRunControls } from './use-run-controls.ts';
import { type RunSession, useRun } from './use-run.ts';
import './run.css';

export function RunScreen({ route: { run: id }, ...screen }: ScreenProps<'run'>) {
  const run = useRun(id);
  const { view, onResumed } = run;
  const ofEnded = view?.finished_at == null ? undefined : view.incident;
  const { result: incident, error } = useQuery('incident.view', ofEnded === undefined ? null : { id: ofEnded.id });
  // The last run of a single system and its incident have one result.
  if (incident !== null && hasEnded(incident) && soleRunOf(incident) === id && view?.exercise === undefined)
    return <IncidentScreen {...screen} route={{ id: incident.id }} />;
  const isLoading = ofEnded !== undefined && incident === null && error === null;
  if (view !== null && !isLoading) {
    return (
      <>
        {view.exercise !== undefined && view.state !== 'interrupted' && view.abort_only !== true ? (
          <TabletopScreen run={run} view={view} exercise={view.exercise} />
        ) : (
          <OpenRun run={run} view={view} />
        )}
        {onResumed !== null && <ResumeRunDialog run={run} view={view} onClose={onResumed} />}
      </>
    );
  }
  return (
    <Page>
      <PageHead title={RUN.title} detail={run.error === null ? RUN.loading : undefined}>
        {/* While the run is loading, an Enter is meant for its step, and must not leave the screen. */}
        {run.error === null ? (
          <Button to={{ screen: 'home' }}>{RUN.home}</Button>
        ) : (
          <PrimaryButton id="home" label={RUN.home} to={{ screen: 'home' }} />
        )}
      </PageHead>
      <ErrorMessage error={run.error} />
    </Page>
  );
}

function OpenRun({ run, view }: { run: RunSession; view: RunView }) {
  useWindowLayout('run', view.mode);
  const { go } = useNavigation();
  const controls = useRunControls(run, view);
  const { outcome } = controls;
  const { incident } = view;
  useShortcuts([
    incident !== undefined && {
      key: 'i',
      label: RUN.backToIncident,
      run: () => go({ screen: 'incident', id: incident.id }),
    },
  ]);
  return (
    <>
      <RunBar mode={view.mode} title={view.title} view={view}>
        {incident !== undefined && (
          <BarLink to={{ screen: 'incident', id: incident.id }} icon={Layers}>
            {RUN.incident}
          </BarLink>
        )}
      </RunBar>
      {outcome === null ? (
        <RunClocksPanel view={view} received={run.received}>
          <RunReminders controls={controls} />
        </RunClocksPanel>
      ) : (
        <OutcomeBanner outcome={outcome}>
          <RunActions controls={controls} />
        </OutcomeBanner>
      )}
      <RunPanes controls={controls} hasActions={outcome === null} />
    </>
  );
}
