import { areExamplesHidden, setExamplesHidden } from '../../engine/runbooks/format/examples.ts';
import { CliCommand } from '../cli-command.ts';
import type { Session } from '../session.ts';

const PLACES = 'the start page, readiness, outages, incidents, action items, drills, the call tree and the kit';

export function examplesCommand(): CliCommand {
  return new CliCommand('examples')
    .description('hide or show the example systems that come with Blackstart')
    .addCommand(
      new CliCommand('status')
        .description('say whether the examples are hidden')
        .example('blackstart examples status')
        .handle(printSwitch),
    )
    .addCommand(switchCommand('hide', `keep the examples out of ${PLACES}`))
    .addCommand(switchCommand('show', `include the examples in ${PLACES}`));
}

function switchCommand(name: 'hide' | 'show', description: string): CliCommand {
  return new CliCommand(name)
    .description(description)
    .example(`blackstart examples ${name}`)
    .handle((session) => {
      setExamplesHidden(session.dataDir, name === 'hide');
      printSwitch(session);
    });
}

function printSwitch({ terminal, dataDir }: Session): void {
  const hidden = areExamplesHidden(dataDir);
  terminal.document({ hidden });
  terminal.line(
    hidden
      ? `The examples are kept out of ${PLACES}. You can still run them.`
      : `The examples are included in ${PLACES}.`,
  );
}
