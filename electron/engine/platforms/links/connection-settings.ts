/** Finds the addresses in the settings of a workload. No side effects. */

import { ADDRESSING } from '../../../contract/databases.ts';
import { createNeed, type Need } from '../../../contract/links.ts';
import type { Workload } from '../../../contract/snapshot.ts';
import { engineOfFamily } from '../../databases/registry.ts';
import { parseDatabaseAddress } from '../../snapshots/checks/data/database-address.ts';
import { databaseNamedBy } from '../../snapshots/inventory/recognise.ts';
import { isInside } from '../../snapshots/sources/host-files.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import type { Address } from './server-map.ts';
import { withoutComments } from './file-settings.ts';

/** Its host may be any text, even part of a password, until it has been matched with a container or a listener. */
export interface Connection extends Address {
  /** The name of the variable, or the path of the file. */
  setting: string;
  /** The variable says that it is a database. */
  isDatabase: boolean;
  databases: string[];
}

type Variables = ReadonlyMap<string, string>;

const IN_URL = /\b[a-z][\w+]{1,20}:\/\/(?:[^\s/'"]{0,300}@)?([\w.-]{1,253})(?::(\d{1,5}))?[^\s'"]{0,300}/giu;
const WITH_PORT = /(?<![\w./-])([\w.-]{1,253}):(\d{2,5})(?![\w.@-])/gu;
const AFTER_KEY =
  /(?:host(?:name)?|server|addr(?:ess)?)['"]?[ \t]{0,40}(?:=>|[=:,])[ \t]{0,40}['"]?([\w.-]{1,253})(?=$|[\s'",;])/gimu;
const DATABASE_NAME = /^[\w$-]{1,64}$/u;
const LARGEST_FILE = 256 * 1024;
const MAX_PER_TEXT = 200;
/** Their addresses are upstreams or clients. */
const OF_SERVER = /^\/etc\/(?:nginx|caddy|apache2|httpd|haproxy|postgresql|mysql|redis)\//u;

const toPort = (text: string | undefined): number | null =>
  /^\d{1,5}$/u.test(text ?? '') && Number(text) < 65_536 ? Number(text) : null;

function addressesIn(text: string, setting: string): Connection[] {
  const matches = [IN_URL, WITH_PORT, AFTER_KEY].flatMap((pattern) =>
    [...text.matchAll(pattern)].slice(0, MAX_PER_TEXT),
  );
  return matches.map(([whole, host = '', port]) => {
    const databases = [parseDatabaseAddress(whole)?.database ?? ''].filter((name) => DATABASE_NAME.test(name));
    return { host: host.toLowerCase(), port: toPort(port), setting, isDatabase: false, databases };
  });
}

/** Returns the variable next to one such as DB_HOST. */
function findSibling(variables: Variables, name: string, ending: RegExp): string | undefined {
  const prefix = name.replace(/host(?:name)?$/iu, '');
  return [...variables].find(([other]) => other.startsWith(prefix) && ending.test(other.slice(prefix.length)))?.[1];
}

function databaseOf(variables: Variables, name: string): Connection | null {
  const value = variables.get(name) ?? '';
  const named = databaseNamedBy(name, value);
  if (named === null) return null;
  const address = parseDatabaseAddress(value);
  const stated = /^:(\d+)/u.exec(value.slice(value.lastIndexOf(`${named.host}:`) + named.host.length))?.[1];
  const engine = engineOfFamily(named.family);
  const usual = engine === undefined ? null : (ADDRESSING[engine.id].port ?? null);
  const port = address === null ? toPort(stated ?? findSibling(variables, name, /^port$/iu)) : address.port;
  const database = address?.database ?? findSibling(variables, name, /^(?:name|(?:db|database)(?:_?name)?)$/iu) ?? '';
  // An "@" in a password parameter would make the rest of that password look like the host.
  const host = address?.host ?? (/\?.*@/u.test(value) ? '' : named.host);
  return {
    host: /^[a-z\d][\w.-]{0,252}$/iu.test(host) ? host.toLowerCase() : '',
    port: port ?? usual,
    setting: name,
    isDatabase: true,
    databases: DATABASE_NAME.test(database) ? [database] : [],
  };
}

/** Describes the database that a variable names, before anything is known about the rest of the server. */
export function outsideDatabase(variables: Variables, name: string): Need {
  const { host = '', port = null, databases = [] } = databaseOf(variables, name) ?? {};
  const at = { host, port, addresses: [] };
  return createNeed({ kind: 'database', name: host || name, at, found_by: 'setting', settings: [name], databases });
}

/** @param isContainer It only sees the files that it mounts. */
export function listSeenFiles({ files }: Reading, workload: Workload, isContainer: boolean) {
  // A Compose file is not a service's config, even if the service mounts the project's folder.
  const isSeen = (path: string): boolean =>
    isContainer
      ? workload.mounts.some(({ kind, source }) => kind === 'bind' && source !== '/' && isInside(path, source)) &&
        !/compose[^/]*\.ya?ml$/u.test(path)
      : !OF_SERVER.test(path);
  return files
    .filter(({ kind, path, content }) => kind === 'file' && content.length <= LARGEST_FILE && isSeen(path))
    .filter(({ path }) => !/[.-](?:example|sample|dist|md)\b[^/]*$/u.test(path))
    .map(({ path, content }) => ({ path, text: withoutComments(Buffer.from(content).toString()) }));
}

export function listConnections(reading: Reading, workload: Workload, isContainer: boolean): Connection[] {
  const { command = [], environment = {} } = reading.values.workloads[workload.name] ?? {};
  const variables = new Map(Object.entries(environment));
  const inVariables = [...variables].flatMap(([name, value]) => {
    const database = databaseOf(variables, name);
    if (database !== null) return database;
    const port = toPort(findSibling(variables, name, /^port$/iu));
    return addressesIn(`${name}=${value}`, name).map((found) => ({ ...found, port: found.port ?? port }));
  });
  const inFiles = listSeenFiles(reading, workload, isContainer).flatMap(({ path, text }) => addressesIn(text, path));
  return [...inVariables, ...addressesIn(command.join(' '), `the command of ${workload.name}`), ...inFiles];
}
