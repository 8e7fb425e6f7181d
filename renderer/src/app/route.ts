import type { ServerStatus } from '../../../electron/contract/not-protected.ts';
import type { Example } from '../../../electron/contract/demo.ts';
import type { EditorSource } from '../../../electron/contract/editor/methods.ts';
import type { HomeView } from '../../../electron/contract/home.ts';
import type { BackupSource } from '../../../electron/contract/restore-test.ts';
import type { Mode } from '../../../electron/contract/vocabulary.ts';
import type { PeriodRequest } from '../../../electron/contract/annual-summary.ts';
import type { Fix } from '../../../electron/contract/prerequisites.ts';

export const SYSTEM_TABS = ['overview', 'comparison', 'runbooks', 'history', 'settings'] as const;
export type SystemTab = (typeof SYSTEM_TABS)[number];

/** Route parameters of every screen. The rest of each screen's definition is in `screens.tsx`. */
export interface ScreenParams {
  home: { show?: 'nightly' | 'examples' };
  demo: { example: Example };
  'shop-demo': { again?: true }; // Without `again`, it shows the demo that is running.
  /** Shows the system that owns this runbook, with that runbook selected. `fix` is started on arrival. */
  system: { runbook: string; tab?: SystemTab; fix?: Fix['action'] | undefined };
  'add-system': {
    source?: 'ssh' | 'kubernetes' | 'file' | 'backup';
    test?: string; // The id of a restore test to add without a source.
    name?: string;
    template?: Example;
    runbooks?: string[]; // Adds runbooks instead of scanning a source, starting with these files or folders.
    login?: ServerStatus['login'];
    isResumed?: true; // Shows the last scan or its result, whatever its source.
  };
  /** Opens the first path, reusing the settings of `source`. With `progress`, it follows the current test. */
  prove: { at?: string[]; source?: BackupSource; progress?: true };
  proof: { id: string; report?: true };
  services: object;
  incident: { id: string; member?: string }; // `member` is the runbook of the system to show first.
  drills: { tabletop?: string }; // Opens the tabletop form with this runbook.
  /** Without a source, it asks for a plan to import. Closing it returns to `from`. */
  editor: { source?: EditorSource; from?: Route };
  findings: object;
  escrow: { id: string | null; ceremonyFor?: number }; // Opens the ceremony form for that key version.
  ceremony: object;
  'make-escrow': { key: string | null; as: 'new' | 'rotate' | 'reshare' | 'finish' };
  reports: object;
  summary: { period: PeriodRequest };
  laptop: object;
  report: { run: string; ask?: 'hot-wash' }; // `ask` opens that dialog on arrival.
  kit: object;
  start: { runbook: string | null; mode: StartMode; from: Route }; // Esc returns to `from`.
  'recover-from-kit': { folder?: string }; // Without a folder, it continues with the imported kit.
  run: { run: string };
}

export type ScreenName = keyof ScreenParams;

export interface ScreenProps<S extends ScreenName> {
  route: ScreenParams[S];
  home: HomeView | null;
}

export type Route = { [S in ScreenName]: { screen: S } & ScreenParams[S] }[ScreenName];

/** Returns a string that is identical for equal routes. */
export function routeKey(route: Route): string {
  return JSON.stringify(route);
}

export type StartMode = Exclude<Mode, 'tabletop'>;

/** Initial selection of the form for this mode. A null runbook lets the user pick one. */
export interface StartRequest {
  runbook: string | null;
  mode: Mode;
}

export interface Navigation {
  go(route: Route): void;
  start(what: StartRequest): void;
}
