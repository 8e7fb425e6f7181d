/** A host with Debian's PostgreSQL, which accepts passwords from the lab's network. */
import { readFileSync } from 'node:fs';
import { type Bucket, BUCKET, BUCKET_KEYS } from './bucket.ts';
import type { HostLab } from './host-lab.ts';
import type { Host } from './host.ts';

export const PGBACKREST = { url: `s3://${BUCKET}/pgbackrest`, passphrase: 'made-up-repository-passphrase-4Tz' };
export const ARCHIVE_COMMAND = 'pgbackrest --stanza=main archive-push %p';

export interface DatabaseHost extends Host {
  /** Runs SQL as the superuser. */
  sql(text: string, database?: string): Promise<string>;
}

const START = `pg_conftool set listen_addresses '*'; pg_conftool set fsync off
echo 'host all all samenet scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf
pg_ctlcluster 15 main start </dev/null >/dev/null`;

export async function startDatabaseHost(lab: HostLab): Promise<DatabaseHost> {
  const host = await lab.startHost({ name: 'db', packages: ['postgresql', 'pgbackrest'] });
  await host.run(`install -d -o postgres /run/postgresql; ${START}`);
  return withSql(host);
}

export function withSql(host: Host): DatabaseHost {
  return {
    ...host,
    sql: (input, database = 'postgres') =>
      host.run(`runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 ${database}`, { input }),
  };
}

/** @param command such as `backup`, or `check`, which archives the current WAL segment */
export const pgbackrest = (host: Host, command: string): Promise<string> =>
  host.run(`runuser -u postgres -- pgbackrest --stanza=main ${command}`);

/** Archives WAL to an encrypted pgBackRest repository in the bucket. */
export async function archiveToBucket(lab: HostLab, host: DatabaseHost, bucket: Bucket): Promise<void> {
  const settings = `[global]
repo1-type=s3
repo1-path=/pgbackrest
repo1-s3-bucket=${BUCKET}
repo1-s3-endpoint=${bucket.endpoint}
repo1-s3-uri-style=path
repo1-s3-region=us-east-1
repo1-s3-key=${BUCKET_KEYS.AWS_ACCESS_KEY_ID}
repo1-s3-key-secret=${BUCKET_KEYS.AWS_SECRET_ACCESS_KEY}
repo1-storage-ca-file=/etc/example-ca.crt
repo1-cipher-type=aes-256-cbc
repo1-cipher-pass=${PGBACKREST.passphrase}
repo1-bundle=y
repo1-retention-full=9
compress-type=lz4
start-fast=y

[main]
pg1-path=/var/lib/postgresql/15/main
`;
  await host.write('/etc/example-ca.crt', readFileSync(lab.authority));
  await host.write('/etc/pgbackrest.conf', settings);
  await host.sql(`ALTER SYSTEM SET archive_mode = on;
    ALTER SYSTEM SET archive_command = '${ARCHIVE_COMMAND}'`);
  await host.run('pg_ctlcluster 15 main restart </dev/null >/dev/null');
  await pgbackrest(host, 'stanza-create');
}
