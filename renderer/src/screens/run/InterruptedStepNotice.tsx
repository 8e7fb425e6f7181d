/** Shows the results of a step's checks after the step was interrupted. */
import type { StepView } from '../../../../electron/contract/run.ts';
import { Notice } from '../../components/StatusLabels.tsx';

export function InterruptedStepNotice({ step: { looked } }: { step: StepView }) {
  return looked === undefined ? null : <Notice tone={looked.holds === true ? 'green' : 'amber'}>{looked.words}</Notice>;
}
