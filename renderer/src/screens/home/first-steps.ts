/** Decides what the home screen offers first. */
import { DEMO_ID } from '../../../../electron/contract/demo.ts';
import type { HomeView } from '../../../../electron/contract/home.ts';
import type { Navigation } from '../../app/route.ts';
import { Use } from '../../../../electron/contract/uses.ts';

export function startPractice({ start }: Navigation): void {
  start({ runbook: DEMO_ID, mode: 'rehearsal' });
}

export function startDemo(navigation: Navigation, demo: HomeView['demo'] | undefined): void {
  if (demo?.is_supported === false) startPractice(navigation);
  else navigation.go({ screen: 'shop-demo', again: true });
}

/** The first-launch page stays until the user has a system. It never hides an incident or a live recovery. */
export function isFirstLaunch({ systems, missing_paths = [], incidents = [], open_runs: runs }: HomeView): boolean {
  return (
    systems.length + missing_paths.length === 0 && incidents.length === 0 && runs.every(({ mode }) => mode !== 'live')
  );
}

/** Returns undefined while the first-launch page leads with the demo, which is until that has run or a use is started. */
export function findLeadingUse({
  demo,
  unstarted_uses: uses,
}: Pick<HomeView, 'demo' | 'unstarted_uses'>): Use | undefined {
  return demo.run === null && uses.length === Use.options.length ? undefined : uses[0];
}

/** The list of systems proposes a second use, but no third, and none while something is more urgent. */
export function findNextUse({
  unstarted_uses: uses,
  systems,
  incidents = [],
  open_runs: runs,
}: Pick<HomeView, 'unstarted_uses' | 'systems' | 'incidents' | 'open_runs'>): Use | undefined {
  const isUrgent = systems.some(
    ({ verdict, ransomware }) => verdict === 'down' || verdict === 'not-ready' || ransomware !== undefined,
  );
  const isBusy = incidents.length + runs.length > 0;
  return uses.length === Use.options.length - 1 && !isUrgent && !isBusy ? uses[0] : undefined;
}
