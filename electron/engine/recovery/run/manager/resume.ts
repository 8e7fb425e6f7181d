/**
 * Resumes a run that another process started. Finds orphaned processes and asks the operator about interrupted steps.
 */
import type { RunEventBody, RunEventOf, RunPace } from '../../../../contract/run/events.ts';
import type { StepState } from '../state/state.ts';
import {
  findSurvivors,
  killSurvivors,
  type Survivor,
  programNameOfProcess,
} from '../../../base/tool/find-survivors.ts';
import type { RunContext } from '../steps/run-context.ts';
import { adoptService } from '../steps/background-services.ts';
import { HAS_PROCESS_TABLE } from '../../../base/tool/process-table.ts';
import { repeatTornDownSteps } from '../rules/repeat-steps.ts';
import { repeatHandOver } from '../rules/target-premises.ts';
import type { Answers } from './answers.ts';
import { EngineError } from '../../../../contract/errors.ts';

export interface ResumeRequest {
  operator?: string | undefined;
  passphrase?: string | undefined;
  /** See `StartRequest`. */
  isAuthenticated?: boolean | undefined;
  pace: RunPace;
  /** Validated against the runbook before anything is recorded. */
  answers?: Answers;
  /**
   * Which version to use if the runbook was edited (`view(run).edited`). `new` applies the edit to steps that have not
   * run; the default is `old`. This also works for a run that is already active here, provided no step is in progress.
   */
  runbook?: 'old' | 'new' | undefined;
  /** A continuous run continues without another start. */
  isContinuous?: boolean | undefined;
  /** Resumes the run only to abort it. Only teardown steps are started. */
  abort?: { reason: string; by?: string | undefined } | undefined;
}

export function createResumeEvents(
  context: RunContext,
  { abort, pace, isContinuous }: ResumeRequest,
  who: Pick<RunEventOf<'run.resumed'>['data'], 'operator' | 'engine'>,
): RunEventBody[] {
  const { runState } = context;
  const serving = runState.order.filter(({ service }) => service === 'running');
  const isAborting = abort !== undefined && runState.aborted === null;
  const repeated = [...repeatTornDownSteps(runState), ...repeatHandOver(runState)];
  const next: RunEventBody[] = isAborting ? [{ type: 'run.aborted', data: abort }] : repeated;
  return [
    ...adoptServices(context, serving),
    ...createInterruptionEvents(context),
    { type: 'run.resumed', data: { ...who, pace, continuous: isContinuous === true ? true : undefined } },
    ...next,
  ];
}

const CANNOT_SEE = 'On Windows, Blackstart cannot detect whether its processes are still running: check Task Manager';

/** Returns the step's processes that are still running. Recorded PIDs are only valid within the same boot. */
export function findStepSurvivors(context: RunContext, step: StepState): Survivor[] {
  const effect = step.effect;
  const processes = effect !== null && effect.since.boot === context.clock.bootId() ? effect.processes : [];
  return findSurvivors({ processes, marker: `${context.id}/${step.plan.path}/` });
}

/** Creates events for steps that started but have no result. Their outcome is unknown, and the operator must decide. */
function createInterruptionEvents(context: RunContext): RunEventBody[] {
  return context.runState.order
    .filter(({ effect }) => effect !== null)
    .map((step) => {
      const survivors = findStepSurvivors(context, step);
      const surviving =
        survivors.length === 0
          ? ''
          : `; ${survivors.length === 1 ? 'one of its processes is still running' : `${survivors.length} of its processes are still running`}`;
      return {
        type: 'step.unknown',
        data: {
          step: step.plan.path,
          attempt: step.effect?.attempt ?? 0,
          survivors: survivors
            .slice(0, 100)
            .map(({ pid }) => ({ pid, what: programNameOfProcess(pid) ?? 'started by the step' })),
          reason: `Blackstart stopped during this step${HAS_PROCESS_TABLE ? surviving : `. ${CANNOT_SEE}`}`,
        },
      };
    });
}

/** Adopts services that are still running, so that they stop with the run, and reports those that have exited. */
function adoptServices(context: RunContext, before: readonly StepState[]): RunEventBody[] {
  return before.map((step): RunEventBody => {
    const service = adoptService(context, step.plan.path);
    const gone = HAS_PROCESS_TABLE ? 'The service exited with the previous Blackstart process' : CANNOT_SEE;
    if (service !== null) context.registerService(step.plan.path, service);
    return {
      type: 'step.service',
      data: {
        step: step.plan.path,
        state: service === null ? 'died' : 'running',
        detail: service === null ? gone : 'The service outlived the previous Blackstart process and is still running',
      },
    };
  });
}

/** Kills the step's remaining processes, or checks whether they have exited. */
export async function handleSurvivors(context: RunContext, step: StepState, then: 'kill' | 'look'): Promise<void> {
  const before = findStepSurvivors(context, step).map(({ pid }) => pid);
  const left = then === 'kill' ? await killSurvivors(() => findStepSurvivors(context, step)) : before;
  // The window polls, so only journal an entry when something has changed.
  if (then === 'look' && left.length > 0) return;
  await context.record(() => [
    {
      type: 'step.survivors',
      data: { step: step.plan.path, killed: before.filter((pid) => !left.includes(pid)), gone: left.length === 0 },
    },
  ]);
}

export function endedError(run: string, { state }: { state: string }): EngineError {
  return new EngineError('refused', `Run ${run} has ended (${state}) and cannot be changed.`, {
    hint: 'If you meant a different run, specify its ID. To list all runs, run: blackstart runs',
  });
}
