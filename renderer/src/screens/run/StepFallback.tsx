import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { Button } from '../../components/Buttons.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { escapeInvisible } from '../../escape-invisible.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { JumpedSteps } from './JumpedSteps.tsx';
import { FALLBACK } from './texts.ts';
import type { RunSession } from './use-run.ts';

interface StepFallbackProps {
  run: RunSession;
  view: RunView;
  step: StepView;
  target: StepView;
}

/** The runbook's own way out of a failed step. It is not on Enter, since a run never goes back. */
export function StepFallback({ run, view, step, target }: StepFallbackProps) {
  const label = FALLBACK.take(target.number);
  const take = (): unknown => run.send({ do: 'goto', step: step.id, to: target.id, reason: FALLBACK.reason });
  // A person may still be typing into the program at the moment when it fails.
  const hasKey = step.tty !== true;
  useShortcuts([hasKey && { key: 'f', label, run: take }]);
  return (
    <Notice tone="grey" shape="needs">
      <b className="med">{FALLBACK.title(escapeInvisible(target.title))}</b>
      <JumpedSteps view={view} from={step} to={target} />
      <div className="row gap-top">
        <Button {...(hasKey ? { letter: 'F' } : {})} onPress={take}>
          {label}
        </Button>
        <span className="s13 t2">{FALLBACK.noWayBack(step.number)}</span>
      </div>
    </Notice>
  );
}
