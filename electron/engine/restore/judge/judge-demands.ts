/** Evaluates `rows` and `holds`, which specify what a backup must contain at any nesting depth. */
import type { ProbeOf } from '../../../contract/check.ts';
import type { CountedTable } from '../../../contract/restore-test.ts';
import { countOf } from '../../../contract/wording.ts';
import { faultNoData, summarizeTables } from '../../backups/contents/content.ts';
import type { FoundFault } from '../../backups/core/fault.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { isTable, matchesPath, pathPattern } from '../../backups/names/selection.ts';
import { foldersAround } from '../../backups/streamed/entry-tree.ts';
import { type Named, namesOfFiles } from '../../backups/core/file-list.ts';

type Demands = Pick<ProbeOf<'backup'>, 'rows' | 'only' | 'database'>;

/** Tracks required paths that have not yet been found at any level of the backup. */
export class WantedPaths {
  #left: readonly string[];

  constructor(paths: readonly (string | undefined)[] = []) {
    this.#left = paths.flatMap((path) => (path === undefined || path === '.' ? [] : [path]));
  }

  /** @param above path of the enclosing archive, with a trailing slash */
  see(files: Iterable<Named>, above = ''): void {
    if (this.#left.length === 0) return;
    const names = namesOfFiles(files, above);
    // Most paths are folders, and a server's backup has too many files to match each with each.
    const folders = foldersAround([names]);
    this.#left = this.#left.filter((path) => {
      if (folders.has(path)) return false;
      const pattern = pathPattern(path);
      return !Iterator.from(names).some((name) => pattern.test(name));
    });
  }

  get missing(): readonly string[] {
    return this.#left;
  }

  /** Returns a sentence that lists the missing paths, or null if all were found. */
  describeMissing(): string | null {
    return this.#left.length === 0 ? null : `Not found in the backup: ${listSome(this.#left)}.`;
  }
}

/** Returns a description of the shortfall, or null if every table has enough rows. */
export function describeFewRows(
  { rows = [], only, database = '' }: Demands,
  all: readonly CountedTable[],
): string | null {
  const isMeant = ({ part }: CountedTable): boolean =>
    part === undefined || (only === undefined ? database === '' || part.includes(database) : isInside(only, part));
  const sentences = rows.flatMap(({ table, min }) => {
    const found = all.filter((one) => isMeant(one) && isTable(table, one.name, database));
    if (found.length === 0) return [`The table ${table} was not found.`];
    const most = Math.max(...found.map((one) => one.rows));
    return most >= Number(min) ? [] : [`${table} has ${countOf(most, 'row', 'rows')}; expected at least ${min}.`];
  });
  return sentences.length === 0 ? null : sentences.join(' ');
}

/**
 * A database needs rows, unless the system file says how many each table must have.
 * @param tables Empty if the rows could not be counted.
 */
export function findRowFault(demands: Demands, tables: readonly CountedTable[]): FoundFault | null {
  if (tables.length === 0) return null;
  if ((demands.rows ?? []).length === 0) {
    const { isEmpty, amount } = summarizeTables(tables, { group: 'table', item: 'row' });
    return isEmpty ? faultNoData(amount) : null;
  }
  const shortfall = describeFewRows(demands, tables);
  return shortfall === null ? null : faultUnmet(shortfall);
}

export const faultUnmet = (shortfall: string): FoundFault => ({
  fault: 'wrong-content',
  detail: `the backup does not meet the requirements in the system file. ${shortfall}`,
});

/** A part can be a database inside the dump that `only` selects. */
const isInside = (only: string, part: string): boolean => only === '.' || matchesPath(only, part);
