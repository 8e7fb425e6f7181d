/** What reading a backup needs from this laptop: programs, secrets, temporary space and the clock. */
import type { BackupFault, Evidence } from '../../../contract/readiness.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import type { SecretStore, SecretHandle } from '../../base/secrets/secret.ts';
import type { Redactor } from '../../base/secrets/redactor.ts';
import type { RunTool } from '../../base/tool/tool.ts';
import type { StoredCredentials } from './credential-lookup.ts';
import type { ProofLevel } from '../../../contract/vocabulary.ts';
import type { RestoredFiles } from './restored-files.ts';
import type { LevelResult } from './ladder.ts';
import { InconclusiveError } from './outcome.ts';
import type { RestoredDatabase, DatabaseExport } from './restored.ts';

/** What the dumps, databases and archives inside a backup mean for it. `notRestored` counts the databases that stayed closed. */
export type PartsVerdict =
  | { outcome: 'pass' }
  | { outcome: 'warn' | 'unknown' | 'fail'; text: string; fault: BackupFault; reason: string; notRestored: number };

/** For a caller that wants to know more of a backup than the result of its check. */
export interface BackupObserver {
  /** The backup lies inside another. */
  isPart?: boolean;
  /** The caller shows each proof level, so the summary need not say which could not be proven. */
  showsLevels?: boolean;
  /** The work on this proof level begins. */
  began?(level: ProofLevel): void;
  /** The rows of a table begin to load, or are loaded. */
  loading?(table: string, isDone: boolean): void;
  /** @param databases all that were restored, the largest first @returns the one that takes the queries */
  chooseDatabase?(databases: readonly RestoredDatabase[]): string | undefined;
  /**
   * Judges the restored copy, in place of the check's `assert`.
   * @returns the proof level `asserted`, or null when nothing was asked
   */
  judge?(query: (sql: string) => Promise<string>, files: RestoredFiles | undefined): Promise<LevelResult | null>;
  /** What will probably be asked of a file that streams by: all of it, its first bytes, or nothing. */
  foresee?(name: string): 'content' | 'head' | null;
  /** The decrypted backup has been read without a fault. It stays at this path until its proof ends. */
  inspected?(path: string): Promise<void>;
  /** PostgreSQL has replayed its log and has been shut down. Nothing else has been changed in these files yet. */
  recovered?(dataDir: string): Promise<void>;
  restored?(exported: DatabaseExport, query: (sql: string) => Promise<string>): Promise<void>;
  /** Proves the backups that lie among restored files. */
  openParts?(files: RestoredFiles): Promise<PartsVerdict>;
}

export interface BackupContext {
  observer?: BackupObserver;
  clock: Clock;
  /** In a run: when the outage began. */
  outageMs?: number;
  runTool: RunTool;
  secrets: SecretStore;
  /** The secret that is tried on an archive with a password, and on those inside it. */
  passwordSecret?: string | undefined;
  redactor: Redactor;
  /** Absolute path of a path in the runbook, which is relative to the runbook's own folder. */
  resolve(path: string): string;
  dataDir: string;
  /** For large temporary data; on the same disk as the data folder. */
  scratchDir: string;
  /** The result quotes neither a damaged backup nor the answer to a query, except counts and ages. */
  hidesData?: boolean | undefined;
  /** Nobody needs the time of a restore, so files are read as a stream where their format allows it. */
  streamsFiles?: boolean | undefined;
  /** Restored files are going to stay, so they keep their modes and links, and under root their owners. */
  keepsFiles?: boolean;
  /** Whole environment of a tool; its PATH already begins with the kit's toolbox. */
  env: Readonly<Record<string, string>>;
  /** Where keys of an object store may stand (AWS_…, HOME): the engine's own environment; default `env`. */
  credentialsEnv?: Readonly<Record<string, string | undefined>>;
  /** The keyring and the credential file of this laptop. */
  keychain?: Keychain | undefined;
  /** What they hold for this probe, in the order in which they were asked. */
  stored?: readonly StoredCredentials[];
  /** Program that runs our own child processes: Node, never Electron's executable. */
  nodePath: string;
  /** Found again in the environment of a tool that outlives us. */
  marker: string;
  progress(doing: string, done?: number, total?: number, unit?: 'bytes' | 'items'): void;
  signal: AbortSignal;
}

/** @param so what follows when it is missing: "the repository cannot be opened" */
export function requireSecret({ secrets }: BackupContext, name: string, so: string, evidence?: Evidence): SecretHandle {
  const secret = secrets.get(name);
  if (secret !== null) return secret;
  throw new InconclusiveError('secret-missing', `The secret ${name} is not available, so ${so}.`, {
    ...evidence,
    missing_secret: name,
  });
}
