/** Programs of checks that read a secret: from a file that lies there for as long as the program runs. */
import { writeSecretFile, type SecretFile } from '../../record/credentials/secret-file.ts';
import { secretFilesIn } from '../../runbooks/format/template.ts';
import type { ToolOutcome } from '../../base/tool/tool.ts';
import { requireSecret } from '../../backup/core/context.ts';
import { runProgram, type ProgramRequest } from '../../backup/core/run-program.ts';
import type { ProbeContext } from './probe.ts';

/**
 * As `runProgram`, with a file in the place of each `{{secret_file:NAME}}`.
 * @throws InconclusiveError `secret-missing` when one is not available; nothing was started then
 */
export async function runWithSecrets(context: ProbeContext, run: ProgramRequest): Promise<ToolOutcome> {
  const delivered = new Map<string, SecretFile>();
  try {
    for (const name of new Set(run.argv.flatMap(secretFilesIn))) {
      const secret = requireSecret(context, name, 'it was not tried', { secret: name });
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
