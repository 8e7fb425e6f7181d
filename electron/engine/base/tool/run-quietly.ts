/** Runs a program outside any step. Its output is not stored, and only an excerpt is reported on failure. */
import { createRedactor } from '../secrets/create-redactor.ts';
import { summarizeErrors } from './last-words.ts';
import { runTool } from './run-tool.ts';
import type { OutputSink, ToolRequest } from './tool.ts';

export const DISCARD: OutputSink = { write() {}, ready: async () => {}, finish: async () => ({ sha256: '', size: 0 }) };

/**
 * @returns a result whose `problem` is null if the exit code was 0
 * @throws the abort reason if aborted
 */
export async function runQuietly(
  argv: readonly string[],
  request: Pick<ToolRequest, 'cwd' | 'env' | 'signal' | 'marker' | 'timeoutMs' | 'keepBytes' | 'stdin'>,
): Promise<{ stdout: string; stderr: string; isTruncated: boolean; problem: string | null }> {
  const outcome = await runTool({
    ...request,
    stages: [argv],
    okExitCodes: [0],
    redactor: createRedactor([]),
    output: DISCARD,
  });
  request.signal?.throwIfAborted();
  const lastWords = summarizeErrors(outcome.stderr.text, { lines: 3, characters: 400 });
  const { stdout, stderr } = outcome;
  return {
    stdout: stdout.text.trim(),
    stderr: stderr.text,
    isTruncated: stdout.truncated,
    problem: outcome.ok ? null : lastWords || outcome.reason,
  };
}
