/**
 * Selects the steps that a report lists individually. The steps of a runbook that was never called are collapsed into
 * the call step.
 */
import type { ReportStep } from '../../../contract/report.ts';

/** The audit log and the CSV still contain every step. `title` includes the number of collapsed steps. */
export function shownSteps(execution: readonly ReportStep[]): ReportStep[] {
  const notMade = execution
    .filter(({ kind, verdict }) => kind === 'call' && verdict === 'not executed')
    .map(({ id }) => `${id}/`);
  return execution
    .filter(({ id }) => !notMade.some((prefix) => id.startsWith(prefix)))
    .map((step) => {
      const behind = notMade.includes(`${step.id}/`)
        ? execution.filter(({ id, kind }) => id.startsWith(`${step.id}/`) && kind !== 'call').length
        : 0;
      return behind === 0 ? step : { ...step, title: `${step.title} (${behind} ${behind === 1 ? 'step' : 'steps'})` };
    });
}
