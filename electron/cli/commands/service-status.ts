import type { ServiceStatusView } from '../../contract/service-status.ts';
import { pluralize } from '../../contract/wording.ts';
import { printDependent } from '../print-dependency.ts';
import type { Terminal } from '../terminal.ts';
import { CliCommand } from '../cli-command.ts';
import { markServicesDown, viewServiceStatus } from '../../engine/features/status/service-status.ts';

export function serviceStatusCommand(): CliCommand {
  return new CliCommand('service-status')
    .description('show or set which services are down')
    .addCommand(showCommand())
    .addCommand(markCommand());
}

function showCommand(): CliCommand {
  return new CliCommand('show')
    .description('show the status of every service that runbooks depend on')
    .example('blackstart service-status show')
    .handle(({ terminal, reader }) => printServiceStatus(terminal, viewServiceStatus(reader())));
}

function markCommand(): CliCommand {
  return new CliCommand('mark')
    .description('mark services as down, and all other services as up')
    .argument('[service...]', 'all services that are down; omit to mark every service as up')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart service-status mark dns identity-provider --by "Priya Raman"')
    .handle(({ terminal, writer }, down: string[], { by }: { by: string }) => {
      printServiceStatus(terminal, markServicesDown(writer(), down, by));
    });
}

function printServiceStatus(terminal: Terminal, view: ServiceStatusView): void {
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
