/**
 * Decides whether a failed load on a target is the dump's fault. pg_restore prints no SQLSTATE, so an error in another
 * language never counts against the dump.
 */
import type { DumpPass } from '../dump-pass.ts';

const OF_THE_ROWS =
  /^(?:could not create unique index|missing data for column|extra data after last expected column|literal (?:newline|carriage return) found|.* violates (?:foreign key|not-null) constraint)/u;
/** Another version has another syntax. */
const OF_THE_TEXT =
  /^(?:syntax error|invalid input (?:syntax|value)|relation \S+ already exists|.* violates check constraint|check constraint .* is violated)/u;
const OF_THE_TARGET = /permission denied|must be |is not available|could not (?:extend|write|open)|out of |cancel/u;

export function blameLoadError(
  printed: string,
  { isSameVersion, encoding }: { isSameVersion: boolean; encoding: string | null },
): ReturnType<DumpPass['blame']> {
  const error = /\bERROR: +(.*)/u.exec(printed)?.[1];
  if (error === undefined) return 'target';
  const isMisencoded = error.startsWith(`invalid byte sequence for encoding "${encoding ?? ''}"`);
  if (isMisencoded || OF_THE_ROWS.test(error) || (isSameVersion && OF_THE_TEXT.test(error))) return 'dump';
  return OF_THE_TARGET.test(error) ? 'target' : 'unclear';
}
