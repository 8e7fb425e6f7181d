/** The files part of a measurement. Times are Unix milliseconds, and paths are relative to their volume or folder. */
import { z } from 'zod';

export const FILE_LIMITS = {
  entries: 2_000,
  path: 4096,
  named: 100_000,
  groups: 30_000,
  fingerprints: 1_000_000,
  /** For each of the short lists in an entry. */
  list: 200,
} as const;

const Text = z.string().max(FILE_LIMITS.path);
const Count = z.number().min(0);
const Time = z.number();
const list = <T extends z.ZodType>(item: T) => z.array(item).max(FILE_LIMITS.list);
const owned = { uid: Count, gid: Count, mode: Count };

/** In a backup, only the path, type, size, mtime and digest are known. The other numbers are 0. */
export const TreeEntry = z.object({
  /** Empty for the volume or folder itself. */
  path: Text,
  type: z.enum(['file', 'folder', 'link']),
  size: Count,
  mtime: Time,
  ctime: Time,
  /** The path has certainly existed since then. */
  since: Time,
  /** Only read for the entries that changed last. */
  born: Time.optional(),
  ...owned,
  /** UID:GID on a rebuilt server whose account has another id. `uid` and `gid` then have production's. */
  new_owner: Text.optional(),
  digest: z.string().max(64).optional(),
  /** The names of its extended attributes and ACLs, if they were read. */
  attributes: list(Text).optional(),
});
export type TreeEntry = z.infer<typeof TreeEntry>;

/** Files of a similar age below one folder, for whose names there was no room. Its times are the latest among them. */
export const FileGroup = z.object({
  folder: Text,
  files: Count,
  bytes: Count,
  ctime: Time,
  since: Time,
  /** Base64, with four bytes for each file. */
  fingerprints: z.string().max(FILE_LIMITS.fingerprints * 6),
});
export type FileGroup = z.infer<typeof FileGroup>;

const Account = z.object({ uid: Count, groups: list(Count) });
export type Account = z.infer<typeof Account>;

export const MeasuredTree = z.object({
  kind: z.literal('tree'),
  item: Text,
  /** When the listing started, by the host's clock, or when the backup ended. */
  at: Time,
  /** Includes symbolic links. */
  files: Count,
  bytes: Count,
  named: z.array(TreeEntry).max(FILE_LIMITS.named),
  groups: z.array(FileGroup).max(FILE_LIMITS.groups),
  /** One in this many files of the groups has a fingerprint. */
  thinning: z.int().min(1),
  /** The folders that have a CACHEDIR.TAG. */
  caches: list(Text),
  /** Digests are only comparable if this is equal. */
  key_id: Text,
  /** Why the listing is incomplete. */
  incomplete: Text.optional(),
  /** Its named pipes. A backup's are not listed, because a restore never creates one. */
  pipes: list(Text).optional(),
  /** The paths in a claim that no container sees, because of a subPath or another mount on top. */
  hidden: list(Text).optional(),
  host: z
    .object({
      /** How far its clock is behind the laptop's. */
      lag_ms: Count,
      /** The number of user ids that it has. A rehearsal has fewer than a server. */
      ids: Count,
      is_in_memory: z.literal(true).optional(),
      /** The user of the container that listed a claim. */
      account: Account.optional(),
      /** The mounts that should show this data, but show something else. */
      detached: list(z.object({ service: Text, target: Text })),
    })
    .optional(),
  backup: z
    .object({
      started: Time.nullable(),
      /** The database files that are restored from another backup. */
      separate: list(Text),
    })
    .optional(),
});
export type MeasuredTree = z.infer<typeof MeasuredTree>;

/** What a container has written outside its mounts. Its item is container:SERVICE. */
export const MeasuredLayer = z.object({
  kind: z.literal('layer'),
  item: Text,
  service: Text,
  folders: list(
    z.object({
      /** Absolute, as the container sees it. */
      path: Text,
      files: Count,
      bytes: Count,
      /** Why it counts as data. With null, it only does if a rebuild does not recreate it. */
      evidence: z.enum(['database', 'documents', 'size', 'age', 'program']).nullable(),
    }),
  ),
  /** The files that were written in /etc. Those that were written long after a start come first. */
  config: list(z.object({ path: Text, size: Count, is_late: z.boolean() })).optional(),
});
export type MeasuredLayer = z.infer<typeof MeasuredLayer>;

/** A single file that a container mounts. The snapshot has its content. Its item is file:PATH. */
export const MeasuredMount = z.object({
  kind: z.literal('mount'),
  item: Text,
  service: Text,
  target: Text,
  /** Null if no file is mounted there. */
  file: z.object({ size: Count, ...owned }).nullable(),
});
export type MeasuredMount = z.infer<typeof MeasuredMount>;

const Unmeasured = z.object({ kind: z.literal('unmeasured'), item: Text, reason: Text });

export const MeasuredFiles = z
  .array(z.discriminatedUnion('kind', [MeasuredTree, MeasuredLayer, MeasuredMount, Unmeasured]))
  .max(FILE_LIMITS.entries);
export type MeasuredFiles = z.infer<typeof MeasuredFiles>;

/** @param reason A full sentence. */
export function unmeasuredFiles(item: string, reason: string): MeasuredFiles[number] {
  return { kind: 'unmeasured', item, reason: reason.slice(0, FILE_LIMITS.path) };
}

export const treesOf = (parts: readonly MeasuredFiles[], item: string): MeasuredTree[] =>
  parts.flat().flatMap((entry) => (entry.kind === 'tree' && entry.item === item ? entry : []));
