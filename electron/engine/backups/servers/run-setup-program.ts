/** Runs a package manager or container engine during server setup. */
import { basename } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import type { ToolRequest } from '../../base/tool/tool.ts';

const DOWNLOAD_MS = 30 * 60_000;

/** Returns stdout. On failure, throws EngineError `not-found` with the last error output and `hint`. */
export async function runSetupProgram(
  argv: readonly [string, ...string[]],
  request: Pick<ToolRequest, 'cwd' | 'env' | 'signal' | 'timeoutMs' | 'stdin'>,
  hint: string,
): Promise<string> {
  const { stdout, problem } = await runQuietly(argv, { marker: 'kit/add', timeoutMs: DOWNLOAD_MS, ...request });
  if (problem === null) return stdout;
  throw new EngineError('not-found', `${basename(argv[0])} failed: ${problem.replace(/\.$/u, '')}.`, { hint });
}
