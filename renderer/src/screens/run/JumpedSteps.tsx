import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { GO_TO, stepName } from './dialogs/texts.ts';

/** Keep in sync with `jump` in `reduce-step.ts`. */
const NOT_BEGUN: ReadonlySet<string> = new Set(['pending', 'waiting', 'deferred']);

/** Lists the steps that a jump would skip. */
export function JumpedSteps({ view, from, to }: { view: RunView; from: StepView; to: StepView }) {
  const between = view.steps.filter(
    ({ number, state }) => number > from.number && number < to.number && NOT_BEGUN.has(state),
  );
  if (between.length === 0) return null;
  return (
    <div>
      <p className="t2">{GO_TO.skipped(between.length)}</p>
      <ul>
        {between.map(({ id }) => (
          <li key={id}>{stepName(view, id)}</li>
        ))}
      </ul>
    </div>
  );
}
