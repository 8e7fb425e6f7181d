/** Tests nightly that the application starts with the latest backups, by running the automated part of a rehearsal. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ProbeResult } from '../../../contract/readiness.ts';
import type { RunState } from '../../../contract/run/state.ts';
import type { Runbook, SignatureState, Step } from '../../../contract/runbook.ts';
import { withNodeLauncher } from '../../base/tool/installation.ts';
import { createRunTool } from '../../base/tool/run-tool.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { openJournal } from '../../record/journal/open-journal.ts';
import { createPeople } from '../../record/people/people.ts';
import { isOfApplication, placesIn } from '../../recovery/run/manager/leave-out-application.ts';
import { RunManager } from '../../recovery/run/manager/run-manager.ts';
import { runWithAnswers } from '../../recovery/run/manager/run-with-answers.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import { listOwnEntries } from './own-backups.ts';
import { fail, unknown, pass } from '../../backup/core/outcome.ts';

export interface NightlyApplication {
  runbook: Runbook;
  signature: SignatureState;
}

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
  const asking = listOwnEntries(folder).flatMap(({ runbook, signature }) =>
    runbook?.system?.nightly === true ? [{ runbook, signature }] : [],
  );
  const systems = Map.groupBy(asking, ({ runbook }) => join(runbookFolder(runbook), runbook.front.system));
  return [...systems.values()].flatMap((all) => all.toSorted((a, b) => rank(b) - rank(a)).slice(0, 1));
}

/** The result never includes application output or responses, because they may contain restored data. */
export async function proveApplication(
  folder: DataFolder,
  { runbook, signature }: NightlyApplication,
  signal: AbortSignal,
): Promise<ProbeResult> {
  if (signature.state !== 'signed')
    return unknown(
      'runbook-changed',
      'The nightly run only starts an application from a signed runbook. To sign it, run: blackstart runbook add PATH --sign',
    );
  if (!startsApplication(runbook))
    return unknown(
      'not-started',
      'No rehearsal of this system starts the application. The runbook needs a "works" step and must not use a sandbox for the application data.',
    );
  const scratch = createTemporaryFolder(join(folder.dataDir, 'scratch'));
  return judge(
    await removeAfter(scratch, () => rehearseInOwnFolder(folder, runbook, scratch, signal)),
    runbook,
    signal,
  );
}

/** Uses a separate journal, so the run does not count as an exercise and its lock cannot block a recovery. */
async function rehearseInOwnFolder(
  folder: DataFolder,
  runbook: Runbook,
  scratch: string,
  signal: AbortSignal,
): Promise<RunState> {
  const { dataDir, clock, nodePath, launcher, env } = folder.options;
  const journal = openJournal({ dataDir: scratch, clock });
  const people = createPeople(journal);
  const runs = new RunManager({
    ...{
      clock,
      journal,
      dataDir,
      people,
      nodePath,
      blackstart: launcher,
      processEnv: env,
      keychain: folder.credentials,
    },
    runTool: withNodeLauncher(createRunTool({ node: nodePath }), { launcher, node: nodePath }),
    findRunbook(wanted) {
      const found = folder.library.find(wanted);
      return { ...found, runbook: withAutomatedStepsOnly(found.runbook) };
    },
    readiness: () => 'READY',
  });
  try {
    const live = await runs.start({ id: runbook.path, mode: 'rehearsal', params: {} }, 'auto');
    await runWithAnswers(live, {}, { people, folder: dataDir, env: {}, signal });
    rmSync(live.runDir, { recursive: true, force: true });
    return live.runState;
  } finally {
    await runs.close().finally(() => journal.close());
  }
}

/** Keeps only the steps on temporary targets, up to the last application check, and runs them sequentially. */
function withAutomatedStepsOnly(runbook: Runbook): Runbook {
  const all = runbook.steps.map((step) => ({ ...step, ...asRehearsed(step), rehearsed: undefined }));
  const steps = all
    .slice(0, all.findLastIndex(isOfApplication) + 1 || undefined)
    .filter(isAutomated)
    .map((step, index, kept) => {
      const unasked = { approve: undefined, point_of_no_return: undefined, on_fail: undefined, alternate: undefined };
      return {
        ...step,
        needs: kept
          .slice(0, index)
          .slice(-1)
          .map(({ id }) => id),
        block: { ...step.block, ...unasked },
      };
    });
  return { ...runbook, steps, phases: [], audiences: [], front: { ...runbook.front, pace: undefined } };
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

function judge({ order, aborted }: RunState, { front }: Runbook, signal: AbortSignal): ProbeResult {
  if (signal.aborted) return unknown('cancelled', 'The restore test was cancelled.');
  const own = order.filter(({ plan }) => isOfApplication(plan));
  const left = own.find(({ plan }) => plan.block.modes?.rehearsal === 'simulate');
  if (left !== undefined)
    return unknown('not-started', `The application was not started. Requires: ${left.plan.block.proven_by ?? ''}`);
  const next = `For details, run: blackstart rehearse ${front.id}`;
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
