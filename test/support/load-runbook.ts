/** Loads, parses, lists and lints runbooks, with the steps of all platforms. */
import type { Runbook } from '../../electron/contract/runbook.ts';
import { PLATFORM_STEPS as platforms } from '../../electron/engine/platforms/steps.ts';
import * as library from '../../electron/engine/runbooks/format/library.ts';
import * as lint from '../../electron/engine/runbooks/format/lint.ts';
import * as parser from '../../electron/engine/runbooks/format/parse.ts';
import { toRunbookError, readRunbookBytes } from '../../electron/engine/runbooks/format/read-runbook.ts';

type Options = Omit<Parameters<typeof library.findRunbook>[2], 'platforms'>;

export const parseRunbook = parser.parseRunbook.bind(null, platforms);

export const listRunbooks = (folders: readonly string[], options: Options = {}) =>
  library.listRunbooks(folders, { platforms, ...options });

export const findRunbook = (wanted: string, folders: readonly string[], options: Options = {}) =>
  library.findRunbook(wanted, folders, { platforms, ...options });

export const lintPaths = (paths: readonly string[], options: Omit<lint.LintOptions, 'platforms'>) =>
  lint.lintPaths(paths, { platforms, ...options });

/**
 * @throws EngineError `not-found` if the file does not exist, or `refused` with the location and fix of the first error
 */
export function loadRunbook(path: string): Runbook {
  const { runbook, findings } = parseRunbook(readRunbookBytes(path), path);
  if (runbook !== null) return runbook;
  throw toRunbookError(findings, path);
}
