/** A package manager or a container engine, called for `kit add`. */
import { basename } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { nonEmptyLines } from '../files/characters.ts';
import { createRedactor } from '../secrets/create-redactor.ts';
import { runTool } from '../tool/run-tool.ts';
import type { ToolRequest } from '../tool/tool.ts';

const DOWNLOAD_MS = 30 * 60_000;

/** @returns what it printed @throws EngineError `not-found` with its last words and `hint` */
export async function runSetupProgram(
  argv: readonly [string, ...string[]],
  request: Pick<ToolRequest, 'cwd' | 'env' | 'signal'>,
  hint: string,
): Promise<string> {
  const outcome = await runTool({
    ...request,
    stages: [argv],
    marker: 'kit/add',
    okExitCodes: [0],
    timeoutMs: DOWNLOAD_MS,
    redactor: createRedactor([]),
    output: { write() {}, ready: async () => {}, finish: async () => ({ sha256: '', size: 0 }) },
  });
  request.signal?.throwIfAborted();
  if (outcome.ok) return outcome.stdout.text.trim();
  const why = nonEmptyLines(outcome.stderr.text).slice(-3).join(' ').slice(0, 400) || outcome.reason;
  throw new EngineError('not-found', `${basename(argv[0])} failed: ${why}`, { hint });
}
