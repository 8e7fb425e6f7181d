import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { ApprovalFields, useApproval } from '../dialogs/ApprovalFields.tsx';
import { APPROVAL } from '../dialogs/texts.ts';
import { useStepForm } from '../step-form.ts';
import type { StepDialogProps } from '../use-run.ts';

/** An inline approval form for stage mode, which saves opening a dialog. */
export function ApprovalQuestion({ run, view, step }: Omit<StepDialogProps, 'onClose'>) {
  const approval = useApproval({ run, view, step, onClose: () => undefined });
  useStepForm(approval.label, approval.missing ?? null, () => {
    void approval.send();
  });
  return (
    <section className="ask">
      <ErrorMessage error={approval.people.error} />
      <ApprovalFields view={view} step={step} approval={approval}>
        <Button look="danger" onPress={approval.switchVerdict}>
          {APPROVAL.switchVerdict(approval.refusing)}
        </Button>
      </ApprovalFields>
    </section>
  );
}
