import { EngineError } from '../../contract/errors.ts';
import { CliCommand } from '../cli-command.ts';
import { writePage } from '../prove/write-page.ts';

export function reportProofCommand(): CliCommand {
  return new CliCommand('proof')
    .description('write the result of an earlier "prove" as a signed HTML page')
    .argument('[proof]', 'id from "prove --list", or the first characters of it', 'last')
    .example('blackstart report proof last -o proof.html')
    .handle(async (session, id: string, _options: unknown, command: CliCommand) => {
      const { output, format } = command.optsWithGlobals<{ output?: string; format: string }>();
      if (format !== 'html' || (output !== undefined && !/\.html$/iu.test(output)))
        throw new EngineError('usage', 'The signed page is an HTML file.', {
          hint: 'Use -o FILE.html. For a PDF, print that file.',
        });
      const folder = await session.signing();
      session.terminal.document({ path: writePage(session, folder, folder.proofs.get(id), output) });
    });
}
