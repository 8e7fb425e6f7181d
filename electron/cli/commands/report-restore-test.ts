import { EngineError } from '../../contract/errors.ts';
import { CliCommand } from '../cli-command.ts';
import { writePage } from '../prove/write-page.ts';

export function reportRestoreTestCommand(): CliCommand {
  return new CliCommand('restore-test')
    .description('export a restore test as a signed HTML test report')
    .argument('[test]', 'ID from "prove --list", or an ID prefix', 'last')
    .example('blackstart report restore-test last -o test-report.html')
    .handle(async (session, id: string, _options: unknown, command: CliCommand) => {
      const { output, format } = command.optsWithGlobals<{ output?: string; format: string }>();
      if (format !== 'html' || (output !== undefined && !/\.html$/iu.test(output)))
        throw new EngineError('usage', 'Test reports are only available as HTML.', {
          hint: 'Use -o FILE.html. To get a PDF, print that file.',
        });
      const folder = await session.signing();
      session.terminal.document({ path: writePage(session, folder, folder.proofs.get(id), output) });
    });
}
