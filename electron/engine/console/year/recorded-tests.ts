/** Normalises all tests recorded on this laptop to one format. */
import { join, sep } from 'node:path';
import { z } from 'zod';
import { DEMO_ID } from '../../../contract/demo.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { RecordedTest, TestKind } from '../../../contract/year.ts';
import type { DataFolderReader } from '../data-folder/read-data-folder.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { PROOF_STARTED } from '../../proof/prove/read-proofs.ts';
import { isRestoredLevel } from '../../backup/core/ladder.ts';
import { CheckRecorded } from '../../proof/readiness/recorded-checks.ts';
import { readReportedRun } from '../../reports/run-report/read-report.ts';
import { isExample } from '../../runbooks/format/examples.ts';
import { runbooksIn } from '../../runbooks/format/library.ts';
import { findInstallation } from '../../base/tool/installation.ts';
import type { Report } from '../../../contract/report.ts';
import { describeResult, isPassed, type ExerciseResult } from '../../../contract/tabletop/result.ts';
import { factsOf } from '../../../contract/backup-facts.ts';

export const KIND_OF_DRILL = {
  'restore-test': 'restore',
  rehearsal: 'recovery',
  tabletop: 'exercise',
  escrow: 'key',
} as const satisfies Record<string, TestKind>;

const RUN_TITLES = { live: 'Live recovery', rehearsal: 'Rehearsal', tabletop: 'Tabletop exercise' };
const NOBODY = 'not recorded';
const NO_SYSTEM = 'no system specified';
const ProofStarted = z.object({
  id: z.string(),
  name: z.string(),
  copy: z.string(),
  at: z.string(),
  by: z.string(),
  runbook: z.string().nullable(),
});

interface Sources {
  folder: DataFolderReader;
  clock: Clock;
  own: Runbook[];
  /** Examples are also matched by id, because an earlier version may have been installed in a different folder. */
  exampleIds: ReadonlySet<string>;
}

export function readRecordedTests(folder: DataFolderReader, clock: Clock): { tests: RecordedTest[]; own: Runbook[] } {
  const entries = folder.library.list();
  const examples = entries.filter((entry) => isExample(entry) || isOfManual(entry.path));
  const own = entries.filter((entry) => !examples.includes(entry)).flatMap(runbooksIn);
  const exampleIds = new Set([DEMO_ID, ...examples.flatMap(runbooksIn).map(({ front }) => front.id)]);
  const sources = { folder, clock, own, exampleIds };
  const runs = folder.runs.views().map((view) => ofRun(view, sources));
  const tests = [...restores(sources), ...runs, ...keyVerifications(folder), ...own.flatMap(ofHistory)];
  return { own, tests: tests.sort((a, b) => Date.parse(a.at) - Date.parse(b.at)) };
}

function isOfManual(path: unknown): boolean {
  return typeof path === 'string' && path.startsWith(join(findInstallation().runbooks, '..', 'docs', 'examples', sep));
}

function resultOf(outcome: string | undefined, level: unknown): RecordedTest['result'] {
  if (outcome === 'fail') return 'failed';
  return (outcome === 'pass' || outcome === 'warn') && isRestoredLevel(level) ? 'passed' : 'inconclusive';
}

/** Uses start events, so cancelled restore tests are listed too. */
function restores({ folder, own, exampleIds }: Sources): RecordedTest[] {
  const systemOf = (id: string | undefined): string | undefined =>
    own.find(({ front }) => front.id === id)?.front.system;
  const proofs = new Map(folder.proofs.list().map((proof) => [proof.id, proof]));
  const starts = [...folder.journal.events({ types: [PROOF_STARTED] })].map(({ data, wall }) => ({
    ...ProofStarted.parse(data),
    wall,
  }));
  const checks = [...folder.journal.events({ types: ['check.result'] })].map((event) => ({
    ...event,
    ...CheckRecorded.parse(event.data),
  }));
  // The first restore test of a backup predates its runbook.
  const runbookOf = new Map(starts.flatMap(({ at, runbook }) => (runbook === null ? [] : [[at, runbook] as const])));
  const patternOf = new Map<string, string>();
  for (const { runbook, check, evidence } of checks) {
    const pattern = proofs.get(factsOf(evidence).proof ?? '')?.backup.pattern;
    if (pattern === undefined) continue;
    runbookOf.set(pattern, runbook);
    patternOf.set(`${runbook}/${check}`, pattern);
  }
  const proven = starts.map(({ id, name, copy, at, by, wall }): RecordedTest => {
    const proof = proofs.get(id);
    const isOlder = proof !== undefined && proof.choice.by !== 'newest';
    return {
      kind: 'restore',
      system: systemOf(runbookOf.get(at)) ?? name,
      subject: isOlder ? `${at} ${copy}` : at,
      title: `Restore of ${copy}${proof?.choice.by === 'auditor' ? ', selected by the auditor' : ''}`,
      at: wall,
      by,
      result: resultOf(proof?.outcome, proof?.level),
      detail: proof?.summary ?? 'The audit log has no result for this test.',
      reference: `restore test ${id}`,
      not_counted: isOfManual(at) || exampleIds.has(runbookOf.get(at) ?? '') ? 'example' : null,
    };
  });
  const checked = checks
    .filter(({ evidence }) => isRestoredLevel(factsOf(evidence).wanted) && factsOf(evidence).proof === undefined)
    .map(({ runbook, check, outcome, summary, evidence, wall, actor, seq }): RecordedTest => ({
      kind: 'restore',
      system: systemOf(runbook) ?? runbook,
      subject: patternOf.get(`${runbook}/${check}`) ?? `${runbook}/${check}`,
      title: `Check ${runbook}/${check}`,
      at: wall,
      by: /^person\/(.+)/u.exec(actor)?.[1] ?? NOBODY,
      result: resultOf(outcome, factsOf(evidence).level),
      detail: summary,
      reference: `entry ${seq}`,
      not_counted: exampleIds.has(runbook) || isOfManual(factsOf(evidence).path) ? 'example' : null,
    }));
  return [...proven, ...checked];
}

