/** Finds rows that refer to files missing from all of the system's backups. Reports counts only. */
import { countOf } from '../../../contract/wording.ts';
import { comparable, type Finding } from '../../detection/applications/find-layouts.ts';
import type { Inventory, NamedFiles } from './inventory.ts';

export interface JudgedRows {
  rows: NamedFiles;
  finding: Finding;
  isCompared: boolean;
}

/** A single match may be a coincidence. */
const MIN_FOUND = 2;
/**
 * In a column whose name suggests files, this many matches are not a coincidence. Otherwise a large loss would look
 * better than a small one.
 */
const MIN_OF_NAMED = { count: 3, share: 0.2 };
const NAMES_FILES = /\.\w*(?:file|path)\w*$/iu;

/** @param beside the other backups at the same location */
export function findMissingFiles(own: Inventory, beside: readonly Inventory[]): JudgedRows[] {
  const all = [...own.namedFiles.values()].filter(({ paths }) => paths.length > 0);
  if (all.length === 0) return [];
  const wanted = new Set(all.flatMap(({ paths }) => paths));
  const foundIn = new Map([own, ...beside].map((one) => [one, findEndings(one, wanted)]));
  const judged = all.flatMap((rows) => {
    // A backup with the same table is another instance of the system, so its files do not count here.
    const system = [own, ...beside.filter(({ namedFiles }) => !namedFiles.has(rows.label))];
    const { paths, known } = rows;
    const countIn = (some: readonly Inventory[]): number =>
      paths.filter((path) => some.some((one) => foundIn.get(one)?.has(path))).length;
    const holdsThem = (some: readonly Inventory[]): boolean =>
      (countIn(some) * 2 > paths.length && countIn(some) >= (known === null ? MIN_FOUND : 1)) ||
      (NAMES_FILES.test(rows.label) &&
        countIn(some) >= Math.max(MIN_OF_NAMED.count, MIN_OF_NAMED.share * paths.length)) ||
      some.some(({ layouts }) => layouts.some(({ application }) => application === known?.application));
    const missing = paths.length - countIn(system);
    const mayLieElsewhere = (holdsThem([own]) ? [own] : system).some(({ hasUnlistedFiles }) => hasUnlistedFiles);
    const isCompared = holdsThem(system) && (missing === 0 || !mayLieElsewhere);
    // These files may be in an object store, so report them as not checked rather than as a warning.
    const isWorthNaming = known !== null || (NAMES_FILES.test(rows.label) && paths.length >= MIN_OF_NAMED.count);
    return isCompared || isWorthNaming ? [{ rows, missing, isCompared }] : [];
  });
  // Keep the best column per table, because tables often store both the upload name and the storage name.
  const best = [...Map.groupBy(judged, ({ rows }) => rows.table).values()].flatMap((columns) =>
    columns.toSorted((a, b) => Number(b.isCompared) - Number(a.isCompared) || a.missing - b.missing).slice(0, 1),
  );
  return best.map(({ rows, missing, isCompared }) => ({
    rows,
    isCompared,
    finding: describe(rows, isCompared ? missing : null),
  }));
}

function findEndings({ fileLists }: Inventory, wanted: ReadonlySet<string>): Set<string> {
  const found = new Set<string>();
  for (const list of fileLists)
    for (const { name } of list)
      for (let ending = comparable(name); ; ending = ending.slice(ending.indexOf('/') + 1)) {
        if (wanted.has(ending)) found.add(ending);
        if (!ending.includes('/')) break;
      }
  return found;
}

function describe({ known, label, paths, isPartial }: NamedFiles, missing: number | null): Finding {
  const [one, many] = known?.called ?? [`entry in ${label}`, `entries in ${label}`];
  const all = `${isPartial ? 'the first ' : ''}${countOf(paths.length, one, many)}`;
  if (missing === null) return { outcome: 'pass', text: `The files for ${all} were not found in the opened backups.` };
  if (missing === 0) return { outcome: 'pass', text: `All files are present for ${all}.` };
  const text = `${countOf(missing, `${one} has`, `${many} have`)} a database row but no file (out of ${isPartial ? 'the first ' : ''}${paths.length.toLocaleString('en-US')}).`;
  return { outcome: 'warn', text, advice: 'Make sure that all files are backed up immediately after the database.' };
}
