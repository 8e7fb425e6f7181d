import { EngineError } from '../../contract/errors.ts';
import { describeRemoval } from '../../contract/system-settings.ts';
import { systemName } from '../../contract/wording.ts';
import { findSystem, listSystems } from '../../engine/data-folder/open/find-system.ts';
import { planRemoval, removeSystem } from '../../engine/features/system-settings/remove-system.ts';
import { contextOf } from '../add-system/context.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../keys-input.ts';
import { BY_OPTION } from '../option-values.ts';

export function systemRemoveCommand(): CliCommand {
  return new CliCommand('remove')
    .description('remove a system, with its snapshots and secrets; backups and reports are kept')
    .argument('<system>', 'system name')
    .option('--yes', 'remove it without prompting')
    .option(...BY_OPTION)
    .example('blackstart system remove shop')
    .handle(async (session, name: string, options: { yes?: boolean; by?: string }) => {
      const { terminal } = session;
      const folder = session.writer();
      const system = findSystem(listSystems(folder.library.list()), name)?.id ?? name;
      const { effects, warnings } = describeRemoval(planRemoval(folder, system));
      terminal.line(`Removing ${systemName(system)}:`, ...effects.map((effect) => `  ${effect}`), ...warnings);
      const { dialog } = contextOf(session, options, new AbortController().signal);
      const isConfirmed = options.yes ?? (await dialog?.agrees(`Remove ${systemName(system)}?`, false));
      if (isConfirmed !== true)
        throw new EngineError('waiting', 'Nothing was removed.', { hint: 'To confirm the removal, add --yes.' });
      terminal.document(await removeSystem(folder, system, actorName(options.by)));
      terminal.line(`${systemName(system)} was removed.`);
    });
}
