import { toRunDocument } from '../../contract/run/run-document.ts';
import { readOwnOrImported } from '../../engine/console/tasks/own-or-imported.ts';
import { printLines, printRun } from '../run-text.ts';
import { CliCommand } from '../cli-command.ts';

export function statusCommand(): CliCommand {
  return new CliCommand('status')
    .description('show the state of a run and its steps')
    .runArgument()
    .option('--steps', 'list every step, not only the phases')
    .example('blackstart status last')
    .handle(async ({ terminal, reader, command: typed }, run: string, options: { steps?: boolean }) => {
      const folder = reader();
      const { view, isOwn } = await readOwnOrImported(
        () => ({ view: folder.runs.view(run), isOwn: true }),
        async () => ({ view: await folder.imported.view(run), isOwn: false }),
      );
      const document = toRunDocument(view);
      if (terminal.json) terminal.document({ run: document });
      else if (view.pace !== undefined && options.steps !== true) printLines(terminal, view);
      else printRun(terminal, document);
      if (isOwn && document.finished_at === null)
        terminal.line(
          `This run is not finished. Continue in the window, or with:\n  ${typed(['resume', document.id])}`,
        );
    });
}
