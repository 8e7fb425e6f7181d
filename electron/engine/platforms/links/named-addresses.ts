/** Finds the hosts and buckets that a group of settings names, and tells stores from other services. No side effects. */

import { isIP } from 'node:net';
import { createNeed, formatHostPort, type HostNeed } from '../../../contract/links.ts';
import { hasPlaceholder } from './file-settings.ts';
import type { Address } from './server-map.ts';
import { isSecretVariable } from '../../../contract/secret-names.ts';

export type Settings = ReadonlyMap<string, string>;

interface Setting {
  name: string;
  /** The words of its name, in lower case and joined by underscores. */
  key: string;
  value: string;
}

interface Endpoint extends Address {
  /** Empty if the setting is not a URL. */
  scheme: string;
}

const anyWord = (words: string): RegExp => new RegExp(`(?:^|_)(?:${words.replaceAll(' ', '|')})(?:_|$)`, 'u');

/** Each product's words in a scheme or a setting's name, then the ports that identify it. */
const PRODUCTS = Object.entries({
  'postgres(?:ql)? postgis pg(?:sql|host)?': [5432, 6432],
  'mysql2? mariadb': [3306],
  'mongo(?:db)?': [27_017],
  'rediss? valkeys? keydb': [6379, 6380, 26_379],
  'elastic(?:search)? opensearch es(?=_(?:hosts?|url)$)': [9200],
  'couch(?:db)?': [5984],
  couchbase: [11_210],
  'mssql sqlserver': [1433],
  oracle: [1521],
  'cassandra scylla': [9042],
  'cockroach(?:db)?': [26_257],
  'influx(?:db)?': [8086],
  'neo4j bolt': [7687],
  etcd: [2379],
  solr: [8983],
  'meili(?:search)?': [7700],
  typesense: [8108],
  qdrant: [6333],
  'clickhouse weaviate milvus rethinkdb arangodb dynamodb jdbc db(?:host|server)? databases? datasource': [],
}).map(([words, ports]) => ({ words: anyWord(words), ports }));
const SHARE = anyWord('nfs smb cifs webdavs? davs? sftp ftps?');
const SHARE_PORTS = [445, 2049];
const OBJECT_STORE = anyWord('s3 minio r2 b2 spaces object_?stor(?:e|age)');
const SCHEME_PORTS = new Map(
  Object.entries({ http: 80, https: 443, ftp: 21, sftp: 22, smb: 445, nfs: 2049, ldap: 389, ldaps: 636 }),
);

/** The system's data is not kept there. */
export const OF_BACKUPS = anyWord('(?:db|pg)?backups? dumps? restic borg(?:matic)? wal_?[ge] pgbackrest litestream');
const WITHOUT_DATA = anyWord('apm metrics logs? logging tracing geoip download docs test');
const ADDRESS_KEY = /(?:hosts?|host_?name|servers?|addr|address(?:es)?|endpoints?|ur[li]s?|dsn|nodes|brokers|_ip)$/u;
const NOT_CONTACTED = anyWord('listen bind allow(?:ed)? trusted cors origins? no_proxy advertised?');
const BUCKET_KEY =
  /bucket(?:_?name)?$|(?:^|_)(?:s3|minio|gcs)_bucket_(?:media|uploads?|files|assets)$|azure_\w*container(?:_name)?$/u;
const BUCKET_NAME = /^[a-z\d][\w.-]{1,62}(?=\/|$)/iu;
const STORAGE_CHOICE =
  /(?:storage|filesystem|uploads?|media)(?:_(?:type|disk|driver|provider|backend|service|mode))?$/u;
/** A call or a lookup, such as env('DB_HOST'), names a variable. Only a URL in its arguments is an address. */
const EXPRESSION = /^(?![^]*:\/\/)(?:[$\w.:\\]+ ?[([]|process\.env\.)/u;
const MAX_VALUE = 4_096;
const MAX_FOUND = 200;

export const toKey = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z][a-z])/gu, '$1_$2')
    .toLowerCase()
    .replace(/[^a-z\d]+/gu, '_');

