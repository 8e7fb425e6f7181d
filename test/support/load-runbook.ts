/** A runbook from a file. */
import type { Runbook } from '../../electron/contract/runbook.ts';
import { parseRunbook } from '../../electron/engine/runbooks/format/parse.ts';
import { toRunbookError, readRunbookBytes } from '../../electron/engine/runbooks/format/read-runbook.ts';

/** @throws EngineError `not-found` when there is no such file, `refused` with place and fix of the first error */
export function loadRunbook(path: string): Runbook {
  const { runbook, findings } = parseRunbook(readRunbookBytes(path), path);
  if (runbook !== null) return runbook;
  throw toRunbookError(findings, path);
}
