/** How a data folder is opened, to read or to write. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { CheckProgress, ReadinessReport } from '../../../contract/readiness.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { CredentialsOptions } from '../../record/credentials/credentials.ts';

export interface DataFolderOptions {
  dataDir: string;
  runbookDirs: readonly string[];
  clock: Clock;
  nodePath: string;
  /** `{{blackstart}}`. */
  launcher: string;
  env: Readonly<Record<string, string | undefined>>;
  /** Whether the runbooks of an imported kit, and added ones, are available too; default true. */
  withKit?: boolean;
  /** Folder that the caller's relative paths start from. */
  base?: string;
  /** Opens it to write without holding its lock; see `DataFolder.exclusively`. */
  isShared?: boolean;
  onProgress?: (progress: CheckProgress) => void;
  onReadiness?: (report: ReadinessReport) => void;
  /** The window's main process. If only the engine crashes, the programs of a run continue. */
  shellPid?: number;
  inhibitSleep?: (run: string) => () => void;
  /** See `CredentialsOptions`. */
  askVaultPassphrase?: CredentialsOptions['askVaultPassphrase'];
  keyrings?: CredentialsOptions['libraries'];
}

/** The shipped runbooks, and those that a person has put into the data folder. */
export function defaultRunbookDirs(shipped: string, dataDir: string): string[] {
  return [shipped, ...[join(dataDir, 'runbooks')].filter((own) => existsSync(own))];
}
