/** Signs a folder as a kit after the user confirms that they trust its contents. */
import { useState } from 'react';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { CheckField } from '../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { SIGN } from './texts.ts';

interface SignKitProps {
  folder: string;
  /** True if the dialog was opened because an import of this folder was rejected. */
  wasRefused: boolean;
  onSigned(by: string): void;
  onClose(): void;
}

export function SignKitDialog({ folder, wasRefused, onSigned, onClose }: SignKitProps) {
  const [by, setBy] = useYourName();
  const [isTrusted, setTrusted] = useState(false);
  const sign = useCall('kit.sign', { folder, by }, () => onSigned(by));
  return (
    <FormDialog
      wide
      title={SIGN.title}
      id={`kit sign ${folder}`}
      label={SIGN.submit}
      missing={firstMissing([by, FORM.needName], [isTrusted, SIGN.needConfirmation])}
      submit={sign}
      onClose={onClose}
    >
      <p className="mono s12 t2 anywhere">{folder}</p>
      {wasRefused && (
        <Notice tone="amber">
          <div className="row">
            <span className="grow">{SIGN.notAKit}</span>
            <Button to={{ screen: 'runbooks', add: [folder] }}>{SIGN.onlyRunbooks}</Button>
          </div>
        </Notice>
      )}
      <p>{SIGN.explanation}</p>
      <NameField value={by} onChange={setBy} required autoFocus />
      <CheckField label={SIGN.confirm} value={isTrusted} onChange={setTrusted} />
    </FormDialog>
  );
}

/** Shown for a folder of signed runbooks. Signing it as a kit would replace its authors' signature. */
export function OnlyRunbooks({ folder, onClose }: Pick<SignKitProps, 'folder' | 'onClose'>) {
  const add = <PrimaryButton id="only runbooks" label={SIGN.onlyRunbooks} to={{ screen: 'runbooks', add: [folder] }} />;
  return (
    <DialogBox title={SIGN.holdsRunbooks} actions={add} onClose={onClose}>
      <p>{SIGN.notAKit}</p>
    </DialogBox>
  );
}
