/** Parses a restore target and checks that it is not in use. */
import { lstatSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { attempt, decodePercent } from '../../base/platform/attempt.ts';
import { SQLITE } from '../../databases/sqlite/file/dialect.ts';
import type { RestoreTarget } from '../plan/opened-path.ts';
import { POSTGRES } from '../../databases/postgres/server/dialect.ts';
import { MYSQL } from '../../databases/mysql/server/dialect.ts';

/** Marker inside a folder that is being restored. It remains if the restore is killed. */
export const UNFINISHED = '.blackstart-unfinished';

const SCHEMES = new Map([
  ['postgres', POSTGRES],
  ['postgresql', POSTGRES],
  ['mysql', MYSQL],
  ['mariadb', MYSQL],
]);
const FORMS = 'Use postgres://USER@HOST/NAME, mysql://USER@HOST/NAME, a folder, or a new file NAME.sqlite.';

/**
 * @param resolve converts a path to an absolute path
 * @throws EngineError `usage`, whose message never quotes the address
 */
export function parseTarget(text: string, resolve: (path: string) => string): RestoreTarget {
  if (text === '') throw new EngineError('usage', 'A restore target is required.', { hint: FORMS });
  if (text.includes('://')) return parseAddress(text);
  const at = resolve(text);
  const isFile = /\.(?:db3?|sqlite3?)$/iu.test(text) && !isFolder(at);
  return isFile ? { kind: 'file', at, dialect: SQLITE } : { kind: 'folder', at };
}

function parseAddress(text: string): RestoreTarget {
  // `URL` rejects a user without a host, which is the syntax for a socket connection.
  const [, scheme = '', login, host = '', port, name = '', query = ''] =
    /^(\w+):\/\/(?:(.*)@)?(\[[\da-f:]+\]|[^/:?]*)(?::(\d+))?(?:\/([^?]*))?(?:\?(.*))?$/isu.exec(text) ?? [];
  const dialect = SCHEMES.get(scheme.toLowerCase());
  if (dialect?.client === undefined)
    throw new EngineError('usage', 'This address type is not supported as a restore target.', { hint: FORMS });
  const { client } = dialect;
  const settings = Object.fromEntries(new URLSearchParams(query));
  if (login?.includes(':') === true || 'password' in settings)
    throw new EngineError('usage', 'The address contains a password, which other users on this laptop could see.', {
      hint: `Remove it. Blackstart reads the password from the environment variable ${client.passwordVariable} or from ${client.passwordFile}, or prompts for it.`,
    });
  if (Object.keys(settings).some((one) => !client.settings.includes(one)))
    throw new EngineError('usage', 'The address contains an unsupported parameter.', {
      hint: `Supported parameters after the question mark: ${client.settings.join(', ')}.`,
    });
  // Reject characters that have a special meaning in SQL or in a connection string.
  if (!/^\w[\w$-]*$/u.test(name))
    throw new EngineError('usage', 'The address does not end with a valid database name.', {
      hint: 'End it with /NAME, using only letters, digits, _ and -.',
    });
  const decode = (part = ''): string | null => decodePercent(part) || null;
  const address = { user: decode(login), host: decode(host.replace(/^\[|\]$/gu, '')), port: port ?? null };
  return { kind: 'server', at: text, dialect, address: { ...address, database: name, settings } };
}

/**
 * @param backup location of the backup
 * @throws EngineError `refused`
 */
export function requireFreePath({ kind, at }: RestoreTarget, backup: string): void {
  if (isFolder(backup) && `${realPath(at)}${sep}`.startsWith(join(realPath(backup), sep)))
    throw new EngineError('refused', `${at} is inside the backup, which Blackstart never modifies.`, {
      hint: 'Specify a target outside the backup.',
    });
  if (kind === 'folder' && isFolder(at)) return requireEmpty(at);
  const taken = [at, ...(kind === 'file' ? [`${at}-wal`, `${at}-journal`] : [])].find(
    (path) => attempt(() => lstatSync(path)) !== null,
  );
  if (taken !== undefined)
    throw new EngineError('refused', `${taken} already exists, and a restore never overwrites existing data.`, {
      hint: 'Choose another name.',
    });
}

function requireEmpty(folder: string): void {
  const names = readdirSync(folder).filter((name) => name !== 'lost+found');
  if (names.includes(UNFINISHED))
    throw new EngineError('refused', `Another restore to ${folder} is running or was interrupted.`, {
      hint: 'If no restore is running, delete the folder and try again.',
    });
  if (names.length > 0)
    throw new EngineError(
      'refused',
      `The folder ${folder} is not empty, and a restore never overwrites existing data.`,
      {
        reason: 'target-in-use',
        hint: 'Specify a new or empty folder.',
      },
    );
}

/** Also works for a path that does not exist yet. */
function realPath(path: string): string {
  if (dirname(path) === path) return path;
  return attempt(() => realpathSync(path)) ?? join(realPath(dirname(path)), basename(path));
}
