/**
 * Builds the kit's backup history for Veza's database: a pgBackRest repository, and a base backup with archived WAL.
 * Both come from a real server that is then removed, and both extend past the last point at which the data was correct.
 */
import { createHash } from 'node:crypto';
import { cpSync, globSync, mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { giveToLab } from '../lab-account.ts';
import { ensurePackages } from '../packages.ts';
import {
  createServer,
  dropServer,
  labRun,
  makeFolders,
  PG_BIN,
  serverIn,
  sqlOn,
  startServer,
  type PostgresServer,
} from '../postgres-server.ts';
import { SCHEMA, USERS, type Veza } from './veza.ts';

/** Number of users added after the backups, who exist only in the archived WAL. */
const LATER = 250;
export const USERS_AT_MOMENT = USERS + LATER;
const PORT = 25_456;

export interface History {
  /** Last known good time, in PostgreSQL's timestamp format. */
  moment: string;
  /** Time shortly afterwards when most users were deleted (RFC 3339, UTC). */
  outageAt: string;
}

/** Takes about ten seconds. Also writes the application account's password to `pg-password` in the kit. */
export function makeHistory(veza: Veza, { isDamaged } = { isDamaged: true }): History {
  ensurePackages(['postgresql-15', 'pgbackrest']);
  const folder = join(veza.place.folder, 'past');
  const server = serverIn(folder, 'data', PORT);
  const kit = (name: string): string => join(veza.kit, name);
  for (const path of [folder, kit('pgbackrest'), kit('wal'), kit('base'), join(folder, 'log'), join(folder, 'lock')])
    mkdirSync(path, { recursive: true, mode: 0o700 });
  writeFileSync(kit('pgbackrest.conf'), configOf(folder, kit('pgbackrest'), server), { mode: 0o600 });
  writeFileSync(kit('pg-password'), `${veza.password}\n`, { mode: 0o600 });
  giveToLab(folder);
  giveToLab(veza.kit);
  makeFolders(server);
  const archive = `pgbackrest --config=${kit('pgbackrest.conf')} --stanza=veza archive-push %p && cp %p ${kit('wal')}/%f`;
  createServer(server, [
    'wal_level = replica',
    'archive_mode = on',
    'max_wal_senders = 3',
    `archive_command = '${archive}'`,
  ]);
  startServer(server);
  try {
    return live(veza, server, isDamaged);
  } finally {
    dropServer(server);
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Backdates the repository as if the cluster had been lost two hours ago. Returns that time (RFC 3339, UTC). */
export function ageRepository({ kit }: Veza): string {
  const seconds = 7200;
  const then = new Date(Date.now() - seconds * 1000);
  for (const path of globSync(join(kit, 'pgbackrest/archive/**'))) utimesSync(path, then, then);
  for (const path of globSync(join(kit, 'pgbackrest/backup/veza/backup.info*'))) {
    const text = readFileSync(path, 'utf8').replaceAll(/(?<="backup-timestamp-\w+":)\d+/gu, (at) =>
      String(Number(at) - seconds),
    );
    writeFileSync(path, text.replace(/(?<=backrest-checksum=")\w+/u, checksumOf(text)));
  }
  return then.toISOString();
}

/** Moves all WAL from the kit to an external store, and returns the parameters that point to the store. */
export function moveWalToStore({ kit, place }: Veza): Record<string, string> {
  const store = join(place.folder, 'store');
  for (const name of ['pgbackrest', 'wal'])
    cpSync(join(kit, name), join(store, name), { recursive: true, preserveTimestamps: true });
  for (const path of globSync(['pgbackrest/archive/veza/*/0*', 'wal/*'], { cwd: kit }))
    rmSync(join(kit, path), { recursive: true });
  giveToLab(store);
  return { repository_source: join(store, 'pgbackrest'), wal_source: join(store, 'wal') };
}

/** pgBackRest hashes an info file as JSON, excluding the last section, which holds the checksum. */
function checksumOf(info: string): string {
  const sections = info
    .trim()
    .split(/\n{2,}/u)
    .slice(0, -1)
    .map((section) => {
      const [name = '', ...lines] = section.split('\n');
      return `"${name.slice(1, -1)}":{${lines.map((line) => `"${line.replace('=', '":')}`).join(',')}}`;
    });
  return createHash('sha1')
    .update(`{${sections.join(',')}}`)
    .digest('hex');
}

function live(veza: Veza, server: PostgresServer, isDamaged: boolean): History {
  const pgbackrest = (...words: string[]): string =>
    labRun(['pgbackrest', `--config=${join(veza.kit, 'pgbackrest.conf')}`, '--stanza=veza', ...words], veza.kit);
  pgbackrest('stanza-create');
  sqlOn(server, `CREATE ROLE veza_user LOGIN PASSWORD '${veza.password}'`);
  sqlOn(server, 'CREATE DATABASE veza_db OWNER veza_user');
  sqlOn(server, `SET ROLE veza_user; ${SCHEMA}`, 'veza_db');
  pgbackrest('--type=full', 'backup');
  labRun(
    [
      `${PG_BIN}/pg_basebackup`,
      '-h',
      server.sockets,
      '-p',
      String(server.port),
      '-U',
      'postgres',
      '-D',
      join(veza.kit, 'base'),
      '--format=tar',
      '--gzip',
      '--wal-method=none',
      '--checkpoint=fast',
    ],
    veza.kit,
  );
  sqlOn(
    server,
    `SET ROLE veza_user; INSERT INTO users SELECT g, 'user' || g || '@veza.example', now() FROM generate_series(${USERS + 1}, ${USERS_AT_MOMENT}) g`,
    'veza_db',
  );
  const moment = lastLine(
    server,
    "SELECT pg_sleep_until(date_trunc('second', clock_timestamp()) + interval '1.05 s'); SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS') || '+00'",
  );
  const outageAt = lastLine(
    server,
    'SELECT pg_sleep(0.3); SELECT to_char(clock_timestamp() AT TIME ZONE \'UTC\', \'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"\')',
  );
  if (isDamaged)
    sqlOn(
      server,
      'DELETE FROM uploads; DELETE FROM messages; DELETE FROM members; DELETE FROM users WHERE id > 100; SELECT pg_switch_wal()',
      'veza_db',
    );
  pgbackrest('check');
  return { moment, outageAt };
}

function lastLine(server: PostgresServer, statements: string): string {
  return sqlOn(server, statements).split('\n').pop() ?? '';
}

function configOf(folder: string, repository: string, server: PostgresServer): string {
  return [
    '[global]',
    `repo1-path=${repository}`,
    'repo1-retention-full=2',
    `log-path=${folder}/log`,
    `lock-path=${folder}/lock`,
    'log-level-file=off',
    'log-level-console=warn',
    'start-fast=y',
    'compress-type=zst',
    '[veza]',
    `pg1-path=${server.data}`,
    `pg1-port=${server.port}`,
    `pg1-socket-path=${server.sockets}`,
    'pg1-user=postgres',
    '',
  ].join('\n');
}
