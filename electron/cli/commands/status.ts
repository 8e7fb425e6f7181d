import { toRunDocument } from '../../contract/run/run-document.ts';
import type { RunView } from '../../contract/run.ts';
import { readOwnOrImported } from '../../engine/console/tasks/own-or-imported.ts';
import { printStages, printRun } from '../run-text.ts';
import { CliCommand } from '../cli-command.ts';
import { readHome } from '../../engine/console/home/read-home.ts';
import { printSystem, printSystems } from '../print-systems.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { requireSystem } from '../system-argument.ts';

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
    .handle(async (session, run: string | undefined, options: { steps?: boolean }) => {
      const { terminal, reader, command: typed } = session;
      const folder = reader();
      if (run === undefined) return printSystems(session, readHome(folder, Date.now()));
      let found: FoundRun;
      try {
        found = await readOwnOrImported<FoundRun>(
          () => ({ view: folder.runs.view(run), isOwn: true }),
          async () => ({ view: await folder.imported.view(run), isOwn: false }),
        );
      } catch (thrown) {
        return printSystem(session, folder, requireSystem(folder.library, run, thrown));
      }
      const { view, isOwn } = found;
      const document = toRunDocument(view);
      if (terminal.json) terminal.document({ run: document });
      else if (view.pace !== undefined && options.steps !== true) printStages(terminal, view);
      else printRun(terminal, document);
      if (isOwn && document.finished_at === null)
        terminal.line(
          'This run is not finished. Resume it in the window, or run:',
          `  ${typed(['resume', document.id])}`,
        );
      return EXIT.good;
    });
}