/** A host such as "redis" is what an image or a sample file comes with. */
export const isDefaultHost = (host: string): boolean =>
  /^[a-z]+$|^s3$/u.test(host) && (OBJECT_STORE.test(host) || PRODUCTS.some(({ words }) => words.test(host)));

export function kindOfPort(port: number | null): HostNeed['kind'] {
  if (SHARE_PORTS.includes(port ?? 0)) return 'share';
  return PRODUCTS.some(({ ports }) => ports.some((usual) => usual === port)) ? 'store' : 'service';
}

export function needOfHost(kind: HostNeed['kind'], { host, port }: Address, settings: string[]): HostNeed {
  const at = { host, port, addresses: isIP(host) === 0 ? [] : [host] };
  const found_by = settings.length === 0 ? 'connection' : 'setting';
  return { ...createNeed({ kind, name: formatHostPort(at), at, found_by, settings }), at };
}

function parseHosts(list: string, scheme: string): Endpoint[] {
  return list.split(/[\s,"']+/u).flatMap((entry) => {
    const [, name, ip = '', port] =
      /^(?:([a-z\d][\w.-]{0,252})|\[([\da-f:]{2,45})\])(?::(\d{1,5}))?$/iu.exec(entry) ?? [];
    const host = (name ?? ip).toLowerCase();
    const isHost = isIP(host) !== 0 || !/^(?:[\d.]*|true|false|yes|no|on|off|null|none|auto)$/u.test(host);
    return isHost && Number(port ?? 0) < 65_536 ? { scheme, host, port: Number(port) || null } : [];
  });
}

