/** Normalises all tests recorded on this laptop to one format. */
import { judgeChecks } from '../../../contract/health-results.ts';
import { describeVerification, judgeVerification } from '../../../contract/judge-verification.ts';
import type { RunView } from '../../../contract/run.ts';
import { describeOperator } from '../../../contract/run/operator.ts';
import { judgeRun } from '../../../contract/run/outcome.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { RecordedTest, TestKind } from '../../../contract/annual-summary.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { readReportedRun } from '../../reports/run-report/read-report.ts';
import { isExample } from '../../runbooks/format/examples.ts';
import { describeResult, isPassed, type ExerciseResult } from '../../../contract/tabletop/result.ts';
import { listRestoreTests } from './restore-tests.ts';
import { NOBODY } from './testers.ts';
import { isOfManual, type SummarySources } from './summary-sources.ts';
import { emulates } from '../../data-folder/exercises/due-exercises.ts';
import type { VerificationRecord, VerificationRow } from '../../../contract/key-register.ts';
import { HOUR_MS, pluralize, toSentence } from '../../../contract/wording.ts';

export const KIND_OF_EXERCISE = {
  'restore-test': 'restore',
  rehearsal: 'recovery',
  tabletop: 'exercise',
  escrow: 'key',
} as const satisfies Record<string, TestKind>;

const RUN_TITLES = { live: 'Live recovery', rehearsal: 'Rehearsal', tabletop: 'Tabletop exercise' };
const NO_SYSTEM = 'no system specified';

/** Returns the tests, oldest first. */
export function readRecordedTests(sources: SummarySources): RecordedTest[] {
  const runs = sources.folder.runs.views().map((view) => ofRun(view, sources));
  const tests = [...listRestoreTests(sources), ...runs, ...keyTests(sources), ...sources.own.flatMap(ofHistory)];
  return tests.sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}

function ofRun(view: RunView, { folder, clock, exampleIds, nameOf }: SummarySources): RecordedTest {
  // Use the runbook as it was during the run, so a later edit cannot make an emulated run count.
  const { runbook, events } = readReportedRun(
    { reader: folder.journal, dataDir: folder.dataDir, clock, device: null },
    view,
  );
  const { front, path } = runbook;
  const report = folder.reports.ofRun(view.id);
  const operators = report.people.filter(({ part }) => part === 'operator');
  const { tabletop } = view;
  const systems = tabletop?.systems;
  // A rehearsal that only restored the data has tested the backups, but not the recovery plan. A failed health
  // check also leaves only the data, but it is the plan that has failed.
  const isOnlyData = view.coverage?.scope === 'data' && judgeChecks(view.coverage.health) !== 'failed';
  const kind = isOnlyData ? 'restore' : 'recovery';
  const what = kind === 'restore' ? 'Data restore of a rehearsal' : RUN_TITLES[view.mode];
  return {
    kind: tabletop === undefined ? kind : 'exercise',
    ...(systems === undefined ? { system: front.system } : { system: systems.join(', ') || NO_SYSTEM, systems }),
    subject: front.id,
    title: `${what}: ${systems === undefined ? front.title : tabletop?.title}`,
    at: view.finished_at ?? events[0]?.wall ?? '',
    by: operators.map((one) => describeOperator({ ...one, name: nameOf(one.name) })).join(', ') || NOBODY,
    ...(tabletop === undefined ? { result: gradeRun(view), detail: report.results.verdict } : judgeTabletop(tabletop)),
    reference: `run ${view.id}`,
    run: view.id,
    not_counted:
      systems === undefined && (exampleIds.has(front.id) || isExample({ path, runbook }) || isOfManual(path))
        ? 'example'
        : whyOnlyPractice(view, runbook),
  };
}

type Judgement = Pick<RecordedTest, 'result' | 'detail'>;

/** A run that was left at a failed step has failed, although it has no judgement yet. */
function gradeRun(view: RunView): Judgement['result'] {
  return judgeRun(view)?.grade ?? (view.steps.some(({ state }) => state === 'failed') ? 'failed' : 'inconclusive');
}

/** Does not use the report, because reports signed by earlier versions may say "met" regardless of the objectives. */
function judgeTabletop(result: ExerciseResult): Judgement {
  const passed = isPassed(result.outcome);
  return { result: passed === null ? 'inconclusive' : passed ? 'passed' : 'failed', detail: describeResult(result) };
}

/** Saving a restore test automatically rehearses the draft runbook, which does not count as testing a recovery plan. */
function whyOnlyPractice({ mode, coverage }: RunView, { front }: Runbook): RecordedTest['not_counted'] {
  if (mode !== 'rehearsal') return null;
  if (emulates(front, coverage?.walk !== undefined)) return 'emulated';
  return front.draft === true ? 'draft runbook' : null;
}

