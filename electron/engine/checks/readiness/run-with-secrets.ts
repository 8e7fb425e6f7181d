/** Passes secrets to check commands in temporary files, which exist only while the command runs. */
import { writeSecretFiles } from '../../audit-log/credentials/secret-file.ts';
import { secretFilesIn } from '../../base/shell/template.ts';
import type { ToolOutcome } from '../../base/tool/tool.ts';
import { requireSecret } from '../../backups/core/context.ts';
import { runProgram, type ProgramRequest } from '../../backups/core/run-program.ts';
import type { ProbeContext } from './probe.ts';

/**
 * Like `runProgram`, but replaces each `{{secret_file:NAME}}` with a file path.
 * @throws InconclusiveError `secret-missing` if a secret is not available. The program is not started in that case.
 */
export async function runWithSecrets(context: ProbeContext, run: ProgramRequest): Promise<ToolOutcome> {
  const names = [...new Set(run.argv.flatMap(secretFilesIn))];
  for (const name of names) requireSecret(context, name, 'the check was not run', { secret: name });
  const { paths, remove } = writeSecretFiles({ secrets: context.secrets, runDir: context.scratchDir }, names);
  const placed = (word: string): string =>
    word.replace(/\{\{(secret_file:\w+)\}\}/gu, (whole, name: string) => paths[name] ?? whole);
  try {
    return await runProgram(context, { ...run, argv: run.argv.map(placed) });
  } finally {
    remove();
  }
}
