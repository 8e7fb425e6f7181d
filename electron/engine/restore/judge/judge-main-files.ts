/** Derives a fault, loss, warning or note from the checks of a backup's main files. */
import { capitalize, countOf } from '../../../contract/wording.ts';
import type { Caveats } from '../../backups/core/caveats.ts';
import type { FoundFault } from '../../backups/core/fault.ts';
import type { FileFinding, MainFiles } from '../../detection/parts/main-files.ts';

/** The value of `by` in a level that fails for a main file. */
export const BY_MAIN_FILES = 'main files';

const MAX_SHOWN = 2;

/** @param isStillUseful the backup has other content to restore, such as a database, so a corrupt file is only a loss */
export function judgeMainFiles(
  mainFiles: MainFiles | undefined,
  isStillUseful: boolean,
): Caveats & { fault?: FoundFault; note?: string } {
  const { findings = [], onlyRead = null } = mainFiles ?? {};
  const failed = isStillUseful ? undefined : findings.find(({ role }) => role === 'purpose');
  if (failed !== undefined) return { fault: { fault: failed.fault, detail: failed.detail } };
  if (findings.length > 0)
    return {
      warning: describe(findings.filter(({ role }) => role === 'large')),
      loss: describe(findings.filter(({ role }) => role !== 'large')),
    };
  return onlyRead === null
    ? {}
    : { note: `The main content (${onlyRead}) was read, but its format was not validated.` };
}

function describe(findings: readonly FileFinding[]): string | undefined {
  const shown = findings.slice(0, MAX_SHOWN).map(({ detail }) => capitalize(detail));
  const more = findings.length - shown.length;
  if (more > 0) shown.push(`${countOf(more, 'more file has', 'more files have')} errors`);
  return shown.length === 0 ? undefined : shown.join('. ');
}