/** A password may contain any character, so everything up to the last "@" is dropped. */
function parseUrl(scheme: string, rest: string): Endpoint[] {
  const [address = '', ...parameters] = rest.split(/[?;&][\w.-]{1,40}=/u);
  const withoutLogin = /^[^:@]*\//u.test(address) ? address : address.slice(address.lastIndexOf('@') + 1);
  const [hosts = ''] = withoutLogin.split(/[/?#;\s"'<)]/u);
  const mayBePassword = parameters.some((text) => text.includes('@')) && !/[./]/u.test(withoutLogin);
  return mayBePassword || /^(?:file|unix|sqlite)/u.test(scheme) ? [] : parseHosts(hosts, scheme);
}

function endpointsIn({ name, key, value }: Setting): Endpoint[] {
  const isAddress = ADDRESS_KEY.test(key);
  if (NOT_CONTACTED.test(key) || (!isAddress && isSecretVariable(name))) return [];
  const urls = [...value.matchAll(/\b([a-z][\w+]{1,30}):\/\//giu)];
  if (urls.length > 0)
    return urls.flatMap(({ 0: start, 1: scheme = '', index }, position) =>
      parseUrl(toKey(scheme), value.slice(index + start.length, urls[position + 1]?.index)),
    );
  // These are the connection strings of libpq, PDO, ADO.NET and Go.
  const inString = /(?:(?:^|[\s;:])(?:host|server|data source)=(?:tcp:)?|@tcp\()([\w.:-]+)/iu.exec(value)?.[1];
  if (inString !== undefined) {
    const port = /[\s;]port=(\d+)/iu.exec(value)?.[1];
    const scheme = /dbname=|database=|catalog=|@tcp\(/iu.test(value) ? 'db' : '';
    return parseHosts(port === undefined ? inString : `${inString}:${port}`, scheme);
  }
  if (!isAddress && !/^[\w-]+\.[\w.-]+:\d{2,5}$/u.test(value)) return [];
  return /[@=]/u.test(value) || hasPlaceholder(value) ? [] : parseHosts(value, '');
}

/** Returns the prefixes of the features that are turned off, such as "s3_" for S3_ENABLED=false. */
function listDisabled(all: readonly Setting[]): string[] {
  return all.flatMap(({ key, value }) => {
    const without = (flag: RegExp): string[] => (flag.test(`${key}_`) ? [`${key}_`.replace(flag, '')] : []);
    if (/^(?:false|no|off|0)$/iu.test(value)) return without(/(?<=^|_)(?:enabled?|use)_/u);
    if (/^(?:true|yes|on|1)$/iu.test(value)) return without(/(?<=^|_)disabled?_/u);
    return /^sqlite/iu.test(value)
      ? without(/(?<=(?:db|database)_?)(?:db_)?(?:type|connection|driver|adapter)_$/u)
      : [];
  });
}

/** Returns null if no setting says whether files are kept in a bucket. */
function usesBuckets(all: readonly Setting[]): boolean | null {
  const choices = all.filter(({ key }) => STORAGE_CHOICE.test(key) && !/session|cache|te?mp|log|backup/u.test(key));
  const flags = all.filter(({ key }) => /(?:(?:use|enable)_s3|s3_enabled?)$/u.test(key) && !OF_BACKUPS.test(key));
  const values = [...choices, ...flags].map(({ value }) => value);
  if (values.some((value) => /s3|minio|amazon|aws|gcs|google|azure|^(?:true|yes|on|1)$/iu.test(value))) return true;
  return flags.length > 0 || values.some((value) => /^(?:local|public|file(?:system)?|disk|fs)$/iu.test(value))
    ? false
    : null;
}

/** Returns the settings that may belong to a bucket's, those with the most similar name first. */
function listRelated(all: readonly Setting[], { key }: Setting, ending: RegExp): Setting[] {
  const words = key.split('_');
  const shared = (other: Setting): number => other.key.split('_').findIndex((word, index) => word !== words[index]);
  const prefix = key.replace(BUCKET_KEY, '');
  const isSibling = (other: Setting): boolean => prefix !== '' && other.key.replace(ending, '') === prefix;
  return all
    .filter((other) => ending.test(other.key) && OF_BACKUPS.test(other.key) === OF_BACKUPS.test(key))
    .filter(
      (other) => isSibling(other) || OBJECT_STORE.test(other.key) || /^aws_(?:endpoint|\w*region)/u.test(other.key),
    )
    .filter((other) => !/alias|cdn|public|custom|^aws_url$/u.test(other.key))
    .toSorted((a, b) => shared(b) - shared(a));
}

function portBeside(all: readonly Setting[], { key }: Setting): number | null {
  const wanted = `${key.replace(ADDRESS_KEY, '')}port`;
  const port = Number(all.find((other) => other.key === wanted)?.value);
  return Number.isInteger(port) && port > 0 && port < 65_536 ? port : null;
}

function bucketNamedBy(setting: Setting): string | undefined {
  const { key, value } = setting;
  const inUrl = endpointsIn(setting).map(({ scheme, host }) =>
    /^(?:s3a?|gs)$/u.test(scheme) ? host : /^(.+)\.s3[\w.-]*\.amazonaws\.com$/u.exec(host)?.[1],
  );
  // InfluxDB, Couchbase and rate limiters have buckets too.
  const isName =
    BUCKET_KEY.test(key) && !/influx|couchbase|bitbucket/u.test(key) && !/^(?:\d+|true|false|null|none)$/iu.test(value);
  return inUrl[0] ?? (isName ? BUCKET_NAME.exec(value)?.[0] : undefined);
}

function describeBucket(all: readonly Setting[], setting: Setting, name: string): HostNeed {
  const about = (address: Address): HostNeed => ({ ...needOfHost('bucket', address, [setting.name]), name });
  if (setting.key.includes('azure')) return about({ host: '', port: null });
  const region = listRelated(all, setting, /region(?:_name)?$/u).find(({ value }) =>
    /^[\w-]{2,40}$/u.test(value),
  )?.value;
  const [endpoint] = [/endpoint(?:_url)?$/u, /(?:host(?:_?name)?|server|url)$/u]
    .flatMap((ending) => listRelated(all, setting, ending))
    .filter((other) => bucketNamedBy(other) === undefined)
    .flatMap((other) => endpointsIn(other).map((one) => ({ ...one, port: one.port ?? portBeside(all, other) })));
  const isGoogle = anyWord('gcs gs google').test(setting.key) || setting.value.startsWith('gs:');
  const usual = isGoogle ? 'storage.googleapis.com' : `s3.${region ?? 'us-east-1'}.amazonaws.com`;
  const { scheme = '', host = usual, port = null } = endpoint ?? {};
  const isPlain = listRelated(all, setting, /(?:use_ssl|secure|protocol)$/u).some(
    ({ key, value }) => !key.endsWith('insecure') && /^(?:false|http)$/iu.test(value),
  );
  const protocol = scheme === 'http' || (scheme === '' && isPlain) ? 'http' : 'https';
  const s3 = { endpoint: `${protocol}://${formatHostPort({ host, port })}`, region };
  return { ...about({ host, port: port ?? SCHEME_PORTS.get(protocol) ?? null }), s3 };
}

function describeHost(all: readonly Setting[], setting: Setting, { scheme, host, port: stated }: Endpoint): HostNeed {
  const { name, key } = setting;
  const signs = /^(?:https?|tcp|tls|)$/u.test(scheme) ? key : scheme;
  const product = PRODUCTS.find(({ words }) => words.test(signs));
  // The host of an SRV record does not accept connections itself.
  const usual = scheme.endsWith('_srv') ? undefined : (SCHEME_PORTS.get(scheme) ?? product?.ports[0]);
  const port = stated ?? portBeside(all, setting) ?? usual ?? null;
  const isStore = product !== undefined || (OBJECT_STORE.test(key) && key.includes('endpoint'));
  const kind = isStore ? 'store' : SHARE.test(signs) ? 'share' : kindOfPort(port);
  return needOfHost(kind, { host, port }, [name]);
}

/**
 * Only host names, ports and bucket names are taken from the values, so the result has no credentials.
 * @param ofBackupJobs The variables of the system's backup jobs. A shared env file gives them to every service.
 */
export function listNamedAddresses(settings: Settings, ofBackupJobs: Settings = new Map()): HostNeed[] {
  const all = [...settings]
    .filter(([name, value]) => name.length <= 200 && value !== '' && value.length <= MAX_VALUE)
    .filter(([, value]) => !EXPRESSION.test(value))
    .map(([name, value]) => ({ name, key: toKey(name), value: value.trim() }));
  const disabled = listDisabled(all).filter(Boolean);
  const isChosen = usesBuckets(all);
  const naming = all
    .filter((one) => endpointsIn(one).length > 0 || bucketNamedBy(one) !== undefined)
    .slice(0, MAX_FOUND);
  const hasBucket = naming.some((one) => bucketNamedBy(one) !== undefined);
  return naming.flatMap((setting) => {
    const { name, key, value } = setting;
    if (disabled.some((prefix) => key.startsWith(prefix))) return [];
    const bucket = bucketNamedBy(setting);
    const isOfObjects = bucket !== undefined || OBJECT_STORE.test(key);
    if (isOfObjects && bucket === undefined && hasBucket) return [];
    const needs =
      bucket === undefined
        ? endpointsIn(setting).map((one) => describeHost(all, setting, one))
        : [describeBucket(all, setting, bucket)];
    const isUnused = isOfObjects && !(isChosen ?? ofBackupJobs.get(name) !== value);
    const hasData = !isUnused && !OF_BACKUPS.test(key) && !WITHOUT_DATA.test(key);
    return hasData ? needs : needs.map(({ at }) => needOfHost('service', at, [name]));
  });
}
