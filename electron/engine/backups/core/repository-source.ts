/** What a target needs to restore from a repository with its own restic or Borg. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import type { FileOwner, RestoredFiles } from './restored-files.ts';
import type { ReadonlyList } from './packed-list.ts';

export interface ListedEntry {
  name: string;
  type: 'file' | 'link' | 'symlink' | 'folder' | 'special' | 'other';
  size: number;
  mtimeMs?: number;
  owner?: FileOwner | undefined;
  /** See `VersionedEntry`. */
  identity?: number;
  linkedTo?: string | undefined;
}

/** How the program on the target names the repository. */
export interface RepositoryAccess {
  repository: string;
  options: readonly string[];
  env: Readonly<Record<string, string>>;
  /** The certificates of the store's private CA. */
  certificates?: string;
  /** The files of root's `.ssh` by name, for a target that does not have them yet. */
  sshFiles?: ReadonlyMap<string, Uint8Array>;
}

/** A program on this laptop that serves the repository on its stdin and stdout. */
export interface ServingProgram {
  /** An absolute path, and the arguments. */
  argv: readonly [string, ...string[]];
  env: Readonly<Record<string, string>>;
  /** The repository's path on this server. */
  path: string;
  /** That is a path on this laptop. */
  isLocal?: true;
}

/** A restic repository on a REST server. */
export interface RestServer {
  /** It has the login. */
  url: string;
  /** The file with the store's private CA. */
  ca: string | undefined;
}

export type RelayServer = ServingProgram | RestServer;

export interface RepositorySource {
  program: 'restic' | 'borg';
  /** The snapshot or archive, as the program's argument. */
  point: string;
  /** Identifies the content. */
  id: string;
  entries: ReadonlyList<ListedEntry>;
  /** False if a change of an attribute does not show in an entry's identity. */
  hasChangeTimes?: boolean;
  /** Null for a repository without one. */
  password: Uint8Array | null;
  /** Borg's key, if it is not in the repository. */
  key: Uint8Array | null;
  /** Null if only this laptop can reach the store. */
  direct: RepositoryAccess | null;
  /** Returns null if this laptop cannot serve the store read-only. */
  prepareRelay(): Promise<RelayServer | null>;
}

/** The files of a listed snapshot, which another program has restored. */
export interface FetchedFiles {
  files: RestoredFiles;
  /** Call it after the checks, because it names the files that they could not read. */
  describe(): string;
}

export type FetchListed = (source: RepositorySource, facts: BackupFacts) => Promise<FetchedFiles>;

/** What a run allows the host of a restore step. */
export interface TargetPolicy {
  /** The same for all steps that restore one backup on this host, also after a resume. */
  name: string;
  /** Names the work folder after the system and the backup, so that a later run finds it. */
  workName: string;
  /** Identifies the run in this process. */
  run: object;
  /** The prefix of the step's own request. */
  prefix: string;
  /** False once the attempt of the step that has this policy has ended. */
  isRunning(): boolean;
  /** Lists the other steps that will do so. */
  listNeighbours(): StageRequest[];
  /** True for a server's replacement, for a sandbox on this laptop, and with the operator's consent. */
  mayRead: boolean;
  mayReceive(secret: Uint8Array): Promise<boolean>;
  /** False in a rehearsal, whose host has no network. */
  isLive: boolean;
  isAttack: boolean;
  /** On a standby, the folder of the items that it holds, and in a refresh that of the new ones. */
  standby?: { held: string; next: string | null } | undefined;
}
