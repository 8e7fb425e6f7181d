/** A key comes into escrow from what its custodians hold already: only public commitments stay here. */
import { useRef, useState } from 'react';
import type { EscrowKeyView, EscrowView } from '../../../../../electron/contract/escrow-register.ts';
import {
  ESCROW_FORMAT_LABELS,
  KeyFormat,
  ShareScheme,
  type EscrowFormat,
  FORMATS_WITH_PASSPHRASE,
  isWholeKeyFormat,
} from '../../../../../electron/contract/escrow.ts';
import { CheckField, PassphraseField, SelectField, takeBytes, TextField } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { FormDialog, useForm } from '../../../components/FormDialog.tsx';
import { NameField } from '../../../components/NameField.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { escapeInvisible } from '../../../escape-invisible.ts';
import { enrolKey, firstEnrolment, missingToEnrol, type EnrolmentKind } from './enrolment.ts';
import { ENROL_KEY, ENROL_TITLES } from './texts.ts';

const SCHEMES: readonly EscrowFormat[] = [
  ...ShareScheme.options,
  ...KeyFormat.options.filter((format) => format !== 'kms-wrapped'),
];

export function EnrolKeyDialog({
  of,
  as,
  onDone,
  onClose,
}: {
  of: EscrowKeyView | null;
  as: EnrolmentKind;
  onDone(view: EscrowView, key: string): void;
  onClose(): void;
}) {
  const { client } = useEngine();
  const { form, put, field } = useForm(() => firstEnrolment(of));
  const [files, setFiles] = useState<readonly File[]>([]);
  const passphrase = useRef<HTMLInputElement>(null);
  const shares = !isWholeKeyFormat(form.scheme);
  const enrol = useAction(async () => {
    onDone(await enrolKey(client, form, as, files, takeBytes(passphrase)), form.key);
    onClose();
  });
  const label = ENROL_KEY.submit(files.length);
  return (
    <FormDialog
      wide
      title={ENROL_TITLES[as]}
      onClose={onClose}
      id={`enrol key ${as}`}
      label={enrol.busy ? ENROL_KEY.busy : label}
      missing={missingToEnrol(form, files)}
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
          {...field('scheme')}
          options={SCHEMES.map((value) => ({ value, label: ESCROW_FORMAT_LABELS[value] }))}
        />
        {shares && <TextField label={ENROL_KEY.sharesNeeded} {...field('threshold')} />}
        {shares && <TextField label={ENROL_KEY.sharesInTotal} {...field('total')} />}
        <TextField {...ENROL_KEY.witnesses} {...field('witnesses')} />
        <NameField {...field('by')} autoFocus={of !== null} />
      </div>
      {FORMATS_WITH_PASSPHRASE.has(form.scheme) && <PassphraseField label={ENROL_KEY.passphrase} source={passphrase} />}
      {shares && <CheckField label={ENROL_KEY.isRandom} {...field('generated')} />}
      {form.scheme === 'ssss' && <CheckField label={ENROL_KEY.diffusion} {...field('diffusion')} />}
      <div className="row wrap">
        <FileButton picker="shares" multiple={shares} onFiles={setFiles}>
          {ENROL_KEY.chooseFiles(shares)}
        </FileButton>
        <span className="s13 t2">
          {files.length > 0
            ? ENROL_KEY.chosenFiles(files.length, files.map(({ name }) => escapeInvisible(name)).join(', '))
            : shares
              ? ENROL_KEY.filesHint
              : ENROL_KEY.contentStaysHidden}
        </span>
      </div>
      <div className="two-fields">
        {files.map(({ name }) => (
          <NameField
            key={name}
            label={ENROL_KEY.custodianOf(escapeInvisible(name))}
            value={form.custodians.get(name) ?? ''}
            onChange={(custodian) => put({ custodians: new Map(form.custodians).set(name, custodian) })}
          />
        ))}
      </div>
    </FormDialog>
  );
}
