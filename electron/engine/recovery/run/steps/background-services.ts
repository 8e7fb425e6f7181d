/**
 * Manages a run's background services. A rehearsal stops them when it ends; a live run leaves them running for their
 * owners.
 */
import { type StepState, requireStep } from '../state/state.ts';
import { findSurvivors, killSurvivors } from '../../../base/tool/find-survivors.ts';
import type { RunContext, BackgroundService } from './run-context.ts';
import { fillArgv, findStepSecrets, secretFilePlaceholders } from './programs.ts';
import { runHelper } from './run-helper.ts';
import { errorMessage } from '../../../../contract/error-message.ts';

const STOP_MS = 30_000;

/** Runs each service's stop command, then kills any remaining processes. */
export async function stopServices(
  context: RunContext,
  services: ReadonlyMap<string, BackgroundService>,
): Promise<void> {
  for (const [path, service] of services) {
    const step = requireStep(context.runState, path);
    if (step.service === 'running' && outlivesRun(context, step)) {
      await leaveRunning(context, step, service);
      continue;
    }
    if (step.service !== 'running') {
      await service.stop();
      continue;
    }
    await context.record(() => [
      { type: 'step.service', data: { step: path, state: 'stopping', detail: 'The run ended or was suspended' } },
    ]);
    const detail = await askToStop(context, step);
    await service.stop();
    await context.record(() => [{ type: 'step.service', data: { step: path, state: 'stopped', detail } }]);
  }
}

/** A recovered service keeps running after the run, unless the runbook marks it as temporary. */
function outlivesRun({ runState }: RunContext, { plan: { block } }: StepState): boolean {
  return (
    runState.mode === 'live' &&
    block.kind === 'run' &&
    block.background !== undefined &&
    block.background.ends_with_run !== true
  );
}

async function leaveRunning(context: RunContext, step: StepState, service: BackgroundService): Promise<void> {
  const { block, path, scope } = step.plan;
  const pids = findSurvivors({ processes: [], marker: `${context.id}/${path}/` })
    .slice(0, 20)
    .map(({ pid }) => pid);
  const stop =
    block.kind === 'run' && block.background !== undefined
      ? fillArgv(
          block.background.stop,
          context.templateVariables(scope),
          secretFilePlaceholders(findStepSecrets(block, [block.background.stop]), context.secrets),
        ).map((text) => context.redactor().text(text))
      : [];
  await context.record(() => [
    {
      type: 'step.service',
      data: { step: path, state: 'running', detail: 'Left running after the run', left: { pids, stop } },
    },
  ]);
  await service.detach();
}

async function askToStop(context: RunContext, step: StepState): Promise<string> {
  const { block, scope } = step.plan;
  if (block.kind !== 'run' || block.background === undefined) return 'Processes terminated';
  try {
    const argv = fillArgv(block.background.stop, context.templateVariables(scope), {});
    const outcome = await runHelper(context, {
      argv,
      step,
      cwd: context.runDir,
      env: context.toolEnvironment(scope),
      marker: `${context.id}/${step.plan.path}/stop`,
      timeoutMs: STOP_MS,
    });
    return outcome.ok
      ? 'Stopped with the stop command'
      : `The stop command failed: ${outcome.reason ?? 'no reason given'}`;
  } catch (thrown) {
    return `The stop command could not be run: ${errorMessage(thrown)}`;
  }
}

/** Adopts a service that outlived the process that started it, so that it can be stopped with the run. */
export function adoptService(context: RunContext, step: string): BackgroundService | null {
  const find = (): ReturnType<typeof findSurvivors> =>
    findSurvivors({ processes: [], marker: `${context.id}/${step}/` });
  if (find().length === 0) return null;
  return { stop: async () => void (await killSurvivors(find)), detach: async () => undefined };
}
