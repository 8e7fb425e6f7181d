/** What is known of an application's backup. It is data only: `find-layouts.ts` and `../together/` hold a backup against it. */

/** One way in which its files show. The folder in which `file` is found is its root, and other names are relative to that. */
export interface Layout {
  /** Is tried at the start of a name, and after each slash. */
  file: RegExp;
  /** Some file of the root must fit this too. */
  beside?: RegExp;
  /** The beginning of `file` must fit this. */
  says?: RegExp;
  /** The name of the archive must fit this. */
  copy?: RegExp;
  /** What it means if no database is there. Without it, the database is usually a backup of its own. */
  withoutDatabase?: 'fail' | 'warn';
  /** Of a layout that fits only where one before it should have. */
  warning?: string;
}

/** A file in JSON or YAML in which the backup describes itself. A field is a path with dots, which passes through lists. */
export interface Manifest {
  file: string;
  /** One of `files` must be there for each value, which takes the place of `{}`. */
  names?: readonly { field: string; files: readonly string[] }[];
  admits?: readonly { field: string; is: RegExp; text: string }[];
  /** If this field is true, the application has encrypted the parts in its own way. */
  locksParts?: string;
}

/** Rows that each stand for a file. `%` in front of a table is the prefix that the tables have in this database. */
export interface FileRows {
  called: readonly [one: string, many: string];
  from: string;
  where?: string;
  /** A further condition, on columns that not every version has. */
  onlyIf?: string;
  /** How the name of the file ends. `{column}` is a value, and `{column:4}` is one without its first four characters. */
  path: string;
  /** Only so many last levels of the path are the same in the backup. */
  levels?: number;
}

export interface Application {
  name: string;
  /** `seen`: tried with a backup that the application made. `read`: taken from its manual, its source or reports. */
  source: 'seen' | 'read';
  /** The first that fits is taken. */
  layouts: readonly Layout[];
  /** Its own dumps, databases and archives, however deep the root lies. */
  parts?: RegExp;
  /** It builds these again by itself, so they are no parts. */
  rebuilds?: RegExp;
  manifest?: Manifest;
  database?: {
    /** It has all tables of one of these lists, with the same prefix. */
    tables: readonly (readonly string[])[];
    /** The name that the application gives its dump. If that has one of the tables `early`, it ends with a row of `last`. */
    dump?: { name: RegExp; early: readonly string[]; last: string };
    files: readonly FileRows[];
  };
  /** Where its key is, and what a person must know if no such file came back. */
  key?: { file: RegExp; called: string; ifAbsent: string };
}
