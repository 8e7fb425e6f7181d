/**
 * The environment in which a backup is read: programs, secrets, temporary space, caches and the clock. What a restore
 * asks for is in `BackupRestoreRequest`, and reaches a format in its `ReadTask`.
 */
import type { Clock } from '../../base/platform/clock.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import type { SecretStore, SecretHandle } from '../../base/secrets/secret.ts';
import type { Redactor } from '../../base/secrets/redactor.ts';
import type { RunTool } from '../../base/tool/tool.ts';
import type { StoredCredentials } from './credential-lookup.ts';
import { InconclusiveError } from './outcome.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { CountedTable } from '../../../contract/restore-test.ts';
import type { RestoredContent } from './restored.ts';
import type { ProgressTracker } from './track-progress.ts';
import type { ProductionImages } from '../servers/production-image.ts';
import type { ContentOrigin } from './content-origin.ts';
import type { SharedReads } from './shared-reads.ts';
import type { JointRead } from './joint-read.ts';
import type { HostStay } from '../names/host-stays.ts';
import type { StreamIn } from './backup-stream.ts';
import type { DumpSummary } from './dump-summary.ts';
import type { ProductionWitness } from './production-witness.ts';
import type { RestoreScope } from './restore-scope.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';
import type { FrontMatter } from '../../../contract/front-matter.ts';

type BackupInput = string | StreamIn<BackupContext>;

/** A backup, or one nested in it. It is only valid until the callback that receives it returns. */
export interface OpenedContent {
  /** File name. In a restore test, a nested backup has its full path within the outermost one. */
  name: string;
  isPart: boolean;
  origin: ContentOrigin;
  engine: BackupFormatId;
  /** The decrypted backup, or null for a repository. Reading more than the start of a stream fetches it again. */
  input: BackupInput | null;
  restored: RestoredContent | null;
  /** Set for a dump that was read without a temporary server. */
  dump?: DumpSummary | undefined;
  /** The result of a restore test's counting. The tables of all databases but the first have theirs in `part`. */
  counts?: { tables: readonly CountedTable[]; databases: readonly { name: string }[] } | undefined;
  /** Creation time of the outermost backup. */
  madeMs: number;
  /** Server name and version, such as "PostgreSQL 16". */
  dumpedFrom: string | undefined;
}

export type DumpToLoad = Pick<OpenedContent, 'engine' | 'name' | 'dumpedFrom' | 'restored' | 'dump'>;

export interface BackupContext {
  clock: Clock;
  /** Incident start time. Only set during a run. */
  outageMs?: number;
  runTool: RunTool;
  secrets: SecretStore;
  /** Name of the secret to try on a password-protected archive and any archives nested in it. */
  passwordSecret?: string | undefined;
  /** The runbook's secrets, including those that are not available. */
  declaredSecrets?: FrontMatter['secrets'];
  redactor: Redactor;
  /** Resolves a runbook path, which is relative to the runbook's folder, to an absolute path. */
  resolve(path: string): string;
  dataDir: string;
  /** Folder for large temporary data, on the same disk as the data folder. */
  scratchDir: string;
  /** If true, results never quote backup content or query results, except for counts and ages. */
  hidesData?: boolean | undefined;
  /** If true, the restore time is not needed, so files are streamed where the format allows it. */
  streamsFiles?: boolean | undefined;
  /** Selects the files whose digests a streamed backup computes on the way, which saves a second pass. */
  digestsFile?: ((name: string, size: number) => boolean) | undefined;
  /** If true, a restore needs the data, so no rehearsal can stand in for a server that this laptop lacks. */
  needsData?: boolean;
  /** If true, a rehearsal loads this nested dump, so its rows are only counted. */
  defersLoad?: boolean | undefined;
  /** If true, a lost store is awaited for minutes, because the read could not be resumed later. */
  awaitsStore?: boolean;
  /** If true, the restored files are kept, so modes, attributes and links are preserved, as are owners when running as root. */
  keepsFiles?: boolean;
  /**
   * Lists files outside a git repository that may be its LFS objects. `isPart` is true if they belong to the enclosing
   * backup.
   */
  lfsStore?: { isPart: boolean; list(): Promise<Iterable<{ name: string; size: number }>> } | undefined;
  /** A recovered PostgreSQL data folder is copied to this path before the temporary server changes it. */
  dataFolderTo?: string | undefined;
  /** The WAL archive that was named for the outermost backup, if that is not a base backup. */
  unusedWal?: string | undefined;
  /** In the local mirror of a bucket, replaces these placeholders with the files. */
  fetchFiles?: ((paths: readonly string[]) => Promise<void>) | undefined;
  /** In the local mirror of a bucket, the real size of each placeholder, by its path. */
  placeholderSizes?: ReadonlyMap<string, number> | undefined;
  /** If set, a fault outside these paths does not affect the verdict. */
  scope?: RestoreScope | undefined;
  /** One for each system that the test is for. With them, production decides whether the backup is complete. */
  witnesses?: readonly ProductionWitness[] | undefined;
  /** Returns the hosts that the system has run on, oldest first. */
  hosts?: (() => readonly HostStay[]) | undefined;
  /** Set if other tests may need the same repository. */
  reads?: SharedReads | undefined;
  /** Set if other steps of a run restore from the same backup. */
  joint?: JointRead | undefined;
  /** A restore test calls it for the backup and for each nested backup that it opens. */
  onOpened?: ((content: OpenedContent) => Promise<void>) | undefined;
  /** Used if this laptop has no server that matches the backup. */
  productionImages?: ProductionImages | undefined;
  /** Whether escrowed unseal keys have opened a Vault snapshot with this seal. */
  isSealOpened?: ((seal: string) => boolean) | undefined;
  /** The variables that locate the user's container engine. */
  containerEnv?: Readonly<Record<string, string>> | undefined;
  /** Complete environment for external tools. PATH already starts with the kit's toolbox. */
  env: Readonly<Record<string, string>>;
  /** The engine's own environment, used to look up object store credentials (AWS_…, HOME). Defaults to `env`. */
  credentialsEnv?: Readonly<Record<string, string | undefined>>;
  /** This laptop's keyring and credential file. */
  keychain?: Keychain | undefined;
  /** A file with further SSH host keys for rclone. It replaces the kit's. */
  knownHosts?: string;
  /** Credentials found in them for this probe, in lookup order. */
  stored?: readonly StoredCredentials[];
  /** Executable for Blackstart's own child processes. Always Node, never Electron. */
  nodePath: string;
  /** Environment marker used to find orphaned tool processes. */
  marker: string;
  progress: ProgressTracker['report'];
  /** Set by callers that also display the current level and tables. */
  tracker?: ProgressTracker | undefined;
  signal: AbortSignal;
}

/** @param consequence what fails if the secret is missing, such as "the repository cannot be opened" */
export function requireSecret(
  { secrets }: BackupContext,
  name: string,
  consequence: string,
  facts?: BackupFacts,
): SecretHandle {
  const secret = secrets.get(name);
  if (secret !== null) return secret;
  throw new InconclusiveError('secret-missing', `The secret ${name} is not available, so ${consequence}.`, {
    ...facts,
    missing_secret: name,
  });
}

/** Returns the name of the key or of its declared passphrase, if that is not available. The backup is then not to blame. */
export function findMissingKeyPart({ secrets, declaredSecrets }: BackupContext, key: string): string | undefined {
  const passphrase = passphraseSecretOf(key);
  const parts = declaredSecrets?.[passphrase] === undefined ? [key] : [key, passphrase];
  return parts.find((name) => secrets.get(name) === null);
}
