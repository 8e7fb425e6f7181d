/** Runs the automated part of a rehearsal without a person, to test that the application starts with the latest backups. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { findFaultyStep, measureCoverage } from '../../recovery/run/state/coverage.ts';
import { listHealthReports } from '../../recovery/run/state/health-results.ts';
import { comparisonOf, type RunState } from '../../recovery/run/state/state.ts';
import type { RunView } from '../../../contract/run.ts';
import { judgeRun, objectiveWarnings } from '../../../contract/run/outcome.ts';
import type { Runbook, Step } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import { endingWhenKilled } from '../../base/tool/end-when-killed.ts';
import { SshTransport } from '../../base/tool/ssh/ssh-transport.ts';
import { withNodeLauncher } from '../../base/tool/installation.ts';
import { createRunTool } from '../../base/tool/run-tool.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { openJournal } from '../../audit-log/journal/open-journal.ts';
import { createHostKeyReader } from '../../audit-log/journal/host-keys.ts';
import { createPeople } from '../../audit-log/people/people.ts';
import { isOfApplication, placesIn } from '../../recovery/run/manager/leave-out-application.ts';
import { RunManager } from '../../recovery/run/manager/run-manager.ts';
import { runWithAnswers, type RunEnd } from '../../recovery/run/manager/run-with-answers.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnEntries } from './own-backups.ts';
import { fail, unknown, pass } from '../../backups/core/outcome.ts';
import type { ComparisonSummary } from '../../../contract/production-comparison.ts';
import type { RebuildVerb } from '../../../contract/rebuild.ts';
import { pluralize } from '../../../contract/wording.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { LiveRun } from '../../recovery/run/manager/live-run.ts';
import { createIncidents } from '../../recovery/incident/create-incidents.ts';
import { conductRehearsal } from '../rehearsal/conduct-rehearsal.ts';
import { recordSandboxRestore } from '../../recovery/run/manager/record-sandbox-restore.ts';
import { describeHealth } from '../../../contract/health-results.ts';
import { purposeOfVerb } from '../../../contract/team-scripts.ts';
import { createStandbyRecords } from '../../data-folder/open/standby-records.ts';

export interface NightlyApplication {
  runbook: Runbook;
}

const UNASKED = { approve: undefined, point_of_no_return: undefined, on_fail: undefined, alternate: undefined };

const asRehearsed = (step: Step): Pick<Step, 'block'> => ({ block: step.rehearsed ?? step.block });
const startsApplication = ({ steps }: Runbook): boolean => steps.map(asRehearsed).some(isOfApplication);

/**
 * Returns one runbook per system that opts in. Prefers the runbook that starts the application and covers the most
 * targets.
 */
export function listNightlyApplications(folder: DataFolder): NightlyApplication[] {
  const rank = ({ runbook }: NightlyApplication): number =>
    startsApplication(runbook)
      ? 1 + placesIn(runbook.steps.map(asRehearsed).filter((one) => !isOfApplication(one))).size
      : 0;
  const asking = listOwnEntries(folder).flatMap(({ runbook }) =>
    runbook?.system?.nightly === true ? [{ runbook }] : [],
  );
  const systems = Map.groupBy(asking, ({ runbook }) => join(runbookFolder(runbook), runbook.front.system));
  return [...systems.values()].flatMap((all) => all.toSorted((a, b) => rank(b) - rank(a)).slice(0, 1));
}

export interface UnattendedRehearsal {
  /** `fail` is the fault of the snapshot or the data. It never quotes the application, which may print restored data. */
  result: ProbeResult;
  /** The system works, but the rehearsal has missed an objective. */
  isOnlyLate?: boolean;
  /** Null if nothing was started. */
  run: RunState | null;
}

const UNSIGNED =
  'The nightly run only starts an application from a signed runbook. To sign it, run: blackstart runbook add PATH --sign';

function findObstacle({ library }: DataFolder, runbook: Runbook): ProbeResult | null {
  if (library.find(runbook.path).signature.state !== 'signed') return unknown('runbook-changed', UNSIGNED);
  if (isRebuild(runbook) || startsApplication(runbook)) return null;
  return unknown(
    'not-started',
    'No rehearsal of this system starts the application. The runbook needs a "works" step and must not use a sandbox for the application data.',
  );
}

/**
 * Rehearses runbooks that rebuild their system or start its `application`, all in one rehearsal.
 * @returns The results by system, including those of the dependencies that ran.
 */
