/**
 * Runs before a rehearsal. If the application cannot start in isolation on restored data, its steps are simulated and
 * reported as not verified.
 */
import { ASKS_APPLICATION, STARTS_APPLICATION } from '../../../../contract/application.ts';
import type { RunbookSnapshot, RunSnapshot } from '../../../../contract/run/snapshot.ts';
import type { Step } from '../../../../contract/runbook.ts';
import type { StepOf } from '../../../../contract/step.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { runQuietly } from '../../../base/tool/run-quietly.ts';
import { withToolbox } from '../../../checks/readiness/readiness.ts';
import { showArgv } from '../rules/template-variables.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';

const CHECK_MS = 3 * 60_000;

type Laptop = Pick<RunManagerDeps, 'dataDir' | 'blackstart' | 'processEnv'>;

export const isOfApplication = ({ block }: Pick<Step, 'block'>): boolean =>
  block.at?.does === STARTS_APPLICATION || block.at?.does === ASKS_APPLICATION;

export async function simulateUnstartableApplications(snapshot: RunSnapshot, laptop: Laptop): Promise<RunSnapshot> {
  const all = [snapshot.root, ...Object.values(snapshot.calls)];
  const judge = (frozen: RunbookSnapshot): Promise<RunbookSnapshot> =>
    judgeRunbook(
      frozen,
      all.flatMap((other) => (other === frozen ? [] : other.runbook.steps)),
      laptop,
    );
  const calls: RunSnapshot['calls'] = {};
  for (const [path, called] of Object.entries(snapshot.calls)) calls[path] = await judge(called);
  return { ...snapshot, calls, root: await judge(snapshot.root) };
}

/** @param others The steps of the run's other runbooks, which share the same sandboxes. */
async function judgeRunbook(
  frozen: RunbookSnapshot,
  others: readonly Step[],
  laptop: Laptop,
): Promise<RunbookSnapshot> {
  const { runbook } = frozen;
  if (!runbook.steps.some(isOfApplication)) return frozen;
  const steps: Step[] = [];
  let lacking: string | null = 'A rehearsal of the full runbook, including the step that starts the application.';
  for (const step of runbook.steps) {
    const { block } = step;
    if (block.kind === 'run' && block.at?.does === STARTS_APPLICATION)
      lacking = findUnfilled(step, [...others, ...steps]) ?? (await findMissingPrerequisite(block, frozen, laptop));
    const modes = { ...block.modes, rehearsal: 'simulate' } as const;
    steps.push(
      lacking === null || !isOfApplication(step) ? step : { ...step, block: { ...block, modes, proven_by: lacking } },
    );
  }
  // Do not start servers that only the omitted steps use.
  const named = placesIn(steps);
  const needed = placesIn(steps.filter(isCarriedOut));
  const scratch = Object.entries(runbook.front.scratch ?? {}).filter(([name]) => needed.has(name) || !named.has(name));
  return {
    ...frozen,
    runbook: { ...runbook, steps, front: { ...runbook.front, scratch: Object.fromEntries(scratch) } },
  };
}

const isCarriedOut = ({ block: { modes } }: Step): boolean =>
  modes?.rehearsal !== 'simulate' && modes?.rehearsal !== 'skip';

/** Returns the sandbox resources that these steps reference. */
export function placesIn(steps: readonly Pick<Step, 'block'>[]): Set<string> {
  return new Set(JSON.stringify(steps.map(({ block }) => block)).match(/(?<=\{\{scratch\.)place_\w+/gu));
}

/** Even a healthy application fails on an empty target, and that failure would say nothing about the backups. */
function findUnfilled(step: Step, before: readonly Step[]): string | null {
  const filled = placesIn(before.filter((one) => isCarriedOut(one) && !isOfApplication(one)));
  const empty = [...placesIn([step])]
    .find((name) => !filled.has(name))
    ?.replace('place_', '')
    .replaceAll('_', '-');
  return empty === undefined
    ? null
    : `An earlier step that restores target ${empty}. If the application does not need this target, list the ones it needs in application.data.`;
}

/** Returns the missing prerequisite on this laptop, or null if there is none. */
async function findMissingPrerequisite(
  { run = [], env = {} }: StepOf<'run'>,
  frozen: RunbookSnapshot,
  laptop: Laptop,
): Promise<string | null> {
  if (process.platform !== 'linux')
    return 'A Linux laptop. Network isolation of an application is only supported on Linux.';
  const { dataDir, blackstart, processEnv } = laptop;
  const values = { ...frozen.params, blackstart, data_dir: dataDir, runbook_dir: frozen.folder };
  const names = { values, captures: new Set<string>() };
  const own = Object.entries(env).flatMap(([name, text]) =>
    typeof text === 'string' ? [[name, fillForDisplay(text, names)] as const] : [],
  );
  const tools = withToolbox(toolEnvironment(processEnv, frozen.runbook.front.env_pass ?? []), dataDir);
  // The working folder does not exist yet, but its location determines that of the host.
  const { problem } = await runQuietly(showArgv(run.with(2, 'check').with(4, '{{data_dir}}/scratch/-/-'), names), {
    cwd: '/',
    env: { ...tools, ...Object.fromEntries(own) },
    marker: `application/${process.pid}/${performance.now()}`,
    timeoutMs: CHECK_MS,
  });
  return problem;
}
