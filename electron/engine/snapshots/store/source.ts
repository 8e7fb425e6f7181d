/** The interface that every source of snapshots implements. A source only reads. */
import { z } from 'zod';
import type { MissingBundle } from '../../../contract/gitops.ts';
import type { Deployment, SnapshotFile, SnapshotImage } from '../../../contract/snapshot.ts';
import type { StartTimes } from './upgrades.ts';
import type { ArchivePiece } from '../../backups/formats/tar/tar-members.ts';

const Texts = z.array(z.string());

/** What the rebuild of a whole server merges with the target's own. Its changes are no drift by themselves. */
export const ServerSetup = z.object({
  /** dpkg's files of these names. */
  status: z.string(),
  diversions: z.string(),
  /** The configuration files of packages that production has deleted, and the units that it has disabled. */
  deleted: Texts,
  disabled: Texts,
  /** The active units that are no workloads. */
  supporting: z.array(z.object({ name: z.string(), is_daemon: z.boolean() })),
  /** The lines of fstab that name no disk. */
  mounts: Texts,
  /** The main network interface. */
  interface: z.string(),
  logs: z.array(z.object({ path: z.string(), uid: z.int(), gid: z.int(), mode: z.int() })),
  /** Device files outside /dev, as in a chroot. */
  devices: Texts,
  /** The entries of `files` that are also in a layer, because they have an ACL or attributes. */
  attributed: Texts,
  sparse_files: Texts.optional(),
  /** The paths that the snapshot leaves out for another reason than their name. */
  left_out: Texts.optional(),
  /** The packages that a target only gets if it has an older version. */
  own_updates: Texts.optional(),
  /** The SSH host keys, and the administrator's edits of files that stay the new server's own. */
  own_files: z.array(z.object({ path: z.string(), base64: z.string() })).optional(),
});
export type ServerSetup = z.infer<typeof ServerSetup>;

/** Everything apart from files that may contain a secret. It is stored encrypted. */
export const PrivateValues = z.object({
  /** Keyed by a name that is unique in the snapshot, such as APP_KEY, or web/PASSWORD if services differ. */
  secrets: z.record(z.string(), z.object({ value: z.string(), found_in: z.string() })),
  /** What each workload is started with. */
  workloads: z.record(
    z.string(),
    z.object({ command: z.array(z.string()), environment: z.record(z.string(), z.string()) }),
  ),
  /** Keyed by the id of the database server. */
  database_accounts: z.record(
    z.string(),
    z.object({
      /** Repeatable statements that create the accounts with their password hashes and grants. */
      sql: z.string(),
      hashes: z.record(z.string(), z.string()),
      /** The settings and access rules in the data directory, in the engine's own form. */
      settings: z.string().optional(),
    }),
  ),
  server: ServerSetup.optional(),
  /** The objects in a namespace's `runtime.history`. Missing in the snapshots of earlier releases. */
  history: z.array(z.unknown()).optional(),
});
export type PrivateValues = z.infer<typeof PrivateValues>;

/** The content of a link is its target. A folder has none. */
export type ConfigFile = Omit<SnapshotFile, 'size'> & { content: Uint8Array };

export const LayerLabel = z.object({
  /** Only a `package` is unencrypted. */
  kind: z.enum(['package', 'folders', 'files']),
  /** The id of the package, or the folder that the entries are in. */
  name: z.string(),
  /** A digest of the entries' names, sizes and times. It says nothing about their content. */
  id: z.string(),
});
export type LayerLabel = z.infer<typeof LayerLabel>;

export interface PlannedFile {
  /** Set for a hard link to an earlier file of its layer. */
  linksTo?: string;
  /** See `nameOfBytes` for a name that is not UTF-8. */
  path: string;
  size: number;
  /** In Unix seconds. */
  modified: number;
}

export interface PlannedLayer extends LayerLabel {
  files: readonly PlannedFile[];
}

/** Streams a tar archive of these entries in their order, without the content of folders. Their names start with "./". */
export type FetchFiles = (
  files: readonly PlannedFile[],
  transfer: 'plain' | 'gzip',
  signal: AbortSignal,
) => AsyncGenerator<ArchivePiece>;

/** A repository that a job writes to. All of it is untrusted, and the address may contain a password too. */
export interface JobRepository {
  job: string;
  program: 'restic' | 'borg';
  /** As the server reaches it, without SSH aliases. */
  address: string;
  /** An SSH address in the job's own form. */
  written?: string;
  password: string | undefined;
  /** The contents of the Borg key files that the job can use. */
  keys: string[];
  /** The variables with which it logs in to the backend. */
  login: Readonly<Record<string, string>>;
}

/** The state of production at one time. Two readings of an unchanged system differ only in data sizes and times. */
export interface Reading {
  deployment: Deployment;
  files: readonly ConfigFile[];
  values: PrivateValues;
  /** The content of a whole server's images. */
  layers?: readonly PlannedLayer[];
  /** Missing if a local file was read. It is not part of the snapshot, because a restart changes nothing. */
  started?: StartTimes;
  /** Keyed by path: when it last changed (Unix time in milliseconds). It is not part of the snapshot either. */
  fileTimes?: ReadonlyMap<string, number>;
  /** The names of the server's other proxies that are running. Missing if they were not listed. */
  runningProxies?: string[];
  /** The fixed host names under which the server's scheduled jobs write backups. */
  backupNames?: string[];
  /** Missing if the server's jobs were not read. The snapshot only has the files that these come from. */
  repositories?: JobRepository[];
  /** The well-known config files in its data, each with the id of its item. They are not stored. */
  textsInData?: { path: string; text: string; inData: string | null }[];
}

/** The decrypted parts of a snapshot. */
export interface OpenedSnapshot extends Pick<Reading, 'files' | 'values'> {
  /** Set if it has encrypted layers. */
  decrypt?: (layer: Iterable<Uint8Array>) => Promise<AsyncIterable<Uint8Array>>;
}

export interface BundleRequest {
  repository: string;
  commits: readonly string[];
  /** An empty folder, which the caller removes. */
  folder: string;
}

/** `commits` are the requested ones that the repository has. */
export type FetchedBundle = { path: string; commits: string[] } | MissingBundle;

export interface SnapshotSource {
  /** @throws EngineError if production cannot be read. A part that cannot be read is a gap instead. */
  read(signal: AbortSignal): Promise<Reading>;
  /**
   * Streams a tar archive: the output of `docker save`, the manifests and blobs of images from a registry, or the files
   * of one program at their absolute paths. Images and programs are never requested together.
   * A chunk is only valid until the next one is read.
   */
  fetchImages(images: readonly SnapshotImage[], signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Required if a reading has `layers`. */
  fetchFiles?: FetchFiles;
  /** Required if a reading has Git revisions. */
  fetchBundle?: (request: BundleRequest, signal: AbortSignal) => Promise<FetchedBundle>;
}

export function fileOfRoot(path: string, content: string | Buffer): ConfigFile {
  return { path, kind: 'file', uid: 0, gid: 0, mode: 0o644, content: Buffer.from(content) };
}

export function privateFileOfRoot(path: string, text: string | Buffer): ConfigFile {
  return { ...fileOfRoot(path, text), mode: 0o600 };
}