export async function rehearseUnattended(
  folder: DataFolder,
  runbooks: readonly Runbook[],
  signal: AbortSignal,
): Promise<Map<string, UnattendedRehearsal>> {
  const results = new Map<string, UnattendedRehearsal>();
  for (const runbook of runbooks) {
    const result = findObstacle(folder, runbook);
    if (result !== null) results.set(runbook.front.system, { result, run: null });
  }
  const systems = runbooks.filter(({ front }) => !results.has(front.system)).map(({ path }) => path);
  if (systems.length === 0) return results;
  const scratch = createTemporaryFolder(join(folder.dataDir, 'scratch'));
  const rehearse = async (own: DataFolder): Promise<void> => {
    const drive = async (live: LiveRun): Promise<RunEnd> => {
      const outcome = await runWithAnswers(live, {}, { people: own.people, folder: own.dataDir, env: {}, signal });
      const run = live.runState;
      // The recorded result refers to the rows, and this journal is about to be deleted.
      for (const { sha256 } of [comparisonOf(run)?.blob ?? [], listHealthReports(run)].flat())
        folder.journal.blobs.put(own.journal.blobs.read(sha256));
      recordSandboxRestore(folder.journal, run, own.journal.blobs);
      rmSync(live.runDir, { recursive: true, force: true });
      results.set(run.created.system, { ...judgeNight(live.view(), run, signal), run });
      return outcome;
    };
    for (const { result, outcome } of await conductRehearsal(own, { systems }, { drive, signal, isTolerant: true }))
      if (outcome instanceof EngineError && !result.is_dependency)
        results.set(result.system, { result: unknown('not-started', describeError(outcome)), run: null });
  };
  await removeAfter(scratch, () => withOwnJournal(folder, scratch, rehearse));
  return results;
}

/** The steps explain a fault without quoting the application, but the result is never better than the run's judgement. */
function judgeNight(view: RunView, run: RunState, signal: AbortSignal): Omit<UnattendedRehearsal, 'run'> {
  if (signal.aborted) return { result: unknown('cancelled', 'The restore test was cancelled.') };
  const { runbook } = run.plan.snapshot.root;
  const result = (isRebuild(runbook) ? judgeRebuild : judgeApplication)(run, runbook);
  const judgement = judgeRun(view);
  if (result.outcome !== 'pass' || judgement?.grade !== 'failed') return { result };
  if (view.left_behind !== undefined) return { result: unknown('fault', judgement.summary) };
  const sentences = [`${judgement.title}.`, ...objectiveWarnings(view), describeNextStep(runbook)];
  return { result: fail(sentences.join(' ')), isOnlyLate: judgement.ok };
}

const describeNextStep = ({ front }: Runbook): string => `For details, run: blackstart rehearse ${front.id}`;

/** With a separate journal, the runs do not count as exercises, and their lock cannot block a recovery. */
async function withOwnJournal(
  folder: DataFolder,
  scratch: string,
  work: (own: DataFolder) => Promise<void>,
): Promise<void> {
  const { dataDir, clock, nodePath, launcher, env } = folder.options;
  const journal = openJournal({ dataDir: scratch, clock });
  const people = createPeople(journal);
  const onLaptop = withNodeLauncher(createRunTool({ node: nodePath }), { launcher, node: nodePath });
  const ssh = new SshTransport({
    runTool: onLaptop,
    processEnv: env,
    acceptedKeys: createHostKeyReader(folder.journal),
  });
  const runs = new RunManager({
    clock,
    journal,
    folderJournal: folder.journal,
    dataDir,
    people,
    nodePath,
    blackstart: launcher,
    processEnv: env,
    keychain: folder.credentials,
    runTool: endingWhenKilled(ssh.runTool),
    findRunbook(wanted) {
      const found = folder.library.find(wanted);
      // A dependency is not among the runbooks that were checked beforehand.
      if (isRebuild(found.runbook) && found.signature.state !== 'signed') throw new EngineError('refused', UNSIGNED);
      return {
        ...found,
        runbook: (isRebuild(found.runbook) ? withoutPeople : withAutomatedStepsOnly)(found.runbook),
      };
    },
    readiness: () => 'READY',
    standbys: createStandbyRecords(() => folder),
    checksOf: (id) => folder.readiness.view(folder.library.find(id).runbook).checks,
  });
  const incidents = createIncidents({
    journal,
    clock,
    find: (id) => folder.library.find(id).runbook,
    expected: () => null,
    runs: (ids) => runs.incidentViews(ids),
    recorded: (events) => runs.takeRecorded(events),
  });
  try {
    await work({ ...folder, journal, people, runs, incidents, exclusively: async (locked) => locked() });
  } finally {
    await runs.close().finally(() => {
      ssh.close();
      journal.close();
    });
  }
}

/** Keeps only the steps on temporary targets, up to the last application check, and runs them sequentially. */
function withAutomatedStepsOnly(runbook: Runbook): Runbook {
  const all = runbook.steps.map((step) => ({ ...step, ...asRehearsed(step), rehearsed: undefined }));
  const steps = all
    .slice(0, all.findLastIndex(isOfApplication) + 1 || undefined)
    .filter(isAutomated)
    .map((step, index, kept) => {
      return {
        ...step,
        needs: kept
          .slice(0, index)
          .slice(-1)
          .map(({ id }) => id),
        block: { ...step.block, ...UNASKED },
      };
    });
  return { ...runbook, steps, phases: [], audiences: [], front: { ...runbook.front, pace: undefined } };
}

