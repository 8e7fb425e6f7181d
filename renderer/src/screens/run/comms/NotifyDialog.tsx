/** The dialog for notifying one audience, either on its schedule or because a step requires it. */
import type { AudienceView, RunView } from '../../../../../electron/contract/run.ts';
import { Button } from '../../../components/Buttons.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { useNow } from '../../../use-now.ts';
import type { StepDialogProps } from '../use-run.ts';
import { NotifyForm } from './NotifyForm.tsx';
import { secondsUntilDue } from './due-notifications.ts';
import { useNotificationDraft } from './notification-draft.ts';
import { NOTIFY, describeLastNotification, formatDueIn, formatDueTime } from './texts.ts';

type NotifyDialogProps = Omit<StepDialogProps, 'step'> & { audience: AudienceView };

/** Returns the step that is waiting to notify this audience, if any. Sending the notification completes that step. */
function askingStep(view: RunView, audience: string): string | null {
  return (
    view.steps.find(
      ({ waiting_for, asks }) => waiting_for === 'message' && asks?.kind === 'notify' && asks.audience === audience,
    )?.id ?? null
  );
}

function When({ run, view, audience }: Pick<NotifyDialogProps, 'run' | 'view' | 'audience'>) {
  const now = useNow();
  const in_s = secondsUntilDue(view, audience, run.received, now);
  const due =
    in_s === null
      ? NOTIFY.noFixedTime
      : NOTIFY.due(formatDueIn(in_s), in_s, formatDueTime(view, { audience, in_s }, run.received, now));
  return (
    <p className="gap t2">
      {audience.cadence}; <span className={in_s !== null && in_s < 0 ? 'tx c-amber med' : ''}>{due}</span>;{' '}
      {describeLastNotification(audience)}
    </p>
  );
}

export function NotifyDialog({ run, view, audience, onClose }: NotifyDialogProps) {
  const step = askingStep(view, audience.id);
  const notification = useNotificationDraft(run, view, { ...audience, audience: audience.id, step });
  const { channel, missing } = notification;
  const send = async (): Promise<void> => {
    if (await notification.confirmSent()) onClose();
  };
  return (
    <FormDialog
      title={NOTIFY.title(audience.title)}
      wide
      onClose={onClose}
      id={`tell ${audience.id} ${audience.told.length}`}
      label={NOTIFY.submit}
      missing={missing}
      submit={{ run: send, busy: run.busy, error: run.error }}
      more={
        channel !== null && (
          <Button tall onPress={notification.recordNotReached}>
            {NOTIFY.noAnswer(channel)}
          </Button>
        )
      }
    >
      <When run={run} view={view} audience={audience} />
      <NotifyForm notification={notification} lead />
    </FormDialog>
  );
}
