/** What reading a backup needs from this laptop: programs, secrets, temporary space and the clock. */
import type { Clock } from '../../base/platform/clock.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import type { SecretStore, SecretHandle } from '../../base/secrets/secret.ts';
import type { Redactor } from '../../base/secrets/redactor.ts';
import type { RunTool } from '../../base/tool/tool.ts';
import type { StoredCredentials } from './credential-lookup.ts';
import { InconclusiveError } from './outcome.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { ProgressTracker } from './track-progress.ts';

export interface BackupContext {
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
  /** Lists the files outside a git repository that may be its LFS objects. `isPart`: they are those of the backup around it. */
  lfsStore?: { isPart: boolean; list(): Promise<readonly { name: string; size: number }[]> } | undefined;
  /** A recovered PostgreSQL data folder is copied to this path before the temporary server changes it. */
  dataFolderTo?: string | undefined;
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
  progress: ProgressTracker['report'];
  /** For a caller that also shows the level and the tables. */
  tracker?: ProgressTracker | undefined;
  signal: AbortSignal;
}

/** @param so what follows when it is missing: "the repository cannot be opened" */
export function requireSecret({ secrets }: BackupContext, name: string, so: string, facts?: BackupFacts): SecretHandle {
  const secret = secrets.get(name);
  if (secret !== null) return secret;
  throw new InconclusiveError('secret-missing', `The secret ${name} is not available, so ${so}.`, {
    ...facts,
    missing_secret: name,
  });
}
