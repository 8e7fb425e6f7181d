import { pluralize } from '../../contract/wording.ts';
import { loadHome } from '../../engine/features/status/collect-home.ts';
import { listSystems, validRunbooksOf } from '../../engine/data-folder/open/find-system.ts';
import { listUnloaded } from '../../engine/runbooks/format/library.ts';
import { CliCommand } from '../cli-command.ts';
import { paintAnswer, printMissingPaths } from '../print-systems.ts';
import { accessCommand } from './system-access.ts';
import { refreshCommand, snapshotsCommand } from './system-refresh.ts';
import { systemAddCommand } from './system-add.ts';
import { toSystemJson } from '../system-json.ts';
import { systemAcceptCommand, systemComparisonCommand } from './system-comparison.ts';
import { exportGitCommand } from './system-export-git.ts';
import { ignoreCommand, inventoryCommand } from './system-inventory.ts';
import { systemRemoveCommand } from './system-remove.ts';
import { systemSetCommand } from './system-set.ts';

export function systemCommand(): CliCommand {
  return new CliCommand('system')
    .description('list, add, change and refresh your systems')
    .addCommand(systemAddCommand())
    .addCommand(listCommand(), { isDefault: true })
    .addCommand(systemSetCommand())
    .addCommand(systemRemoveCommand())
    .addCommand(systemComparisonCommand())
    .addCommand(systemAcceptCommand())
    .addCommand(refreshCommand())
    .addCommand(inventoryCommand())
    .addCommand(ignoreCommand())
    .addCommand(accessCommand())
    .addCommand(snapshotsCommand())
    .addCommand(exportGitCommand());
}

function listCommand(): CliCommand {
  return new CliCommand('list')
    .description('list your systems, then the built-in examples unless they are hidden (default command)')
    .example('blackstart system')
    .handle(async ({ terminal, command, reader }) => {
      const folder = reader();
      const listed = folder.library.inUse.list();
      const named = listSystems(listed);
      const { missing_paths } = listUnloaded(listed);
      const rowsOf = async (areExamples: boolean) =>
        (
          await loadHome(
            folder,
            Date.now(),
            named.filter(({ isExample }) => isExample === areExamples).flatMap(validRunbooksOf),
          )
        ).systems;
      const systems = await rowsOf(false);
      const examples = await rowsOf(true);
      const invalid = named.flatMap(({ id, entries }) =>
        entries.filter(({ runbook }) => runbook === null).map(({ path }) => ({ system: id, path })),
      );
      terminal.document({
        systems: systems.map(toSystemJson),
        examples: examples.map(toSystemJson),
        invalid,
        missing_paths,
      });
      const width = Math.max(0, ...named.map(({ id }) => id.length));
      const print = (rows: typeof systems): void => {
        for (const row of rows)
          terminal.line(
            `${row.system.padEnd(width)}  ${pluralize(row.runbooks.length, 'runbook', 'runbooks').padEnd(11)}  ${paintAnswer(terminal, row)}`,
          );
      };
      print(systems);
      for (const { system, path } of invalid)
        terminal.line(`${system.padEnd(width)}  ${terminal.paint('red', `${path} has errors`)}`);
      printMissingPaths({ terminal, command }, missing_paths);
      if (systems.length + invalid.length + missing_paths.length === 0)
        terminal.line('No systems yet. To add one, run: blackstart system add --all --from ssh://USER@HOST');
      if (examples.length > 0) terminal.line('', 'Built-in examples:');
      print(examples);
    });
}
