/** Asks before a navigation discards what a screen holds. */
import { Button, PrimaryButton } from '../components/Buttons.tsx';
import { DialogBox } from '../components/DialogBox.tsx';
import type { useLeaveGuard } from './leave-guard.ts';

interface Props {
  guard: ReturnType<typeof useLeaveGuard>;
  texts: Record<'title' | 'detail' | 'discard' | 'stay', string>;
}

export function LeaveDialog({ guard: { pending, stay }, texts }: Props) {
  if (pending === null) return null;
  const actions = (
    <>
      <Button look="danger" onPress={pending.leave}>
        {texts.discard}
      </Button>
      <PrimaryButton id="stay" label={texts.stay} onPress={stay} />
    </>
  );
  return (
    <DialogBox role="alertdialog" title={texts.title} actions={actions} onClose={stay}>
      <p>{texts.detail}</p>
    </DialogBox>
  );
}
