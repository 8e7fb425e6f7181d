/** Maps each screen to its component and sidebar entry. */
import type { ComponentType } from 'react';
import { HomeScreen } from '../screens/home/HomeScreen.tsx';
import type { EntryName } from './entries.ts';
import { lazyScreen } from './lazy-screen.ts';
import type { Route, ScreenName, ScreenProps } from './route.ts';

interface Screen<S extends ScreenName> {
  component: ComponentType<ScreenProps<S>>;
  /** Null for a full-window screen without a sidebar. */
  entry: EntryName | null;
}

export const SCREENS: { readonly [S in ScreenName]: Screen<S> } = {
  home: {
    component: HomeScreen,
    entry: 'systems',
  },
  demo: {
    component: lazyScreen(async () => (await import('../screens/demo/DemoScreen.tsx')).DemoScreen),
    entry: 'systems',
  },
  'shop-demo': {
    component: lazyScreen(async () => (await import('../screens/demo/ShopDemoScreen.tsx')).ShopDemoScreen),
    entry: 'systems',
  },
  system: {
    component: lazyScreen(async () => (await import('../screens/system/SystemScreen.tsx')).SystemScreen),
    entry: 'systems',
  },
  'add-system': {
    component: lazyScreen(async () => (await import('../screens/add-system/AddSystemScreen.tsx')).AddSystemScreen),
    entry: 'systems',
  },
  editor: {
    component: lazyScreen(async () => (await import('../screens/editor/EditorScreen.tsx')).EditorScreen),
    entry: 'systems',
  },
  prove: {
    component: lazyScreen(async () => (await import('../screens/restore-test/TestBackupScreen.tsx')).TestBackupScreen),
    entry: 'systems',
  },
  proof: {
    component: lazyScreen(
      async () => (await import('../screens/restore-test/RestoreTestScreen.tsx')).RestoreTestScreen,
    ),
    entry: 'systems',
  },
  start: {
    component: lazyScreen(async () => (await import('../screens/start/StartScreen.tsx')).StartScreen),
    entry: 'recover',
  },
  'recover-from-kit': {
    component: lazyScreen(
      async () => (await import('../screens/recover-from-kit/RecoverFromKitScreen.tsx')).RecoverFromKitScreen,
    ),
    entry: 'recover',
  },
  incident: {
    component: lazyScreen(async () => (await import('../screens/incident/IncidentScreen.tsx')).IncidentScreen),
    entry: null,
  },
  services: {
    component: lazyScreen(async () => (await import('../screens/services/ServicesScreen.tsx')).ServicesScreen),
    entry: 'recover',
  },
  run: {
    component: lazyScreen(async () => (await import('../screens/run/RunScreen.tsx')).RunScreen),
    entry: null,
  },
  drills: {
    component: lazyScreen(async () => (await import('../screens/exercises/ExercisesScreen.tsx')).ExercisesScreen),
    entry: 'exercises',
  },
  escrow: {
    component: lazyScreen(async () => (await import('../screens/keys/KeysScreen.tsx')).KeysScreen),
    entry: 'keys',
  },
  'make-escrow': {
    component: lazyScreen(
      async () => (await import('../screens/keys/create/CreateSharesScreen.tsx')).CreateSharesScreen,
    ),
    entry: 'keys',
  },
  ceremony: {
    component: lazyScreen(async () => (await import('../screens/keys/ceremony/CeremonyScreen.tsx')).CeremonyScreen),
    entry: null,
  },
  reports: {
    component: lazyScreen(async () => (await import('../screens/reports/ReportsScreen.tsx')).ReportsScreen),
    entry: 'reports',
  },
  summary: {
    component: lazyScreen(async () => (await import('../screens/reports/SummaryScreen.tsx')).SummaryScreen),
    entry: 'reports',
  },
  report: {
    component: lazyScreen(async () => (await import('../screens/audit-log/ReportScreen.tsx')).ReportScreen),
    entry: 'reports',
  },
  findings: {
    component: lazyScreen(
      async () => (await import('../screens/action-items/ActionItemsScreen.tsx')).ActionItemsScreen,
    ),
    entry: 'reports',
  },
  laptop: {
    component: lazyScreen(async () => (await import('../screens/laptop/LaptopScreen.tsx')).LaptopScreen),
    entry: 'laptop',
  },
  kit: {
    component: lazyScreen(async () => (await import('../screens/kit/KitScreen.tsx')).KitScreen),
    entry: 'kit',
  },
};

/**
 * Returns the sidebar entry for a route. Starting a rehearsal belongs to Exercises, not Recover.
 */
export function entryOf(route: Route): EntryName | null {
  return route.screen === 'start' && route.mode !== 'live' ? 'exercises' : SCREENS[route.screen].entry;
}
