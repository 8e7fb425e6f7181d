/** Chooses the server on which systems are rehearsed. */
import { useState } from 'react';
import type { HostKey } from '../../../../../electron/contract/host-key.ts';
import { SANDBOX_EFFECTS } from '../../../../../electron/contract/sandbox-choice.ts';
import { DialogButton } from '../../../components/DialogButton.tsx';
import { CheckField, TextField } from '../../../components/Fields.tsx';
import { emptyToNull, firstMissing, FormDialog } from '../../../components/FormDialog.tsx';
import { NameField } from '../../../components/NameField.tsx';
import { FORM } from '../../../components/texts.ts';
import { useCall } from '../../../engine-context.ts';
import { HostKeyFacts } from '../../run/questions/HostKeyQuestion.tsx';
import { EDIT, SANDBOX, STANDBY } from './texts.ts';
import { type EditProps, useAuthor } from './SettingDialog.tsx';
import { STANDBY_EFFECTS } from '../../../../../electron/contract/standby.ts';

interface SandboxProps extends Pick<EditProps, 'systems' | 'onSaved'> {
  /** Null for this laptop. */
  current: string | null;
  isStandby?: boolean;
}

export function SandboxButton(props: SandboxProps) {
  return <DialogButton text={SANDBOX.choose}>{(close) => <SandboxDialog {...props} onClose={close} />}</DialogButton>;
}

export function SandboxDialog({
  systems,
  current,
  isStandby = false,
  onSaved,
  onClose,
}: SandboxProps & { onClose(): void }) {
  const texts = isStandby ? STANDBY : SANDBOX;
  const [typed, setTyped] = useState(current ?? '');
  const [sudo, setSudo] = useState(false);
  const [hostKey, setHostKey] = useState<HostKey | null>(null);
  const author = useAuthor();
  const by = author.value;
  const address = emptyToNull(typed);
  const save = useCall(
    'system.choose-sandbox',
    { systems: [...systems], address, sudo, by, is_standby: isStandby },
    (result) => {
      if (result.host_key !== undefined) return setHostKey(result.host_key);
      onClose();
      onSaved({ signed: result.signed, warnings: [] });
    },
  );
  const retry = (): void => {
    setHostKey(null);
    void save.run();
  };
  if (hostKey !== null)
    return <TrustDialog title={texts.title} hostKey={hostKey} by={by} onAccepted={retry} onClose={onClose} />;
  return (
    <FormDialog
      title={texts.title}
      id="choose sandbox"
      label={address === null && current !== null ? texts.remove : SANDBOX.save}
      missing={firstMissing(
        [address ?? current ?? '', SANDBOX.needAddress],
        [address !== current || sudo, EDIT.unchanged],
        [by, FORM.needName],
      )}
      submit={save}
      onClose={onClose}
    >
      <p className="t2">{isStandby ? STANDBY_EFFECTS : SANDBOX_EFFECTS}</p>
      <TextField {...texts.address} hint={texts.hint(current !== null)} value={typed} onChange={setTyped} autoFocus />
      <CheckField label={SANDBOX.sudo} value={sudo} onChange={setSudo} />
      <NameField {...author} />
    </FormDialog>
  );
}

function TrustDialog({
  title,
  hostKey,
  by,
  onAccepted,
  onClose,
}: {
  title: string;
  hostKey: HostKey;
  by: string;
  onAccepted(): void;
  onClose(): void;
}) {
  const accept = useCall('run.accept-host-key', { key: hostKey, by }, onAccepted);
  return (
    <FormDialog title={title} id="trust sandbox" label={SANDBOX.trust} submit={accept} onClose={onClose}>
      <HostKeyFacts hostKey={hostKey} />
    </FormDialog>
  );
}
