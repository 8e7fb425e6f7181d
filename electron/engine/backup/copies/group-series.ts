/** Groups the discovered backups into series. */
import { DAY_MS } from '../../../contract/wording.ts';
import type { BackupLocation } from '../sources/place.ts';
import type { FoundCopies, FoundCopy } from './find-copies.ts';
import {
  distinctPattern,
  escapePattern,
  exactPattern,
  isDated,
  isPattern,
  seriesPattern,
  untaggedPattern,
} from '../names/series.ts';

export interface CopySeries {
  pattern: string;
  newest: FoundCopy;
  /** Latest first. */
  copies: FoundCopy[];
}

/** Returns the series, starting with the one that has the latest backup. */
export async function groupSeries(
  { at, base, isNamedAlone, copies }: FoundCopies,
  place: BackupLocation,
): Promise<CopySeries[]> {
  const [named, ...inside] = copies;
  if (isNamedAlone && named !== undefined)
    return [await namedAlone(named, base, place), ...groupByName(null, base, inside)];
  return groupByName(base !== at && isPattern(at) ? at.slice(base.length + 1) : null, base, copies);
}

/** @param given the requested pattern, relative to `base` */
function groupByName(given: string | null, base: string, copies: readonly FoundCopy[]): CopySeries[] {
  // An explicit pattern such as backup-*.sql makes backup-17.sql and backup-18.sql one series.
  const keyOf = ({ name }: FoundCopy): string =>
    given !== null && !given.startsWith('*') && !isDated(name) ? '' : seriesPattern(name);
  const groups = joinSuccessors(Map.groupBy(copies, keyOf));
  const samples = [...groups.values()].flatMap(([newest]) => newest?.name ?? []);
  const patternOf = ({ name }: FoundCopy): string => {
    if (given === null)
      return isDated(name) ? `${escapePattern(base)}/${distinctPattern(name, samples)}` : `${base}/${name}`;
    return groups.size === 1 ? `${base}/${given}` : `${base}/${exactPattern(name)}`;
  };
  return [...groups]
    .toSorted(([a], [b]) => Number(b === given) - Number(a === given))
    .flatMap(([, all]) => (all[0] === undefined ? [] : [{ pattern: patternOf(all[0]), newest: all[0], copies: all }]));
}

/** Merges series whose names changed version after an upgrade. Series that overlap in time remain separate. */
function joinSuccessors(groups: Map<string, FoundCopy[]>): Map<string, FoundCopy[]> {
  const joined = new Map(groups);
  const dayOf = (copy: FoundCopy | undefined): number => Math.floor((copy?.madeMs ?? 0) / DAY_MS);
  for (const alike of Map.groupBy(groups, ([, [newest]]) => untaggedPattern(newest?.name ?? '')).values()) {
    const [first, ...rest] = alike;
    const isSuccession = rest.every(([, older], index) => dayOf(older[0]) < dayOf(alike[index]?.[1].at(-1)));
    if (first === undefined || !isSuccession) continue;
    joined.set(
      first[0],
      alike.flatMap(([, copies]) => copies),
    );
    for (const [key] of rest) joined.delete(key);
  }
  return joined;
}

/** The series contains only this backup, but its pattern also matches future ones. */
async function namedAlone(newest: FoundCopy, base: string, place: BackupLocation): Promise<CopySeries> {
  if (!isDated(newest.name)) return { pattern: newest.at, newest, copies: [newest] };
  const names = (await place.neighbours(newest.at)).map((path) => path.slice(base.length + 1));
  const others = new Map(names.map((name) => [seriesPattern(name), name]));
  others.delete(seriesPattern(newest.name));
  return {
    pattern: `${escapePattern(base)}/${distinctPattern(newest.name, [...others.values()])}`,
    newest,
    copies: [newest],
  };
}
