/**
 * Sends share sheets to a printer over stdin, or writes them to a folder chosen by the user. No temporary files are
 * created.
 */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { createPrivateFolder, withDiskErrors, writeSecretDurably } from '../../base/files/durable-file.ts';
import { isFile, namesInFolder } from '../../base/files/file-access.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';
import type { SheetContent } from './sheet-content.ts';
import { sheetsAsHtml } from './sheet-html.ts';
import { sheetAsPdf } from './sheet-pdf.ts';

type Environment = Readonly<Record<string, string>>;
const TIMEOUT_MS = 30_000;

/** Returns the printer names that `lp` accepts, or an empty list if CUPS is not installed. */
export function listPrinters(env: Environment): string[] {
  const program = findProgramPath('lpstat', env);
  if (program === null) return [];
  const { stdout } = runBlocking([program, '-e'], { env, timeoutMs: TIMEOUT_MS, keepsOutput: true });
  return stdout.split('\n').filter((name) => name !== '');
}

/**
 * Prints each sheet as a separate job, so two shares never end up on the same piece of paper.
 * @param printer null for the default printer
 */
export function sendToPrinter(sheets: readonly SheetContent[], printer: string | null, env: Environment): void {
  const program = findProgramPath('lp', env);
  if (program === null)
    throw new EngineError('not-found', 'lp is required to print share sheets but is not installed on this laptop.', {
      hint: 'Install the cups-client package, or save the sheets and print them with another program.',
    });
  const pdfs = sheets.map(sheetAsPdf);
  const missing = [...new Set(pdfs.flatMap((pdf) => [...pdf.missing]))];
  if (missing.length > 0)
    throw new EngineError(
      'refused',
      `The standard printer fonts do not support these characters: "${missing.join(' ')}".`,
      {
        hint: 'Save the sheets and print them with another program, or use only Western European characters in the names.',
      },
    );
  for (const [at, pdf] of pdfs.entries()) {
    const input = pdf.bytes();
    const argv = [program, ...(printer === null ? [] : ['-d', printer]), '-t', 'Sheet', '-o', 'sides=one-sided'];
    const { status } = runBlocking(argv, { env, input, timeoutMs: TIMEOUT_MS });
    input.fill(0);
    if (status !== 0) throw notPrinted(at, printer, env);
  }
}

function notPrinted(printed: number, printer: string | null, env: Environment): EngineError {
  const known = listPrinters(env);
  const before = printed === 0 ? 'Nothing was printed.' : 'Destroy the sheets that were already printed.';
  const next =
    known.length === 0
      ? 'No printers are configured on this laptop. Add one, or save the sheets instead.'
      : `Available printers: ${known.join(', ')}.`;
  return new EngineError(
    'refused',
    `${printer === null ? 'The default printer' : `Printer "${printer}"`} did not accept the print job.`,
    {
      hint: `${before} ${next}`,
    },
  );
}

/**
 * Prevents the sheets of two keys from being mixed up in one folder.
 * @throws EngineError `refused`
 */
export function requireFolderForSheets(folder: string): void {
  if (isFile(folder) || namesInFolder(folder).some((name) => /^sheet-\d+\.html$/u.test(name)))
    throw new EngineError('refused', `${folder} ${isFile(folder) ? 'is a file' : 'already contains share sheets'}.`, {
      hint: 'Specify a new folder.',
    });
}

/** Writes one file per custodian and returns the paths. */
export function writeToFolder(sheets: readonly SheetContent[], folder: string): string[] {
  return withDiskErrors(`writing the share sheets to ${folder}`, () => {
    createPrivateFolder(folder);
    return sheets.map((sheet, at) => {
      const path = join(folder, `sheet-${at + 1}.html`);
      writeSecretDurably(path, sheetsAsHtml([sheet]));
      return path;
    });
  });
}
