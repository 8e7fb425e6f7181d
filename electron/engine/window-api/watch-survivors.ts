/**
 * Polls processes that survived a crash. Once they exit, the prompt about them is dismissed and the step can continue.
 */
import type { LiveRun } from '../recovery/run/manager/live-run.ts';
import { handleSurvivors, findStepSurvivors } from '../recovery/run/manager/resume.ts';

const LOOK_MS = 1_000;

/** Returns a function that stops watching. */
export function watchSurvivors(liveRuns: () => readonly LiveRun[]): () => void {
  const timer = setInterval(() => {
    for (const run of liveRuns()) {
      for (const step of run.runState.order) {
        if (step.survivors.length > 0 && findStepSurvivors(run, step).length === 0)
          handleSurvivors(run, step, 'look').catch((thrown: unknown) => run.fault(thrown));
      }
    }
  }, LOOK_MS).unref();
  return () => clearInterval(timer);
}
