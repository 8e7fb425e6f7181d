import { PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { REFUSED_SHARE } from './texts.ts';

/**
 * Warns that a secret was entered in the wrong field. The input is not shown or kept, but it may still be on the
 * clipboard.
 */
export function RefusedShare({ looksLike, onClose }: { looksLike: string; onClose(): void }) {
  return (
    <DialogBox
      role="alertdialog"
      title={REFUSED_SHARE.title}
      onClose={onClose}
      actions={<PrimaryButton id={`refused ${looksLike}`} label={REFUSED_SHARE.backToField} onPress={onClose} />}
    >
      <div className="stack">
        <p>{REFUSED_SHARE.cleared(looksLike)}</p>
        <p className="t2">{REFUSED_SHARE.advice}</p>
      </div>
    </DialogBox>
  );
}
