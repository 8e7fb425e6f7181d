import { useState } from 'react';
import { Button } from '../../../components/Buttons.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { escapeInvisible } from '../../../escape-invisible.ts';
import { type StepDialogProps, submission } from '../use-run.ts';
import { ApprovalFields, useApproval } from './ApprovalFields.tsx';
import { APPROVAL, NO_RETURN } from './texts.ts';
import { StepCommands } from '../StepCommands.tsx';
import { TextField } from '../../../components/Fields.tsx';
import { NoReturnWarning } from './NoReturnWarning.tsx';
import { programsShown } from '../../../../../electron/contract/run/step-commands.ts';

export function ApprovalDialog(props: StepDialogProps) {
  const { run, view, step, onClose } = props;
  const approval = useApproval(props);
  const { person, refusing } = approval;
  return (
    <FormDialog
      title={APPROVAL.title(step.number, escapeInvisible(step.title))}
      role="alertdialog"
      wide
      onClose={onClose}
      escape={APPROVAL.escape}
      id={`approve ${step.id} ${person?.id ?? ''} ${refusing} ${step.approvals.length}`}
      label={approval.label}
      missing={approval.missing}
      submit={{ run: approval.send, busy: run.busy, error: run.error }}
      error={approval.people.error}
      more={
        <Button look="danger" tall onPress={approval.switchVerdict}>
          {APPROVAL.switchVerdict(refusing)}
        </Button>
      }
    >
      <ApprovalFields view={view} step={step} approval={approval} />
    </FormDialog>
  );
}

/** A point of no return: what exactly runs, and the step's own id typed before it does. */
export function NoReturnDialog({ run, step, onClose, onApprove }: StepDialogProps & { onApprove(): void }) {
  const [typed, setTyped] = useState('');
  const wanted = step.id.split('/').at(-1) ?? step.id;
  return (
    <FormDialog
      title={NO_RETURN.title(step.number, escapeInvisible(step.title))}
      role="alertdialog"
      wide
      onClose={onClose}
      escape={NO_RETURN.escape}
      id={`no-return ${step.id}`}
      label={NO_RETURN.submit(step.number)}
      missing={typed === step.id || typed === wanted ? undefined : NO_RETURN.needId(wanted)}
      submit={submission(run, { do: 'start', step: step.id, typed_id: typed }, onClose)}
      more={
        step.waiting_for === 'approval' && (
          <Button tall onPress={onApprove}>
            {NO_RETURN.approve}
          </Button>
        )
      }
    >
      <NoReturnWarning step={step} />
      <div>
        <div className="label gap">{NO_RETURN.whatRuns(programsShown(step).length)}</div>
        <StepCommands step={step} />
      </div>
      <div className="gap-top">
        <TextField label={NO_RETURN.confirm(wanted)} value={typed} onChange={setTyped} autoFocus mono />
      </div>
    </FormDialog>
  );
}