function ofRun(view: RunView, { folder, clock, exampleIds }: Sources): RecordedTest {
  // Use the runbook as it was during the run, so a later edit cannot make an emulated run count.
  const { runbook, events } = readReportedRun(
    { reader: folder.journal, dataDir: folder.dataDir, clock, device: null },
    view,
  );
  const { front, path } = runbook;
  const report = folder.reports.ofRun(view.id);
  const { tabletop } = view;
  const systems = tabletop?.systems;
  return {
    kind: tabletop === undefined ? 'recovery' : 'exercise',
    ...(systems === undefined ? { system: front.system } : { system: systems.join(', ') || NO_SYSTEM, systems }),
    subject: front.id,
    title: `${RUN_TITLES[view.mode]}: ${systems === undefined ? front.title : tabletop?.title}`,
    at: view.finished_at ?? events[0]?.wall ?? '',
    by: report.people.flatMap(({ part, name }) => (part === 'operator' ? name : [])).join(', ') || NOBODY,
    ...(tabletop === undefined ? judgeRecovery(view, report) : judgeTabletop(tabletop)),
    reference: `run ${view.id}`,
    not_counted:
      systems === undefined && (exampleIds.has(front.id) || isExample({ path, runbook }) || isOfManual(path))
        ? 'example'
        : whyOnlyPractice(view, runbook),
  };
}

type Judgement = Pick<RecordedTest, 'result' | 'detail'>;

function judgeRecovery({ state, rto, steps }: RunView, { results, execution }: Report): Judgement {
  const isCarriedOut =
    state === 'succeeded' &&
    rto.achieved_s !== null &&
    execution.some(({ verdict }) => verdict === 'pass') &&
    execution.every(({ verdict }) => verdict !== 'fail');
  const hasFailed = results.met === false || (steps.some((step) => step.state === 'failed') && state !== 'succeeded');
  return { result: hasFailed ? 'failed' : isCarriedOut ? 'passed' : 'inconclusive', detail: results.verdict };
}

/** Does not use the report, because reports signed by earlier versions may say "met" regardless of the objectives. */
function judgeTabletop(result: ExerciseResult): Judgement {
  const passed = isPassed(result.outcome);
  return { result: passed === null ? 'inconclusive' : passed ? 'passed' : 'failed', detail: describeResult(result) };
}

/** Saving a restore test automatically rehearses the draft runbook, which does not count as testing a recovery plan. */
function whyOnlyPractice({ mode }: RunView, { front }: Runbook): RecordedTest['not_counted'] {
  if (mode !== 'rehearsal') return null;
  if (front.rehearsal_emulates !== undefined) return 'emulated';
  return front.draft === true ? 'draft runbook' : null;
}

function keyVerifications(folder: DataFolderReader): RecordedTest[] {
  return folder.escrow().view.history.map(({ id, at, key, ok, result, operator, signatures }) => ({
    kind: 'key',
    system: key,
    subject: key,
    title: `Verification of key ${key}`,
    at,
    by: signatures.map(({ name }) => name).join(', ') || (operator ?? NOBODY),
    result: ok ? 'passed' : 'failed',
    detail: result,
    reference: `verification ${id}`,
    not_counted: null,
  }));
}

function ofHistory({ front }: Runbook): RecordedTest[] {
  return (front.history ?? []).map(({ test, date, status }) => ({
    kind: KIND_OF_DRILL[front.drills?.find(({ title }) => title === test)?.kind ?? 'rehearsal'],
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
