/** Derives the findings about one restore point from its restore test and its comparisons with production. */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { ComparedBackup, ComparedEvidence } from '../../../contract/backup-comparison.ts';
import { factsOf, findOldestPart, caveatsOf, warnOfData } from '../../../contract/backup-facts.ts';
import type { Finding } from '../../../contract/findings.ts';
import { SNAPSHOT_CHECK_PREFIX } from '../../../contract/prerequisites.ts';
import { Evidence } from '../../../contract/readiness.ts';
import { formatRoughDuration, HOUR_MS } from '../../../contract/wording.ts';
import type { JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';
import { readFullEvidence } from '../../checks/readiness/full-evidence.ts';
import { applyAcceptances, readAcceptances } from '../../findings/acceptances.ts';
import { createFinding, type FindingDraft } from '../../findings/create-finding.ts';
import { findingsOfComparison } from '../../findings/of-comparison.ts';
import { isFaulty, madeAtOfMark, type RestoreTestMark, toMark } from './test-results.ts';

/** The mark only identifies the restore point. */
export interface ComparedPoint {
  system: string;
  mark: RestoreTestMark;
  findings: Finding[];
}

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
  for (const event of journal.events({ after: read.to, types: ['check.result', 'normal.opened'] })) {
    read.to = event.seq;
    // A rebuilt system lacks what its backup lacks, so a match with it proves nothing.
    if (event.type === 'normal.opened')
      read.settled.push(...[...read.latest.values()].filter(({ system }) => system === event.data['system']));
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

export const findingsOfCorruption = (system: string, copy: string, caveats: readonly string[]): Finding[] =>
  caveats.map((text) =>
    toFinding(system, copy, { code: 'corrupt-files', level: 'not-ready', subject: 'Corrupt files', text }),
  );

/** Signs of ransomware are left to `suspect`, because they depend on the time that is recovered to. */
export function findingsOfTest(system: string, copy: string, mark: RestoreTestMark): Finding[] {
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
