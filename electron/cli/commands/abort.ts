import { runInTerminal } from '../run-in-terminal.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { CliCommand } from '../cli-command.ts';

export function abortCommand(): CliCommand {
  return new CliCommand('abort')
    .description('abort an open run; it cannot be resumed')
    .runArgument()
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart abort last --reason "Server recovered on its own" --by "Priya Raman"')
    .handle(async (session, run: string, { reason, by }: { reason: string; by: string }) => {
      const folder = await session.signing();
      const id = folder.runs.resolveId(run);
      await runInTerminal(session, folder, {}, async () =>
        folder.runs.resume(id, { pace: 'auto', abort: { reason, by } }),
      );
      return folder.runs.view(id).state === 'aborted' ? EXIT.good : EXIT.bad;
    });
}
