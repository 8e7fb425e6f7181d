/** Takes up a run that another process began: what it left is found, and what it was doing becomes a question. */
import type { RunEventBody, RunPace } from '../../../../contract/run/events.ts';
import type { StepState } from '../../../../contract/run/state.ts';
import {
  findSurvivors,
  killSurvivors,
  type Survivor,
  programNameOfProcess,
} from '../../../base/tool/find-survivors.ts';
import type { RunContext } from '../steps/run-context.ts';
import { adoptService } from '../steps/background-services.ts';
import { HAS_PROCESS_TABLE } from '../../../base/tool/process-table.ts';
import type { Answers } from './answers.ts';

export interface ResumeRequest {
  operator?: string | undefined;
  passphrase?: string | undefined;
  pace: RunPace;
  /** Checked against the runbook before anything is recorded. */
  answers?: Answers;
  /**
   * Which text counts where the runbook was edited meanwhile (`view(run).edited`): `new` for the steps that have not run, by
   * default the old one. Also of a run that is active here already, while none of its steps is at work.
   */
  runbook?: 'old' | 'new' | undefined;
  /** Takes the run up only to end it: nothing of it starts any more but its teardown. */
  abort?: { reason: string; by: string } | undefined;
}

const CANNOT_SEE = 'Blackstart cannot see on Windows whether its programs are still running: look in Task Manager';

/** Living processes of a step. Recorded pids count only within the boot that they were started in. */
export function findStepSurvivors(context: RunContext, step: StepState): Survivor[] {
  const effect = step.effect;
  const processes = effect !== null && effect.since.boot === context.clock.bootId() ? effect.processes : [];
  return findSurvivors({ processes, marker: `${context.id}/${step.plan.path}/` });
}

/** What the journal shows as begun and not ended: the outcome is unknown, and the operator decides. */
export function createInterruptionEvents(context: RunContext): RunEventBody[] {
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
            .map(({ pid }) => ({ pid, what: programNameOfProcess(pid) ?? 'started by it' })),
          reason: `Blackstart stopped during this step${HAS_PROCESS_TABLE ? surviving : `. ${CANNOT_SEE}`}`,
        },
      };
    });
}

/** A service that still runs is kept and ended with the run; one that does not is reported. */
export function adoptServices(context: RunContext, before: readonly StepState[]): RunEventBody[] {
  return before.map((step): RunEventBody => {
    const service = adoptService(context, step.plan.path);
    const gone = HAS_PROCESS_TABLE ? 'It ended with the process that carried the run' : CANNOT_SEE;
    if (service !== null) context.registerService(step.plan.path, service);
    return {
      type: 'step.service',
      data: {
        step: step.plan.path,
        state: service === null ? 'died' : 'running',
        detail: service === null ? gone : 'It outlived the process that carried the run and goes on',
      },
    };
  });
}

/** Ends what lives of a step, or looks again. */
export async function handleSurvivors(context: RunContext, step: StepState, then: 'kill' | 'look'): Promise<void> {
  const before = findStepSurvivors(context, step).map(({ pid }) => pid);
  const left = then === 'kill' ? await killSurvivors(() => findStepSurvivors(context, step)) : before;
  // The window looks again and again; only a change is worth an entry.
  if (then === 'look' && left.length > 0) return;
  await context.record(() => [
    {
      type: 'step.survivors',
      data: { step: step.plan.path, killed: before.filter((pid) => !left.includes(pid)), gone: left.length === 0 },
    },
  ]);
}
