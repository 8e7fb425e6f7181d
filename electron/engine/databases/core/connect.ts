/** What the clients of several engines share. */
import type { DatabaseLogin } from '../../../contract/databases.ts';
import type { PlacedCommand } from '../../base/shell/placed-command.ts';

export const ANSWERS_ONE = [{ number: { equals: 1 } }];

export function databaseTitle(database: string, { host = '', port = '' }: DatabaseLogin): string {
  return `the database ${database}${host === '' ? '' : ` at ${host}`}${port === '' ? '' : `, port ${port}`}`;
}

/**
 * Loads the client's password from the first of the container's own variables that is set, or from the file that its
 * `_FILE` variant names. The password never leaves the container.
 */
export function withPasswordFromEnv(
  command: PlacedCommand,
  variable: string,
  sources: readonly string[],
): PlacedCommand {
  const either = (suffix: string): string => sources.reduceRight((rest, name) => `\${${name}${suffix}:-${rest}}`, '');
  const line = `p=${either('')}; f=${either('_FILE')}; [ -n "$p" ] || [ -z "$f" ] || p=$(cat "$f"); export ${variable}="$p"; exec "$@"`;
  return { ...command, argv: ['sh', '-c', line, 'sh', ...command.argv] };
}

export const STANDARD_QUOTES = { "'": 'sql', '"': 'sqlname' } as const;
