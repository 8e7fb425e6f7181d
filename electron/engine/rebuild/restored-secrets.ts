/** Names the secrets that were on a system's old host. It never sees a value. */
import { posix } from 'node:path';
import type { SecretSpec } from '../../contract/front-matter.ts';
import type { Runbook } from '../../contract/runbook.ts';
import type { SecretKind } from '../../contract/secret-rotation.ts';
import { type Snapshot, SNAPSHOT_KEY } from '../../contract/snapshot.ts';
import type { SystemFile } from '../../contract/system.ts';
import { toCanonicalJson } from '../base/files/canonical-json.ts';
import type { RestoredSecret } from '../audit-log/action-items/listed-secrets.ts';
import { siteOfBackup, siteOfHost } from '../runbooks/system-file/site-of.ts';
import { fillValues } from '../runbooks/system-file/health-check-address.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';
import { databaseOf } from '../databases/registry.ts';
import { parseRepositoryAddress } from '../../contract/repository-address.ts';

export type Examined = Pick<RestoredSecret, 'value_id' | 'is_reference'> & { where?: string };

/** What only the decrypted snapshot and the new host can tell. Keyed by name, path or SERVER/ACCOUNT. */
export type Examination = Record<'secrets' | 'keyFiles' | 'accounts' | 'ofRun', ReadonlyMap<string, Examined>>;

export interface RestoredSystem {
  examination?: Examination | undefined;
  /** The runbook of the run, and those that it calls. */
  runbooks: readonly Runbook[];
  values: Readonly<Record<string, string>>;
  snapshot: Snapshot | null;
  /** The database accounts that a restore has created. */
  accounts: readonly string[];
  system: string;
}

const KEY_FILE =
  /^(?:id_(?:rsa|dsa|ecdsa|ed25519)(?:_sk)?|ssh_host_\w+_key|\.(?:pgpass|my\.cnf|netrc)|\.?htpasswd|rclone\.conf|credentials(?:\.json)?)$|\.(?:key|p8|p12|pfx|jks|keystore|keytab|ppk)$|(?:key|private)[^/]*\.pem$/iu;
