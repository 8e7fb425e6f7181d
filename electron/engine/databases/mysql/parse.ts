/** Parses the output of `read.sh`. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { mysqlName } from '../../../contract/quoting.ts';
import { databaseItem, type DatabaseReading } from '../core/database-reading.ts';
import { StoredSetting } from './configure.ts';
import { isKeptCopy } from '../core/kept-copies.ts';

const SYSTEM_DATABASES = ['information_schema', 'mysql', 'performance_schema', 'sys'];
/** A new server creates these accounts itself, with passwords that its own scripts depend on. */
export const SYSTEM_ACCOUNT = /^(?:mariadb\.sys|mysql\.\w+|healthcheck|debian-sys-maint)@|^(?:root|mysql)@localhost$/u;
/** Other folders, such as #innodb_redo and lost+found, contain characters that a server would have encoded. */
const DATABASE_FOLDER = /^(?:\w|@[\da-f]{4})+$/u;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', 0: '\0' };
const NAME = '`((?:[^`]|``)+)`';
const OBJECT_GRANT = new RegExp(` ON (PROCEDURE |FUNCTION )?${NAME}\\.${NAME} TO `, 'u');

interface Account {
  name: string;
  create: string[];
  grants: string[];
}

/** Returns null if the output is not valid. */
export function parseMysql(id: string, output: string): DatabaseReading | null {
  const rows = output
    .split('\n')
    .map((line) => line.split('\t').map((cell) => cell.replace(/\\(.)/gu, (_, sign: string) => ESCAPES[sign] ?? sign)));
  const [, version, port = '', administrator = ''] = rows.find(([type]) => type === 'server') ?? [];
  if (version === undefined || !/^\d{1,5}$/u.test(port)) return null;
  const visible = rows.filter(([type]) => type === 'database').map(([, ...cells]) => cells);
  const hidden = rows
    .flatMap(([type, folder = '']) => (type === 'folder' && DATABASE_FOLDER.test(folder) ? nameOfFolder(folder) : []))
    .filter((name) => !visible.some(([other]) => other === name));
  const hasSettings = rows.some(([type]) => type === 'settings');
  const used = new Set(rows.filter(([type]) => type === 'used').map(([, name]) => name));
  const databases = [...visible, ...hidden.map((name) => [name])]
    .filter(([name = '']) => !SYSTEM_DATABASES.includes(name) && !isKeptCopy(name))
    .map(([name = '', encoding = '', collation = '']) => ({ name, owner: '', encoding, collation, extensions: [] }))
    .map((database) => (hasSettings ? { ...database, is_empty: !used.has(database.name) } : database))
    .sort((a, b) => compareCodeUnits(a.name, b.name));
  const all = accountsIn(rows);
  const own = all.filter(({ name }) => !SYSTEM_ACCOUNT.test(name));
  const listed = all.filter(({ name }) => name === 'root@localhost' || !SYSTEM_ACCOUNT.test(name));
  const statements = [...own.flatMap(({ create }) => create), ...new Set(own.flatMap(({ grants }) => grants))];
  return {
    server: {
      id,
      engine: /mariadb/iu.test(version) ? 'mariadb' : 'mysql',
      version: version.split('-')[0] ?? '',
      administrator,
      port: Number(port),
      available_extensions: [],
      databases,
      accounts: listed.map(({ name }) => name),
    },
    accounts: {
      sql: statements.map((statement) => `${statement};\n`).join(''),
      hashes: Object.fromEntries(listed.flatMap(hashOf)),
      settings: hasSettings ? settingsIn(rows) : undefined,
    },
    data: databases.map(({ name }) => databaseItem(id, name, null)),
  };
}

function settingsIn(rows: readonly string[][]): string {
  const settings = rows.flatMap(([source, name, value]) => StoredSetting.safeParse({ source, name, value }).data ?? []);
  return JSON.stringify(settings.toSorted((a, b) => compareCodeUnits(a.name, b.name)));
}

const nameOfFolder = (folder: string): string =>
  folder.replace(/@([\da-f]{4})/gu, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));

function accountsIn(rows: readonly string[][]): Account[] {
  const accounts: Account[] = [];
  for (const [first = '', user = '', host = ''] of rows) {
    const account = accounts.at(-1);
    if (first === 'account') accounts.push({ name: `${user}@${host}`, create: [], grants: [] });
    else if (first === 'role' && user !== 'PUBLIC')
      accounts.push({ name: user, create: [`CREATE ROLE IF NOT EXISTS ${mysqlName(user)}`], grants: [] });
    else if (first === 'role') accounts.push({ name: user, create: [], grants: [] });
    else if (first.startsWith('CREATE USER ')) {
      // MySQL names default roles here, before they can have been granted.
      const [roles = '', names] = / DEFAULT ROLE (.+)/su.exec(/^(.*) REQUIRE /su.exec(first)?.[1] ?? '') ?? [];
      const definition = first.replace(roles, '').slice('CREATE USER '.length);
      account?.create.push(`CREATE USER IF NOT EXISTS ${definition}`, `ALTER USER ${definition}`);
      const who = definition.split(' IDENTIFIED ')[0] ?? '';
      if (names !== undefined) account?.grants.push(`ALTER USER ${who} DEFAULT ROLE ${names}`);
    } else if (/^(?:GRANT (?!PROXY )|REVOKE |SET DEFAULT ROLE )/u.test(first))
      account?.grants.push(ifObjectExists(first));
  }
  return accounts.sort((a, b) => compareCodeUnits(a.name, b.name));
}

/** A grant on a table or routine fails until the restore has created it, so it takes effect in a later run. */
function ifObjectExists(grant: string): string {
  const [, routine, schema, object] = OBJECT_GRANT.exec(grant) ?? [];
  if (schema === undefined || object === undefined) return grant;
  const text = (value: string): string => `'${value.replace(/['\\]/gu, '$&$&')}'`;
  const named = (value: string): string => text(value.replaceAll('``', '`'));
  const kind = routine === undefined ? 'table' : 'routine';
  const found = `SELECT 1 FROM information_schema.${kind}s WHERE ${kind}_schema = ${named(schema)} AND ${kind}_name = ${named(object)}`;
  return `SET @statement = IF(EXISTS (${found}), ${text(grant)}, 'DO 0'); PREPARE statement FROM @statement; EXECUTE statement`;
}

function hashOf({ name, create: [statement = ''] }: Account): [string, string][] {
  const [, quoted, hex] = / (?:BY PASSWORD|USING|AS) (?:'([^']+)'|0x([\dA-F]+))/u.exec(statement) ?? [];
  const hash = quoted ?? (hex === undefined ? undefined : Buffer.from(hex, 'hex').toString('latin1'));
  return hash === undefined || hash === 'invalid' ? [] : [[name, hash]];
}
