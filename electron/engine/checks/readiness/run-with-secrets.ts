/** Passes secrets to check commands in temporary files, which exist only while the command runs. */
import { writeSecretFile, type SecretFile } from '../../audit-log/credentials/secret-file.ts';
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
  const delivered = new Map<string, SecretFile>();
  try {
    for (const name of new Set(run.argv.flatMap(secretFilesIn))) {
      const secret = requireSecret(context, name, 'the check was not run', { secret: name });
      delivered.set(name, writeSecretFile(secret, context.scratchDir));
    }
    return await runProgram(context, { ...run, argv: run.argv.map((word) => placed(word, delivered)) });
  } finally {
    for (const file of delivered.values()) file.remove();
  }
}

function placed(word: string, delivered: ReadonlyMap<string, SecretFile>): string {
  return [...delivered].reduce(
    (text, [name, { path }]) => text.replaceAll(`{{secret_file:${name}}}`, () => path),
    word,
  );
}
