import { Button } from '../../../components/Buttons.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import type { StepDialogProps } from '../use-run.ts';
import { ApprovalFields, useApproval } from './ApprovalFields.tsx';
import { APPROVAL } from './texts.ts';

export function ApprovalDialog(props: StepDialogProps) {
  const { run, view, step, onClose } = props;
  const approval = useApproval(props);
  const { person, refusing } = approval;
  return (
    <FormDialog
      title={APPROVAL.title(step.number, step.title)}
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
