/** The fields of an application file that describe its backups. */
import { z } from 'zod';
import { ContainerPath, Pattern, Text, Texts } from './scalars.ts';

/**
 * One file layout that identifies the application. The folder that contains `file` is the root, and all other paths are
 * relative to it.
 */
const Layout = z.strictObject({
  /** Matched at the start of a path and after each slash. */
  file: Pattern,
  /** At least one file under the root must also match this pattern. */
  beside: Pattern.optional(),
  /** The start of the content of `file` must match this pattern. */
  says: Pattern.optional(),
  /** The archive name must match this pattern. */
  archive: Pattern.optional(),
  /** Outcome if the database is missing. If unset, the database is usually backed up separately. */
  without_database: z.enum(['fail', 'warn']).optional(),
  /** Warning for a fallback layout, which only matches when an earlier layout should have matched. */
  warning: Text.optional(),
  /** Only the application can import this layout, so it is never restored as the content of a volume. */
  is_export: z.boolean().default(false),
});
export type Layout = z.infer<typeof Layout>;

/** A JSON or YAML file that describes the backup. Fields are dotted paths that also traverse arrays. */
const Manifest = z.strictObject({
  file: Text,
  /** For each value of `field`, one of `files` must exist, with `{}` replaced by the value. */
  names: z.array(z.strictObject({ field: Text, files: Texts })).optional(),
  /** If a value of `field` matches `is`, the restore test warns with `text`. */
  admits: z.array(z.strictObject({ field: Text, is: Pattern, text: Text })).optional(),
  /** Field that is true if the application encrypted the parts with its own scheme. */
  locks_parts: Text.optional(),
});
export type Manifest = z.infer<typeof Manifest>;

/** Selects rows that each refer to a file. A `%` before a table name is replaced by the database's table prefix. */
const FileRows = z.strictObject({
  /** What the files are called, in the singular and the plural. */
  called: z.tuple([Text, Text]),
  from: Text,
  where: Text.optional(),
  /** Extra condition on columns that only some versions have. */
  only_if: Text.optional(),
  /** Suffix of the file path. `{column}` inserts the column value, and `{column:4}` drops its first four characters. */
  path: Text,
  /** Number of trailing path segments that are preserved in the backup. */
  levels: z.int().min(1).optional(),
});
export type FileRows = z.infer<typeof FileRows>;

const Database = z.strictObject({
  /** A database matches if it has every table in one of these lists, all with the same prefix. */
  tables: z.array(Texts),
  /** The application's own dump. If it has one of the `early` tables, it must end with a row in `last`. */
  dump: z.strictObject({ name: Pattern, early: Texts, last: Text }).optional(),
  files: z.array(FileRows).default([]),
});

/** How an empty installation imports an export. The commands run as root in the main service's container. */
const Import = z.strictObject({
  /** The mount points whose content the import brings back. */
  mounts: z.array(ContainerPath),
  /** It also brings back the application's database in another service, so the database servers are started first. */
  database: z.boolean().default(false),
  /** The unpacked export is copied into this folder. */
  path: ContainerPath,
  /** A shell command that succeeds once the application can import. */
  ready: Text,
  /** Shell commands, which get `path` as `$1`. The first one that fails ends the import. */
  run: Texts,
});

export const BACKUP_FIELDS = {
  /** `seen`: tested against a real backup from the application. `read`: based on its manual, source code or reports. */
  layout_source: z.enum(['seen', 'read']).default('read'),
  /** The first matching layout wins. */
  layouts: z.array(Layout).default([]),
  /** Matches the application's own dumps, databases and archives, regardless of how deep the root is. */
  parts: Pattern.optional(),
  /** Files that the application regenerates. They are not treated as parts. */
  rebuilds: Pattern.optional(),
  manifest: Manifest.optional(),
  database: Database.optional(),
  import: Import.optional(),
  /** Location of the application's key file, and what to tell the user if the backup does not contain it. */
  key_file: z.strictObject({ file: Pattern, called: Text, if_absent: Text }).optional(),
};
