import { EngineError } from '../../contract/errors.ts';
import { Prerequisite, PREREQUISITE_LABELS } from '../../contract/prerequisites.ts';
import { ExemptionReason } from '../../contract/system-settings.ts';
import { systemName } from '../../contract/wording.ts';
import { editSystem } from '../../engine/features/editing/edit-system.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../escrow-input.ts';
import { BY_OPTION, parseValue } from '../option-values.ts';
import { requireSystem } from '../system-argument.ts';

interface Options {
  reason?: string;
  undo?: boolean;
  by?: string;
}

export function systemNotNeededCommand(): CliCommand {
  return new CliCommand('not-needed')
    .description('record in the system file that a system does not need one of the five prerequisites')
    .argument('<system>', 'system name')
    .argument('<prerequisite>', Prerequisite.options.join(', '))
    .option('--reason <text>', 'why it is not needed')
    .option('--undo', 'require the prerequisite again')
    .option(...BY_OPTION)
    .example('blackstart system not-needed shop tls --reason "TLS ends at the load balancer"')
    .handle(async (session, name: string, typed: string, options: Options) => {
      const prerequisite = Prerequisite.safeParse(typed.toLowerCase()).data;
      if (prerequisite === undefined)
        throw new EngineError('usage', `"${typed}" is not a prerequisite.`, {
          hint: `Use one of: ${Prerequisite.options.join(', ')}.`,
        });
      const reason = parseValue(ExemptionReason, '--reason', options.reason ?? '');
      if ((reason === '') !== (options.undo === true))
        throw new EngineError('usage', 'Exactly one of --reason and --undo is required.', {
          hint: 'Say why the prerequisite is not needed, for example: --reason "TLS ends at the load balancer"',
        });
      const folder = session.writer();
      const { id: system } = requireSystem(folder.library, name);
      const signed = await editSystem(
        folder,
        system,
        { not_needed: { [prerequisite]: reason } },
        actorName(options.by),
      );
      session.terminal.document({ system, prerequisite, reason: reason === '' ? null : reason, signed });
      session.terminal.line(
        `${systemName(system)}, ${PREREQUISITE_LABELS[prerequisite]}: ${reason === '' ? 'required again' : 'not needed'}. The system file was saved${signed ? ' and signed' : ''}.`,
      );
    });
}
