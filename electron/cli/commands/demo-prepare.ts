import type { Command } from 'commander';
import { openDemo } from '../../engine/features/demo/open-demo.ts';
import { CliCommand } from '../cli-command.ts';

export function demoPrepareCommand(): CliCommand {
  return new CliCommand('prepare')
    .description('create the sample data of the practice run (exercises first) without running it')
    .option('--fresh', 'recreate the sample data')
    .example('blackstart demo prepare --fresh')
    .handle(async ({ terminal, folderOptions }, _options: unknown, command: Command) => {
      // `demo` also has --fresh, and commander assigns an option to the parent command first.
      const { folder, made } = await openDemo(folderOptions, command.optsWithGlobals<{ fresh?: boolean }>().fresh);
      await folder.close();
      terminal.document({ made, data_dir: folder.dataDir });
      terminal.line(`${made ? 'Created' : 'Already exists'}: ${folder.dataDir}`);
    });
}
