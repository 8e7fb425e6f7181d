/** Options for opening a data folder, read-only or read-write. */
import type { CatchUp } from '../../rebuild/catch-up.ts';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { CredentialsOptions } from '../../audit-log/credentials/credentials.ts';
import type { LibraryEntry } from '../../runbooks/format/library.ts';
import type { Finding } from '../../../contract/findings.ts';

export interface DataFolderOptions {
  dataDir: string;
  runbookDirs: readonly string[];
  clock: Clock;
  nodePath: string;
  /** The value of `{{blackstart}}`. */
  launcher: string;
  env: Readonly<Record<string, string | undefined>>;
  /** Whether to include added runbooks and those from an imported kit. Defaults to true. */
  withKit?: boolean;
  /** Finds a runbook that has no file of its own. Returns null for any other id. */
  findGenerated?: (id: string) => (LibraryEntry & { runbook: Runbook }) | null;
  /** Returns the findings of all systems and servers. A live rebuild records them, but a higher layer derives them. */
  readFindings?: (options: DataFolderOptions) => Promise<Finding[]>;
  /** Reads the newer settings of a restore point for a live rebuild, which also takes a higher layer. */
  catchUp?: CatchUp;
  /** Base folder for relative paths. */
  base?: string;
  /** Opens the folder for writing without holding its lock. See `DataFolder.exclusively`. */
  isShared?: boolean;
  onReadiness?: (report: ReadinessReport) => void;
  /** PID of the Electron main process. If only the engine crashes, a run's child processes keep running. */
  shellPid?: number;
  /** The window's own executable and switches, which also start the viewer of a rebuilt site. */
  electronCommand?: readonly string[];
  inhibitSleep?: (run: string) => () => void;
  /** See `CredentialsOptions`. */
  askVaultPassphrase?: CredentialsOptions['askVaultPassphrase'];
  keyrings?: CredentialsOptions['libraries'];
}

/** Returns the folders for built-in runbooks and for runbooks that the user put in the data folder. */
export function defaultRunbookDirs(shipped: string, dataDir: string): string[] {
  return [shipped, ...[join(dataDir, 'runbooks')].filter((own) => existsSync(own))];
}
