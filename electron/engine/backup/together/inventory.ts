/** What a backup and its parts hold that others depend on. It has names of files, values and keys, so it stays in memory. */
import type { RestoredFile } from '../core/restored-files.ts';
import type { Application, FileRows } from '../applications/application.ts';
import type { FoundLayout } from '../applications/find-layouts.ts';

/** The values of rows that may each stand for a file. */
export interface NamedFiles {
  table: string;
  /** "attachments.path". It is the same in every copy of the database. */
  label: string;
  /** Where an application's layout says that these are files. */
  known: { application: Application; called: FileRows['called'] } | null;
  /** How the names end, each once. */
  paths: readonly string[];
  /** The table has more rows than were read. */
  isPartial: boolean;
  /** Of the dump that they came from. */
  mtimeMs?: number;
}

/** Of all parts of one backup, and of all backups of one place. */
const MOST_FILES = 1_000_000;
const MOST_PATHS = 400_000;

/** In each member, `at` and `root` are paths from the top of the backup. */
export class Inventory {
  readonly fileLists: (readonly RestoredFile[])[] = [];
  /** Some files are in no list, so one that is not found may be there all the same. */
  hasUnlistedFiles = false;
  readonly layouts: FoundLayout[] = [];
  readonly databases: { at: string; application: Application | null }[] = [];
  /** Parts that failed, or were not opened. */
  readonly unproven: { at: string; outcome: 'fail' | 'unknown'; isDatabase: boolean }[] = [];
  /** By their label. */
  readonly namedFiles = new Map<string, NamedFiles>();
  /** Some values that Fernet has encrypted, and the keys for Fernet in the settings. */
  readonly tokens: string[] = [];
  readonly keys: string[] = [];

  get size(): { files: number; paths: number } {
    return {
      files: this.fileLists.reduce((sum, list) => sum + list.length, 0),
      paths: [...this.namedFiles.values()].reduce((sum, { paths }) => sum + paths.length, 0),
    };
  }

  /** Gives up what does not fit into memory beside `others`. */
  limitBeside(others: readonly Inventory[]): void {
    const sizes = [this, ...others].map(({ size }) => size);
    if (sizes.reduce((sum, { paths }) => sum + paths, 0) > MOST_PATHS) this.namedFiles.clear();
    if (this.fileLists.length === 0 || sizes.reduce((sum, { files }) => sum + files, 0) <= MOST_FILES) return;
    this.fileLists.length = 0;
    this.hasUnlistedFiles = true;
  }

  /** Of several copies of one database only the newest counts: an older one names files that were deleted since. */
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
