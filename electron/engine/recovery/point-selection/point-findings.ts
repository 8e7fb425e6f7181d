/** Derives the findings about one restore point from its restore test and its comparisons with production. */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { ComparedBackup, ComparedEvidence, POINT_IDENTITY } from '../../../contract/backup-comparison.ts';
import { factsOf, findOldestPart, caveatsOf, warnOfData } from '../../../contract/backup-facts.ts';
import type { ProbeOf } from '../../../contract/check.ts';
import { Finding, mergeFindings } from '../../../contract/findings.ts';
import { listLosses } from '../../../contract/restore-points.ts';
import type { DatedRestorePoint } from '../../../contract/restore-test.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { concernsSystem } from '../../backups/core/restore-scope.ts';
import { SNAPSHOT_CHECK_PREFIX } from '../../../contract/prerequisites.ts';
import { type BackupFault, Evidence } from '../../../contract/readiness.ts';
import { formatRoughDuration, HOUR_MS } from '../../../contract/wording.ts';
import type { JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';
import { readFullEvidence } from '../../checks/readiness/full-evidence.ts';
import { applyAcceptances, readAcceptances } from '../../findings/acceptances.ts';
import { createFinding, type FindingDraft } from '../../findings/create-finding.ts';
import { findingsOfComparison } from '../../findings/of-comparison.ts';
import {
  indexMarks,
  isFaulty,
  madeAtOfMark,
  matchesRestorePoint,
  readRestoreTestMarks,
  readCopiedResults,
  RESULTS_COPIED,
  RestoreTestMark,
  timeOfMark,
  toMark,
} from './test-results.ts';

/** The mark only identifies the restore point. */
export const ComparedPoint = z.object({ system: z.string(), mark: RestoreTestMark, findings: z.array(Finding) });
export type ComparedPoint = z.infer<typeof ComparedPoint>;

const CopiedPoints = z.object({ compared: z.array(ComparedPoint) }).catch({ compared: [] });

const Compared = ComparedEvidence.extend({ compared_backups: z.array(ComparedBackup) });

interface ReadPoints {
  to: number;
  /** Keyed by system and check. */
  latest: Map<string, ComparedPoint>;
  /** No later comparison replaces these. */
  settled: ComparedPoint[];
}

/** The journal is append-only, so each entry is read once. */
const READ = new WeakMap<object, ReadPoints>();

/** Returns the restore points that differed from production, with today's acceptances. */
export function readComparedPoints(journal: JournalReader): ComparedPoint[] {
  const read: ReadPoints = READ.get(journal) ?? { to: 0, latest: new Map(), settled: [] };
  READ.set(journal, read);
  for (const event of journal.events({ after: read.to, types: ['check.result', 'normal.opened', RESULTS_COPIED] })) {
    read.to = event.seq;
    // A rebuilt system lacks what its backup lacks, so a match with it proves nothing.
    if (event.type === 'normal.opened')
      read.settled.push(...[...read.latest.values()].filter(({ system }) => system === event.data['system']));
    else if (event.type === RESULTS_COPIED)
      read.settled.push(...CopiedPoints.parse(readCopiedResults(journal, event)).compared);
    else if (event.data['check'] === `${SNAPSHOT_CHECK_PREFIX}backups`) noteComparison(read, journal, event);
  }
  const bySystem = Map.groupBy([...read.settled, ...read.latest.values()], ({ system }) => system);
  return [...bySystem].flatMap(([system, points]) => {
    const acceptances = readAcceptances(journal, system);
    return points.map((point) => ({ ...point, findings: applyAcceptances(point.findings, acceptances) }));
  });
}

function noteComparison({ latest, settled }: ReadPoints, journal: JournalReader, { data, wall }: JournalEvent): void {
  // Most results pass, and their evidence can be large.
  if (data['outcome'] === 'pass' && latest.size === 0) return;
  const compared = Compared.safeParse(readFullEvidence(journal, Evidence.parse(data['evidence']))).data;
  if (compared === undefined) return;
  for (const { system, check, identity, differences } of compared.compared_backups) {
    const key = `${system} ${check}`;
    const earlier = latest.get(key);
    if (earlier !== undefined && !isDeepStrictEqual(earlier.mark.evidence, identity)) settled.push(earlier);
    latest.delete(key);
    const findings = findingsOfComparison(system, compared.production_comparison)
      .filter(({ id }) => differences.includes(id))
      .map(({ evidence: _adviceToRefresh, ...finding }) => finding);
    const mark = toMark(identity, { at: wall, outcome: 'fail', summary: '', check });
    if (findings.length > 0) latest.set(key, { system, mark, findings });
  }
}

/** A dump job that has missed a night leaves a longer gap than this. */
const STALE_PART_MS = 12 * HOUR_MS;

type Problem = Pick<FindingDraft, 'level' | 'text'> & Partial<Pick<Finding, 'code'>> & { subject: string };

/** The id includes the restore point, so accepting its loss says nothing about other backups. */
function toFinding(system: string, copy: string, { subject, text, ...rest }: Problem): Finding {
  const finding = createFinding(system, { code: 'backup-test', ...rest, text: `Backup ${copy}: ${text}` });
  return { ...finding, subject, brief: `Backup ${copy}: ${subject}.` };
}

export const findingsOfCaveats = (system: string, copy: string, caveats: readonly string[]): Finding[] =>
  caveats.map((text) => toFinding(system, copy, { level: 'at-risk', subject: 'Test warning', text }));

export const TAMPERED = 'Its restore test found signs of ransomware.';

export const findingOfLoss = (system: string, copy: string, text: string, isCorrupt = false): Finding =>
  toFinding(system, copy, {
    level: 'not-ready',
    text,
    ...(isCorrupt ? { code: 'corrupt-files', subject: 'Corrupt files' } : { subject: 'Missing data' }),
  });

/** Signs of ransomware are left to `suspect`, because they depend on the time that is recovered to. */
function findingsOfTest(system: string, copy: string, mark: RestoreTestMark): Finding[] {
  const { outcome, summary: text, fault, isDoubted } = mark;
  if (fault === 'ransomware' || outcome === 'pass') return [];
  if (isFaulty(mark)) return [toFinding(system, copy, { level: 'not-ready', subject: 'Restore test', text })];
  const facts = factsOf(mark.evidence);
  // Earlier releases recorded no observations.
  const isInSummary = outcome === 'warn' && !isDoubted && facts.not_loaded !== true;
  const warnings = facts.observations ?? (isInSummary ? [warnOfData(text)] : []);
  const problems = findOldPart(mark);
  if (isDoubted) problems.push({ code: 'backup-changed', level: 'at-risk', subject: 'Unaccepted changes', text });
  return [
    ...problems.map((problem) => toFinding(system, copy, problem)),
    ...findingsOfCaveats(system, copy, caveatsOf(warnings)),
  ];
}

export interface KnownResults {
  marks: readonly RestoreTestMark[];
  compared: readonly ComparedPoint[];
}

export const readKnownResults = (journal: JournalReader): KnownResults => ({
  marks: readRestoreTestMarks(journal),
  compared: readComparedPoints(journal),
});

/** How a backup is restored. */
interface PointUse {
  /** The backup's location and the ID of its check. */
  place: { at: string; check: string | null };
  /** Without it, the results of every system count. */
  reader?: { runbook: Runbook; check: ProbeOf<'backup'> | undefined };
  /** Set if a WAL archive is replayed, to this time. */
  replayedTo: number | null;
}

/** Returns a function that looks up the test result and the findings of a restore point. */
export function indexResults({ marks, compared }: KnownResults, { place, reader, replayedTo }: PointUse) {
  const marksOf = indexMarks(marks, place);
  const system = reader?.runbook.front.system;
  const isOwn = ({ evidence }: RestoreTestMark): boolean =>
    reader === undefined || concernsSystem(evidence, reader.check ?? {}, reader.runbook);
  // Signs of ransomware at the end of a WAL archive do not count against a recovery that stops before them.
  const applies = (mark: RestoreTestMark): boolean =>
    replayedTo === null || mark.fault !== 'ransomware' || timeOfMark(mark) <= replayedTo;
  const ofSystem = compared.filter((one) => system === undefined || one.system === system);
  const markOf = (copy: DatedRestorePoint): RestoreTestMark | null =>
    marksOf(copy).findLast((mark) => isOwn(mark) && applies(mark)) ?? null;
  const findingsOf = (copy: DatedRestorePoint, mark: RestoreTestMark | null): Finding[] =>
    mergeFindings([
      ...(mark === null ? [] : findingsOfTest(system ?? '', copy.name, mark)),
      ...ofSystem.flatMap((one) => (matchesRestorePoint(one.mark, copy, place) ? one.findings : [])),
    ]);
  return { markOf, findingsOf };
}

/** A restore that succeeds has disproved any other fault, such as a wrong key. */
const FAULTS_OF_DATA: ReadonlySet<unknown> = new Set<BackupFault>(['empty', 'wrong-content', 'incomplete', 'too-old']);

/** Returns what earlier tests and comparisons have found missing or changed in a restore point that was restored. */
export function findKnownLoss(known: KnownResults, use: PointUse, copy: DatedRestorePoint): Finding[] {
  const { markOf, findingsOf } = indexResults(known, use);
  const mark = markOf(copy);
  if (mark?.fault === 'ransomware') return [findingOfLoss(use.reader?.runbook.front.system ?? '', copy.name, TAMPERED)];
  // The tests have replayed the archive to another time, so they have seen other data.
  if (use.replayedTo !== null) return [];
  return listLosses({ findings: findingsOf(copy, FAULTS_OF_DATA.has(mark?.fault) ? mark : null) });
}

/**
 * Returns what a comparison with production has found missing in the restore point of a test, or undefined.
 * @param system Without it, the comparisons of every system count.
 */
export function findComparedLoss(compared: readonly ComparedPoint[], evidence: Evidence, system?: string) {
  // With a WAL archive, each test replays the same base backup to another time.
  if (evidence['path'] === undefined || evidence['newest_s'] !== undefined) return undefined;
  const isSame = ({ evidence: other }: RestoreTestMark): boolean =>
    other['path'] !== undefined &&
    POINT_IDENTITY.every(
      (name) => other[name] === undefined || evidence[name] === undefined || other[name] === evidence[name],
    );
  const own = compared.filter((one) => (system ?? one.system) === one.system && isSame(one.mark));
  return summarizeLosses(listLosses({ findings: own.flatMap(({ findings }) => findings) }));
}

/** Returns the result of a restore test as it counts now: a later comparison may have failed its restore point. */
export function withComparedLoss<Result extends { outcome: string; summary: string; evidence: Evidence }>(
  compared: readonly ComparedPoint[],
  result: Result,
  system?: string,
): Result {
  if (compared.length === 0) return result;
  const loss = findComparedLoss(compared, result.evidence, system ?? factsOf(result.evidence).judged_for);
  return loss === undefined ? result : { ...result, outcome: 'fail', summary: loss };
}

const MAX_LOSS_LENGTH = 1000;

/** Returns undefined if there is no loss. */
export const summarizeLosses = (losses: readonly Pick<Finding, 'text'>[]): string | undefined =>
  losses
    .map(({ text }) => text)
    .join(' ')
    .slice(0, MAX_LOSS_LENGTH)
    .toWellFormed() || undefined;

/** Every restore point grows too old. That is only its fault if a dump in it was already old when it was made. */
function findOldPart(mark: RestoreTestMark): Problem[] {
  const part = mark.fault === 'too-old' ? findOldestPart(mark.evidence) : undefined;
  if (part === undefined) return [];
  const madeMs = madeAtOfMark(mark);
  const lagMs = madeMs - Date.parse(part.made_at);
  const isStale = lagMs > Math.min(STALE_PART_MS, Date.parse(mark.at) - madeMs);
  if (!isStale) return [];
  const text = `${part.path} is ${formatRoughDuration(lagMs / 1000)} older than the backup that contains it.`;
  return [{ level: 'not-ready', subject: `Old ${part.path}`, text }];
}
