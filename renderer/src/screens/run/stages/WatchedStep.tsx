import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { formatOneLine } from '../../../command-line.ts';
import type { RunDialog } from '../dialogs/RunDialogs.tsx';
import { LiveOutput } from '../LiveOutput.tsx';
import { LINE_PANEL } from './texts.ts';

/** Shows the running or most recent step and the tail of its output while another step is selected. */
export function WatchedStep({
  view,
  step,
  onDialog,
}: {
  view: RunView;
  step: StepView;
  onDialog(dialog: RunDialog): void;
}) {
  const title = LINE_PANEL.watched(step.state === 'running', step.number, step.title);
  const command = step.commands.length === 0 ? '' : `$ ${step.commands.map(formatOneLine).join(' | ')}`;
  return (
    <section className="watched" aria-label={title}>
      <p className="cut s13" title={command}>
        <b className="med">{title}</b> <span className="mono s12 t2">{command}</span>
      </p>
      {(step.pid !== null || step.output !== null) && (
        <LiveOutput key={`${step.id} ${step.attempts}`} view={view} step={step} onDialog={onDialog} />
      )}
    </section>
  );
}
