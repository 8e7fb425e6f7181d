/**
 * Collects the results of restore tests and checks. Each result applies only to the restore point that was examined.
 */
import { statSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { z } from 'zod';
import { needsAccepting } from '../../../contract/comparison.ts';
import { type RestoreTest, type DatedRestorePoint, findLatestEntry } from '../../../contract/restore-test.ts';
import { Evidence } from '../../../contract/readiness.ts';
import { RESTORE_TEST_ENDED, readRestoreTests } from '../../checks/restore-test/read-restore-tests.ts';
import { CheckRecorded } from '../../checks/readiness/recorded-checks.ts';
import type { JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import { afterAccepting, CHANGES_ACCEPTED } from '../../checks/readiness/accepted-changes.ts';
import { findRecoverableAt } from './recoverable-at.ts';
import { factsOf, findOldestPart, LACKS_COMPARED_DATA } from '../../../contract/backup-facts.ts';
import { afterSandboxRestores, SANDBOX_RESTORED, SandboxRestore } from '../../checks/readiness/sandbox-restores.ts';
import { RestoreSize } from '../../../contract/restore-size.ts';

const Looked = z.object({
  path: z.string().nullish(),
  size: z.number().nullish(),
  revision: z.string().nullish(),
  sha256: z.string().nullish(),
  files_bytes: z.int().optional(),
  database_bytes: z.int().optional(),
  restore_sizes: z.array(RestoreSize).optional().catch(undefined),
  snapshot: z.string().nullish(),
  label: z.string().nullish(),
  level: z.string().nullish(),
  fault: z.string().nullish(),
  made_at: z.string().nullish(),
  listed_at: z.string().nullish(),
  age_s: z.number().nullish(),
  /** The restore test ID. For a check, this is the test that supplied its result. */
  proof: z.string().nullish(),
});

export const RestoreTestMark = Looked.extend({
  at: z.string(),
  outcome: z.enum(['pass', 'warn', 'fail']),
  summary: z.string(),
  evidence: Evidence,
  check: z.string().nullable(),
  runbook: z.string().nullable(),
  /** Time of the latest row, of the nested dump or, with a WAL archive, the latest recoverable point in time. */
  newest_at: z.string().nullable(),
  /** True if so much data has disappeared since the previous backup that a user must accept the change. */
  isDoubted: z.boolean(),
  /** It showed signs of ransomware, which a user has accepted as intended. */
  isAccepted: z.boolean(),
  /** Where the system ran when a check recorded this result. */
  sites: z.array(z.string()).readonly(),
  /** Another laptop has tested it, so this one has no page of that test. */
  isFromKit: z.boolean().optional(),
});
export type RestoreTestMark = z.infer<typeof RestoreTestMark>;

/** Its blob has the `marks` and the `compared` points that an imported kit has added. */
export const RESULTS_COPIED = 'kit.results-copied';

export const readCopiedResults = ({ blobs }: Pick<JournalReader, 'blobs'>, { data }: JournalEvent): unknown =>
  parseJson(readBlobText(blobs, z.object({ sha256: z.string() }).parse(data['results']).sha256) ?? '');

const CopiedMarks = z.object({ marks: z.array(RestoreTestMark) }).catch({ marks: [] });

export function toMark(
  evidence: Evidence,
  about: Pick<RestoreTestMark, 'at' | 'outcome' | 'summary' | 'check'>,
): RestoreTestMark {
  return {
    ...Looked.safeParse(evidence).data,
    ...about,
    evidence,
    runbook: null,
    newest_at: findRecoverableAt(evidence, about.at) ?? findOldestPart(evidence)?.made_at ?? null,
    isDoubted: false,
    isAccepted: false,
    sites: [],
  };
}

interface ReadMarks {
  to: number;
  marks: Map<string, RestoreTestMark>;
  list: readonly RestoreTestMark[] | null;
  /** The latest result of each check whose dump did not fit on this laptop. */
  unloaded: Map<string, JournalEvent>;
  restores: SandboxRestore[];
}

/** Cached because the start page requests it repeatedly. The journal is append-only, so entries stay valid. */
const READ = new WeakMap<object, ReadMarks>();

/** Returns the results, oldest first. Inconclusive results are omitted. */
export function readRestoreTestMarks(journal: Pick<JournalReader, 'events' | 'blobs'>): readonly RestoreTestMark[] {
  const read: ReadMarks = READ.get(journal) ?? {
    to: 0,
    marks: new Map(),
    list: null,
    unloaded: new Map(),
    restores: [],
  };
  READ.set(journal, read);
  for (const event of journal.events({
    after: read.to,
    types: ['check.result', RESTORE_TEST_ENDED, CHANGES_ACCEPTED, SANDBOX_RESTORED, RESULTS_COPIED],
  })) {
    read.to = event.seq;
    read.list = null;
    if (event.type === CHANGES_ACCEPTED) {
      acceptMarks(read.marks, event);
      continue;
    }
    if (event.type === RESULTS_COPIED) {
      addCopiedMarks(read, event.seq, CopiedMarks.parse(readCopiedResults(journal, event)).marks);
      continue;
    }
    if (event.type === SANDBOX_RESTORED) {
      completeMarks(read, SandboxRestore.parse(event.data));
      continue;
    }
    const { evidence, runbook, check } = event.data;
    if (event.type === 'check.result' && isRecord(evidence) && 'if_loaded' in evidence)
      read.unloaded.set(JSON.stringify([runbook, check]), event);
    else if (read.unloaded.size > 0) read.unloaded.delete(JSON.stringify([runbook, check]));
    const mark =
      event.type === RESTORE_TEST_ENDED
        ? ofRestoreTest(readRestoreTests({ blobs: journal.blobs, events: () => [event].values() })[0])
        : ofCheck(event, read.restores);
    if (mark !== null) read.marks.set(mark.check === null ? (mark.proof ?? '') : String(event.seq), mark);
  }
  return (read.list ??= [...read.marks.values()]);
}

/** Two laptops have no common order other than that of their clocks. */
function addCopiedMarks(read: ReadMarks, seq: number, marks: readonly RestoreTestMark[]): void {
  const copied = marks.map((mark, index) => [`${seq} ${index}`, { ...mark, isFromKit: true }] as const);
  read.marks = new Map([...read.marks, ...copied].toSorted(([, a], [, b]) => Date.parse(a.at) - Date.parse(b.at)));
}

function completeMarks({ marks, unloaded, restores }: ReadMarks, restore: SandboxRestore): void {
  restores.push(restore);
  for (const event of unloaded.values()) {
    const mark = ofCheck(event, restores);
    if (mark !== null) marks.set(String(event.seq), mark);
  }
}

function acceptMarks(marks: Map<string, RestoreTestMark>, event: JournalEvent): void {
  for (const [key, mark] of marks) {
    const accepted = afterAccepting(mark, event);
    if (accepted === null) continue;
    const { outcome, summary, evidence } = accepted;
    const { fault } = Looked.safeParse(evidence).data ?? {};
    if (outcome === 'unknown') marks.delete(key);
    else
      marks.set(key, {
        ...mark,
        outcome,
        summary,
        evidence,
        fault,
        isDoubted: false,
        isAccepted: mark.fault === 'ransomware',
      });
  }
}

function ofCheck({ data, wall: at }: JournalEvent, restores: readonly SandboxRestore[]): RestoreTestMark | null {
  if (!isRecord(data['evidence']) || !('level' in data['evidence'] || 'fault' in data['evidence'])) return null;
  const {
    outcome,
    summary,
    evidence,
    check,
    runbook,
    sites = [],
  } = afterSandboxRestores(CheckRecorded.parse(data), restores);
  // The evidence includes `changes` only until a user accepts them.
  const isDoubted = factsOf(evidence).changes !== undefined;
  return outcome === 'unknown'
    ? null
    : { ...toMark(evidence, { at, outcome, summary, check }), runbook, isDoubted, sites };
}

function ofRestoreTest(proof: RestoreTest | undefined): RestoreTestMark | null {
  // A recovery to an earlier time says nothing about the latest data, or about the rest of the archive.
  if (proof === undefined || proof.outcome === 'unknown' || 'target_time' in proof.evidence) return null;
  // The comparison has its own result, which a person can accept.
  if (proof.evidence['reason'] === LACKS_COMPARED_DATA) return null;
  const { id, outcome, summary, evidence, copy, backup, comparison, runbook, ended_at: at } = proof;
  const newest = findLatestEntry(proof);
  // The latest row may be in a dump that is not restored.
  const times = [newest?.isFile === false ? newest.at : [], findOldestPart(evidence)?.made_at ?? []].flat();
  const [dataAt = null] = times.toSorted((a, b) => Date.parse(a) - Date.parse(b));
  return {
    ...toMark(evidence, { at, outcome, summary, check: null }),
    path: copy.at ?? backup.source.at,
    snapshot: copy.name,
    size: copy.size,
    made_at: copy.made_at,
    proof: id,
    runbook,
    newest_at: findRecoverableAt(evidence, at) ?? dataAt,
    isDoubted: comparison !== undefined && needsAccepting(comparison),
  };
}

/** A backup that only exceeds the system's maximum age is not faulty. */
export const isFaulty = ({ outcome, fault }: RestoreTestMark): boolean => outcome === 'fail' && fault !== 'too-old';
export const isRestoreTest = (mark: RestoreTestMark): boolean =>
  !isFaulty(mark) && isRestoredLevel(mark.level) && !mark.isDoubted;

/** Checks record the backup time with a precision of only one second. */
export const SAME_TIME_MS = 2000;

/** Returns when the tested backup was made, or NaN if that is unknown. */
export const madeAtOfMark = ({ made_at, age_s, at }: RestoreTestMark): number =>
  made_at == null ? Date.parse(at) - (age_s ?? Number.NaN) * 1000 : Date.parse(made_at);

/** Returns the time of the tested data. With a WAL archive, that is later than the base backup. */
export function timeOfMark(mark: RestoreTestMark): number {
  const replayedTo = findRecoverableAt(mark.evidence, mark.at);
  return replayedTo === null ? madeAtOfMark(mark) : Date.parse(replayedTo);
}

const withoutSlash = (path: string | null | undefined): string => (path ?? '').replace(/\/+$/u, '');

const nameOf = (name: string): string => name.slice(0, 8);

function groupMarks(marks: readonly RestoreTestMark[]) {
  // A check that took its result from a restore test would list that test twice.
  const own = marks.filter(({ check, proof }) => check === null || proof == null);
  return {
    byPath: Map.groupBy(own, ({ path }) => withoutSlash(path)),
    byName: Map.groupBy(own, ({ snapshot, label }) => nameOf(snapshot ?? label ?? '')),
  };
}

const GROUPED = new WeakMap<readonly RestoreTestMark[], ReturnType<typeof groupMarks>>();

/** Returns a function that lists the results of a restore point, oldest first, without searching all of them each time. */
export function indexMarks(
  marks: readonly RestoreTestMark[],
  place: Parameters<typeof matchesRestorePoint>[2],
): (copy: DatedRestorePoint) => RestoreTestMark[] {
  const grouped = GROUPED.get(marks) ?? groupMarks(marks);
  GROUPED.set(marks, grouped);
  const { byPath, byName } = grouped;
  return (copy) =>
    (copy.at === undefined ? byName.get(nameOf(copy.name)) : byPath.get(withoutSlash(copy.at)))?.filter((mark) =>
      matchesRestorePoint(mark, copy, place),
    ) ?? [];
}

/**
 * A file that was overwritten under the same name counts as a different backup.
 * @param place The backup location and the ID of its check.
 */
export function matchesRestorePoint(
  mark: RestoreTestMark,
  copy: DatedRestorePoint,
  place: { at: string; check: string | null },
): boolean {
  if (copy.at === undefined) {
    const name = mark.snapshot ?? mark.label ?? '';
    const isSamePlace =
      withoutSlash(mark.path) === withoutSlash(place.at) || (mark.check !== null && mark.check === place.check);
    return isSamePlace && (name === copy.name || (/^[\da-f]{64}$/u.test(name) && name.startsWith(copy.name)));
  }
  if (withoutSlash(mark.path) !== withoutSlash(copy.at)) return false;
  if (mark.revision != null && copy.revision !== undefined && mark.revision !== copy.revision) return false;
  const file = isAbsolute(copy.at) ? statSync(copy.at, { throwIfNoEntry: false }) : undefined;
  if (file === undefined) return mark.size === copy.size && Date.parse(copy.made_at) <= Date.parse(mark.at);
  return Math.floor(file.ctimeMs) <= Date.parse(mark.at);
}
