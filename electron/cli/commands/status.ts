import { toRunDocument } from '../../contract/run/run-document.ts';
import { readOwnOrImported } from '../../engine/console/tasks/own-or-imported.ts';
import { printStages, printRun } from '../run-text.ts';
import { CliCommand } from '../cli-command.ts';
import { readHome } from '../../engine/console/home/read-home.ts';
import { printSystems } from '../print-systems.ts';
import { EXIT } from '../../contract/exit-codes.ts';

export function statusCommand(): CliCommand {
  return new CliCommand('status')
    .description('show whether each system can be recovered now, or the status of a run')
    .argument('[run]', 'run ID, ID prefix, or "last"')
    .option('--steps', 'list all steps instead of only the stages')
    .example('blackstart status')
    .handle(async ({ terminal, reader, command: typed }, run: string | undefined, options: { steps?: boolean }) => {
      const folder = reader();
      if (run === undefined) return printSystems({ terminal, command: typed }, readHome(folder, Date.now()));
      const { view, isOwn } = await readOwnOrImported(
        () => ({ view: folder.runs.view(run), isOwn: true }),
        async () => ({ view: await folder.imported.view(run), isOwn: false }),
      );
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
