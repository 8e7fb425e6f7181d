/** What every restored copy is asked, and whether a proven backup is young enough. Shared by all engines. */
import type { Evidence, ProbeResult } from '../../../contract/readiness.ts';
import { sizeBytes } from '../../../contract/scalars.ts';
import { formatDuration, formatUtcDateTime } from '../../../contract/wording.ts';
import { ageSeconds, judgeAge, formatPeriod } from './age.ts';
import type { BackupContext } from './context.ts';
import { judgeCopySchedule } from './schedule.ts';
import { checkContentAssertions, proveKeyOnContent } from '../open/assert-content.ts';
import { type ProofLadder, levelFailed, levelUnprovable } from './ladder.ts';
import type { BackupTime } from '../names/made-at.ts';
import { backupFailed } from './fault.ts';
import type { RestoredFiles } from './restored-files.ts';
import { findGapsInFiles } from '../parts/gaps-in-files.ts';
import { InconclusiveError, warn, unknown } from './outcome.ts';
import type { RestoredBackup } from './restored.ts';
import type { BackupSpec } from './spec.ts';

const BLOCK_BYTES = 4096;

export interface ProofInProgress {
  spec: BackupSpec;
  context: BackupContext;
  ladder: ProofLadder;
  evidence: Evidence;
}

/** Assertions and key are judged whenever they are given and the copy is restored anyway. */
export async function judgeRestored(
  parts: ProofInProgress,
  query: RestoredBackup['query'],
  files?: RestoredFiles,
): Promise<void> {
  const { spec, context, ladder, evidence } = parts;
  if (files !== undefined)
    evidence['files_bytes'] = files.list.reduce(
      (sum, { size }) => sum + Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES,
      0,
    );
  context.observer?.began?.('asserted');
  const observed = await context.observer?.judge?.(query, files);
  if (files !== undefined && !(await judgeInnerParts(parts, files))) return;
  if (observed != null && !ladder.set('asserted', observed)) return;
  if (!ladder.wants('asserted')) return;
  if (spec.assert !== undefined) {
    const asserted = await checkContentAssertions(spec.assert, query, context, evidence);
    if (!ladder.set('asserted', asserted)) return;
  }
  if (spec.key === undefined) return;
  context.observer?.began?.('key-proven');
  const proven = await proveKeyOnContent(spec.key, query, context, evidence);
  if (ladder.wants('key-proven') && 'key_missing' in evidence)
    throw new InconclusiveError(
      'secret-missing',
      `The secret ${spec.key.secret} is not available, so the key was not tried on the backup.`,
      { ...evidence, level: ladder.level, rungs: ladder.rungs, missing_secret: spec.key.secret },
    );
  ladder.set('key-proven', proven);
}

/** Files that came back are not yet restored data, if some of them are backups themselves. @returns whether the proof goes on */
async function judgeInnerParts({ context, ladder, evidence }: ProofInProgress, files: RestoredFiles): Promise<boolean> {
  const verdict = (await context.observer?.openParts?.(files)) ?? { outcome: 'pass' };
  for (const gap of await findGapsInFiles(files, context)) ladder.warn('restored', gap);
  if (verdict.outcome === 'pass') return true;
  const { outcome, text: detail, fault, reason, notRestored } = verdict;
  if (notRestored > 0) evidence['databases_not_restored'] = notRestored;
  if (outcome === 'fail') return ladder.set('restored', levelFailed('its parts', { fault, detail }));
  if (outcome === 'warn') {
    ladder.warn('restored', detail);
    return true;
  }
  ladder.set('restored', levelUnprovable('its parts', detail));
  const soFar = { ...evidence, level: ladder.level, wanted: ladder.wanted, rungs: ladder.rungs };
  throw new InconclusiveError('part-not-opened', `The files came back, but not the data in them. ${detail}`, {
    ...soFar,
    reason_of_part: reason,
  });
}

/**
 * What a restore took, and what one of the production backup will take; the names are described at `BackupEvidence`.
 * `full_size` of the check counts in the bytes of `evidence.size`.
 * @param start uptime at which the restore began @param bytes what was restored
 */
export function recordRestoreRate({ spec, context, evidence }: ProofInProgress, start: number, bytes: number): void {
  const took = Math.max(1, Math.round(context.clock.uptime() - start));
  const size = Number(evidence['size'] ?? 0);
  const fullSize = spec.full_size === undefined ? size : sizeBytes(spec.full_size);
  const fetched = Number(evidence['fetch_ms'] ?? 0);
  Object.assign(evidence, {
    restored_bytes: bytes,
    restore_ms: took,
    restore_rate: Math.round((bytes / took) * 1000),
    full_size: fullSize,
    projected_ms: Math.round(((took + fetched) * fullSize) / Math.max(1, size)),
  });
}

export interface BackupAgeContext {
  spec: BackupSpec;
  name: string;
  mtimeMs: number;
  /** Times of all copies, this one among them. */
  copies: readonly number[];
  now: number;
  /** Nothing is written after an outage, so `rpo` counts back from it. */
  outageMs: number | undefined;
  /** Where it is not certain when the backup was made: who says it, and the latest instant that is possible. */
  madeAt?: BackupTime;
}

/** A proven backup may still be too old; how far it was proven stays in the evidence. */
export function applyMaxAge(finding: ProbeResult, about: BackupAgeContext): ProbeResult {
  if (finding.outcome !== 'pass' && finding.outcome !== 'warn') return finding;
  const { spec, mtimeMs, madeAt, now, outageMs = now } = about;
  const source =
    madeAt === undefined
      ? ''
      : ` It was made at ${formatUtcDateTime(new Date(mtimeMs).toISOString())}, according to ${madeAt.by}.`;
  const limits = [
    { limit: spec.rpo, until: Math.min(now, Math.max(outageMs, madeAt?.atLatest ?? mtimeMs)) },
    { limit: spec.max_age, until: now },
  ].flatMap(({ limit, until }) => (limit === undefined ? [] : [{ limit, until }]));
  for (const { limit, until } of limits) {
    const [age, least] = [mtimeMs, madeAt?.atLatest ?? mtimeMs].map((at) => judgeAge(about.name, at, until, limit));
    if (age === undefined || age.ok) continue;
    if (age.reason === 'from-the-future') return unknown('clock', `${age.summary}${source}`, finding.evidence);
    return madeAt === undefined || least?.ok === false
      ? backupFailed(
          'too-old',
          `${age.summary}${until < now ? ' The age is that at the start of the outage.' : ''}${source}`,
          finding.evidence,
        )
      : unknown('time-zone', zoneMissing(about.name, madeAt, until, limit), finding.evidence);
  }
  const copies = judgeCopySchedule(spec, about.copies, now);
  const evidence = { ...finding.evidence, ...copies.evidence };
  const isShown = madeAt !== undefined && madeAt.isOtherThanFile && (limits.length > 0 || spec.schedule !== undefined);
  const summary = `${finding.summary}${isShown ? source : ''}`;
  return copies.warnings.length === 0
    ? { ...finding, summary, evidence }
    : warn([summary, ...copies.warnings].join(' '), evidence);
}

function zoneMissing(name: string, { at, atLatest, by }: BackupTime, now: number, limit: string): string {
  const [least, most] = [atLatest, at].map((time) => formatDuration(ageSeconds(time, now)));
  return `${name} may be too old: it is between ${least} and ${most} old, because ${by} gives a time without a time zone. At most ${formatPeriod(limit)} is allowed. Copy backups so that the files keep their time (cp -p, rsync -t), then check again.`;
}
