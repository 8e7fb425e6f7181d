import { toRunDocument } from '../../engine/recovery/run/state/run-document.ts';
import type { RunView } from '../../contract/run.ts';
import { readOwnOrImported } from '../../engine/features/after-incident/own-or-imported.ts';
import { printStages, printRun } from '../run-text.ts';
import { CliCommand } from '../cli-command.ts';
import { readRuns } from '../../engine/data-folder/open/runs-reader.ts';
import type { BasicSession } from '../session.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { printHealthTable } from '../health-text.ts';
import { printRunComparison } from '../comparison-text.ts';

interface FoundRun {
  view: RunView;
  isOwn: boolean;
}

export function statusCommand(): CliCommand {
  return new CliCommand('status')
    .description('show whether each system can be recovered now, or the status of one system or run')
    .argument('[name]', 'system name, run ID, ID prefix, or "last"')
    .option('--steps', 'list all steps of a run instead of only the stages')
    .example('blackstart status')
    .handleBasic(async (session, name: string | undefined, options: { steps?: boolean }) => {
      const { terminal, command: typed } = session;
      if (name === undefined) return (await import('../show-systems.ts')).showSystems(session);
      let found: FoundRun;
      try {
        found = await findRun(session, name);
      } catch (thrown) {
        return (await import('../show-systems.ts')).showSystem(session, name, thrown);
      }
      const { view, isOwn } = found;
      const document = toRunDocument(view);
      if (terminal.json) terminal.document({ run: document });
      else if (view.pace !== undefined && options.steps !== true) printStages(terminal, view);
      else printRun(terminal, view);
      printRunComparison(session, view);
      printHealthTable(terminal, [view]);
      if (isOwn && document.abort_only === true)
        terminal.line(
          'This run cannot be resumed, because another version of Blackstart started it. To abort it, run:',
          `  ${typed(['abort', document.id, '--reason', 'TEXT', '--by', 'NAME'])}`,
        );
      else if (isOwn && document.finished_at === null)
        terminal.line(
          'This run is not finished. Resume it in the window, or run:',
          `  ${typed(['resume', document.id])}`,
        );
      return EXIT.good;
    });
}

async function findRun({ folderOptions, keep }: BasicSession, name: string): Promise<FoundRun> {
  const folder = keep(readRuns(folderOptions));
  const own = (): FoundRun => ({ view: folder.runs.view(name), isOwn: true });
  if (!folder.hasImportedRuns()) return own();
  return readOwnOrImported(own, async () => {
    const { readDataFolder } = await import('../../engine/data-folder/open/read-data-folder.ts');
    return { view: await keep(readDataFolder(folderOptions)).imported.view(name), isOwn: false };
  });
}
