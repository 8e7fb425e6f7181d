/** Selects among the parts of a backup. A restore and its check share these rules, so the check measures what is restored. */
import { hasSystemDumpName } from '../../backups/contents/system-dumps.ts';
import { leadsInto, matchesPath } from '../../backups/names/selection.ts';
import { type FoundPart, isEssential } from './find-parts.ts';
import { seriesPattern } from '../../backups/names/series.ts';

interface Part {
  found: FoundPart;
  name: string;
}

const preferring = <One>(parts: readonly One[], isBetter: (part: One) => boolean): One[] =>
  parts.some(isBetter) ? parts.filter(isBetter) : [...parts];

const latestOfSeries = <One extends Part>(parts: readonly One[]): One[] =>
  parts.filter(
    ({ found }) => !parts.some((other) => other.found.series === found.series && other.found.rank < found.rank),
  );

/** `only` matches at any depth, so it also finds a part again where the folders around it have been copied. */
export function withoutCopies<One extends Pick<Part, 'name'>>(parts: readonly One[]): One[] {
  const series = [...new Set(parts.map(({ name }) => seriesPattern(name)))];
  return parts.filter(({ name }) => {
    const own = seriesPattern(name);
    return !series.some((original) => own.endsWith(`/${original}`));
  });
}

/**
 * Returns the latest of each series among the parts that `only` names, or null if it names none.
 * @param above Path of the enclosing backup, with a trailing slash.
 */
export function selectNamed<One extends Part>(all: readonly One[], above: string, only: string | null): One[] | null {
  if (only === null) return latestOfSeries(all);
  const named = all.filter(({ found }) => matchesPath(only, above + found.name) || leadsInto(only, above + found.name));
  return named.length === 0 ? null : withoutCopies(latestOfSeries(named));
}

export const preferDatabase = <One extends Pick<Part, 'name'>>(
  dumps: readonly One[],
  database: string | undefined,
): One[] => preferring(dumps, ({ name }) => database !== undefined && name.includes(database));

/** Leaves out incidental dumps, and those of roles or maintenance databases, unless there are no others. */
export function preferApplication<One extends Part | { name: string; isEssential: boolean }>(
  dumps: readonly One[],
): One[] {
  const essential = preferring(dumps, (dump) => ('found' in dump ? isEssential(dump.found) : dump.isEssential));
  return preferring(essential, ({ name }) => !hasSystemDumpName(name));
}
