import { areExamplesHidden, setExamplesHidden } from '../../engine/runbooks/format/examples.ts';
import { CliCommand } from '../cli-command.ts';
import type { Session } from '../session.ts';

const AFFECTED_VIEWS =
  'systems, readiness, service status, incidents, action items, exercises, the call tree and the kit';

export function examplesCommand(): CliCommand {
  return new CliCommand('examples')
    .description('show or hide the built-in example systems')
    .addCommand(
      new CliCommand('status')
        .description('show whether the examples are hidden')
        .example('blackstart examples status')
        .handle(printSwitch),
    )
    .addCommand(switchCommand('hide', `exclude the examples from ${AFFECTED_VIEWS}`))
    .addCommand(switchCommand('show', `include the examples in ${AFFECTED_VIEWS}`));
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
      ? `The examples are excluded from ${AFFECTED_VIEWS}. You can still run them.`
      : `The examples are included in ${AFFECTED_VIEWS}.`,
  );
}
