/** Prints one page to PDF and exits, for the command line. It starts no engine and shows no window. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { app, session } from 'electron';
import { restrictNavigation, restrictSession, servePageFiles, SESSION_PARTITION } from './security.ts';
import { printTargetOf, printToFile } from './windows.ts';

export async function printOnly(page: string, file: string): Promise<void> {
  restrictNavigation(app, () => false);
  app.dock?.hide();
  try {
    await app.whenReady();
    const own = session.fromPartition(SESSION_PARTITION);
    restrictSession(own, null);
    servePageFiles(own, join(__dirname, '..', 'renderer'), (path) => {
      const html = printTargetOf(path);
      return html === null ? null : { html, print: true };
    });
    await printToFile(await readFile(page, 'utf8'), file, own);
    app.exit(0);
  } catch (thrown) {
    process.stderr.write(`${String(thrown)}\n`);
    app.exit(1);
  }
}
