/** Decides what the home screen offers first. */
import { DEMO_ID } from '../../../../electron/contract/demo.ts';
import type { HomeView } from '../../../../electron/contract/home.ts';
import type { Navigation } from '../../app/route.ts';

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
