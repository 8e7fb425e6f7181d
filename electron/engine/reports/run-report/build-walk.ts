/** Compares each step of an attended rehearsal with its planned time, and with the last rehearsal. */
import type { Report, WalkedReportStep } from '../../../contract/report.ts';
import type { RunView, StepView } from '../../../contract/run.ts';
import { countedSteps, deviationOf } from '../../../contract/run/outcome.ts';

const BY_PEOPLE: ReadonlySet<string> = new Set(['manual', 'approve', 'notify', 'decide']);

function resultOf(step: StepView): WalkedReportStep['result'] {
  if (step.walked !== undefined) return step.walked.answer;
  switch (deviationOf(step)) {
    case null:
      return BY_PEOPLE.has(step.kind) ? 'done' : 'ran';
    case 'manual':
      return 'done';
    case 'substituted':
      return 'ran';
    case 'failed':
    case 'unknown':
    case 'overridden':
      return 'error';
    default:
      return 'not-run';
  }
}

/** A step that was left out has no time, and a discussion is not the time of its step. */
function secondsOf(step: StepView | undefined): number | null {
  if (step?.started_at == null || step.finished_at === null) return null;
  const result = resultOf(step);
  return result === 'not-run' || result === 'talked' || result === 'failed' ? null : step.tool_s + step.human_s;
}

export function buildWalk(view: RunView, last: RunView | undefined): Pick<Report, 'walk'> {
  if (view.coverage?.walk === undefined) return {};
  const steps = countedSteps(view).map((step): WalkedReportStep => {
    const before = last?.steps.find(({ id, off_path }) => id === step.id && off_path !== true);
    const options = step.asks?.kind === 'decide' ? step.asks.options : [];
    return {
      number: step.number,
      title: step.title,
      owner: step.role,
      result: resultOf(step),
      option: options.find(({ id }) => Object.values(step.captures).includes(id))?.label ?? null,
      note: step.walked?.note ?? null,
      is_action_item: step.walked?.is_action_item ?? false,
      measured_s: secondsOf(step),
      planned_s: step.budget_s,
      last: before === undefined ? null : { result: resultOf(before), measured_s: secondsOf(before) },
    };
  });
  const previous =
    last?.finished_at == null ? null : { run: last.id, at: last.finished_at, recovery_s: last.rto.achieved_s };
  return { walk: { steps, last: previous } };
}
