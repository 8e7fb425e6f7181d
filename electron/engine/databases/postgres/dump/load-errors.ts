/**
 * Decides whether a failed load on a target is the dump's fault. pg_restore prints no SQLSTATE, so an error in another
 * language never counts against the dump.
 */
import { createsTableTwice } from '../../../backups/core/dump-summary.ts';
import type { DumpFindings, DumpPass } from '../../../backups/formats/dump-pass.ts';

const OF_THE_ROWS =
  /^(?:could not create unique index|missing data for column|extra data after last expected column|literal (?:newline|carriage return) found|.* violates (?:foreign key|not-null) constraint)/u;
/** Another version has another syntax, and that of money depends on the target's locale. */
const OF_THE_TEXT =
  /^(?:syntax error|invalid input (?:syntax(?! for type money)|value)|.* violates check constraint|check constraint .* is violated)/u;
const OF_THE_TARGET = /permission denied|must be |is not available|could not (?:extend|write|open)|out of |cancel/u;

export function blameLoadError(
  printed: string,
  found: DumpFindings,
  isSameVersion: boolean,
): ReturnType<DumpPass['blame']> {
  const error = /\bERROR: +(.*)/u.exec(printed)?.[1];
  if (error === undefined) return 'target';
  if (/^relation .* already exists/u.test(error)) return createsTableTwice(found) ? 'dump' : 'unclear';
  const isMisencoded = error.startsWith(`invalid byte sequence for encoding "${found.owned.encoding ?? ''}"`);
  if (isMisencoded || OF_THE_ROWS.test(error) || (isSameVersion && OF_THE_TEXT.test(error))) return 'dump';
  return OF_THE_TARGET.test(error) ? 'target' : 'unclear';
}
