/** Home: would each of one's own systems recover today, and what is owed. */
import type { ScreenProps } from '../../app/route.ts';
import { Zap } from 'lucide-react';
import { useDeferredValue } from 'react';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { ActivityLine } from '../prove/ActivityLine.tsx';
import { useBroughtBackups } from '../prove/use-brought-backups.ts';
import { FirstStart } from './FirstStart.tsx';
import { FirstSteps } from './FirstSteps.tsx';
import { OpenIncidents } from './OpenIncidents.tsx';
import { OpenRuns } from './OpenRuns.tsx';
import { HomeSummaries } from './Summaries.tsx';
import { Systems } from './Systems.tsx';
import './home.css';
import { mostUrgentWork, type HomeView } from '../../../../electron/contract/home.ts';
import { Examples } from './Examples.tsx';
import { listFirstSteps, nextFirstStep, type FirstStep } from './first-steps.ts';
import { HOME, SYSTEMS } from './texts.ts';

function Head({ view, next }: { view: HomeView; next: FirstStep | undefined }) {
  const navigation = useNavigation();
  const urgent = mostUrgentWork(view.incidents?.[0], view.open_runs[0]);
  const recover = (): void => navigation.start({ runbook: null, mode: 'live' });
  return (
    <PageHead title={escapeInvisible(view.headline)} detail={escapeInvisible(view.detail)}>
      {urgent === null && next === undefined ? (
        <PrimaryButton
          id="start"
          label={HOME.start}
          icon={<Zap size={16} strokeWidth={1.75} aria-hidden="true" />}
          onPress={recover}
        />
      ) : (
        <Button onPress={recover}>{HOME.start}</Button>
      )}
      {next?.action != null && (
        <PrimaryButton id={`first ${next.id}`} label={next.action.label} onPress={() => next.action?.run(navigation)} />
      )}
      {urgent !== null && 'incident' in urgent && (
        <PrimaryButton
          id={`incident ${urgent.incident.id}`}
          label={HOME.backToIncident}
          to={{ screen: 'incident', id: urgent.incident.id }}
        />
      )}
      {urgent !== null && 'run' in urgent && (
        <PrimaryButton id={`open ${urgent.run.id}`} label={HOME.backToRun} to={{ screen: 'run', run: urgent.run.id }} />
      )}
    </PageHead>
  );
}

/** Open runs that no open incident on this page tells of. */
function runsOutsideIncidents({ open_runs, incidents = [] }: HomeView): HomeView['open_runs'] {
  return open_runs.filter(({ incident }) => !incidents.some(({ id }) => id === incident?.id));
}

export function HomeScreen({ home: view }: ScreenProps<'home'>) {
  const below = useDeferredValue(true, false); // the head, with what to press, stands a moment sooner
  const { client } = useEngine();
  const { go } = useNavigation();
  const openDropped = useAction(async (paths: string[]) => {
    const isRunbook = await client.call('prove.is-runbook', { path: paths[0] ?? '' });
    go(isRunbook ? { screen: 'runbooks', add: paths } : { screen: 'prove', at: paths });
  });
  useBroughtBackups((paths) => void openDropped.run(paths));
  if (view === null)
    return (
      <Page>
        <PageHead {...HOME.loading} />
      </Page>
    );
  const { systems, incidents = [], examples } = view;
  const steps = listFirstSteps(view);
  const next = incidents.length + view.open_runs.length > 0 ? undefined : nextFirstStep(steps, systems.length > 0);
  const isFirstStart = next !== undefined && view.setup.people.length === 0 && !steps.some(({ isDone }) => isDone);
  return (
    <Page>
      <Head view={view} next={next} />
      <OpenIncidents incidents={incidents} />
      {runsOutsideIncidents(view).length > 0 && <OpenRuns runs={runsOutsideIncidents(view)} />}
      {below && <ActivityLine />}
      {isFirstStart && <FirstStart steps={steps} />}
      {!isFirstStart && steps.some(({ isDone }) => !isDone) && <FirstSteps steps={steps} next={next} />}
      {below && systems.length > 0 && <Systems label={SYSTEMS.label} systems={systems} />}
      {below && examples.names.length > 0 && <Examples examples={examples} />}
      {below && systems.length + view.drills.length + view.findings.length > 0 && <HomeSummaries view={view} />}
    </Page>
  );
}
