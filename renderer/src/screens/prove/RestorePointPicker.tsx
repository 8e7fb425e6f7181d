import type { DatedRestorePoint } from '../../../../electron/contract/prove.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { RadioField, SelectField, TextField } from '../../components/Fields.tsx';
import { FileButton } from '../../components/FileButton.tsx';
import { useAction } from '../../engine-context.ts';
import { readQrCode } from '../../read-qr.ts';
import { PICK } from './texts.ts';

/** If neither field is set, the latest restore point is used. */
export interface RestorePointPick {
  copy?: string | undefined;
  words?: string;
}

export function RestorePointPicker({
  copies,
  value: { copy, words },
  onChange,
}: {
  copies: readonly DatedRestorePoint[];
  value: RestorePointPick;
  onChange(pick: RestorePointPick): void;
}) {
  const older = copies.slice(1);
  const scan = useAction(async (picture: File) => onChange({ words: await readQrCode(picture) }));
  const picks = { newest: {}, older: { copy: older[0]?.name }, auditor: { words: '' } };
  return (
    <>
      <RadioField
        inline
        legend={PICK.legend}
        options={PICK.ways.filter(({ value }) => value !== 'older' || older.length > 0)}
        value={words !== undefined ? 'auditor' : copy !== undefined ? 'older' : 'newest'}
        onChange={(way) => onChange(picks[way])}
      />
      {copy !== undefined && (
        <SelectField
          label={PICK.copy}
          options={older.map((one) => ({ value: one.name, label: PICK.option(one) }))}
          value={copy}
          onChange={(name) => onChange({ copy: name })}
        />
      )}
      {words !== undefined && (
        <div className="stack">
          <div className="field-row">
            <TextField label={PICK.words} value={words} onChange={(text) => onChange({ words: text })} />
            <FileButton picker="auditor" accept="image/*" onFiles={([picture]) => scan.run(picture)}>
              {PICK.scan}
            </FileButton>
          </div>
          <p className="s12 t3">{PICK.wordsHint}</p>
          <ErrorMessage error={scan.error} />
        </div>
      )}
    </>
  );
}
