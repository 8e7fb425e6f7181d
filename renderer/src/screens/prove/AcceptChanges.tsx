import { useState } from 'react';
import { Button } from '../../components/Buttons.tsx';
import { FormDialog } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { useCall } from '../../engine-context.ts';
import { COMPARED } from './texts.ts';

interface Props {
  /** ID of the comparison. */
  id: string;
  name: string;
  isRansomware: boolean;
  onAccepted(): void;
}

/** Button and dialog for accepting the changes found by a backup comparison. */
export function AcceptChanges({ onAccepted, ...props }: Props) {
  const [isAsking, setIsAsking] = useState(false);
  const close = (): void => {
    setIsAsking(false);
    onAccepted();
  };
  return (
    <>
      <Button onPress={() => setIsAsking(true)}>{COMPARED.intended}</Button>
      {isAsking && <AcceptDialog {...props} onClose={close} />}
    </>
  );
}

function AcceptDialog({ id, name, isRansomware, onClose }: Omit<Props, 'onAccepted'> & { onClose(): void }) {
  const [by, setBy] = useYourName(name);
  const accept = useCall('prove.accept', { id, by }, onClose);
  return (
    <FormDialog id="accept changes" title={COMPARED.question} label={COMPARED.accept} submit={accept} onClose={onClose}>
      {isRansomware && <p>{COMPARED.caution}</p>}
      <p className="t2">{COMPARED.meaning}</p>
      <NameField autoFocus required label={COMPARED.by} value={by} onChange={setBy} />
    </FormDialog>
  );
}
