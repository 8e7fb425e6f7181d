/** Names the secrets that were on a system's old host. It reads only what is stored in clear, so it never sees a value. */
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

export interface RestoredSystem {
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
const secret = (kind: SecretKind, owner: string, name: string, where: string): RestoredSecret => ({
  kind,
  name,
  where,
  key: JSON.stringify([owner, name]),
});

export function listRestoredSecrets(restored: RestoredSystem): RestoredSecret[] {
  const { snapshot, runbooks, accounts, system } = restored;
  const definition = runbooks[0]?.system?.definition;
  const known = new Set(snapshot?.database_servers.flatMap((server) => server.accounts));
  const logins = [...accounts, ...(snapshot === null ? listLogins(definition, restored.values) : [])];
  const all = [
    ...(snapshot === null ? [] : listInSnapshot(snapshot, definition, system)),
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
  system: string,
): RestoredSecret[] {
  const { master_key } = definition ?? {};
  const masterKey = master_key !== undefined && 'secret' in master_key ? master_key.secret : null;
  const { site, hasContainers } = modelOf({ runtime });
  // Systems on one host can share a file. The same variable or container name in two of them is a coincidence.
  const host = site === 'cluster' ? system : (siteOfHost(source?.address ?? '') ?? system);
  const serverOwner = hasContainers ? system : host;
  const ownerOf = (where: string): string => `${where.startsWith('/') ? host : system} ${where}`;
  const covered = new Set([
    ...certificates.flatMap(({ path, key_path }) => [path, key_path]),
    ...secrets.map(({ found_in }) => found_in),
  ]);
  const isKeyFile = (path: string): boolean => KEY_FILE.test(posix.basename(path)) && !PUBLIC_KEY.test(path);
  return [
    ...secrets.map(({ name, found_in }) =>
      name === masterKey
        ? secret('master-key', `master key of ${system}`, name, found_in)
        : secret('secret', ownerOf(found_in), name, found_in),
    ),
    ...certificates.map(({ path, key_path }) =>
      secret('certificate', host, path, key_path === null ? 'private key not found' : `private key in ${key_path}`),
    ),
    ...files
      .filter(({ kind, path }) => kind === 'file' && !covered.has(path) && isKeyFile(path))
      .map(({ path }) => secret('key-file', host, path, 'the snapshot')),
    ...database_servers.flatMap(({ id, accounts, placement }) => {
      const owner = placement === 'outside' ? '' : serverOwner;
      return accounts.map((name) =>
        secret('database-account', `${owner} database ${id}`, name, `database server ${id}`),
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
function listOfRunbooks({ runbooks, system }: RestoredSystem): RestoredSecret[] {
  return runbooks.flatMap(({ front, system: own }) => {
    const backups = Object.entries(own?.definition.backups ?? {});
    return Object.entries(front.secrets ?? {})
      .filter(([name]) => name !== SNAPSHOT_KEY)
      .map(([name, spec]) => {
        const opened = backups.filter(([, { key }]) => key === name).map(([id]) => id);
        const key = sharedSourceOf(spec) ?? JSON.stringify([`runbook of ${system}`, name]);
        return opened.length === 0
          ? { kind: 'secret' as const, name, where: `runbook ${front.id}`, key }
          : { kind: 'backup-key' as const, name, where: `backup ${opened.join(', ')}`, key };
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
      const name = siteOfBackup(filled) ?? STORAGE.exec(filled)?.slice(1).join('');
      return name === undefined ? [] : secret('backup-access', 'storage', name, `backup ${id}`);
    }),
  );
}
