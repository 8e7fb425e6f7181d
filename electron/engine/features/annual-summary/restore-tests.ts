/** Lists the restore tests and backup checks on this laptop, including those that could not run. */
import { basename, sep } from 'node:path';
import { z } from 'zod';
import { factsOf } from '../../../contract/backup-facts.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import type { Evidence } from '../../../contract/readiness.ts';
import { HOUR_MS } from '../../../contract/wording.ts';
import type { RecordedTest } from '../../../contract/annual-summary.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import { RESTORE_TEST_STARTED } from '../../checks/restore-test/read-restore-tests.ts';
import { CheckRecorded } from '../../checks/readiness/recorded-checks.ts';
import { readComparedPoints, withComparedLoss } from '../../recovery/point-selection/point-findings.ts';
import { readUntestedNights } from '../nightly/untested-nights.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { fillLastingValues, isUrl } from '../status/filled-runbook.ts';
import { coversBackup, type OwnBackup } from '../nightly/own-backups.ts';
import { AUTOMATED } from './testers.ts';
import { isOfManual, type SummarySources } from './summary-sources.ts';

const RestoreTestStarted = z.object({
  id: z.string(),
  name: z.string(),
  copy: z.string(),
  at: z.string(),
  by: z.string(),
  runbook: z.string().nullable(),
});
type Started = z.infer<typeof RestoreTestStarted> & { wall: string; proof: RestoreTest | undefined };
type Checked = z.infer<typeof CheckRecorded> & { wall: string; seq: number };
type CheckName = Pick<Checked, 'runbook' | 'check'>;

const keyOf = ({ runbook, check }: CheckName): string => `${runbook}/${check}`;
const isRead = (evidence: Evidence = {}): boolean => factsOf(evidence).streamed === true;

function systemOf({ own }: SummarySources, runbook: string | undefined): string | undefined {
  return own.find(({ front }) => front.id === runbook)?.front.system;
}

function findBackupCheck({ own }: SummarySources, { runbook, check }: CheckName) {
  const checks = own.find(({ front }) => front.id === runbook)?.checks ?? [];
  return checks.find(({ block }) => block.id === check && block.kind === 'backup')?.block;
}

/** Reading the files can show that a backup is faulty, but not that it restores. */
function judge(
  outcome: string | undefined,
  level: unknown,
  evidence?: Evidence,
): Pick<RecordedTest, 'result' | 'not_counted'> {
  if (outcome === 'fail') return { result: 'failed', not_counted: null };
  return (outcome === 'pass' || outcome === 'warn') && isRestoredLevel(level)
    ? { result: 'passed', not_counted: isRead(evidence) ? 'read, not restored' : null }
    : { result: 'inconclusive', not_counted: null };
}

/** Uses start events, so cancelled restore tests are listed too. */
export function listRestoreTests(sources: SummarySources): RecordedTest[] {
  const { journal, proofs: all } = sources.folder;
  const compared = readComparedPoints(journal);
  const proofs = new Map(all.list().map((proof) => [proof.id, withComparedLoss(compared, proof)]));
  const starts = [...journal.events({ types: [RESTORE_TEST_STARTED] })].map(({ data, wall }): Started => {
    const started = RestoreTestStarted.parse(data);
    return { ...started, wall, proof: proofs.get(started.id) };
  });
  const checks = [...journal.events({ types: ['check.result'] })].map(({ data, wall, seq }): Checked => {
    const check = CheckRecorded.parse(data);
    return { ...withComparedLoss(compared, check, systemOf(sources, check.runbook)), wall, seq };
  });
  // The first restore test of a backup predates its runbook.
  const uses = starts.flatMap(({ at, runbook }) => (runbook === null ? [] : [{ at, runbook }]));
  const patternOf = new Map<string, string>();
  for (const one of checks) {
    const pattern = proofs.get(factsOf(one.evidence).proof ?? '')?.backup.pattern;
    if (pattern === undefined) continue;
    uses.push({ at: pattern, runbook: one.runbook });
    patternOf.set(keyOf(one), pattern);
  }
  const runbooksOf = new Map(
    [...Map.groupBy(uses, ({ at }) => at)].map(([at, same]) => [at, [...new Set(same.map(({ runbook }) => runbook))]]),
  );
  const repeated = findRepeated(starts);
  const aboutCheck = (name: CheckName) =>
    ({
      kind: 'restore',
      system: systemOf(sources, name.runbook) ?? name.runbook,
      subject: patternOf.get(keyOf(name)) ?? keyOf(name),
      title: `Backup check: ${findBackupCheck(sources, name)?.title ?? keyOf(name)}`,
      by: AUTOMATED,
      is_check: true,
    }) as const;
  const checked = selectRestoreChecks(checks, sources).map((one): RecordedTest => ({
    ...aboutCheck(one),
    at: one.wall,
    ...judge(one.outcome, factsOf(one.evidence).level, one.evidence),
    detail: one.summary,
    reference: `entry ${one.seq}`,
    check_entry: one.seq,
    ...(isExampleCheck(one, sources) ? { not_counted: 'example' } : {}),
  }));
  const untested = readUntestedNights(journal).map(({ runbook, check, reason, at, seq }): RecordedTest => ({
    ...(runbook === null || check === null ? aboutNightlyRun(runbook) : aboutCheck({ runbook, check })),
    at,
    result: 'inconclusive',
    detail: reason,
    reference: `entry ${seq}`,
    not_counted: null,
  }));
  const findOwners = createOwnerFinder(sources, checks);
  const proven = starts.map((one) => {
    const owners = one.proof === undefined || one.runbook !== null ? [] : findOwners(one.proof);
    return ofRestoreTest(one, [...(runbooksOf.get(one.at) ?? []), ...owners], repeated.has(one), sources);
  });
  return [...proven, ...checked, ...untested];
}

