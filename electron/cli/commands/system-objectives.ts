import { EngineError } from '../../contract/errors.ts';
import { loadHome } from '../../engine/features/status/collect-home.ts';
import { editSystem } from '../../engine/features/editing/edit-system.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../escrow-input.ts';
import { BY_OPTION } from '../option-values.ts';
import { printRow } from '../print-systems.ts';
import { requireSystem } from '../system-argument.ts';
import { toSystemJson } from '../system-json.ts';

interface Options {
  rto?: string;
  rpo?: string;
  linkSpeed?: string;
  by?: string;
}

export function systemObjectivesCommand(): CliCommand {
  return new CliCommand('objectives')
    .description('change the RTO, the RPO or the link speed of systems')
    .argument('<system...>', 'system names')
    .option('--rto <duration>', 'recovery time objective')
    .option('--rpo <duration>', 'recovery point objective')
    .option('--link-speed <speed>', 'upload speed from this laptop to the target, such as 100Mbit/s; "none" removes it')
    .option(...BY_OPTION)
    .example('blackstart system objectives shop --rto 4h --link-speed 100Mbit/s')
    .handle(async (session, names: string[], { rto, rpo, linkSpeed, by }: Options) => {
      if ((rto ?? rpo ?? linkSpeed) === undefined)
        throw new EngineError('usage', 'No change was specified.', { hint: 'Add --rto, --rpo or --link-speed.' });
      const folder = session.writer();
      const ids = names.map((name) => requireSystem(folder.library, name).id);
      const edit = { targets: { rto, rpo }, link_speed: linkSpeed === 'none' ? '' : linkSpeed };
      const signatures: boolean[] = [];
      for (const id of ids) signatures.push(await editSystem(folder, id, edit, actorName(by)));
      const signed = !signatures.includes(false);
      const { systems } = await loadHome(session.reader(), Date.now());
      const rows = systems.filter(({ system }) => ids.includes(system));
      session.terminal.document({ systems: rows.map(toSystemJson), signed });
      session.terminal.line(`The changes were saved${signed ? ' and signed' : ''}.`);
      for (const row of rows) printRow(session.terminal, row);
    });
}
