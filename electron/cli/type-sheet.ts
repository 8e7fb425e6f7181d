/**
 * Prompts for a share sheet line by line with hidden input. A line that fails its checksum is prompted for again
 * immediately.
 */
import type { SheetLayout } from '../contract/share-sheets.ts';
import {
  CHECK_DIGITS,
  fitsCheckGroup,
  KEY_LINE_DIGITS,
  lineLabels,
  SHARE_LINE_DIGITS,
  typedDigits,
  typedSheetText,
  nameTypedEntry,
  withoutLabel,
} from '../contract/sheet-lines.ts';
import { isPictureFile, readPicture } from '../engine/keys/sheet/read-picture.ts';
import { askHidden, Questions } from './run-in-terminal/questions.ts';
import type { Session } from './session.ts';
import type { ProcessContext } from './terminal.ts';

type TypedLine = [label: string, line: string];

/**
 * Returns null for an empty line.
 * @param first input that was already typed
 */
async function typeLine(io: ProcessContext, label: string, note = '', first?: string): Promise<string | null> {
  const ask = (): Promise<string> => askHidden(io, `  Line ${label}${note}: `);
  for (let typed = first ?? (await ask()); typed.trim() !== ''; typed = await ask()) {
    const line = withoutLabel(label, typed);
    if (fitsCheckGroup(line)) return line;
    const isWithoutCheck = [SHARE_LINE_DIGITS, KEY_LINE_DIGITS].includes(typedDigits(line).length);
    const advice = isWithoutCheck
      ? `Include the ${CHECK_DIGITS} characters in the Check column.`
      : 'Type only this line again.';
    new Questions(io).say(`  Line ${label} does not match its checksum. ${advice}`);
  }
  return null;
}

/**
 * Returns null if the user cancels.
 * @param number the expected sheet number, if any
 */
export async function typeSheet(
  session: Session,
  layout: SheetLayout,
  number: number | null,
): Promise<Uint8Array | null> {
  session.terminal.progress(
    'Type each line including its checksum (Check column). Input is hidden. An empty line stops.',
  );
  const lines: TypedLine[] = [];
  for (const label of lineLabels(layout)) {
    const line = await typeLine(session.io, label);
    if (line === null) return null;
    lines.push([label, line]);
  }
  return Buffer.from(typedSheetText(number, lines));
}

/** Prompts for a quorum of sheets. Returns fewer if the user stops early. */
export async function typeSheets(
  session: Session,
  layout: SheetLayout,
  wanted: number | null,
): Promise<{ label: string; bytes: Uint8Array }[]> {
  const sheets: { label: string; bytes: Uint8Array }[] = [];
  while (sheets.length < (wanted ?? Infinity)) {
    const count =
      wanted === null ? `${sheets.length} entered; Enter when done` : `${sheets.length} of ${wanted} entered`;
    session.terminal.progress(`Next sheet, in any order (${count}).`);
    const bytes = await typeSheet(session, layout, null);
    if (bytes === null) break;
    const isRepeated = sheets.some((sheet) => Buffer.compare(sheet.bytes, bytes) === 0);
    if (isRepeated) session.terminal.progress('This sheet was already entered.');
    else sheets.push({ label: nameTypedEntry(sheets.length + 1), bytes });
  }
  return sheets;
}

export async function typeShareOrSheet(io: ProcessContext): Promise<Uint8Array> {
  const first = await askHidden(io, 'Share, or line 1 of its sheet including the checksum (input hidden): ');
  return Buffer.from((await typeRestOfSheet(io, first)) ?? first);
}

/**
 * Reads the remaining lines when it is unknown whether the input is a sheet or how long it is. An ssss share contains a
 * hyphen, whereas a sheet line does not.
 * @returns null if `first` is not a sheet line
 */
export async function typeRestOfSheet(io: ProcessContext, first: string): Promise<string | null> {
  if (!/^[0-9a-z]{18,28}$/u.test(typedDigits(withoutLabel('1', first)))) return null;
  const lines: TypedLine[] = [];
  for (const prefix of ['', 'W'])
    for (let count = 1; ; count += 1) {
      const label = `${prefix}${count}`;
      const line = await typeLine(io, label, ' (press Enter if there is none)', label === '1' ? first : undefined);
      if (line === null) break;
      lines.push([label, line]);
    }
  for (;;) {
    // A line of the next sheet may be typed here by mistake.
    const number = (await askHidden(io, '  Sheet number (input hidden): ')).trim();
    if (/^\d{1,3}$/u.test(number)) return typedSheetText(Number(number), lines);
    new Questions(io).say('  Enter the number at the top of the sheet, such as 2 for "Sheet 2 of 5".');
  }
}

/** Reads a sealed copy printed by Blackstart, from a photo or typed input. Returns null for any other input. */
export async function readSealedCopy(
  session: Session,
  named: string,
  layout: SheetLayout | undefined,
): Promise<Uint8Array | null> {
  if (layout?.share_lines !== 0) return null;
  if (named === '-') return session.terminal.interactive ? typeSheet(session, layout, null) : null;
  return isPictureFile(session.path(named)) ? readPicture(session.path(named)) : null;
}
