import { toRunDocument } from '../../engine/recovery/run/state/run-document.ts';
import { CliCommand } from '../cli-command.ts';
import { printResult } from '../run-text.ts';

export function incidentCorrectCommand(): CliCommand {
  return new CliCommand('correct')
    .description('correct the incident start time of a run; the audit log keeps both times')
    .runArgument()
    .requiredOption('--incident-start <time>', 'actual incident start time')
    .requiredOption('--reason <text>', 'source of the corrected time, recorded in the audit log')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart incident correct last --incident-start "2 h ago" --reason "First alert" --by "Priya Raman"')
    .handle(
      async (
        { terminal, signing },
        run: string,
        { incidentStart, reason, by }: { incidentStart: string; reason: string; by: string },
      ) => {
        const { runs } = await signing();
        const view = runs.correctOutageTime({ run, outage_at: incidentStart, reason, by });
        terminal.document({ run: toRunDocument(view) });
        printResult(terminal, view);
        if (view.incident !== undefined) terminal.line('The new time also applies to the incident and its other runs.');
      },
    );
}
