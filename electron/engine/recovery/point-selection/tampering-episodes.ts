/** Finds the periods in which one backup series showed tampering. No side effects. */
import { findAlarm, howToAccept } from '../../../contract/comparison.ts';
import type { Suspicion } from '../../../contract/suspicion.ts';
import { iso } from '../../../contract/wording.ts';
import { nameOfCopy } from '../../comparison/previous/identify-backup.ts';
import { isRestoreTest, type RestoreTestMark, SAME_TIME_MS, timeOfMark } from './test-results.ts';

export type Episode = Omit<Suspicion, 'system' | 'backup'>;

interface TestedRestorePoint {
  name: string;
  at: number;
  /** Its latest result, which only a test that read the data can change once it shows tampering. */
  mark: RestoreTestMark;
  /** The position of its first test among all tests of the series. */
  firstTest: number;
  isAccepted: boolean;
}

const MAX_CHARACTERS = 500;

const isTampered = ({ mark }: TestedRestorePoint): boolean => mark.fault === 'ransomware';

/**
 * An episode runs from the last clean backup through consecutive tampered ones. It ends with a recovery or the next
 * clean backup. Accepting the changes in one of its backups lifts it up to that one.
 * @param marks In the order in which they were recorded.
 * @param recoveries When live recoveries of the system were completed.
 */
export function findEpisodes(marks: readonly RestoreTestMark[], recoveries: readonly number[]): Episode[] {
  const copies = listTestedRestorePoints(marks);
  const episodes: Episode[] = [];
  let clean: TestedRestorePoint | undefined;
  let tampered: TestedRestorePoint[] = [];
  for (const [index, copy] of copies.entries()) {
    if (isTampered(copy)) tampered.push(copy);
    else if (copy.isAccepted) {
      clean = copy;
      tampered = [];
    } else if (isRestoreTest(copy.mark) && !isInsideKnownAttack(copy, tampered, copies.slice(index + 1))) {
      episodes.push(...toEpisode(clean, tampered, [...recoveries, copy.at]));
      clean = copy;
      tampered = [];
    }
  }
  return [...episodes, ...toEpisode(clean, tampered, recoveries)];
}

/** A backup between two that were already known to be tampered is not clean, even if its own test finds nothing. */
function isInsideKnownAttack(
  copy: TestedRestorePoint,
  before: readonly TestedRestorePoint[],
  after: readonly TestedRestorePoint[],
): boolean {
  const wasKnown = (one: TestedRestorePoint): boolean => one.firstTest < copy.firstTest;
  if (!before.some(wasKnown)) return false;
  const next = after.find((one) => wasKnown(one) && (isTampered(one) || one.isAccepted || isRestoreTest(one.mark)));
  return next !== undefined && isTampered(next);
}

/** @param ends Times at which the data was sound again. */
function toEpisode(
  clean: TestedRestorePoint | undefined,
  tampered: readonly TestedRestorePoint[],
  ends: readonly number[],
): Episode[] {
  const first = tampered[0];
  const last = tampered.at(-1);
  if (first === undefined || last === undefined) return [];
  const until = Math.min(...ends.filter((at) => at > last.at));
  return [
    {
      last_clean_at: findLastClean(clean, first),
      first_sign_at: iso(first.at),
      until: Number.isFinite(until) ? iso(until) : null,
      text: describeSigns(first.mark),
      accept_id: findAlarm(last.mark.evidence)?.accept_id ?? null,
    },
  ];
}

/** The reference backup of the comparison may have been tested before the backup was saved as a system. */
function findLastClean(clean: TestedRestorePoint | undefined, first: TestedRestorePoint): string | null {
  const reference = Date.parse(findAlarm(first.mark.evidence)?.last_clean_at ?? '');
  const isUsable = reference < first.at && reference > (clean?.at ?? -Infinity) - SAME_TIME_MS;
  return iso(isUsable ? reference : (clean?.at ?? null));
}

/**
 * The first sentence of the summary is the alarm, which `describeSuspicion` words for all systems of the host. The advice
 * to accept the change has no place in a recovery or its report.
 */
function describeSigns({ summary, evidence }: RestoreTestMark): string {
  const found = summary.replace(howToAccept({ id: findAlarm(evidence)?.accept_id ?? null }), '').trim();
  const [, ...signs] = found.split(/(?<=\.) /u);
  return (signs.join(' ') || found).slice(0, MAX_CHARACTERS);
}

/** Oldest backup first. */
function listTestedRestorePoints(marks: readonly RestoreTestMark[]): TestedRestorePoint[] {
  const byName = new Map<string, TestedRestorePoint[]>();
  for (const [index, mark] of marks.entries()) {
    const at = timeOfMark(mark);
    if (!Number.isFinite(at)) continue;
    const name = nameOfCopy({ snapshot: mark.snapshot ?? mark.label ?? mark.path ?? '' });
    const named = byName.get(name) ?? [];
    byName.set(name, named);
    const known = named.find((one) => Math.abs(one.at - at) < SAME_TIME_MS);
    if (known === undefined) named.push({ name, at, mark, firstTest: index, isAccepted: mark.isAccepted });
    else {
      known.isAccepted ||= mark.isAccepted;
      if (!isTampered(known) || isRestoreTest(mark) || mark.fault === 'ransomware') known.mark = mark;
    }
  }
  return [...byName.values()].flat().sort((a, b) => a.at - b.at);
}
