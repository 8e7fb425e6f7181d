/** Builds section 8: the restored backups, their reconciliation and the keys used to decrypt them. */
import { basename, dirname } from 'node:path';
import { z } from 'zod';
import type { CheckResult } from '../../../contract/readiness.ts';
import type { Report, ReportStep } from '../../../contract/report.ts';
import type { ReportFacts } from '../../../contract/report-facts.ts';
import { VerificationLevel } from '../../../contract/vocabulary.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { RunView } from '../../../contract/run.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import {
  isFaulty,
  isRestoreTest,
  madeAtOfMark,
  type RestoreTestMark,
  SAME_TIME_MS,
} from '../../recovery/point-selection/test-results.ts';
import { isRestoreOf } from '../../../contract/restore-points.ts';

type Backup = Report['data']['backups'][number];

const LADDER = VerificationLevel.options;

/**
 * The fields of a `backup` check's evidence that reports use. A field is null if the backup tool does not provide it.
 */
const Evidence = z.looseObject({
  path: z.string().nullish(), // A repository may have no path.
  level: z.string().nullish(),
  sha256: z.string().nullish(),
  size: z.number().nullish(),
  age_s: z.number().nullish(),
  made_at: z.string().nullish(),
  dated_by: z.string().nullish(), // Only a file has it.
  snapshot: z.string().nullish(),
  label: z.string().nullish(), // The backup tool's own name for the backup.
  streamed: z.boolean().nullish(),
  rungs: z.array(z.object({ level: z.string(), ok: z.boolean().nullable(), detail: z.string() })).nullish(),
});
type Evidence = z.infer<typeof Evidence>;

interface Found {
  check: string;
  title: string;
  at: string | null;
  evidence: Evidence;
}

/** Collects the backups examined by readiness checks before the run and by check steps during it. */
export function foundBackups(
  checks: readonly CheckResult[],
  execution: readonly ReportStep[],
  readText: (sha256: string) => string | null,
): Found[] {
  const before = checks.flatMap(({ id, title, kind, evidence, checked_at }) =>
    read(kind === 'backup' ? evidence : null, { check: id, title, at: checked_at }),
  );
  const during = execution.flatMap(({ id, title, kind, output, finished_at }) =>
    read(kind === 'check' && output !== null ? parseJson(readText(output.sha256) ?? '') : null, {
      check: id,
      title,
      at: finished_at,
    }),
  );
  return [...before, ...during.filter(({ evidence }) => Array.isArray(evidence.rungs))];
}

/** Evidence with neither a path nor a verification level does not describe a backup. */
function read(evidence: unknown, about: Omit<Found, 'evidence'>): Found[] {
  const found = Evidence.safeParse(evidence);
  return found.success && (found.data.path ?? found.data.level ?? null) !== null
    ? [{ ...about, evidence: found.data }]
    : [];
}

/**
 * If the run recorded which restore points it used, other restore points of the same backup that were only checked are
 * omitted.
 * @param tested The results from before the run. A rehearsal selects no restore points, so it knows them only from here.
 */
export function backupRows(
  found: readonly Found[],
  { restored, copies, steps }: RunView,
  tested: readonly RestoreTestMark[] = [],
): Backup[] {
  const checked = checkedRows(found);
  const rows = restored.map((one): Backup => {
    const { step, copy, source, made_at, size, sha256 } = one;
    const isSame = (row: Backup): boolean =>
      sha256 !== null && row.sha256 !== null ? row.sha256 === sha256 : row.location === source && row.id === copy;
    const chosen = copies.find((selected) => isRestoreOf(selected, one));
    const isUntested = sha256 === null && chosen?.is_replaced === true;
    const same = isUntested ? undefined : checked.find(isSame);
    const provenAt = chosen?.proven_at ?? null;
    const earlier = isUntested || isRestoredLevel(same?.level) ? undefined : findPassedTest(tested, one);
    return {
      check: same?.check ?? step,
      id: copy,
      location: source,
      taken_at: made_at,
      sha256,
      size,
      level: same?.level ?? (provenAt === null ? 'not proven' : 'restored'),
      checked_at: same?.checked_at ?? provenAt,
      restored_by: steps.find(({ id }) => id === step)?.number ?? 0,
      ...(same?.is_read_only === true ? { is_read_only: true } : {}),
      ...(earlier === undefined ? {} : describeTest(earlier, provenAt === null ? earlier.level : null)),
    };
  });
  const isOfRestored = ({ location }: Backup): boolean =>
    rows.some((row) => dirname(row.location) === dirname(location));
  return [...rows, ...checked.filter((row) => !isOfRestored(row))];
}

