/** Prints, types and reads back share sheets in the window. */
import { execFileSync } from 'node:child_process';
import type { Page } from 'playwright';
import { FIELDS } from '../../renderer/src/components/texts.ts';
import { PEOPLE, PRINT, READ } from '../../renderer/src/screens/keys/create/texts.ts';

/** Returns the lines of sheet `x`, each with its checksum. */
export function linesOfPdf(pdf: string, x: number): string[] {
  const text = execFileSync('pdftotext', ['-layout', '-f', String(x), '-l', String(x), pdf, '-'], { encoding: 'utf8' });
  return text.match(/(?:[\da-f]{4} ){4}[\da-f]{4} +[\da-f]{4}/gu) ?? [];
}

/** Renders sheet `x` as a clean scan next to the PDF, and returns its path. */
export function scanOfPdf(pdf: string, x: number): string {
  const stem = pdf.replace(/\.pdf$/u, `-${x}`);
  execFileSync('pdftoppm', ['-q', '-png', '-gray', '-r', '150', '-singlefile', '-f', String(x), pdf, stem]);
  return `${stem}.png`;
}

export async function typeSheetLines(page: Page, lines: readonly string[]): Promise<void> {
  const field = page.locator('.sheet-entry[aria-busy=false] input[type=password]');
  for (const line of lines) {
    await field.fill(line);
    await field.press('Enter');
  }
}

export async function selectSheets(page: Page, files: readonly string[]): Promise<void> {
  await page.locator('.sheet-entry[aria-busy=false] [data-picker=sheets]').setInputFiles(files);
}

export async function assignCustodians(page: Page, names: readonly string[], threshold: number): Promise<void> {
  await page.getByLabel(PEOPLE.total).selectOption(String(names.length));
  if (threshold > 1) await page.getByLabel(PEOPLE.threshold).selectOption(String(threshold));
  for (const [index, name] of names.entries()) await page.getByLabel(PEOPLE.sheet(index + 1)).fill(name);
  await page.getByLabel(FIELDS.yourName).fill(names[0] ?? '');
}

/** Saves KEY-sheets.pdf, which needs `answerSaveDialogs`, and confirms the printout. */
export async function saveSheets(page: Page): Promise<void> {
  await page.getByRole('radio', { name: PRINT.pdf }).check();
  await page.getByRole('button', { name: PRINT.submit(true) }).click();
  await page.getByRole('button', { name: PRINT.enrol }).click();
  await page.getByRole('heading', { name: READ.title }).or(page.locator('.make-key')).waitFor();
}
