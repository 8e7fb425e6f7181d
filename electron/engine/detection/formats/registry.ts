/** Registry of the supported backup formats. docs/dev/recipes.md says how to add one. */
import { BackupFormatId } from '../../../contract/check.ts';
import type { Format, RepositoryFormat } from '../../backups/formats/format.ts';
import { barman } from '../../databases/postgres/barman/barman.ts';
import { mariabackup } from '../../databases/mysql/mariabackup/mariabackup.ts';
import { mongodump } from '../../databases/mongodb/dump/mongodump.ts';
import { mydumper } from '../../databases/mysql/mydumper/mydumper.ts';
import { mysqldump } from '../../databases/mysql/dump/mysqldump.ts';
import { pgbackrest } from '../../databases/postgres/pgbackrest/pgbackrest-format.ts';
import { postgresCustom, postgresDumpall, postgresPlain } from '../../databases/postgres/dump/postgres-dump.ts';
import { postgresFiles } from '../../databases/postgres/base-backup/postgres-files.ts';
import { restic } from '../../backups/formats/restic/restic.ts';
import { etcd } from '../../backups/formats/etcd/etcd.ts';
import { litestream } from '../../databases/sqlite/litestream/litestream.ts';
import { redis } from '../../databases/redis/dump/redis.ts';
import { vault } from '../../databases/vault/snapshot-format.ts';
import { sqliteText } from '../../databases/sqlite/file/sqlite-text.ts';
import { sqlite } from '../../databases/sqlite/file/sqlite.ts';
import { tar } from '../../backups/formats/tar/tar.ts';
import { sevenZip, zip } from '../../backups/formats/zip/zip.ts';
import { borg } from '../../backups/formats/borg/borg.ts';
import { duplicity } from '../../backups/formats/duplicity/duplicity.ts';
import { gitBare, gitBundle } from '../../backups/formats/git/git.ts';
import { folder } from '../../backups/formats/folder.ts';
import { ldif } from '../../backups/formats/ldif.ts';
import { velero } from '../../backups/formats/velero/velero.ts';

/**
 * The first matching format wins. Binary formats come first, because an archive or a database can contain the text of a
 * dump.
 */
export const FORMATS: Readonly<Record<BackupFormatId, Format>> = {
  restic,
  pgbackrest,
  barman,
  'postgres-files': postgresFiles,
  mariabackup,
  'postgres-custom': postgresCustom,
  sqlite,
  'sqlite-text': sqliteText,
  litestream,
  redis,
  etcd,
  vault,
  velero,
  mongodump,
  '7z': sevenZip,
  zip,
  borg,
  duplicity,
  'git-bundle': gitBundle,
  'git-bare': gitBare,
  folder,
  tar,
  'postgres-dumpall': postgresDumpall,
  'postgres-plain': postgresPlain,
  mysqldump,
  mydumper,
  ldif,
};

export const KINDS_READ =
  'Supported formats: PostgreSQL, MariaDB, MySQL and MongoDB dumps; PostgreSQL data files; SQLite; Redis, etcd and Vault snapshots; LDIF; tar, zip and 7z archives; git repositories; plain folders; and restic, Litestream, Borg, Duplicity, pgBackRest, Barman, mariabackup and Velero backups.';

/** In the same order as `FORMATS`. */
export const FORMAT_IDS = Object.keys(FORMATS).map((name) => BackupFormatId.parse(name));

export function repositoryOf(engine: BackupFormatId | null | undefined): RepositoryFormat['repository'] | null {
  const format = engine == null ? null : FORMATS[engine];
  return format !== null && 'repository' in format ? format.repository : null;
}

/** Detects the backup format from the first bytes. */
export function detectFormat(head: Buffer): BackupFormatId | null {
  const text = head.toString('latin1');
  const find = (mark: 'bytes' | 'weakBytes'): BackupFormatId | undefined =>
    FORMAT_IDS.find((engine) => FORMATS[engine].marks[mark]?.test(text));
  return find('bytes') ?? find('weakBytes') ?? null;
}

export const isFileRepository = (engine: BackupFormatId | null): boolean =>
  engine !== null && repositoryOf(engine) !== null && FORMATS[engine].content.isFiles === true;