const PUBLIC_KEY = /pub(?:lic)?[._-]?(?:key)?\.(?:pem|key)$/iu;
/** Matches the scheme, and the host or bucket. It skips a login before them, and rclone's options after a comma. */
const STORAGE = /^(?:(?:rest|s3):(?=https?:))?([a-z][a-z\d+]+:(?:\/\/)?)(?:.*@)?([^/?#,]+)/iu;

/** @param owner Whatever makes this name refer to one secret: a system, or a place that several systems share. */
const secret = (kind: SecretKind, owner: string, name: string, where: string, examined?: Examined): RestoredSecret => ({
  kind,
  name,
  where,
  key: JSON.stringify([owner, name]),
  ...examined,
});

export function listRestoredSecrets(restored: RestoredSystem): RestoredSecret[] {
  const { snapshot, runbooks, accounts, system } = restored;
  const definition = runbooks[0]?.system?.definition;
  const known = new Set(snapshot?.database_servers.flatMap((server) => server.accounts));
  const logins = [...accounts, ...(snapshot === null ? listLogins(definition, restored.values) : [])];
  const all = [
    ...(snapshot === null ? [] : listInSnapshot(snapshot, definition, restored)),
    ...logins
      .filter((name) => !known.has(name))
      .map((name) => secret('database-account', `account of ${system}`, name, 'the restored database')),
    ...listOfRunbooks(restored),
    ...runbooks.flatMap((runbook) => listStorageAccess(runbook.system?.definition, restored.values)),
  ];
  return [...Map.groupBy(all, ({ key }) => key).values()].flatMap((same) => same.slice(0, 1));
}

function listInSnapshot(
  { secrets, certificates, files, database_servers, runtime, host: source }: Snapshot,
  definition: SystemFile | undefined,
  { system, examination }: RestoredSystem,
): RestoredSecret[] {
  const { master_key } = definition ?? {};
  const masterKey = master_key !== undefined && 'secret' in master_key ? master_key.secret : null;
  const { site, hasContainers } = modelOf({ runtime });
  // Systems on one host can share a file. The same variable or container name in two of them is a coincidence.
  const host = site === 'cluster' ? system : (siteOfHost(source?.address ?? '') ?? system);
  const serverOwner = hasContainers ? system : host;
  const ownerOf = (where: string): string => `${where.startsWith('/') ? host : system} ${where}`;
  const { keyFiles = new Map<string, Examined>() } = examination ?? {};
  const covered = new Set([
    ...certificates.flatMap(({ path, key_path }) => [path, key_path]),
    ...secrets.map(({ found_in }) => found_in),
  ]);
  const isKeyFile = (path: string): boolean => KEY_FILE.test(posix.basename(path)) && !PUBLIC_KEY.test(path);
  const named = files.flatMap(({ kind, path }) => (kind === 'file' && isKeyFile(path) ? path : []));
  return [
    ...secrets.map(({ name, found_in }) =>
      name === masterKey
        ? secret('master-key', `master key of ${system}`, name, found_in, examination?.secrets.get(name))
        : secret('secret', ownerOf(found_in), name, found_in, examination?.secrets.get(name)),
    ),
    ...certificates.map(({ path, key_path }) =>
      secret(
        'certificate',
        host,
        path,
        key_path === null ? 'private key not found' : `private key in ${key_path}`,
        keyFiles.get(key_path ?? ''),
      ),
    ),
    ...[...named, ...keyFiles.keys()]
      .filter((path) => !covered.has(path))
      .map((path) => {
        const where = files.some((file) => file.path === path) ? 'the snapshot' : 'the restored data';
        return secret('key-file', host, path, where, keyFiles.get(path));
      }),
    ...database_servers.flatMap(({ id, accounts, placement }) => {
      const owner = placement === 'outside' ? '' : serverOwner;
      return accounts.map((name) =>
        secret(
          'database-account',
          `${owner} database ${id}`,
          name,
          `database server ${id}`,
          examination?.accounts.get(`${id}/${name}`),
        ),
      );
    }),
  ];
}

function listLogins(definition: SystemFile | undefined, values: RestoredSystem['values']): string[] {
  return Object.values(definition?.places ?? {})
    .flatMap((place) => {
      const database = databaseOf(place);
      return database === undefined || database.by === 'path' ? [] : [database.target.owner, database.target.user];
    })
    .map((name) => fillValues(name ?? '', values))
    .filter((name) => name !== '' && !name.includes('{{'));
}

/** The key of the snapshots never leaves this laptop, so the old host did not have it. */
function listOfRunbooks({ runbooks, system, examination }: RestoredSystem): RestoredSecret[] {
  return runbooks.flatMap(({ front, system: own }) => {
    const backups = Object.entries(own?.definition.backups ?? {});
    return Object.entries(front.secrets ?? {})
      .filter(([name]) => name !== SNAPSHOT_KEY)
      .map(([name, spec]) => {
        const opened = backups.filter(([, { key }]) => key === name).map(([id]) => id);
        const key = sharedSourceOf(spec) ?? JSON.stringify([`runbook of ${system}`, name]);
        const known = { name, key, ...examination?.ofRun.get(name) };
        return opened.length === 0
          ? { kind: 'secret' as const, where: `runbook ${front.id}`, ...known }
          : { kind: 'backup-key' as const, where: `backup ${opened.join(', ')}`, ...known };
      });
  });
}

/** Two secrets are the same if they are read from the same place. A relative path depends on its runbook. */
function sharedSourceOf({ sources }: SecretSpec): string | undefined {
  const source = sources.find((one) => one !== 'prompt' && (!('file' in one) || /^[/~]/u.test(one.file)));
  return source === undefined ? undefined : toCanonicalJson(source);
}

/** The old host wrote the backups, so it had credentials for every remote storage. */
function listStorageAccess(definition: SystemFile | undefined, values: RestoredSystem['values']): RestoredSecret[] {
  return Object.entries(definition?.backups ?? {}).flatMap(([id, { at, or_at, wal }]) =>
    [at, wal, typeof or_at === 'object' ? or_at.at : or_at].flatMap((address = '') => {
      const filled = fillValues(address, values);
      const name = siteOfBackup(filled) ?? STORAGE.exec(withoutRestPath(filled))?.slice(1).join('');
      return name === undefined ? [] : secret('backup-access', 'storage', name, `backup ${id}`);
    }),
  );
}

/** An "@" in that path does not end a login. */
function withoutRestPath(at: string): string {
  const address = parseRepositoryAddress(at);
  return address?.backend === 'rest' ? at.slice(0, at.length - address.path.length) : at;
}
