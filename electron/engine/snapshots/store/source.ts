/** The interface that every source of snapshots implements. A source only reads. */
import { z } from 'zod';
import type { Deployment, SnapshotFile, SnapshotImage } from '../../../contract/snapshot.ts';
import type { StartTimes } from './upgrades.ts';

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
});
export type PrivateValues = z.infer<typeof PrivateValues>;

/** The content of a link is its target. A folder has none. */
export type ConfigFile = Omit<SnapshotFile, 'size'> & { content: Uint8Array };

/** The state of production at one time. Two readings of an unchanged system differ only in data sizes and start times. */
export interface Reading {
  deployment: Deployment;
  files: readonly ConfigFile[];
  values: PrivateValues;
  /** Missing if a local file was read. It is not part of the snapshot, because a restart changes nothing. */
  started?: StartTimes;
  /** The names of the server's other proxies that are running. Missing if they were not listed. */
  runningProxies?: string[];
  /** The fixed host names under which the server's scheduled jobs write backups. */
  backupNames?: string[];
  /** The well-known config files in its data, each with the id of its item. They are not stored. */
  textsInData?: { path: string; text: string; inData: string | null }[];
}

/** The decrypted parts of a snapshot. */
export type OpenedSnapshot = Pick<Reading, 'files' | 'values'>;

export interface SnapshotSource {
  /** @throws EngineError if production cannot be read. A part that cannot be read is a gap instead. */
  read(signal: AbortSignal): Promise<Reading>;
  /**
   * Streams a tar archive: the output of `docker save`, the manifests and blobs of images from a registry, or the files
   * of one program at their absolute paths. Images and programs are never requested together.
   * A chunk is only valid until the next one is read.
   */
  fetchImages(images: readonly SnapshotImage[], signal: AbortSignal): AsyncIterable<Uint8Array>;
}
