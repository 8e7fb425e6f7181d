/** The backups of a system, each with its last nights. Pure. */
import { posix } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import type { BackupHistory, NightState } from '../../../contract/system-view.ts';
import { DAY_MS, iso } from '../../../contract/wording.ts';
import type { CountedCopy } from '../../backup/comparison/counts.ts';
import { findRowsOfCopy } from '../../backup/comparison/rows-of-copy.ts';
import { isFaulty, isProof, type ProofMark } from '../../recovery/copies/proof-marks.ts';
import { checkIdOfBackup } from '../../runbooks/format/system/backups.ts';

const NIGHTS = 30;

export interface SystemBackup extends Omit<BackupHistory, 'nights' | 'proven_copy_at'> {
  isNeeded: boolean;
  /** Oldest first. */
  marks: ProofMark[];
}

/** A backup that several runbooks check is listed once. */
export function listSystemBackups(runbooks: readonly Runbook[], marks: readonly ProofMark[]): SystemBackup[] {
  const ids = new Set(runbooks.map(({ front }) => front.id));
  const own = marks.filter(({ runbook }) => runbook !== null && ids.has(runbook));
  const all = runbooks.flatMap(({ front, checks, system }) =>
    checks.flatMap(({ id, block }) => {
      if (block.kind !== 'backup') return [];
      const [name] =
        Object.entries(system?.definition.backups ?? {}).find(([one, backup]) => checkIdOfBackup(one, backup) === id) ??
        [];
      return [
        {
          runbook: front.id,
          check: id,
          title: name ?? block.title,
          at: block.at,
          isNeeded: block.severity === 'blocker',
        },
      ];
    }),
  );
  const distinct = [...Map.groupBy(all, ({ check, at }) => `${check} ${at}`).values()];
  return distinct.flatMap((same) => {
    const [first] = same;
    if (first === undefined) return [];
    const isOwn = ({ check, runbook, path }: ProofMark): boolean =>
      check === null
        ? distinct.length === 1 || liesAt(path ?? '', first.at)
        : check === first.check && same.some((one) => one.runbook === runbook);
    return [{ ...first, isNeeded: same.some(({ isNeeded }) => isNeeded), marks: own.filter(isOwn) }];
  });
}

const liesAt = (path: string, at: string): boolean =>
  [path, posix.dirname(path)].includes(at.replace(/\/$/u, '')) || posix.matchesGlob(path, at);

const madeAt = ({ made_at, age_s, at }: ProofMark): number =>
  made_at == null ? Date.parse(at) - (age_s ?? Number.NaN) * 1000 : Date.parse(made_at);

/** A copy that passed once and has failed since does not count. Milliseconds since 1970. */
export function newestProvenCopy({ marks }: SystemBackup): number | null {
  const last = new Map(
    marks.map((mark) => [
      `${mark.path ?? ''} ${mark.label ?? ''} ${(mark.path ?? '').endsWith(mark.snapshot ?? '') ? '' : (mark.snapshot?.slice(0, 8) ?? '')}`,
      mark,
    ]),
  );
  const times = [...last.values()].filter(isProof).map(madeAt).filter(Number.isFinite);
  return times.length === 0 ? null : Math.max(...times);
}

function stateOf(mark: ProofMark | undefined): NightState {
  if (mark === undefined) return 'untried';
  if (mark.fault === 'missing' || mark.fault === 'too-old') return 'no-copy';
  if (isFaulty(mark) || mark.isDoubted) return 'failed';
  return isProof(mark) ? 'proven' : 'untried';
}

export function toHistory(backup: SystemBackup, counted: readonly CountedCopy[], now: number): BackupHistory {
  const { runbook, check, title, at, marks } = backup;
  const byDay = Map.groupBy(marks, (mark) => mark.at.slice(0, 10));
  const nights = Array.from({ length: NIGHTS }, (_, index) => {
    const day = iso(now - (NIGHTS - 1 - index) * DAY_MS).slice(0, 10);
    // A night also proves an older copy. It is judged by its last look at the newest one.
    const mark = (byDay.get(day) ?? [])
      .toSorted((a, b) => (madeAt(a) || Infinity) - (madeAt(b) || Infinity) || 0)
      .at(-1);
    return {
      day,
      state: stateOf(mark),
      size: mark?.size ?? null,
      rows: mark === undefined ? null : findRowsOfCopy(counted, mark.evidence),
      summary: mark?.summary ?? '',
      proof: mark?.proof ?? null,
    };
  });
  return { runbook, check, title, at, proven_copy_at: iso(newestProvenCopy(backup)), nights };
}
