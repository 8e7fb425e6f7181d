import type { OutageView } from '../../contract/outage.ts';
import { pluralize } from '../../contract/wording.ts';
import { printDependent } from '../print-dependency.ts';
import type { Terminal } from '../terminal.ts';
import { CliCommand } from '../cli-command.ts';
import { toRunDocument } from '../../contract/run/run-document.ts';
import { printResult } from '../run-text.ts';
import { markOutage, viewOutage } from '../../engine/console/tasks/outage.ts';

export function outageCommand(): CliCommand {
  return new CliCommand('outage')
    .description('show or set service status, and correct an incident start time')
    .addCommand(showCommand())
    .addCommand(markCommand())
    .addCommand(correctCommand());
}

function showCommand(): CliCommand {
  return new CliCommand('show')
    .description('show the status of every service that runbooks depend on')
    .example('blackstart outage show')
    .handle(({ terminal, reader }) => printOutage(terminal, viewOutage(reader())));
}

function markCommand(): CliCommand {
  return new CliCommand('mark')
    .description('mark services as down, and all other services as up')
    .argument('[service...]', 'all services that are down; omit to mark every service as up')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart outage mark dns identity-provider --by "Priya Raman"')
    .handle(({ terminal, writer }, down: string[], { by }: { by: string }) => {
      printOutage(terminal, markOutage(writer(), down, by));
    });
}

function correctCommand(): CliCommand {
  return new CliCommand('correct')
    .description('correct the incident start time of a run; the audit log keeps both times')
    .runArgument()
    .requiredOption('--outage-at <time>', 'actual incident start time')
    .requiredOption('--reason <text>', 'source of the corrected time, recorded in the audit log')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart outage correct last --outage-at "2 h ago" --reason "First alert" --by "Priya Raman"')
    .handle(
      async (
        { terminal, signing },
        run: string,
        { outageAt, reason, by }: { outageAt: string; reason: string; by: string },
      ) => {
        const { runs } = await signing();
        const document = toRunDocument(runs.correctOutageTime({ run, outage_at: outageAt, reason, by }));
        terminal.document({ run: document });
        printResult(terminal, document);
        if (document.incident !== undefined)
          terminal.line('The new time also applies to the incident and its other runs.');
      },
    );
}

function printOutage(terminal: Terminal, view: OutageView): void {
  terminal.document(view);
  if (view.marked !== null) terminal.line(`Set by ${view.marked.by} at ${view.marked.at}:`);
  for (const { id, dead, runbooks } of view.lifelines) {
    const places = runbooks.reduce((sum, { dependents }) => sum + dependents.length, 0);
    terminal.line(
      `${dead ? terminal.paint('red', '✕ down') : terminal.paint('green', '● up  ')} ${id}: ${pluralize(places, 'reference', 'references')} in ${pluralize(runbooks.length, 'runbook', 'runbooks')}`,
    );
    if (!dead) continue;
    for (const runbook of runbooks) {
      terminal.line(`    ${runbook.title}`);
      for (const dependent of runbook.dependents) printDependent(terminal, dependent);
    }
  }
}
