/** Distinguishes a runbook, even an invalid one, from a page or script that must be imported first. */
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { isFile } from '../../base/files/file-access.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { RUNBOOK_SUFFIX } from '../format/library.ts';

export function isRunbookText(text: string): boolean {
  return /^blackstart: *\d/mu.test(text);
}

export function needsImport(path: string): boolean {
  if (path.endsWith(RUNBOOK_SUFFIX) || !isFile(path)) return false;
  return !isRunbookText(attempt(() => readTextFile(path, { largest: SIZE_LIMITS.runbook }).text) ?? '');
}
