/** Writes the signed test report of a restore test to a file. */
import { join } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { EngineError } from '../../contract/errors.ts';
import type { RestoreTest } from '../../contract/restore-test.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { createPrivateFolder, withDiskErrors } from '../../engine/base/files/durable-file.ts';
import { signPaper } from '../../engine/reports/signed-pages/paper.ts';
import { restoreTestPaper } from '../../engine/reports/signed-pages/restore-test-page.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import type { Session } from '../session.ts';

/** Requires an .html extension, so `--report backups/*` cannot overwrite a backup. */
export function parsePageFile(text: string): string {
  if (!/\.html$/iu.test(text)) throw new InvalidArgumentError('The file name must end in .html.');
  return text;
}

/**
 * Writes the test report and returns its path. Defaults to the data folder, because the working directory may be the
 * backup itself.
 */
export function writePage(session: Session, folder: DataFolder, proof: RestoreTest, file: string | undefined): string {
  const pages = join(session.dataDir, 'pages');
  const name = `${proof.backup.name.replace(/[^\w-]+/gu, '-').slice(0, 40)}-${proof.ended_at.slice(0, 10)}-${proof.id}.html`;
  const path = file === undefined ? join(pages, name) : session.path(file);
  if (file === undefined) withDiskErrors('writing the test report', () => createPrivateFolder(pages));
  writeReport(path, signPaper(folder.journal, restoreTestPaper(folder, proof)));
  session.terminal.line(`Test report: ${path}`);
  return path;
}

/**
 * Writes the test reports and returns their paths. Unless a file was requested, this never prompts for a passphrase or
 * fails the command.
 */
export async function writePages(
  session: Session,
  proofs: readonly RestoreTest[],
  file: string | undefined,
): Promise<string[]> {
  const folder = file === undefined ? session.writer() : await session.signing();
  return proofs.flatMap((proof) => {
    try {
      return writePage(
        session,
        folder,
        proof,
        proofs.length === 1 ? file : file?.replace(/\.html$/iu, `-${proof.id}.html`),
      );
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      const hint = `The restore test was recorded. To export its report, run: ${session.command(['report', 'restore-test', proof.id])}`;
      if (file !== undefined) throw new EngineError(thrown.code, thrown.message, { hint, cause: thrown });
      session.terminal.progress(`${thrown.message} ${hint}`);
      return [];
    }
  });
}
