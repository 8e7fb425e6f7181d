/** Prints a page to PDF for the command line. It starts the window's Electron without a window or a display. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { toSentence } from '../../../contract/wording.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { makeOwnedFolder, orphanedFolders } from '../../base/tool/owned-folder.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import { findWindowProblem, findWindowProgram, listWindowArguments, type WindowContext } from './find-window.ts';

const PREFIX = 'blackstart-pdf';
const TIMEOUT_MS = 120_000;
const USE_HTML = 'Save it as HTML instead, and print that file from a browser.';

/**
 * Returns the function that prints, so that a caller can fail before it does any other work.
 * @throws EngineError `not-found` if Electron is not installed, or does not start
 */
export function requirePdfPrinter(place: WindowContext): (html: string, signal?: AbortSignal) => Promise<Uint8Array> {
  const program = findWindowProgram(place);
  const problem = findWindowProblem(place);
  if (program === null || problem !== null)
    throw new EngineError('not-found', 'A PDF requires the desktop window, which is not available.', {
      hint: `${USE_HTML} ${problem ?? ''}`.trim(),
    });
  return async (html, signal) => {
    for (const left of orphanedFolders(tmpdir(), PREFIX)) rmSync(left, { recursive: true, force: true });
    const folder = withDiskErrors('printing', () => makeOwnedFolder(tmpdir(), PREFIX));
    try {
      const page = join(folder, 'page.html');
      const pdf = join(folder, 'page.pdf');
      withDiskErrors('printing', () => writeFileSync(page, html));
      const headless = process.platform === 'linux' ? ['--ozone-platform=headless'] : [];
      const { problem: failure } = await runQuietly(
        // Chromium's log would hide the cause of a failure.
        [
          program,
          ...listWindowArguments(place, folder),
          ...headless,
          '--log-level=3',
          `--print-page=${page}`,
          `--print-to=${pdf}`,
        ],
        {
          cwd: folder,
          env: toolEnvironment(place.env, []),
          marker: 'pdf',
          timeoutMs: TIMEOUT_MS,
          ...(signal === undefined ? {} : { signal }),
        },
      );
      if (failure === null && existsSync(pdf)) return readFileSync(pdf);
      throw new EngineError('not-found', toSentence(`Electron could not print the PDF (${failure ?? 'no output'})`), {
        hint: USE_HTML,
      });
    } finally {
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    }
  };
}
