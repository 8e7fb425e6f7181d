/** Collects a quorum of the current shares in order to re-split the key. */
import { useEffect, useState } from 'react';
import type { KeyVersionView } from '../../../../../electron/contract/escrow-register.ts';
import type { SheetLayout } from '../../../../../electron/contract/escrow-sheets.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { PassphraseField, SelectField, usePassphrase } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { useAction } from '../../../engine-context.ts';
import { readChosenShareFile } from '../ceremony/read-file.ts';
import { SheetLines, useTypedSheet } from './SheetLines.tsx';
import { LINES, OLD_SHEETS } from './texts.ts';

type Bytes = Uint8Array<ArrayBuffer>;

interface HeldShares {
  labels: string[];
  add(label: string, bytes: Bytes): void;
  /** The caller must zero the returned bytes. */
  take(): { label: string; bytes: Bytes }[];
}

export function useOldSheets(): HeldShares {
  const [held] = useState(() => new Map<string, Bytes>());
  const [labels, setLabels] = useState<string[]>([]);
  useEffect(() => () => held.forEach((bytes) => bytes.fill(0)), [held]);
  return {
    labels,
    add: (label, bytes) => {
      held.get(label)?.fill(0);
      setLabels([...held.set(label, bytes).keys()]);
    },
    take: () => {
      const all = [...held].map(([label, bytes]) => ({ label, bytes }));
      held.clear();
      setLabels([]);
      return all;
    },
  };
}

export function OldSheets({ version, old }: { version: KeyVersionView; old: HeldShares }) {
  const [isTyping, setTyping] = useState(false);
  const read = useAction(async (files: readonly File[]) => {
    for (const file of files) old.add(file.name, await readChosenShareFile(file, version.scheme));
  });
  const dialog = { version, old, onClose: () => setTyping(false) };
  return (
    <>
      <div className="row wrap">
        <FileButton picker="old-sheets" multiple onFiles={read.run}>
          {OLD_SHEETS.choose}
        </FileButton>
        <Button onPress={() => setTyping(true)}>{OLD_SHEETS.type}</Button>
        {old.labels.length > 0 && (
          <Button look="quiet" onPress={() => old.take().forEach(({ bytes }) => bytes.fill(0))}>
            {OLD_SHEETS.clear}
          </Button>
        )}
        <span className="s13 t2">{OLD_SHEETS.added(old.labels, version.threshold)}</span>
      </div>
      <ErrorMessage error={read.error} />
      {isTyping &&
        (version.sheets === undefined ? (
          <TypeShareDialog {...dialog} />
        ) : (
          <TypeSheetDialog {...dialog} layout={version.sheets.layout} />
        ))}
    </>
  );
}

interface DialogProps {
  version: KeyVersionView;
  old: HeldShares;
  onClose(): void;
}

function TypeSheetDialog({ version, layout, old, onClose }: DialogProps & { layout: SheetLayout }) {
  const options = version.shares.map(({ x, custody }) => ({
    value: String(x),
    label: `${x}: ${custody?.custodian ?? ''}`,
  }));
  const [number, setNumber] = useState(
    options.find(({ value }) => !old.labels.includes(OLD_SHEETS.label(value)))?.value ?? '1',
  );
  const sheet = useTypedSheet(old.labels.length === 0 ? layout : { ...layout, key_lines: 0 }, Number(number));
  const run = (): void => {
    const bytes = sheet.take();
    if (bytes === null) return;
    old.add(OLD_SHEETS.label(number), bytes);
    onClose();
  };
  return (
    <FormDialog
      wide
      title={OLD_SHEETS.title}
      id="add old sheet"
      label={LINES.submit(sheet.open, sheet.typo !== null)}
      submit={{ run, busy: false, error: null }}
      onClose={onClose}
    >
      <SelectField label={OLD_SHEETS.which} value={number} onChange={setNumber} options={options} />
      <SheetLines sheet={sheet} />
    </FormDialog>
  );
}

/** Accepts a share that was not created by Blackstart. */
function TypeShareDialog({ old, onClose }: DialogProps) {
  const typed = usePassphrase();
  const run = (): void => {
    old.add(OLD_SHEETS.label(String(old.labels.length + 1)), new TextEncoder().encode(typed.take()));
    onClose();
  };
  return (
    <FormDialog
      title={OLD_SHEETS.title}
      id="add old share"
      label={OLD_SHEETS.add}
      missing={typed.isTyped ? undefined : OLD_SHEETS.needShare}
      submit={{ run, busy: false, error: null }}
      onClose={onClose}
    >
      <PassphraseField label={OLD_SHEETS.share} {...typed.field} autoFocus />
    </FormDialog>
  );
}
