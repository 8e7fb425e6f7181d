/** Derives a fault, warning or note from the checks of a backup's main files. */
import { capitalize, countOf } from '../../../contract/wording.ts';
import type { FoundFault } from '../core/fault.ts';
import type { MainFiles } from '../parts/main-files.ts';

/** The value of `by` in a level that fails for a main file. */
export const BY_MAIN_FILES = 'main files';

const MAX_SHOWN = 2;

/** @param onlyWarns never fail the backup on a file, for example because its main content is an embedded database */
export function judgeMainFiles(
  mainFiles: MainFiles | undefined,
  onlyWarns: boolean,
): { fault?: FoundFault; warning?: string; note?: string } {
  const { findings = [], onlyRead = null } = mainFiles ?? {};
  const failed = onlyWarns ? undefined : findings.find(({ role }) => role === 'purpose');
  if (failed !== undefined) return { fault: { fault: failed.fault, detail: failed.detail } };
  const shown = findings.slice(0, MAX_SHOWN).map(({ detail }) => capitalize(detail));
  const more = findings.length - shown.length;
  if (more > 0) shown.push(`${countOf(more, 'more file has', 'more files have')} errors`);
  if (shown.length > 0) return { warning: shown.join('. ') };
  return onlyRead === null
    ? {}
    : { note: `The main content (${onlyRead}) was read, but its format was not validated.` };
}
