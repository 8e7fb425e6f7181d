import { paperSourceOf } from '../../engine/recovery/tabletop/exercise-papers.ts';
import { CliCommand } from '../cli-command.ts';
import { HANDOUT_OPTION, type PaperFiles, SHEET_OPTION, writePapers } from '../write-papers.ts';

export function drillPrintCommand(): CliCommand {
  return new CliCommand('print')
    .description('export the facilitator guide and handout of a tabletop exercise for printing')
    .runArgument()
    .option(...SHEET_OPTION)
    .option(...HANDOUT_OPTION)
    .example('blackstart exercises print last --sheet sheet.html --handout handout.html')
    .handle(async (session, run: string, options: PaperFiles) => {
      session.terminal.document(await writePapers(session, options, paperSourceOf(session.reader().runs.view(run))));
    });
}
