/** The shell functions that recover a physical PostgreSQL backup. They take a folder that has the data directory `data`. */
import { NO_ARCHIVING } from '../../backups/contents/postgres-files/copy-data-folder.ts';
import { failWith, quote, quoteAll } from './shell-syntax.ts';

export const IS_REPLAYED = 'The WAL is replayed.';

/** `gzip -f` passes a file through that is not compressed. */
const DECOMPRESS =
  'case $_file in *.zst | *.zstd) zstd -dc ;; *.lz4) lz4 -dc ;; *.xz) xz -dc ;; *.bz2) bzip2 -dc ;; *) gzip -dcf ;; esac < "$_file"';

/** Takes the backup's folder first. pg_basebackup writes plain files or tar archives. */
export const UNPACK_BASE_BACKUP = [
  'if [ -e "$1"/PG_VERSION ]; then cp -a "$1"/. "$2"/data; exit; fi',
  '_extract() {',
  '  for _file in "$1" "$1".gz "$1".zst "$1".zstd "$1".lz4 "$1".xz "$1".bz2; do',
  `    [ ! -e "$_file" ] || ${DECOMPRESS} | tar -xf - -C "$2"`,
  '  done',
  '}',
  '_extract "$1"/base.tar "$2"/data',
  '_extract "$1"/pg_wal.tar "$2"/data/pg_wal',
  `[ -e "$2"/data/PG_VERSION ] || ${failWith('The folder has neither base.tar nor a data directory.')}`,
];

/** Takes the archive first. It is copied, because recovery ends without an error at a file that it cannot read. */
export const COPY_WAL = [
  String.raw`_first=$(sed -n 's/^START WAL LOCATION.*(file \(.*\))$/\1/p' "$2"/data/backup_label 2>/dev/null) || true`,
  'mkdir -p "$2"/wal',
  `find -L "$1" -type f ! -name '*.backup*' ! -name '*.partial*' | while IFS= read -r _file; do`,
  `  _name=$(basename "$_file" | grep -oE '^[0-9A-F]{24}|^[0-9A-F]{8}[.]history') || continue`,
  `  case $_name in *.history) ;; *) LC_ALL=C expr "x$_name" '>=' "x$_first" >/dev/null || continue ;; esac`,
  `  ${DECOMPRESS} > "$2/wal/$_name"`,
  'done',
  `[ -n "$(ls "$2"/wal)" ] || ${failWith('The archive has no WAL for this backup.')}`,
  `echo ${quote("restore_command = 'cp ../wal/%f %p'")} >> "$2"/data/postgresql.auto.conf`,
  'touch "$2"/data/recovery.signal',
];

export const BARMAN_CONFIG = 'barman.conf';
export const BARMAN_SERVER = 'backup';

/** Takes the server's folder in the repository. Barman requires a connection string, but does not use it to recover. */
export const CONFIGURE_BARMAN = [
  String.raw`printf '%s\n' '[barman]' "barman_user=$(id -un)" "barman_home=$PWD" "log_file=$PWD/barman.log" ${'\\'}`,
  `  '[${BARMAN_SERVER}]' "backup_directory=$1" conninfo=host=/nonexistent backup_method=postgres archiver=on |`,
  `  sed 's/%/%%/g' > ${BARMAN_CONFIG}`,
];

/** The backup's own settings could archive into the old backups, or subscribe to another server. */
const SETTINGS = [
  "listen_addresses = ''",
  'port = 5432',
  'hot_standby = off',
  'autovacuum = off',
  "lc_messages = 'C'",
  'max_prepared_transactions = 200',
  'max_replication_slots = 200',
  'max_logical_replication_workers = 0',
  "restore_command = 'false'",
  'recovery_target_action = promote',
];

/** An object store does not keep empty folders. */
const EMPTY_FOLDERS = [
  'pg_commit_ts',
  'pg_dynshmem',
  'pg_logical/mappings',
  'pg_logical/snapshots',
  'pg_notify',
  'pg_replslot',
  'pg_serial',
  'pg_snapshots',
  'pg_stat',
  'pg_stat_tmp',
  'pg_subtrans',
  'pg_tblspc',
  'pg_twophase',
  'pg_wal/archive_status',
];

const START_SERVER = [
  '_version=$(cat data/PG_VERSION)',
  'PATH=/usr/lib/postgresql/$_version/bin:/usr/pgsql-$_version/bin:$PATH',
  '_program=$(command -v pg_ctl) || { echo "Install the server of PostgreSQL $_version." >&2; exit 1; }',
  '_pg_ctl() { runuser -u postgres -- "$_program" -s -t 86400 -D "$PWD"/data "$@" </dev/null >&2; }',
  `_fail() { tail log >&2; ${failWith('The temporary server did not start.')}; }`,
  `trap '_pg_ctl -m immediate stop 2>/dev/null || true' EXIT`,
  '_pg_ctl -l log -o "-k $PWD -c config_file=$PWD/server.conf -c hba_file=$PWD/hba.conf" start || _fail',
  'until pg_isready -q -h "$PWD" -p 5432; do _pg_ctl status 2>/dev/null || _fail; sleep 1; done',
];

/** Its optional second argument is the time at which recovery stops. */
export const REPLAY_WAL = [
  'chgrp postgres . && chmod 710 .',
  'cd "$1"/data',
  `[ ! -L pg_wal ] && [ ! -s tablespace_map ] && [ -z "$(ls pg_tblspc 2>/dev/null)" ] || ${failWith('The backup has tablespaces or a linked pg_wal. Restore it as the manual of its tool describes.')}`,
  'rm -rf postmaster.pid standby.signal pg_replslot/*',
  quoteAll(['mkdir', '-p', ...EMPTY_FOLDERS]),
  `_fetch=$([ ! -e recovery.signal ] || grep '^restore_command' postgresql.auto.conf | tail -n 1)`,
  `echo ${quote(NO_ARCHIVING)} > postgresql.auto.conf`,
  '[ ! -e backup_label ] || touch recovery.signal',
  'cd ..',
  String.raw`printf '%s\n' ${quoteAll(SETTINGS)} "$_fetch" "recovery_target_time = '${'$'}{2-}'" > server.conf`,
  "echo 'local all all trust' > hba.conf",
  'chown -hR postgres: . && chmod 700 . data',
  ...START_SERVER,
  '_pg_ctl -m fast stop',
  "grep -o 'last completed transaction.*' log || true",
  `echo ${quote(IS_REPLAYED)}`,
];

/** Also takes a role and a database. A pg_dump of a later version would write a dump that the target cannot load. */
export const DUMP_DATABASE = [
  'cd "$1"',
  ...START_SERVER,
  'PGDATABASE=$3 pg_dump -Fc -h "$PWD" -p 5432 -U "$2"',
  '_pg_ctl -m fast stop',
];
