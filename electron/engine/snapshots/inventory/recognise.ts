/** Heuristics that classify an item by its names and values. They do not decide whether it is covered. */
import { ENGINES, SERVER_ENGINES } from '../../databases/registry.ts';
import { VARIABLE } from '../compose-file/variables.ts';
import { baseNameOf } from '../../applications/detect.ts';
import { parseKeywords } from '../checks/data/database-address.ts';
import { isSecretVariable } from '../../../contract/secret-names.ts';

const DATABASES = SERVER_ENGINES.map(({ family, server }) => ({ family, ...server.detect }));
const OTHER_DATABASE =
  /(?:^|\/)(elasticsearch|opensearch|cassandra|couchdb|influxdb|clickhouse|cockroach|neo4j|etcd|rethinkdb|mssql|azure-sql-edge)(?:[-/]server)?$/u;

/** A custom image is identified by its data directory. */
export function databaseFamily(image: string, mounts: readonly string[]): string | null {
  const repository = image.replace(/@.*/u, '').replace(/:(?:\$\{.*|[^/]*)$/u, '');
  const name = repository.split('/').at(-1) ?? '';
  const known =
    DATABASES.find((one) => one.images.test(name)) ??
    DATABASES.find(
      ({ hasCommonPath, dataPaths }) => hasCommonPath !== true && mounts.some((mount) => dataPaths.test(mount)),
    );
  return known?.family ?? OTHER_DATABASE.exec(repository)?.[1] ?? null;
}

function namesServer(line: string): boolean {
  const programs = line.split(/[\s'";]/u).map((word) => word.slice(word.lastIndexOf('/') + 1));
  return programs.some(
    (name) => name === 'docker-entrypoint.sh' || DATABASES.some(({ serverPrograms }) => serverPrograms.test(name)),
  );
}

/** A script is often named after its client, as in run-mariadb-dump.sh. A client's own name has at most one hyphen. */
function namesClient(line: string): boolean {
  const names = [...line.matchAll(/(\w+)(?=(-\w+)?)/gu)].flatMap(([, word = '', next = '']) => [word, word + next]);
  return names.some((name) => DATABASES.some(({ clientPrograms }) => clientPrograms.test(name)));
}

/**
 * Returns true if a container only uses a database image for its client tools, or only reads another database's files.
 * @param command The container's entrypoint and arguments, if it overrides them.
 * @param hasData Whether the container can write to the data directory for this database type.
 */
function isDatabaseHelper(family: string, command: readonly string[], hasData: boolean): boolean {
  const [first = '-'] = command;
  if (first.startsWith('-') || !DATABASES.some((one) => one.family === family)) return false;
  // "postgres" is also a common user, database and host name.
  const starts = command
    .join(' ')
    .split(/[;&|\n]/u)
    .filter((part) => !namesClient(part));
  if (starts.some(namesServer) || first.endsWith('.conf')) return false;
  return !hasData || namesClient(command.join(' '));
}

/**
 * Returns the family of the database that a container serves, or null. A helper that only dumps another database or
 * reads its files serves none.
 * @param written The mounts that it can write to. `isShared` means that a database server also mounts the source.
 */
export function servedDatabase(
  image: string,
  command: readonly string[],
  written: readonly { target: string; isShared: boolean }[],
): string | null {
  const own = written.filter(({ isShared }) => !isShared).map(({ target }) => target);
  const family = databaseFamily(image, own);
  const hasData = written.some(({ target }) => isDataFolder(family, target));
  // A container that shares the data and only changes its owner prepares it for the real server.
  const line = command.join(' ');
  if (own.length < written.length && /\bch(?:own|mod)\b/u.test(line) && !/\bexec\b/u.test(line) && !namesServer(line))
    return null;
  return family === null || isDatabaseHelper(family, command, hasData) ? null : family;
}

const PROXY_IMAGE =
  /^(?:nginx(?:-unprivileged|-proxy(?:-manager)?)?|openresty|caddy(?:-docker-proxy)?|traefik|haproxy|envoy|swag|https-portal)$/u;

export const callsDatabaseClient = (image: string, command: string): boolean =>
  namesClient(command) && databaseFamily(image, []) !== null;

export function fullImageName(name: string): string {
  const short = name.replace(/^(?:(?:index\.)?docker\.io\/)?(?:library\/)?/u, '');
  return /:[^/]+$/u.test(short) ? short : `${short}:latest`;
}

export const isProxy = (image: string): boolean => PROXY_IMAGE.test(baseNameOf(image));

export function isDataFolder(family: string | null, mount: string): boolean {
  return DATABASES.some((one) => one.family === family && one.dataPaths.test(mount));
}

/** Maps a backup engine, dump program or URL scheme to a database family. */
export function familyOf(word: string): string | null {
  return ENGINES.find(({ words }) => words.test(word))?.family ?? null;
}

/** Returns the database that a variable points to. Never print `host`, because an unusual password can end up in it. */
export function databaseNamedBy(name: string, value: string): { family: string; host: string } | null {
  const [, scheme, host = ''] =
    /^(?:jdbc:)?(postgres|mysql|mariadb|mongodb)[\w+]*:\/\/(?:.*@)?([^:/?]*)/u.exec(value) ?? [];
  if (scheme !== undefined) return { family: familyOf(scheme) ?? '', host };
  const address = parseKeywords(value);
  if (address !== null && address.family !== '') return { family: address.family, host: address.host ?? '' };
  const [, word] =
    /(?:^|_)(DB|DATABASE|PG|POSTGRES(?:QL|DB)?|MYSQL|MARIADB|MONGO(?:DB)?)_{0,2}HOST(?:NAME)?$/iu.exec(name) ?? [];
  return word === undefined || value === ''
    ? null
    : { family: familyOf(word.toLowerCase()) ?? '', host: value.replace(/:\d+$/u, '') };
}

/**
 * Expands `$NAME`, `${NAME}` and `${NAME:-default}`. Unknown and secret variables remain `${NAME}`, so the result is
 * safe to print.
 */
export function expandVariables(text: string, values: ReadonlyMap<string, string>): string {
  return text.replace(VARIABLE, (whole, bare?: string, braced?: string, rest: string = '') => {
    const name = bare ?? braced;
    if (name === undefined) return whole;
    const fallback = /^:?-(.*)$/su.exec(rest)?.[1];
    const given = values.get(name);
    const isUnset = given === undefined || (given === '' && rest.startsWith(':'));
    const value = isUnset && fallback !== undefined ? expandVariables(fallback, values) : given;
    const isUnderstood = /^(?:$|:?[-?])/u.test(rest) && value !== undefined && value.length < MAX_VALUE_LENGTH;
    return isUnderstood && !isSecretVariable(name, value) ? value : `\${${name}}`;
  });
}

const MAX_VALUE_LENGTH = 4096;
