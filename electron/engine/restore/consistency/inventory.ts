/**
 * Inventory of a backup and its parts, for consistency checks. It contains file names, values and keys, so it is never
 * persisted.
 */
import type { FileList } from '../../backups/core/file-list.ts';
import type { Application } from '../../applications/application.ts';
import type { FileRows } from '../../applications/backup-layout.ts';
import type { FoundLayout } from '../../detection/applications/find-layouts.ts';

/** Column values that may each refer to a file. */
export interface NamedFiles {
  table: string;
  /** For example "attachments.path". Stable across backups of the same database. */
  label: string;
  /** Set if an application's layout declares these values as files. */
  known: { application: Application; called: FileRows['called'] } | null;
  /** Distinct path suffixes. */
  paths: readonly string[];
  /** True if the table has more rows than were read. */
  isPartial: boolean;
  /** Modification time of the source dump. */
  mtimeMs?: number;
}

/** Limits apply across all parts of a backup and all backups at a location. */
const MAX_FILES = 1_000_000;
const MAX_PATHS = 400_000;
const MIN_PATHS = 1_000;

/** Every `at` and `root` path in this class is relative to the backup's root directory. */
export class Inventory {
  readonly fileLists: FileList[] = [];
  /** True if the file lists are incomplete, so a file that is not found may still exist. */
  hasUnlistedFiles = false;
  readonly layouts: FoundLayout[] = [];
  readonly databases: { at: string; application: Application | null }[] = [];
  /** Parts that failed or were not opened. */
  readonly unproven: { at: string; outcome: 'fail' | 'unknown'; isDatabase: boolean }[] = [];
  /** Keyed by label. */
  readonly namedFiles = new Map<string, NamedFiles>();
  /** Sample Fernet tokens from the database. `keys` holds the Fernet keys from the config files. */
  readonly tokens: string[] = [];
  readonly keys: string[] = [];

  get size(): { files: number; paths: number } {
    return {
      files: this.fileLists.reduce((sum, list) => sum + list.length, 0),
      paths: [...this.namedFiles.values()].reduce((sum, { paths }) => sum + paths.length, 0),
    };
  }

  /** Of several databases with the same column, the first counts. */
  addNamedFiles(named: NamedFiles): void {
    if (!this.namedFiles.has(named.label)) this.namedFiles.set(named.label, named);
    this.limitBeside([]);
  }

  /** Discards data that would exceed the memory limits when combined with `others`. */
  limitBeside(others: readonly Inventory[]): void {
    const sizes = [this, ...others].map(({ size }) => size);
    const excess = sizes.reduce((sum, { paths }) => sum + paths, 0) - MAX_PATHS;
    if (excess > 0) this.#shortenPaths(this.size.paths - excess);
    if (this.fileLists.length === 0 || sizes.reduce((sum, { files }) => sum + files, 0) <= MAX_FILES) return;
    this.fileLists.length = 0;
    this.hasUnlistedFiles = true;
  }

  /** Every column keeps a sample, and the result then says that only its first rows were compared. */
  #shortenPaths(room: number): void {
    const share = Math.max(MIN_PATHS, Math.floor(room / this.namedFiles.size));
    for (const [label, named] of this.namedFiles)
      if (named.paths.length > share)
        this.namedFiles.set(label, { ...named, paths: named.paths.slice(0, share), isPartial: true });
  }

  /** Only the latest dump of a database is used, because older dumps refer to files that have since been deleted. */
  addPart(part: Inventory, name: string, mtimeMs: number): void {
    const below = (at: string): string => (at === '' ? name : `${name}/${at}`);
    part.limitBeside([this]);
    this.fileLists.push(...part.fileLists);
    this.hasUnlistedFiles ||= part.hasUnlistedFiles;
    this.layouts.push(...part.layouts.map((layout) => ({ ...layout, root: `${name}/${layout.root}` })));
    this.databases.push(...part.databases.map((one) => ({ ...one, at: below(one.at) })));
    this.unproven.push(...part.unproven.map((one) => ({ ...one, at: below(one.at) })));
    for (const [label, named] of part.namedFiles) {
      const dated = { mtimeMs, ...named };
      if (dated.mtimeMs > (this.namedFiles.get(label)?.mtimeMs ?? -Infinity)) this.namedFiles.set(label, dated);
    }
    this.tokens.push(...part.tokens);
    this.keys.push(...part.keys);
  }
}
