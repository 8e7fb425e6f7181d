/**
 * Builds Kravn's kit: a backup for each database engine made with its native tool, the key, and the chart
 * with its values.
 */
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { labEnv } from '../daemon.ts';
import { giveToLab } from '../lab-account.ts';
import { mariadb, mariadbDump, mariadbPassword, MARIADB_PORT, MARIADB_USER } from '../units/mariadb.ts';
import { labPostgres } from '../units/postgres.ts';
import type { LabPlace } from '../unit.ts';
import { writePhoto } from '../write-photo.ts';
import { kravnSql, type Dialect } from './kravn-data.ts';

export const VERSION = '0.1.91';
export const SOURCE = 'kravn_source';

export interface KravnKit {
  kit: string;
  backup: string;
  secret: string;
  photo: string;
  chart: string;
}

/** Builds the kit for one database engine. The latest row is slightly older than the dump, as after an idle hour. */
export function makeKravnKit(place: LabPlace, folder: string, engine: Dialect, newest: Date): KravnKit {
  const kit = join(folder, 'kit');
  const backups = join(kit, 'backup', engine);
  mkdirSync(backups, { recursive: true, mode: 0o700 });
  giveToLab(kit);
  const secret = randomBytes(24).toString('base64url');
  const backup = backUp(place, engine, backups, kravnSql(engine, secret, newest));
  const texts = {
    'kravn-secret': secret,
    'pg-password': randomBytes(9).toString('base64url'),
    'mysql-password': engine === 'mysql' ? mariadbPassword(place) : randomBytes(9).toString('base64url'),
    'database-url': `mysql://${MARIADB_USER}:${randomBytes(9).toString('hex')}@127.0.0.1:${MARIADB_PORT}/kravn_rehearsal`,
  };
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(kit, name), `${text}\n`, { mode: 0o600 });
  copyFileSync(join(import.meta.dirname, 'values.yaml'), join(kit, 'values.yaml'));
  writeSums(join(kit, 'SHA256SUMS'), [join(kit, 'values.yaml')]);
  const photo = join(kit, 'logged-in.png');
  writePhoto(photo);
  const chart = packChart(join(kit, 'chart'));
  giveToLab(folder);
  return { kit, backup, secret, photo, chart };
}

function backUp(place: LabPlace, engine: Dialect, folder: string, sql: string): string {
  switch (engine) {
    case 'postgres':
      return backUpPostgres(place, join(folder, 'kravn.dump'), sql);
    case 'mysql':
      return backUpMysql(place, join(folder, 'kravn.sql'), sql);
    case 'sqlite':
      return backUpSqlite(join(folder, 'kravn.sqlite'), sql);
  }
}

function backUpPostgres(place: LabPlace, file: string, sql: string): string {
  const postgres = labPostgres(place);
  const drop = `DROP DATABASE IF EXISTS ${SOURCE} WITH (FORCE)`;
  postgres.sql(drop);
  postgres.sql(`CREATE DATABASE ${SOURCE}`);
  postgres.sql(sql, SOURCE);
  postgres.client('pg_dump', '--format=custom', `--file=${file}`, SOURCE);
  postgres.sql(drop);
  return file;
}

function backUpMysql(place: LabPlace, file: string, sql: string): string {
  mariadb(place, `DROP DATABASE IF EXISTS ${SOURCE}; CREATE DATABASE ${SOURCE} CHARACTER SET utf8mb4`);
  mariadb(place, sql, SOURCE);
  mariadbDump(place, SOURCE, file);
  // Change the old database after the dump. A restore that follows the dump's USE statement would revert this change.
  mariadb(place, "UPDATE users SET role = 'changed'", SOURCE);
  return file;
}

/** Mimics a volume snapshot, where the data is committed but still in the write-ahead log. */
function backUpSqlite(file: string, sql: string): string {
  const source = `${file}.source`;
  const snapshot = ['', '-wal'].map((ending) => `.shell cp ${source}${ending} ${file}${ending}`);
  const input = ['PRAGMA journal_mode=WAL; PRAGMA wal_autocheckpoint=0;', sql, ...snapshot].join('\n');
  execFileSync('sqlite3', ['-batch', '-bail', source], { input, env: labEnv() });
  rmSync(source);
  return file;
}

/** Writes checksums in sha256sum format, with paths relative to the checksum file. */
function writeSums(list: string, files: readonly string[]): void {
  writeFileSync(
    list,
    files
      .map((file) => `${createHash('sha256').update(readFileSync(file)).digest('hex')}  ${basename(file)}\n`)
      .join(''),
  );
}

function packChart(folder: string): string {
  execFileSync('helm', ['package', join(import.meta.dirname, 'chart'), '--destination', folder], {
    env: labEnv(),
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const chart = join(folder, 'kravn.tgz');
  renameSync(join(folder, `kravn-${VERSION}.tgz`), chart);
  return chart;
}
