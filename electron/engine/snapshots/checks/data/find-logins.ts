/** Finds the database logins in the configuration of a snapshot. */
import type { Workload } from '../../../../contract/snapshot.ts';
import { parseSettings } from '../../../base/files/read-settings.ts';
import type { ConfigFile, OpenedSnapshot } from '../../store/source.ts';
import { type DatabaseAddress, parseDatabaseAddress } from './database-address.ts';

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
const LARGEST_FILE_BYTES = 256 * 1024;

/** A database container's own variables are left out, because they only apply to an empty data folder. */
export function findLogins(workloads: readonly Workload[], opened: OpenedSnapshot): Login[] {
  const small = opened.files.filter(({ kind, content }) => kind === 'file' && content.length <= LARGEST_FILE_BYTES);
  const clients = workloads.filter(({ role }) => role !== 'database');
  return [
    ...clients.flatMap((workload) => loginsOfWorkload(workload, opened)),
    ...small.flatMap((file) => loginsOfFile(file, clients, opened)),
  ];
}

export function loginsOfWorkload(workload: Workload, opened: OpenedSnapshot): Login[] {
  return loginsIn(variablesOf(workload, opened), workload.name);
}

function variablesOf(workload: Workload, { files, values }: OpenedSnapshot): Settings {
  const variables = Object.entries(values.workloads[workload.name]?.environment ?? {}).map(
    ([name, value]) => [name, /_file$/iu.test(name) ? readMounted(workload, value, files) : value] as const,
  );
  return new Map(variables);
}

/** A variable such as GITEA__database__PASSWD overrides its setting, but only for the workload that has it. */
function loginsOfFile(file: ConfigFile, clients: readonly Workload[], opened: OpenedSnapshot): Login[] {
  const settings = settingsIn(file);
  if (settings.size === 0) return [];
  const applications = clients.filter(({ role }) => role === 'application');
  const mounting = applications.filter(({ mounts }) =>
    mounts.some(({ source }) => `${file.path}/`.startsWith(`${source}/`)),
  );
  const readers = mounting.length > 0 ? mounting : applications;
  if (readers.length === 0) return loginsIn(settings, file.path);
  const plain = (name: string): string =>
    `_${name
      .toLowerCase()
      .replace(/[._]+/gu, '_')
      .replace(/_file$/u, '')}`;
  return readers.flatMap((reader) => {
    const variables = [...variablesOf(reader, opened)];
    // The constants in wp-config.php have no section, and ignore the environment.
    const overrideOf = (name: string) =>
      variables.find(
        ([variable, value]) => name.includes('.') && value !== '' && plain(variable).endsWith(plain(name)),
      );
    const effective = new Map([...settings].map(([name, value]) => [name, overrideOf(name)?.[1] ?? value]));
    return loginsIn(effective, file.path, (name) => {
      const [variable] = overrideOf(name) ?? [];
      return variable === undefined ? undefined : `${variable} of ${reader.name}`;
    });
  });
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

function loginsIn(settings: Settings, where: string, originOf?: (name: string) => string | undefined): Login[] {
  const byLowerName = new Map(
    [...settings].map(([name, value]) => [name.toLowerCase().replace(/_{1,2}file$/u, ''), value]),
  );
  return [...settings].flatMap(([name, value]): Login[] => {
    const foundIn = originOf?.(name) ?? `${name} of ${where}`;
    const address = parseDatabaseAddress(value.trim());
    if (address !== null) return loginOfAddress(address, foundIn);
    const prefix = PASSWORD.exec(name)?.[1]?.toLowerCase();
    if (prefix === undefined || !OF_DATABASE.test(prefix) || value === '') return [];
    const beside = (...words: string[]): string | undefined =>
      words.map((word) => byLowerName.get(`${prefix}${word}`)).find(Boolean);
    const user = beside('user', 'username');
    const host = beside('host', 'hostname')?.replace(/:\d+$/u, '') ?? null;
    return user === undefined ? [] : [{ user, password: value, host, foundIn }];
  });
}

function loginOfAddress({ user, password, host }: DatabaseAddress, foundIn: string): Login[] {
  return user === '' || password === '' ? [] : [{ user, password, host, foundIn }];
}
