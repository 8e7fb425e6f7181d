/**
 * Declarative description of an application's backup. `find-layouts.ts` and `../together/` check backups against it.
 */

/**
 * One file layout that identifies the application. The folder that contains `file` is the root, and all other paths are
 * relative to it.
 */
export interface Layout {
  /** Matched at the start of a path and after each slash. */
  file: RegExp;
  /** At least one file under the root must also match this pattern. */
  beside?: RegExp;
  /** The start of the content of `file` must match this pattern. */
  says?: RegExp;
  /** The archive name must match this pattern. */
  copy?: RegExp;
  /** Outcome if the database is missing. If unset, the database is usually backed up separately. */
  withoutDatabase?: 'fail' | 'warn';
  /** Warning for a fallback layout, which only matches when an earlier layout should have matched. */
  warning?: string;
}

/** A JSON or YAML file that describes the backup. Fields are dotted paths that also traverse arrays. */
export interface Manifest {
  file: string;
  /** For each value of `field`, one of `files` must exist, with `{}` replaced by the value. */
  names?: readonly { field: string; files: readonly string[] }[];
  admits?: readonly { field: string; is: RegExp; text: string }[];
  /** Field that is true if the application encrypted the parts with its own scheme. */
  locksParts?: string;
}

/** Selects rows that each refer to a file. A `%` before a table name is replaced by the database's table prefix. */
export interface FileRows {
  called: readonly [one: string, many: string];
  from: string;
  where?: string;
  /** Extra condition on columns that only some versions have. */
  onlyIf?: string;
  /** Suffix of the file path. `{column}` inserts the column value, and `{column:4}` drops its first four characters. */
  path: string;
  /** Number of trailing path segments that are preserved in the backup. */
  levels?: number;
}

export interface Application {
  name: string;
  /** `seen`: tested against a real backup from the application. `read`: based on its manual, source code or reports. */
  source: 'seen' | 'read';
  /** The first matching layout wins. */
  layouts: readonly Layout[];
  /** Matches the application's own dumps, databases and archives, regardless of how deep the root is. */
  parts?: RegExp;
  /** Files that the application regenerates. They are not treated as parts. */
  rebuilds?: RegExp;
  manifest?: Manifest;
  database?: {
    /** A database matches if it has every table in one of these lists, all with the same prefix. */
    tables: readonly (readonly string[])[];
    /**
     * File name of the application's own dump. If the dump has one of the `early` tables, it must end with a row in
     * `last`.
     */
    dump?: { name: RegExp; early: readonly string[]; last: string };
    files: readonly FileRows[];
  };
  /** Location of the application's key file, and what to tell the user if the backup does not contain it. */
  key?: { file: RegExp; called: string; ifAbsent: string };
}