/** @param path The runbook that could not be read, or null if the nightly run did not finish. */
function aboutNightlyRun(
  path: string | null,
): Pick<RecordedTest, 'kind' | 'system' | 'systems' | 'subject' | 'title' | 'by'> {
  return {
    kind: 'restore',
    system: 'unknown',
    systems: [],
    subject: path ?? 'nightly run',
    title: path === null ? 'Nightly run' : `Nightly test of ${basename(path)}`,
    by: AUTOMATED,
  };
}

/** @param runbooks Several systems can share a backup, and its test counts for each of them. */
function ofRestoreTest(
  { id, name, copy, at, by, wall, proof }: Started,
  runbooks: readonly string[],
  isRepeated: boolean,
  sources: SummarySources,
): RecordedTest {
  const chosenBy = proof?.choice.by ?? 'newest';
  const systems = [...new Set(runbooks.flatMap((runbook) => systemOf(sources, runbook) ?? []))].sort();
  const isExample = systems.length === 0 && runbooks.some((runbook) => sources.exampleIds.has(runbook));
  // A backup only stands in for a system on a laptop that has none.
  const isOfNoSystem = runbooks.length === 0 && sources.own.length > 0;
  return {
    kind: 'restore',
    system: systems.join(', ') || name,
    ...(systems.length > 1 || isOfNoSystem ? { systems } : {}),
    subject: chosenBy === 'newest' ? at : `${at} ${copy}`,
    title: `${isRead(proof?.evidence) ? 'Read' : 'Restore'} of ${copy}${chosenBy === 'auditor' ? ', selected by the auditor' : ''}`,
    at: wall,
    by: sources.nameOf(by),
    ...judge(proof?.outcome, proof?.level, proof?.evidence),
    detail: proof?.summary ?? 'The audit log has no result for this test.',
    reference: `restore test ${id}`,
    restore_test: id,
    ...(isRepeated ? { not_counted: 'repeated' } : {}),
    ...(isOfManual(at) || isExample ? { not_counted: 'example' } : {}),
  };
}

/**
 * Saving a system tests the same restore point again. Of the tests with the same result that are less than an hour
 * apart, only the last counts.
 */
function findRepeated(starts: readonly Started[]): Set<Started> {
  const groups = Map.groupBy(starts, ({ id, at, proof }) => {
    if (proof === undefined) return id;
    const { copy, choice, outcome, level, evidence } = proof;
    const same = [copy.at ?? at, copy.name, copy.made_at, choice.time, choice.words];
    return JSON.stringify([...same, judge(outcome, level, evidence)]);
  });
  return new Set(
    [...groups.values()].flatMap((group) =>
      group.filter(({ wall }, index) => Date.parse(group[index + 1]?.wall ?? '') - Date.parse(wall) < HOUR_MS),
    ),
  );
}

function isExampleCheck({ runbook, evidence }: Checked, { exampleIds }: SummarySources): boolean {
  return exampleIds.has(runbook) || isOfManual(factsOf(evidence).path);
}

/**
 * A check that could not open its backup records no level. It is a restore test if the same check has restored before
 * or since, or if it is a backup check that never got that far.
 */
function selectRestoreChecks(checks: readonly Checked[], sources: SummarySources): Checked[] {
  const restores = new Map<string, boolean>();
  for (const one of checks) {
    const { wanted } = factsOf(one.evidence);
    if (wanted !== undefined && restores.get(keyOf(one)) !== true)
      restores.set(keyOf(one), isRestoredLevel(wanted) && !isExampleCheck(one, sources));
  }
  return checks.filter((one) => {
    const { wanted, proof } = factsOf(one.evidence);
    if (proof !== undefined) return false;
    if (wanted !== undefined) return isRestoredLevel(wanted);
    const isStopped = one.outcome === 'fail' || one.outcome === 'unknown';
    return isStopped && (restores.get(keyOf(one)) ?? findBackupCheck(sources, one) !== undefined);
  });
}

function listLocations(runbook: Runbook, dataDir: string): OwnBackup[] {
  const { fill, pathOf } = fillLastingValues(runbook, dataDir);
  return runbook.checks.flatMap(({ block }) => {
    if (block.kind !== 'backup') return [];
    return sourcesOf(block).map((source) => {
      const filled = fill(source.at);
      const at = isUrl(filled) ? filled : pathOf(filled).replaceAll(sep, '/');
      return { runbook, check: { ...block, at } };
    });
  });
}

function restorePointOf(evidence: Evidence): string | null {
  const { path, snapshot, label } = factsOf(evidence);
  return path === undefined ? null : JSON.stringify([path, snapshot, label]);
}

/**
 * Finds the runbooks that a restore test counts for if it ran before they were saved, as it does in Add system.
 * A runbook owns a backup if it names its location. Locations change, so it also does if one of its checks has tested
 * the same restore point.
 */
function createOwnerFinder(
  { own, folder }: SummarySources,
  checks: readonly { runbook: string; evidence: Evidence }[],
): (proof: RestoreTest) => string[] {
  const locations = own.flatMap((runbook) => listLocations(runbook, folder.dataDir));
  const checksOf = Map.groupBy(checks, ({ evidence }) => restorePointOf(evidence));
  checksOf.delete(null);
  return ({ backup, copy, evidence }) => [
    ...locations.filter((one) => coversBackup(one, backup, copy)).map(({ runbook }) => runbook.front.id),
    ...(checksOf.get(restorePointOf(evidence)) ?? []).map(({ runbook }) => runbook),
  ];
}
