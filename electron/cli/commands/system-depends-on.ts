import { EngineError } from '../../contract/errors.ts';
import { splitList } from '../../contract/system-answers.ts';
import { joinWithAnd, systemName } from '../../contract/wording.ts';
import { readDependencies } from '../../engine/data-folder/open/system-dependencies.ts';
import { editSystem } from '../../engine/features/editing/edit-system.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../escrow-input.ts';
import { BY_OPTION } from '../option-values.ts';
import { requireSystem } from '../system-argument.ts';

interface Options {
  none?: boolean;
  by?: string;
}

export function systemDependsOnCommand(): CliCommand {
  return new CliCommand('depends-on')
    .description('set the systems that must be running before a system is recovered')
    .argument('<system>', 'system name')
    .argument('[dependency...]', 'system names, which replace the current list')
    .option('--none', 'remove all dependencies')
    .option(...BY_OPTION)
    .example('blackstart system depends-on shop login dns')
    .handle(async (session, name: string, typed: string[], options: Options) => {
      const names = typed.flatMap(splitList);
      if ((names.length === 0) !== (options.none === true))
        throw new EngineError('usage', 'Either a list of dependencies or --none is required, but not both.', {
          hint: 'For example: blackstart system depends-on shop login',
        });
      const folder = session.writer();
      const { id: system } = requireSystem(folder.library, name);
      const signed = await editSystem(folder, system, { depends_on: names }, actorName(options.by));
      const saved = readDependencies(folder.library).get(system) ?? [];
      session.terminal.document({ system, depends_on: saved, signed });
      session.terminal.line(
        `${systemName(system)} depends on ${joinWithAnd(saved.map(systemName)) || 'no other system'}. The system file was saved${signed ? ' and signed' : ''}.`,
      );
    });
}