/**
 * Leaves out every step that needs a person or is not confined to a sandbox. Without a throwaway host nothing runs,
 * because the nightly run has already restored the backups.
 */
function withoutPeople(runbook: Runbook): Runbook {
  const steps = runbook.steps.map((step) => {
    const block = { ...(step.hosted ?? step.rehearsed ?? step.block), ...UNASKED };
    const rehearsal = block.kind === 'decide' ? 'skip' : 'simulate';
    const leftOut = { ...step.block, ...UNASKED, modes: { rehearsal }, proven_by: block.proven_by } as const;
    const isStandard = block.at?.verb !== undefined && purposeOfVerb(block.at.verb) === undefined;
    const isSafe = isStandard || block.at?.does === 'restore' || block.at?.confined === true;
    return {
      ...step,
      rehearsed: leftOut,
      hosted: isSafe && ['run', 'wait', 'check'].includes(block.kind) ? block : leftOut,
    };
  });
  return { ...runbook, steps, audiences: [], front: { ...runbook.front, pace: undefined } };
}

function judgeRebuild(run: RunState, runbook: Runbook): ProbeResult {
  const { order, aborted } = run;
  // The latest backup may belong to an earlier snapshot than the latest.
  const used = `snapshot ${measureCoverage(run).snapshot ?? ''} and the latest backups`;
  const next = describeNextStep(runbook);
  const failed = order.find(({ state, attempts }) => state === 'failed' && attempts > 0);
  const faulty = findFaultyStep(run);
  if (faulty !== undefined)
    return fail(`The rebuild does not work with ${used}: step ${faulty.plan.path} failed. ${next}`);
  const comparison = comparisonOf(run);
  if (comparison?.has_failed === true) return fail(`The system was rebuilt from ${used}, but differs from production.`);
  const { health } = measureCoverage(run);
  if (health !== undefined && health.unknown > 0)
    return unknown('not-started', `The system was rebuilt from ${used}. ${describeHealth(health)} ${next}`);
  const stepOf = (verb: RebuildVerb) => order.findLast(({ plan }) => plan.block.at?.verb === verb);
  const healthCheck = stepOf('health-check');
  const check = healthCheck ?? stepOf('compare');
  if (check?.state === 'succeeded' && !check.simulated)
    return pass(`The system was rebuilt from ${used}, ${describeChecks(comparison, healthCheck !== undefined)}.`);
  if (check?.plan.block.modes?.rehearsal === 'simulate')
    return unknown('not-started', `The rebuild was not rehearsed. Requires: ${check.plan.block.proven_by ?? ''}`);
  const open = failed ?? order.find(({ state }) => state !== 'succeeded' && state !== 'skipped');
  const why =
    open === undefined ? 'the runbook has no automated health check' : `step ${open.plan.path} did not complete`;
  return unknown('not-started', aborted ?? `The rebuild was not verified: ${why}. ${next}`);
}

function describeChecks(comparison: ComparisonSummary | undefined, hasHealthCheck: boolean): string {
  const count = comparison === undefined ? 0 : comparison.not_ready.length + comparison.at_risk.length;
  if (count > 0) return `with ${pluralize(count, 'difference', 'differences')} from production`;
  if (comparison?.has_unstarted === true) return 'but a service could not start without the internet';
  if (comparison?.uncompared.length === 0) return 'and matched production';
  return hasHealthCheck ? 'and passed its health check' : 'but was not fully compared with production';
}

function isAutomated(step: Step): boolean {
  const { kind, at, teardown } = step.block;
  if (kind === 'call' || isOfApplication(step)) return true;
  return (
    (kind === 'run' || kind === 'wait') &&
    (at?.confined === true || at?.does === 'restore') &&
    teardown !== true &&
    placesIn([step]).size > 0
  );
}

function judgeApplication({ order, aborted }: RunState, runbook: Runbook): ProbeResult {
  const own = order.filter(({ plan }) => isOfApplication(plan));
  const left = own.find(({ plan }) => plan.block.modes?.rehearsal === 'simulate');
  if (left !== undefined)
    return unknown('not-started', `The application was not started. Requires: ${left.plan.block.proven_by ?? ''}`);
  const next = describeNextStep(runbook);
  const failed = own.find(({ state, attempts }) => state === 'failed' && attempts > 0);
  if (failed !== undefined)
    return fail(`The application does not work with the latest backups: step ${failed.plan.path} failed. ${next}`);
  if (own.at(-1)?.state === 'succeeded')
    return pass('The application started with the latest backups and passed its health check.');
  const open =
    order.find(({ state }) => state !== 'succeeded' && state !== 'skipped')?.plan.path ?? own.at(-1)?.plan.path;
  return unknown(
    'not-started',
    aborted ?? `The application was not checked: step ${open ?? ''} did not complete. ${next}`,
  );
}
