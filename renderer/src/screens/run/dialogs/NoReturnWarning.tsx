import type { StepView } from '../../../../../electron/contract/run.ts';
import { cannotBeUndone } from '../../../../../electron/contract/run/stages.ts';
import { Glyph } from '../../../components/Glyph.tsx';
import { Prose } from '../../../components/Prose.tsx';
import { NO_RETURN } from './texts.ts';

/** Shows the runbook's description of an irreversible step. Renders nothing if there is no description or warning. */
export function NoReturnWarning({ step }: { step: StepView }) {
  if (step.prose.trim() === '' && !cannotBeUndone(step) && !step.simulated) return null;
  return (
    <div className={`gate c-${cannotBeUndone(step) ? 'amber' : 'grey'}`}>
      <Glyph shape={cannotBeUndone(step) ? 'ponr' : 'needs'} tone="amber" size={24} />
      <div>
        {step.point_of_no_return && <b className="semi">{NO_RETURN.warning} </b>}
        {!step.point_of_no_return && step.destructive !== undefined && (
          <b className="semi">{NO_RETURN.destructive(step.destructive)} </b>
        )}
        {step.simulated && <b className="semi">{NO_RETURN.simulated} </b>}
        <Prose text={step.prose} />
      </div>
    </div>
  );
}
