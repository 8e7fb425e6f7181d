import type { StepView } from '../../../../electron/contract/run.ts';
import { missingApprovals } from '../../../../electron/contract/run/approvals.ts';
import { pluralize } from '../../../../electron/contract/wording.ts';
import { CUTOVER_STEP } from '../../../../electron/contract/cutover.ts';

/** Returns true for a deferred step that is due again at the end of the run. Such a step has not failed. */
export function isDeferredStepDue(step: Pick<StepView, 'state' | 'waiting_for'>): boolean {
  return step.state === 'waiting' && step.waiting_for === 'answer';
}

/** Describes what a step is waiting for, or returns null if it is not waiting. */
export function waitingLabel(
  step: Pick<
    StepView,
    'id' | 'restores_service' | 'state' | 'simulated' | 'waiting_for' | 'approvals' | 'approvals_needed'
  >,
): string | null {
  switch (step.waiting_for) {
    case null:
      return null;
    case 'start':
      return step.simulated ? 'simulated: review only, do not perform' : 'ready to run';
    case 'approval': {
      const quorum = step.approvals_needed?.quorum ?? 1;
      const missing = missingApprovals(step);
      if (quorum === 1) return 'needs one approval';
      return missing === quorum
        ? `needs ${quorum} approvals`
        : `needs ${pluralize(missing, 'more approval', 'more approvals')}`;
    }
    case 'walk':
      return 'your turn';
    case 'decision':
      return 'needs a decision';
    case 'confirmation':
      // A cutover that does not stop the clock only gives the go-ahead for the DNS script.
      return step.id === CUTOVER_STEP && step.restores_service !== true
        ? 'needs your confirmation'
        : 'perform manually, then confirm';
    case 'secret':
      return 'needs a secret';
    case 'answer':
      return isDeferredStepDue(step) ? 'deferred, now due' : 'failed: select an action';
    case 'outcome':
      return 'outcome unknown';
    case 'point-of-no-return':
      return 'irreversible: review before running';
    case 'parameter':
      return 'needs a value';
    case 'confirm-first':
      return 'review before running';
    case 'attestation':
      return 'needs sign-off';
    case 'host-key':
      return 'verify the host key';
    case 'message':
      return 'send the notification, then confirm';
    case 'third-party':
      return 'waiting for a third party';
  }
}
