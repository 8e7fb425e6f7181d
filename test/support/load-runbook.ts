/** Loads a runbook that must be valid. */
import type { Runbook } from '../../electron/contract/runbook.ts';
import { parseRunbook } from '../../electron/engine/runbooks/format/parse.ts';
import { toRunbookError, readRunbookBytes } from '../../electron/engine/runbooks/format/read-runbook.ts';

/**
 * @throws EngineError `not-found` if the file does not exist, or `refused` with the location and fix of the first error
 */
export function loadRunbook(path: string): Runbook {
  const { runbook, findings } = parseRunbook(readRunbookBytes(path), path);
  if (runbook !== null) return runbook;
  throw toRunbookError(findings, path);
}