function keyTests({ folder, nameOf }: SummarySources): RecordedTest[] {
  const escrow = folder.escrow();
  const recordOf = (id: string) => attempt(() => escrow.record(id));
  return listKeyTests(escrow.view.history.toReversed().map((row) => toKeyVerification(row, recordOf(row.id), nameOf)));
}

function ofHistory({ front }: Runbook): RecordedTest[] {
  return (front.history ?? []).map(({ test, date, status }) => ({
    kind: KIND_OF_EXERCISE[front.drills?.find(({ title }) => title === test)?.kind ?? 'rehearsal'],
    system: front.system,
    subject: front.id,
    title: test,
    at: `${date}T00:00:00.000Z`,
    by: NOBODY,
    result: 'inconclusive',
    detail: `Status entered in the runbook: ${status}`,
    reference: `runbook ${front.id}`,
    not_counted: 'entered in a runbook',
  }));
}

// Turns key verifications into tests. Reading back five share sheets records six verifications, but is one test.

export interface KeyVerification extends Pick<
  VerificationRow,
  'id' | 'at' | 'key' | 'version' | 'ok' | 'in_doubt' | 'is_untested' | 'result'
> {
  /** The operator and those who signed. */
  people: string[];
  isSigned: boolean;
  shares: readonly Pick<VerificationRecord['shares'][number], 'x' | 'result'>[];
}

/** @param record Null if it is missing from the audit log. */
function toKeyVerification(
  { signatures, ...row }: VerificationRow,
  record: VerificationRecord | null,
  nameOf: (who: string) => string,
): KeyVerification {
  const operator = record?.operator ?? null;
  return {
    ...row,
    people: [...(operator === null ? [] : [nameOf(operator)]), ...signatures.map(({ name }) => name)],
    isSigned: signatures.length > 0,
    shares: record?.shares ?? [],
  };
}

/**
 * Verifications of one key version form a session while they are less than an hour apart. A signed ceremony is
 * always a test of its own, so that no later verification can hide its failure.
 * @param verifications Sorted oldest first.
 */
export function listKeyTests(verifications: readonly KeyVerification[]): RecordedTest[] {
  const sessions: KeyVerification[][] = [];
  for (const one of verifications) {
    const session = sessions.findLast(([first]) => first?.key === one.key && first.version === one.version);
    if (Date.parse(one.at) - Date.parse(session?.at(-1)?.at ?? '') < HOUR_MS) session?.push(one);
    else sessions.push([one]);
  }
  return sessions.flatMap((session) => [
    ...ofSession(session),
    ...session.filter(({ isSigned }) => isSigned).map(ofCeremony),
  ]);
}

const isOfWholeKey = ({ shares }: KeyVerification): boolean => shares.length !== 1;

/** A share that failed must itself match later. The other shares cannot make up for it. */
function isResolved({ shares }: KeyVerification, later: readonly KeyVerification[]): boolean {
  const passed = later.filter(({ ok }) => ok);
  const matched = passed.flatMap((one) => one.shares).filter(({ result }) => result === 'match');
  const faulty = shares.filter(({ x, result }) => x !== null && result !== 'match');
  return faulty.length === 0
    ? passed.some(isOfWholeKey)
    : faulty.every(({ x }) => matched.some((share) => share.x === x));
}

function toTest(one: KeyVerification): RecordedTest {
  return {
    kind: 'key',
    system: one.key,
    subject: one.key,
    title: `Verification of key ${one.key}`,
    at: one.at,
    by: [...new Set(one.people)].join(', ') || NOBODY,
    result: judgeVerification(one),
    detail: describeVerification(one),
    reference: `verification ${one.id}`,
    not_counted: null,
  };
}

function ofCeremony(one: KeyVerification): RecordedTest {
  return { ...toTest(one), title: `Signed ceremony for key ${one.key}`, is_ceremony: true };
}

function ofSession(session: readonly KeyVerification[]): RecordedTest[] {
  const unsigned = session.filter(({ isSigned }) => !isSigned);
  const open = unsigned.filter((one) => !one.ok && !isResolved(one, session.slice(session.indexOf(one) + 1)));
  const deciding =
    open.find((one) => judgeVerification(one) === 'failed') ??
    open[0] ??
    unsigned.findLast((one) => one.ok && isOfWholeKey(one)) ??
    unsigned.at(-1);
  if (deciding === undefined) return [];
  const test = toTest({
    ...deciding,
    at: unsigned.at(-1)?.at ?? deciding.at,
    people: unsigned.flatMap(({ people }) => people),
  });
  if (unsigned.length === 1) return [test];
  const failed = unsigned.filter((one) => judgeVerification(one) === 'failed').length;
  const counts = `This session had ${pluralize(unsigned.length, 'verification', 'verifications')}${failed === 0 ? '' : `, of which ${failed} failed`}.`;
  return [{ ...test, detail: `${toSentence(test.detail)} ${counts}` }];
}
