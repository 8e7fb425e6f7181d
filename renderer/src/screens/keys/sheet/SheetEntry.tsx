/**
 * Accepts share sheets that are typed line by line, pasted, or read from photos and files. It never asks for a sheet's
 * number, which the engine finds from the fingerprints.
 */
import { type ClipboardEvent, type KeyboardEvent, useId, useRef, useEffect, useState } from 'react';
import type { ShareFormat } from '../../../../../electron/contract/recovery-keys.ts';
import type { SheetLayout } from '../../../../../electron/contract/share-sheets.ts';
import {
  lineLabels,
  TYPED_SHEET,
  fitsCheckGroup,
  typedDigits,
  withoutLabel,
} from '../../../../../electron/contract/sheet-lines.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { CheckField } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { useAction } from '../../../engine-context.ts';
import { type EnteredSheet, readSheetFiles, wipeSheets, isSameBytes } from './entered-sheets.ts';
import { SHEET } from './texts.ts';
import './sheet.css';

export interface SheetFormat {
  scheme: ShareFormat;
  /** Null if Blackstart did not print the shares. Each is then typed as one line. */
  layout: SheetLayout | null;
}

interface SheetEntryProps {
  format: SheetFormat;
  /** The wrapped key is the same on every sheet, so a quorum needs it only once. */
  skipsWrappedKey?: boolean;
  autoFocus?: boolean;
  /** The bytes are zeroed when this has finished. An error that it throws is shown. */
  onSheets(sheets: readonly EnteredSheet[]): Promise<void> | void;
}

/** Matches several lines, or the text of a QR code. */
const WHOLE_SHEET = /\n|^\d{1,3}-[\da-f]{32}|^KEY-FROM-/iu;

interface TypedLines {
  count: number;
  problem: string | null;
  /** Returns the sheet after its last line. The caller must zero it. */
  add(text: string): { hasTypo: boolean; sheet?: Uint8Array<ArrayBuffer> };
  wipe(): void;
}

const encode = (text: string): Uint8Array<ArrayBuffer> => new TextEncoder().encode(text);

function joinLines(lines: readonly EnteredSheet[]): Uint8Array<ArrayBuffer> {
  const parts = lines.flatMap(({ label, bytes }) => [encode(`${label} `), bytes, encode('\n')]);
  const sheet = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const part of parts) {
    sheet.set(part, offset);
    offset += part.length;
  }
  return sheet;
}

/** Collects the lines of a sheet as bytes, and checks each against its checksum. */
function useTypedLines(labels: readonly string[]): TypedLines {
  const [lines] = useState<EnteredSheet[]>([]);
  const [count, setCount] = useState(0);
  const [problem, setProblem] = useState<string | null>(null);
  useEffect(() => () => wipeSheets(lines), [lines]);
  const wipe = (): void => {
    wipeSheets(lines.splice(0));
    setCount(0);
    setProblem(null);
  };
  const add: TypedLines['add'] = (text) => {
    const label = labels[lines.length] ?? '';
    const digits = typedDigits(withoutLabel(label, text));
    const bytes = encode(digits);
    // A checksum does not cover the line number. Only the plain key of a sealed copy can have two equal lines.
    const isRepeated = !label.startsWith('K') && lines.some((line) => isSameBytes(line.bytes, bytes));
    if (isRepeated || !fitsCheckGroup(digits)) {
      bytes.fill(0);
      setProblem(isRepeated ? SHEET.repeated(label) : SHEET.typo(label));
      return { hasTypo: !isRepeated };
    }
    lines.push({ label, bytes });
    setCount(lines.length);
    setProblem(null);
    if (lines.length < labels.length) return { hasTypo: false };
    const sheet = joinLines(lines);
    wipe();
    return { hasTypo: false, sheet };
  };
  return { count, problem, add, wipe };
}

export function SheetEntry({ format, skipsWrappedKey = false, autoFocus = false, onSheets }: SheetEntryProps) {
  const { layout } = format;
  const labels = layout === null ? [] : lineLabels(layout).filter((one) => !(skipsWrappedKey && one.startsWith('W')));
  const lines = useTypedLines(labels);
  const field = useRef<HTMLInputElement>(null);
  const statusId = useId();
  const [isShown, setShown] = useState(false);
  const submit = async (sheets: EnteredSheet[]): Promise<void> => {
    lines.wipe();
    try {
      await onSheets(sheets);
    } finally {
      wipeSheets(sheets);
    }
  };
  const clearField = (): void => field.current?.setRangeText('', 0, field.current.value.length);
  const read = useAction(async (input: Uint8Array<ArrayBuffer> | readonly File[]) => {
    if (input instanceof Uint8Array) await submit([{ label: TYPED_SHEET, bytes: input }]);
    else await readSheetFiles(input, layout === null ? format.scheme : 'ssss', submit);
    clearField();
  });
  const enter = (text = field.current?.value.trim() ?? ''): void => {
    field.current?.focus();
    if (text === '' || read.busy) return;
    read.clear();
    if (layout === null || WHOLE_SHEET.test(text)) return void read.run(encode(text));
    // A line with a typo stays in the field, so that it can be corrected.
    const { hasTypo, sheet } = lines.add(text);
    if (!hasTypo) clearField();
    if (sheet !== undefined) void read.run(sheet);
  };
  const press = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' || event.ctrlKey) return;
    event.preventDefault();
    enter();
  };
  const paste = (event: ClipboardEvent): void => {
    const { files } = event.clipboardData;
    const text = event.clipboardData.getData('text/plain').trim();
    if (files.length === 0 && !WHOLE_SHEET.test(text)) return;
    event.preventDefault();
    if (files.length > 0) void read.run([...files]);
    else enter(text);
  };
  const label = labels[lines.count];
  const accepted = labels[lines.count - 1];
  const progress = accepted === undefined ? SHEET.hint : SHEET.accepted(accepted);
  return (
    <div className="sheet-entry stack" aria-busy={read.busy}>
      <div className="row wrap">
        <label className="field">
          <span className="label">{label === undefined ? SHEET.share : SHEET.line(label, labels.at(-1) ?? '')}</span>
          <input
            ref={field}
            className="input"
            type={isShown ? 'text' : 'password'}
            spellCheck={false}
            autoComplete="off"
            autoFocus={autoFocus}
            data-keys="text"
            aria-invalid={lines.problem !== null}
            aria-describedby={statusId}
            onKeyDown={press}
            onPaste={paste}
          />
        </label>
        <Button disabled={read.busy} onPress={() => enter()}>
          {SHEET.add(lines.count + 1 >= labels.length)}
        </Button>
        <FileButton picker="sheets" multiple onFiles={read.run}>
          {SHEET.choose}
        </FileButton>
        {lines.count > 0 && (
          <Button look="quiet" onPress={lines.wipe}>
            {SHEET.restart}
          </Button>
        )}
      </div>
      <CheckField label={SHEET.show} value={isShown} onChange={setShown} />
      <p id={statusId} role="status" className={lines.problem === null ? 's13 t2' : 's13 tx c-red'}>
        {read.busy ? SHEET.busy : (lines.problem ?? progress)}
      </p>
      <ErrorMessage error={read.error} />
    </div>
  );
}
