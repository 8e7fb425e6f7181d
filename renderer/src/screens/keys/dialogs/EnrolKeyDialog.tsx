/** Enrolls a key from shares that the custodians already hold. Only fingerprints are stored. */
import { useRef, useState } from 'react';
import type { RecoveryKeyView, KeysView } from '../../../../../electron/contract/key-register.ts';
import {
  SHARE_FORMAT_LABELS,
  KeyFormat,
  ShareScheme,
  type ShareFormat,
  FORMATS_WITH_PASSPHRASE,
  isWholeKeyFormat,
} from '../../../../../electron/contract/recovery-keys.ts';
import { bringIntoView } from '../../../components/bring-into-view.ts';
import { CheckField, PassphraseField, SelectField, takeBytes, TextField } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { FormDialog, useForm } from '../../../components/FormDialog.tsx';
import { NameField } from '../../../components/NameField.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { enrolKey, firstEnrolment, missingToEnrol, needsBackup, type EnrolmentKind } from './enrolment.ts';
import { ENROL_KEY, ENROL_TITLES } from './texts.ts';
import { PrimaryButton } from '../../../components/Buttons.tsx';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { EnrolmentEntries } from './EnrolmentEntries.tsx';

const SCHEMES: readonly ShareFormat[] = [
  ...ShareScheme.options,
  ...KeyFormat.options.filter((format) => format !== 'kms-wrapped'),
];

export function EnrolKeyDialog({
  of,
  as,
  onDone,
  onClose,
}: {
  of: RecoveryKeyView | null;
  as: EnrolmentKind;
  onDone(view: KeysView, key: string): void;
  onClose(): void;
}) {
  const { client } = useEngine();
  const { form, put, field } = useForm(() => firstEnrolment(of));
  const [notes, setNotes] = useState<readonly string[]>([]);
  const passphrase = useRef<HTMLInputElement>(null);
  const shares = !isWholeKeyFormat(form.scheme);
  const enrol = useAction(async () => {
    const { notes: said, ...view } = await enrolKey(client, form, as, takeBytes(passphrase));
    onDone(view, form.key);
    setNotes(said);
    if (said.length === 0) onClose();
  });
  if (notes.length > 0)
    return (
      <DialogBox
        title={ENROL_KEY.enrolled}
        onClose={onClose}
        actions={<PrimaryButton id="enrolled" label={ENROL_KEY.close} onPress={onClose} />}
      >
        <div className="stack loose">
          {notes.map((note) => (
            <p key={note}>{note}</p>
          ))}
        </div>
      </DialogBox>
    );
  const label = ENROL_KEY.submit(form.entries.length);
  return (
    <FormDialog
      wide
      title={ENROL_TITLES[as]}
      onClose={onClose}
      id={`enrol key ${as}`}
      label={enrol.busy ? ENROL_KEY.busy : label}
      missing={missingToEnrol(form)}
      submit={enrol}
    >
      <p className="t2">{ENROL_KEY.introduction(shares)}</p>
      <div className="two-fields">
        <TextField
          {...ENROL_KEY.id}
          mono
          value={form.key}
          onChange={(key) => {
            if (of === null) put({ key: key.trim() });
          }}
          autoFocus={of === null}
        />
        <TextField {...ENROL_KEY.displayName} {...field('title')} />
        <TextField {...ENROL_KEY.purpose} {...field('purpose')} />
        <SelectField
          label={ENROL_KEY.whatCustodiansHold}
          value={form.scheme}
          onChange={(scheme) => put({ scheme, entries: form.entries.filter(({ source }) => source instanceof File) })}
          options={SCHEMES.map((value) => ({ value, label: SHARE_FORMAT_LABELS[value] }))}
        />
        {shares && <TextField label={ENROL_KEY.sharesNeeded} {...field('threshold')} />}
        {shares && <TextField label={ENROL_KEY.sharesInTotal} {...field('total')} />}
        <TextField {...ENROL_KEY.witnesses} {...field('witnesses')} />
        <NameField {...field('by')} autoFocus={of !== null} />
      </div>
      {FORMATS_WITH_PASSPHRASE.has(form.scheme) && form.scheme !== 'borg' && (
        <PassphraseField label={ENROL_KEY.passphrase} source={passphrase} />
      )}
      {shares && <CheckField label={ENROL_KEY.isRandom} {...field('generated')} />}
      {form.scheme === 'ssss' && <CheckField label={ENROL_KEY.diffusion} {...field('diffusion')} />}
      <EnrolmentEntries key={form.scheme} form={form} put={put} />
      {form.scheme === 'openpgp' && (
        <div className="row wrap">
          <FileButton picker="public-key" onFiles={([publicKey]) => put({ publicKey })}>
            {ENROL_KEY.choosePublicKey}
          </FileButton>
          <span className="s13 t2">{form.publicKey === null ? ENROL_KEY.publicKeyHint : form.publicKey.name}</span>
        </div>
      )}
      {needsBackup(form) && (
        <div className="stack" data-holds="path" ref={bringIntoView}>
          <Notice tone="amber">{ENROL_KEY.cannotCheck(form.entries.length)}</Notice>
          <TextField {...ENROL_KEY.backups} {...field('backups')} mono />
        </div>
      )}
    </FormDialog>
  );
}