/** A later failure cancels a pass. Without checksums, a restore point is identified by its location and time. */
function findPassedTest(
  tested: readonly RestoreTestMark[],
  { source, made_at, sha256 }: RunView['restored'][number],
): RestoreTestMark | undefined {
  const last = tested.findLast((mark) => {
    if (!isRestoreTest(mark) && !isFaulty(mark)) return false;
    const digest = factsOf(mark.evidence).sha256 ?? null;
    return sha256 !== null && digest !== null
      ? digest === sha256
      : mark.path === source && Math.abs(madeAtOfMark(mark) - Date.parse(made_at)) < SAME_TIME_MS;
  });
  return last !== undefined && isRestoreTest(last) ? last : undefined;
}

/** @param level Null for a selected restore point, which has always been reported as `restored`. */
function describeTest(
  { at, proof, check, evidence }: RestoreTestMark,
  level: RestoreTestMark['level'],
): Pick<Backup, 'level' | 'checked_at' | 'checked_by' | 'is_read_only'> {
  return {
    level: level ?? 'restored',
    checked_at: at,
    checked_by: proof == null ? `check ${check ?? ''}` : `restore test ${proof}`,
    ...(factsOf(evidence).streamed === true ? { is_read_only: true } : {}),
  };
}

export function isAmong(one: Found, backups: readonly Backup[]): boolean {
  return backups.some(({ check }) => check.split(', ').includes(one.check));
}

/**
 * Returns one row per backup. If the same content was checked more than once, the highest verification level is used.
 */
function checkedRows(found: readonly Found[]): Backup[] {
  const rows = new Map<string, Backup>();
  for (const one of found) {
    const row = backupRow(one);
    const key = `${row.location} ${row.sha256 ?? ''}`;
    const before = rows.get(key);
    if (before === undefined || levelIndex(row) >= levelIndex(before))
      rows.set(key, { ...row, check: before === undefined ? row.check : `${before.check}, ${row.check}` });
    else rows.set(key, { ...before, check: `${before.check}, ${row.check}` });
  }
  return [...rows.values()];
}

function levelIndex({ level }: Backup): number {
  return LADDER.findIndex((one) => one === level);
}

/** A file's time is derived from its age, as in the reports that are already signed. */
function takenAt({ made_at, dated_by, age_s }: Evidence, checkedAt: string | null): string | null {
  if (made_at != null && dated_by == null) return made_at;
  return checkedAt === null || age_s == null ? null : new Date(Date.parse(checkedAt) - age_s * 1000).toISOString();
}

function backupRow({ check, at, evidence }: Found): Backup {
  const { path, level, sha256, size, label, snapshot, streamed } = evidence;
  return {
    check,
    id: label ?? snapshot?.replace(/^([\da-f]{8})[\da-f]{56}$/u, '$1') ?? (path ? basename(path) : check),
    location: path ?? label ?? check,
    sha256: sha256 ?? null,
    size: size ?? null,
    level: level ?? 'not proven',
    ...(streamed === true && isRestoredLevel(level) ? { is_read_only: true } : {}),
    checked_at: at,
    taken_at: takenAt(evidence, at),
  };
}

/** Lists the checks on the recovered data: restore test queries first, then the steps' own assertions. */
export function buildReconciliation(
  found: readonly Found[],
  execution: readonly ReportStep[],
  said: ReportFacts['reconciliation'],
): Report['data']['reconciliation'] {
  const proofs = found.flatMap(({ title, evidence }) =>
    (evidence.rungs ?? [])
      .filter(({ level, ok }) => level === 'asserted' && ok !== null)
      .map(({ ok, detail }) => ({
        what: title,
        ok: ok === true,
        expected: 'all check queries pass',
        actual: detail,
      })),
  );
  const steps = execution
    .filter(({ kind, verdict }) => kind === 'run' && verdict !== 'simulated')
    .flatMap(({ number, title, assertions }) =>
      assertions
        .filter(({ actual }) => /\d/u.test(actual))
        .map(({ ok, title: own, expected, actual }) => ({
          what: `Step ${number}, ${own ?? title}`,
          ok,
          expected,
          actual: actual.slice(0, 500),
        })),
    );
  return [...proofs, ...steps, ...(said ?? [])];
}
