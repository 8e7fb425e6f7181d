import { useState } from 'react';
import { SelectField, TextArea } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { FORM } from '../../../components/texts.ts';
import { useDraft } from '../../../drafts.ts';
import { JumpedSteps } from '../JumpedSteps.tsx';
import { type StepDialogProps, submission } from '../use-run.ts';
import { GO_TO, stepName } from './texts.ts';

export function GotoDialog({ run, view, step, onClose }: StepDialogProps) {
  const [to, setTo] = useState(step.gotos[0] ?? '');
  const [reason, setReason, forget] = useDraft(`goto ${step.id}`);
  const target = view.steps.find((candidate) => candidate.id === to);
  const missing = firstMissing([target !== undefined, GO_TO.chooseStep], [reason, FORM.needReason]);
  return (
    <FormDialog
      title={GO_TO.title(step.number)}
      onClose={onClose}
      id={`goto ${to}`}
      label={target === undefined ? GO_TO.submit : GO_TO.submitStep(target.number)}
      missing={missing}
      submit={submission(run, { do: 'goto', step: step.id, to, reason }, forget, onClose)}
    >
      <SelectField
        label={GO_TO.step}
        value={to}
        onChange={setTo}
        options={step.gotos.map((id) => ({ value: id, label: stepName(view, id) }))}
      />
      {target !== undefined && <JumpedSteps view={view} from={step} to={target} />}
      <TextArea {...GO_TO.why} value={reason} onChange={setReason} autoFocus />
    </FormDialog>
  );
}
