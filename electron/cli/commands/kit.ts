import type { KitOverview, KitRow, KitRowState } from '../../contract/kit.ts';
import { readKitStatus } from '../../engine/data-folder/open/kit-status.ts';
import { pinTools } from '../../engine/runbooks/kit/pins.ts';
import { withToolbox } from '../../engine/checks/readiness/readiness.ts';
import { toolEnvironment } from '../../engine/base/tool/environment.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Colour, Terminal } from '../terminal.ts';
import { kitAddCommand } from './kit-add.ts';
import { kitImportCommand, printMissingItems, kitSignCommand, kitVerifyCommand } from './kit-refresh.ts';
import { kitProgramCommand, kitRollbackCommand, kitUpdateCommand } from './kit-program.ts';
import { kitSetupCommand } from './kit-setup.ts';
import { CliCommand } from '../cli-command.ts';
import { kitFetchCommand } from './kit-fetch.ts';
import { kitOpenCommand } from './kit-open.ts';
import { kitPackCommand } from './kit-pack.ts';
import { kitRecoverCommand } from './kit-recover.ts';
import { printKitStatus } from '../print-kit-status.ts';

export function kitCommand(): CliCommand {
  return new CliCommand('kit')
    .description('manage the recovery kit, which sets up another laptop with your systems')
    .addCommand(statusCommand())
    .addCommand(kitAddCommand())
    .addCommand(pinCommand())
    .addCommand(kitPackCommand())
    .addCommand(kitSignCommand())
    .addCommand(kitVerifyCommand())
    .addCommand(kitImportCommand())
    .addCommand(kitSetupCommand())
    .addCommand(kitOpenCommand())
    .addCommand(kitRecoverCommand())
    .addCommand(kitFetchCommand())
    .addCommand(kitProgramCommand())
    .addCommand(kitUpdateCommand())
    .addCommand(kitRollbackCommand());
}

function statusCommand(): CliCommand {
  return new CliCommand('status')
    .description(
      'show the age of the kit, and what this laptop has for a recovery; exits with 1 if a blocking check has not passed',
    )
    .example('blackstart kit status --json')
    .handle(({ terminal, reader, command, folderOptions }) => {
      const folder = reader();
      const board = { ...folder.kit(), status: readKitStatus(folder, folderOptions.clock.now()) };
      if (terminal.json) terminal.document({ kit: board });
      else {
        printKitOverview(terminal, board);
        printKitStatus({ terminal, command }, board.status);
      }
      return board.good_until === null ? EXIT.bad : EXIT.good;
    });
}

function pinCommand(): CliCommand {
  return new CliCommand('pin')
    .description('pin tools, so checks accept only these exact versions')
    .argument('<tool...>', 'tool names, as used in runbooks')
    .example('blackstart kit pin pg_restore kubectl')
    .handle(async ({ terminal, writer, io, dataDir }, tools: string[]) => {
      const pins = await pinTools(writer().journal, tools, withToolbox(toolEnvironment(io.env, []), dataDir));
      terminal.document({ pins });
      for (const { tool, path, sha256 } of pins) terminal.line(`Pinned ${tool}: ${path}, SHA-256 ${sha256}`);
    });
}

const MARK: Readonly<Record<KitRowState, readonly [string, Colour]>> = {
  measured: ['✓', 'green'],
  said: ['☑', 'green'],
  overridden: ['◇', 'amber'],
  expired: ['!', 'amber'],
  failed: ['✕', 'red'],
  unknown: ['?', 'amber'],
};

function printKitOverview(
  terminal: Terminal,
  { laptop, good_until, itself, brings_back, pins, imported, words }: KitOverview,
): void {
  terminal.line(
    `Laptop ${terminal.paint('bold', laptop)}: ${good_until === null ? terminal.paint('amber', 'not ready: some blocking checks have not passed') : `valid until ${good_until.slice(0, 10)}`}`,
  );
  for (const [title, rows] of [
    ['Kit', itself],
    ['Covered systems', brings_back],
  ] as const) {
    if (rows.length > 0) terminal.line(title);
    for (const row of rows) printRow(terminal, row);
  }
  for (const { tool, sha256, at } of pins) terminal.line(`  pinned ${tool}, ${at.slice(0, 10)}, SHA-256 ${sha256}`);
  if (imported !== null) printMissingItems(terminal, imported);
  if (words !== null) terminal.line(`Checkpoint: ${words}`);
}

function printRow(terminal: Terminal, { what, state, found, verified_at, good_until }: KitRow): void {
  const [mark, colour] = MARK[state];
  terminal.line(`  ${terminal.paint(colour, mark)} ${what}: ${found}`);
  if (verified_at !== null)
    terminal.line(
      `      verified ${verified_at.slice(0, 10)}, ${good_until === null ? 'not valid' : `valid until ${good_until.slice(0, 10)}`}`,
    );
}
