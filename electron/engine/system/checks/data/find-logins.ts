/** Finds the database logins in the configuration of a snapshot. */
import type { Workload } from '../../../../contract/snapshot.ts';
import { parseSettings } from '../../../base/files/read-settings.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { ConfigFile, OpenedSnapshot } from '../../snapshot/source.ts';

export interface Login {
  user: string;
  password: string;
  /** Null if the configuration does not say. */
  host: string | null;
  /** The setting that has the password, for messages. */
  foundIn: string;
}

type Settings = ReadonlyMap<string, string>;

const OF_DATABASE = /(?<![a-z])(?:db|pg)|database|datasource|postgres|mysql|mariadb/iu;
const PASSWORD = /^(.*?)(?:password|passwd|pass|pwd)(?:_{1,2}file)?$/iu;
const ADDRESS = /^(?:jdbc:)?(?:postgres(?:ql)?|pgsql|postgis|mysql2?|mariadb)(?:\+\w+)?:\/\//u;
const LARGEST_FILE_BYTES = 256 * 1024;

/** A database container's own variables are left out, because they only apply to an empty data folder. */
export function findLogins(workloads: readonly Workload[], opened: OpenedSnapshot): Login[] {
  const small = opened.files.filter(({ kind, content }) => kind === 'file' && content.length <= LARGEST_FILE_BYTES);
  return [
    ...workloads.filter(({ role }) => role !== 'database').flatMap((workload) => loginsOfWorkload(workload, opened)),
    ...small.flatMap((file) => loginsIn(settingsIn(file), file.path)),
  ];
}

export function loginsOfWorkload(workload: Workload, { files, values }: OpenedSnapshot): Login[] {
  const variables = Object.entries(values.workloads[workload.name]?.environment ?? {}).map(
    ([name, value]) => [name, /_file$/iu.test(name) ? readMounted(workload, value, files) : value] as const,
  );
  return loginsIn(new Map(variables), workload.name);
}

function readMounted({ mounts }: Workload, path: string, files: readonly ConfigFile[]): string {
  const mount = mounts.find(({ target }) => `${path}/`.startsWith(`${target}/`));
  const onHost = mount === undefined ? path : `${mount.source}${path.slice(mount.target.length)}`;
  return Buffer.from(files.find((file) => file.path === onHost)?.content ?? [])
    .toString('utf8')
    .replace(/\r?\n$/u, '');
}

/** Reads the two common forms that are not environment variables: a `[database]` section, and `wp-config.php`. */
function settingsIn({ path, content }: ConfigFile): Settings {
  const text = (): string => Buffer.from(content).toString('utf8');
  if (path.endsWith('/wp-config.php')) {
    const constants = text().matchAll(/^\s*define\(\s*['"](DB_\w+)['"]\s*,\s*'((?:[^'\\]|\\.)*)'\s*\)/gmu);
    return new Map([...constants].map(([, name = '', value = '']) => [name, value.replace(/\\(['\\])/gu, '$1')]));
  }
  const section = /\.(?:ini|conf|cfg|toml)$/u.test(path)
    ? text()
        .split(/^\[/mu)
        .find((one) => /^(?:database|db)\]/iu.test(one))
    : '';
  const settings = [...parseSettings(section ?? '')].map(
    ([name, value]) => [`database.${name}`, value.replace(/^`(.*)`$/u, '$1')] as const,
  );
  // A placeholder is filled in when the application starts.
  return new Map(settings.filter(([, value]) => !/\$\{|\$__|\{\{|%\(/u.test(value)));
}

function loginsIn(settings: Settings, where: string): Login[] {
  const byLowerName = new Map(
    [...settings].map(([name, value]) => [name.toLowerCase().replace(/_{1,2}file$/u, ''), value]),
  );
  return [...settings].flatMap(([name, value]): Login[] => {
    const foundIn = `${name} of ${where}`;
    if (ADDRESS.test(value)) return loginOfAddress(value, foundIn);
    const prefix = PASSWORD.exec(name)?.[1]?.toLowerCase();
    if (prefix === undefined || !OF_DATABASE.test(prefix) || value === '') return [];
    const beside = (...words: string[]): string | undefined =>
      words.map((word) => byLowerName.get(`${prefix}${word}`)).find(Boolean);
    const user = beside('user', 'username');
    const host = beside('host', 'hostname')?.replace(/:\d+$/u, '') ?? null;
    return user === undefined ? [] : [{ user, password: value, host, foundIn }];
  });
}

function loginOfAddress(address: string, foundIn: string): Login[] {
  const url = URL.parse(address.replace(ADDRESS, 'db://'));
  if (url === null) return [];
  const decode = (text: string): string => attempt(() => decodeURIComponent(text)) ?? text;
  const user = url.searchParams.get('user') ?? decode(url.username);
  const password = url.searchParams.get('password') ?? decode(url.password);
  return user === '' || password === '' ? [] : [{ user, password, host: url.hostname || null, foundIn }];
}
