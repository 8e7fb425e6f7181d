/** Asks SQL of a database on a target, through its own client. */
import type { RestoredQuery } from '../../backups/contents/count-tables.ts';
import { QueryFailed } from '../../backups/core/restored.ts';
import { lastErrorLine, requireAnswer } from '../../backups/core/run-program.ts';
import type { ProbeContext } from './probe.ts';
import { runWithSecrets } from './run-with-secrets.ts';

const QUERY_MS = 10 * 60_000;
const ANSWER_BYTES = 64 * 1024 * 1024;

/** @param client Reads statements from stdin, and prints tab-separated rows. */
export function queryTarget(client: readonly string[], context: ProbeContext): RestoredQuery {
  return async (sql) => {
    const outcome = await runWithSecrets(context, {
      argv: [...client],
      cwd: context.scratchDir,
      stdin: { bytes: Buffer.from(`${sql};\n`) },
      timeoutMs: QUERY_MS,
      keepBytes: ANSWER_BYTES,
    });
    if (outcome.stdout.truncated) throw new QueryFailed('the answer is too large');
    if (requireAnswer(outcome).ok) return outcome.stdout.text.replace(/\n$/u, '');
    throw new QueryFailed(lastErrorLine({ ...outcome, stdout: { ...outcome.stdout, text: '' } }));
  };
}
