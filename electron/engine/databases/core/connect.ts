/** What the clients of several engines share. */
import type { DatabaseLogin } from '../../../contract/databases.ts';
import type { PlacedCommand } from '../../base/shell/placed-command.ts';
import type { ClientSetting } from '../engine.ts';

export const ANSWERS_ONE = [{ number: { equals: 1 } }];

export function databaseTitle(database: string, { host = '', port = '' }: DatabaseLogin): string {
  return `the database ${database}${host === '' ? '' : ` at ${host}`}${port === '' ? '' : `, port ${port}`}`;
}

/**
 * Runs a client after a script that finds its password in the container's variables, so the password never leaves it.
 * @param values Become the script's first arguments. The script shifts them, and then executes the others.
 */
export function withLoginScript(command: PlacedCommand, script: string, values: readonly string[]): PlacedCommand {
  return { ...command, argv: ['sh', '-c', script, 'sh', ...values, ...command.argv] };
}

export const STANDARD_QUOTES = { "'": 'sql', '"': 'sqlname' } as const;

export const runsInContainer = ({ parent }: ClientSetting): boolean =>
  typeof parent === 'object' && ('pod' in parent || 'container' in parent);
