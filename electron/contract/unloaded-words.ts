/** Describes the added runbooks that cannot be read, for the window and the command line. */
import { joinWithAnd, pluralize } from './wording.ts';

export const describeInvalidRunbooks = (count: number): string =>
  `${pluralize(count, 'runbook has', 'runbooks have')} errors and cannot be run.`;

export function describeMissingPaths(missing: readonly { path: string }[]): string {
  const paths = joinWithAnd(missing.map(({ path }) => path));
  return missing.length === 1
    ? `${paths} is missing, so its systems cannot be loaded. Connect its drive, or add it from its new location.`
    : `${paths} are missing, so their systems cannot be loaded. Connect their drive, or add them from their new location.`;
}
