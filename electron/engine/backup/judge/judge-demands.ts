/** `rows` and `holds`: what a backup must have, at whatever depth. */
import type { ProbeOf } from '../../../contract/check.ts';
import type { CountedTable } from '../../../contract/prove.ts';
import { countOf } from '../../../contract/wording.ts';
import { listSome } from '../contents/list-some.ts';
import { isTable, matchesPath } from '../names/selection.ts';

type Demands = Pick<ProbeOf<'backup'>, 'rows' | 'only' | 'database'>;

/** The paths that no level of a backup has shown so far. */
export class WantedPaths {
  #left: readonly string[];

  constructor(paths: readonly (string | undefined)[] = []) {
    this.#left = paths.flatMap((path) => (path === undefined || path === '.' ? [] : [path]));
  }

  /** @param above the path of the archive that holds them, with its slash */
  see(files: readonly { name: string }[], above = ''): void {
    this.#left = this.#left.filter((path) => !files.some(({ name }) => matchesPath(path, `${above}${name}`)));
  }

  /** A sentence; null when all were seen. */
  describeMissing(): string | null {
    return this.#left.length === 0 ? null : `It does not hold ${listSome(this.#left)}.`;
  }
}

/** @returns a sentence; null when every table has enough rows */
export function describeFewRows(
  { rows = [], only, database = '' }: Demands,
  all: readonly CountedTable[],
): string | null {
  const isMeant = ({ part }: CountedTable): boolean =>
    part === undefined || (only === undefined ? database === '' || part.includes(database) : isInside(only, part));
  const sentences = rows.flatMap(({ table, min }) => {
    const found = all.filter((one) => isMeant(one) && isTable(table, one.name, database));
    if (found.length === 0) return [`It has no table ${table}.`];
    const most = Math.max(...found.map((one) => one.rows));
    return most >= Number(min) ? [] : [`${table} has ${countOf(most, 'row', 'rows')}, and needs at least ${min}.`];
  });
  return sentences.length === 0 ? null : sentences.join(' ');
}

/** A part may be a database inside the dump that `only` names. */
const isInside = (only: string, part: string): boolean => only === '.' || matchesPath(only, part);
