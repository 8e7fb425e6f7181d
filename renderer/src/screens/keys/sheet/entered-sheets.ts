/** Share sheets as bytes, which can be zeroed. */
import { EngineError, toEnvelope } from '../../../../../electron/contract/errors.ts';
import type { ShareFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { joinPages } from '../../../../../electron/contract/join-pages.ts';
import { readChosenShareFile } from '../ceremony/read-file.ts';
import { SHEET } from './texts.ts';

export interface EnteredSheet {
  label: string;
  bytes: Uint8Array<ArrayBuffer>;
}

export function wipeSheets(sheets: readonly EnteredSheet[]): void {
  for (const { bytes } of sheets) bytes.fill(0);
}

export const isSameBytes = (a: Uint8Array, b: Uint8Array): boolean =>
  a.length === b.length && a.every((byte, at) => byte === b[at]);

/**
 * One bad sheet or photo does not stop the others.
 * @throws EngineError that names each one that failed
 */
export async function tryEach<Item extends { label: string }>(
  items: readonly Item[],
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const problems: string[] = [];
  let hint = SHEET.retry;
  for (const item of items) {
    try {
      await work(item);
    } catch (thrown) {
      if (items.length === 1) throw thrown;
      const error = toEnvelope(thrown);
      problems.push(`${item.label}: ${error.message}`);
      hint = error.hint ?? hint;
    }
  }
  if (problems.length > 0) throw new EngineError('bad', problems.join(' '), { hint });
}

/** Passes on the readable files, even if others are not. */
export async function readSheetFiles(
  files: readonly File[],
  scheme: ShareFormat,
  submit: (sheets: EnteredSheet[]) => Promise<void>,
): Promise<void> {
  const pages: EnteredSheet[] = [];
  const named = files.map((file) => ({ label: file.name.slice(0, 200), file }));
  try {
    await tryEach(named, async ({ label, file }) => {
      pages.push({ label, bytes: await readChosenShareFile(file, scheme) });
    });
  } finally {
    if (pages.length > 0) await submit(joinPages(pages));
  }
}
