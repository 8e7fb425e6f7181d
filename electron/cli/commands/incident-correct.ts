import { toRunDocument } from '../../engine/recovery/run/state/run-document.ts';
import { CliCommand } from '../cli-command.ts';
import { EngineError } from '../../contract/errors.ts';
import { prepareDataTime } from '../../engine/features/after-incident/date-restored-data.ts';
import { printResult } from '../run-text.ts';

interface Options {
  incidentStart?: string;
  dataAsOf?: string;
  reason: string;
  by: string;
}

export function incidentCorrectCommand(): CliCommand {
  return new CliCommand('correct')
    .description('correct the incident start of a run, or state the time of its restored data')
    .runArgument()
    .option('--incident-start <time>', 'actual incident start time; the audit log keeps both times')
    .option('--data-as-of <time>', 'time of the restored data, if the run did not measure it')
    .requiredOption('--reason <text>', 'source of the corrected time, recorded in the audit log')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart incident correct last --incident-start "2 h ago" --reason "First alert" --by "Priya Raman"')
    .handle(async ({ terminal, signing }, run: string, { incidentStart, dataAsOf: asOf, reason, by }: Options) => {
      if (incidentStart === undefined && asOf === undefined)
        throw new EngineError('usage', 'There is nothing to correct.', {
          hint: 'Add --incident-start TIME or --data-as-of TIME.',
        });
      const folder = await signing();
      const { runs } = folder;
      if (incidentStart !== undefined) runs.correctOutageTime({ run, outage_at: incidentStart, reason, by });
      if (asOf !== undefined) prepareDataTime(folder, [runs.view(run)], { asOf, by, reason })();
      const view = runs.view(run);
      terminal.document({ run: toRunDocument(view) });
      printResult(terminal, view);
      if (incidentStart !== undefined && view.incident !== undefined)
        terminal.line('The new time also applies to the incident and its other runs.');
    });
}
