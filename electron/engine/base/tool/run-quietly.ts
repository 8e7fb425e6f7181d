/** A program that belongs to no step: what it prints is not stored, and only its last words are told. */
import { nonEmptyLines } from '../files/characters.ts';
import { createRedactor } from '../secrets/create-redactor.ts';
import { runTool } from './run-tool.ts';
import type { ToolRequest } from './tool.ts';

/** @returns `problem` is null when it ended with status 0 @throws the signal's reason */
export async function runQuietly(
  argv: readonly string[],
  request: Pick<ToolRequest, 'cwd' | 'env' | 'signal' | 'marker' | 'timeoutMs'>,
): Promise<{ stdout: string; problem: string | null }> {
  const outcome = await runTool({
    ...request,
    stages: [argv],
    okExitCodes: [0],
    redactor: createRedactor([]),
    output: { write() {}, ready: async () => {}, finish: async () => ({ sha256: '', size: 0 }) },
  });
  request.signal?.throwIfAborted();
  const lastWords = nonEmptyLines(outcome.stderr.text).slice(-3).join(' ').slice(0, 400);
  return { stdout: outcome.stdout.text.trim(), problem: outcome.ok ? null : lastWords || outcome.reason };
}
