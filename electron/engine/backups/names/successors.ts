/** Recognises a backup series whose names changed with an upgrade, in a folder or inside another backup. */
import { DAY_MS } from '../../../contract/wording.ts';
import { parseTimeInName } from '../../base/files/date-in-name.ts';
import { isDated, seriesPattern, untaggedPattern, withoutVersions } from './series.ts';

interface Dated {
  name: string;
  madeMs: number;
}

/**
 * Merges groups whose names differ only by version or ID. Those that are written side by side remain separate.
 * @param groups Latest first, and so is each group.
 */
export function joinSuccessors<StoredBackup extends Dated>(
  groups: ReadonlyMap<string, StoredBackup[]>,
): Map<string, StoredBackup[]> {
  const upgraded = joinAlike(groups, (name) => withoutVersions(seriesPattern(name)), isUpgrade);
  return joinAlike(upgraded, untaggedPattern, beginsOnLaterDay);
}

function joinAlike<StoredBackup extends Dated>(
  groups: ReadonlyMap<string, StoredBackup[]>,
  patternOf: (name: string) => string,
  follows: (newer: readonly Dated[], older: readonly Dated[]) => boolean,
): Map<string, StoredBackup[]> {
  const joined = new Map(groups);
  const dated = [...groups].filter(([, [latest]]) => isDated(latest?.name ?? ''));
  for (const alike of Map.groupBy(dated, ([, [latest]]) => patternOf(latest?.name ?? '')).values()) {
    const [first, ...rest] = alike;
    if (first === undefined || !rest.every(([, older], index) => follows(alike[index]?.[1] ?? [], older))) continue;
    const copies = alike.flatMap(([, own]) => own).toSorted((a, b) => b.madeMs - a.madeMs);
    joined.set(first[0], copies);
    for (const [key] of rest) joined.delete(key);
  }
  return joined;
}

const dayOf = (copy: Dated | undefined): number => Math.floor((copy?.madeMs ?? 0) / DAY_MS);

const beginsOnLaterDay = (newer: readonly Dated[], older: readonly Dated[]): boolean =>
  dayOf(older[0]) < dayOf(newer.at(-1));

/** Both versions may have a backup on the day of the upgrade, and the earlier one returns after a rollback. */
function isUpgrade(newer: readonly Dated[], older: readonly Dated[]): boolean {
  const days = new Set(newer.map(dayOf));
  const sharedDays = new Set(older.map(dayOf).filter((day) => days.has(day)));
  const firstStamp = (copies: readonly Dated[]) => parseTimeInName(copies.at(-1)?.name ?? '')?.from;
  return sharedDays.size === 0 || (sharedDays.size === 1 && firstStamp(newer) !== firstStamp(older));
}

/** @returns each series, latest first */
export function splitIntoSeries<StoredBackup extends Dated>(copies: readonly StoredBackup[]): StoredBackup[][] {
  const sorted = copies.toSorted((a, b) => b.madeMs - a.madeMs);
  return [...joinSuccessors(Map.groupBy(sorted, ({ name }) => seriesPattern(name))).values()];
}
