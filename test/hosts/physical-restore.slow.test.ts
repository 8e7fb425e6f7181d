// @needs hosts, postgres, conda
/** A lost PostgreSQL server comes back from each kind of physical backup as the same server, and archives WAL again. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { installPrograms } from '../support/conda-programs.ts';
import { BUCKET_KEYS, startBucket } from '../support/hosts/bucket.ts';
import { archiveToBucket, type DatabaseHost, PGBACKREST, pgbackrest, withSql } from '../support/hosts/database-host.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, RECOVERY_ANSWERS } from '../support/hosts/operator.ts';
import { SHRINK } from '../support/hosts/projects/mill.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';

useCheapScryptStandIn();

const PATIENCE = { timeout: 2 * FIRST_START_MS };
const IDENTIFIER = 'SELECT system_identifier FROM pg_control_system()';
const ORDERS = "SELECT string_agg(item, ' ' ORDER BY id) FROM orders";
const FILL = `CREATE DATABASE shop; CREATE DATABASE wiki;
\\c wiki
CREATE TABLE pages AS SELECT 'Welcome' title;
\\c shop
CREATE TABLE orders (id serial PRIMARY KEY, item text); INSERT INTO orders (item) VALUES ('Kettle');`;
const TABLESPACES = `CREATE TABLESPACE fast LOCATION '/var/lib/postgresql/fast';
CREATE TABLESPACE spare LOCATION '/var/lib/postgresql/spare';
ALTER TABLE orders SET TABLESPACE fast;`;
const USE_SPARE = "CREATE TABLE notes TABLESPACE spare AS SELECT 'Written' note; TABLE notes";
/** Stands in for a program that fails on the target. */
const FAILING_RESTORE = `#!/bin/sh
case " $* " in *' restore '*) echo 'ERROR: [064]: unable to write: No space left on device'; exit 64 ;; esac
exec /usr/bin/pgbackrest "$@"`;
const order = (item: string): string => `INSERT INTO orders (item) VALUES ('${item}')`;

async function startLab(): Promise<HostLab> {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  return lab;
}

async function fill(host: DatabaseHost): Promise<void> {
  await host.run('install -d -o postgres /var/lib/postgresql/{fast,spare}');
  await host.sql(FILL + TABLESPACES);
}

async function succeed(laptop: Laptop, ...words: string[]): Promise<string> {
  const { status, stdout, stderr } = await laptop.run(...words);
  expect(status, stdout + stderr).toBe(0);
  return stdout + stderr;
}

async function add(laptop: Laptop, { url }: Host, ...backups: string[]): Promise<void> {
  const accept = ['--no-rehearse', '--no-nightly', '--yes', '--sign', '--by', 'Kim'];
  const { stdout, stderr } = await laptop.run('system', 'add', '--all', '--from', url, ...backups, ...accept);
  expect(stdout, stdout + stderr).toContain('Stored snapshot');
  await laptop.run(...ENROLL);
}

function unattended(laptop: Laptop): string[] {
  const answers = laptop.write('answers.yaml', RECOVERY_ANSWERS);
  return ['--operator', 'Kim', '--answers', answers, '--verbose'];
}

const recoverOn = ({ url }: Host): string[] => ['recover', '--all', '--to', url, '--incident-start', 'now'];

const recover = (laptop: Laptop, host: Host): Promise<string> =>
  succeed(laptop, ...recoverOn(host), ...unattended(laptop));

/** Returns a time that is more than a second from the commits around it. */
async function markTime(): Promise<string> {
  await pause(1100);
  const time = new Date().toISOString();
  await pause(1100);
  return time;
}

it('restores pgBackRest in a rehearsal and to a time, and takes the next backup', PATIENCE, async () => {
  const lab = await startLab();
  const packages = ['postgresql', 'pgbackrest', 'cron'];
  const [bucket, host] = await Promise.all([
    startBucket(lab),
    lab.startHost({ name: 'db', systemd: 'bare', packages }),
  ]);
  const old = withSql(host);
  await old.run(SHRINK);
  await archiveToBucket(lab, old, bucket);
  await fill(old);
  await pgbackrest(old, 'backup');
  await old.sql(order('Mug'), 'shop');
  await pgbackrest(old, 'backup --type=incr');
  const laptop = laptopFor(lab, 'db', { ...BUCKET_KEYS, BACKUP_PASSPHRASE: PGBACKREST.passphrase });
  onTestFinished(laptop.remove);
  const store = ['--endpoint', bucket.endpoint, '--ca', lab.authority, '--passphrase-env', 'BACKUP_PASSPHRASE'];
  await add(laptop, old, '--backups', PGBACKREST.url, ...store);
  const identifier = await old.sql(IDENTIFIER);
  await old.sql(order('Teapot'), 'shop');
  const time = await markTime();
  await old.sql(order('Mistake'), 'shop');
  await pgbackrest(old, 'check');
  await old.destroy();
  const stored = await bucket.digests();

  const rehearsed = await succeed(laptop, 'rehearse', '--all', '--verbose');
  expect(rehearsed).toContain("physically, through this laptop's relay");
  expect(rehearsed).toContain(identifier.trim());

  const fresh = withSql(await lab.startHost({ systemd: 'bare' }));
  await fresh.write('/usr/local/sbin/pgbackrest', FAILING_RESTORE);
  await fresh.run('chmod 755 /usr/local/sbin/pgbackrest');
  const failed = await laptop.run(...recoverOn(fresh), '--restore-point', time, ...unattended(laptop));
  expect(failed.stdout + failed.stderr).toContain('Free up space for /var/lib/postgresql/15/main');
  expect(failed.status).not.toBe(0);
  expect(await fresh.sql('\\dt', 'shop')).not.toContain('orders');
  expect(await fresh.run('ls /var/lib/postgresql/15/main')).not.toContain('blackstart');

  await fresh.run('rm /usr/local/sbin/pgbackrest');
  const recovered = await succeed(laptop, 'resume', 'last', '--retry', ...unattended(laptop));
  expect(recovered).toContain('physically, directly from the store');
  expect(recovered.match(/restored all databases physically/gu)).toHaveLength(1);
  expect(await fresh.sql(IDENTIFIER)).toBe(identifier);
  expect(await fresh.sql(ORDERS, 'shop')).toBe('Kettle Mug Teapot\n');
  expect(await fresh.sql('TABLE pages; SHOW archive_mode', 'wiki')).toBe('Welcome\noff\n');
  expect(await fresh.run('ls /var/lib/postgresql/15/main')).not.toContain('blackstart');
  expect(await fresh.sql(USE_SPARE, 'shop')).toBe('Written\n');
  expect(await bucket.digests()).toBe(stored);

  await succeed(laptop, 'normal', 'release', '--all', '--yes', '--by', 'Kim');
  const backups = await pgbackrest(fresh, 'info');
  expect(backups.match(/full backup:/gu), backups).toHaveLength(2);
  expect(await pgbackrest(fresh, 'repo-ls archive/main/15-1')).toContain('00000002.history');
  await succeed(laptop, 'prove', PGBACKREST.url, ...store);
  const secrets = [PGBACKREST.passphrase, BUCKET_KEYS.AWS_SECRET_ACCESS_KEY];
  expect(secrets.flatMap((secret) => filesWith(laptop.data, secret))).toEqual([]);
});

const BACKUPS = '/var/backups/postgres';
const BASE_BACKUP = `cd /; runuser -u postgres -- pg_basebackup -c fast -D ${BACKUPS}/base`;
const BARMAN = `[barman]
barman_user = postgres
barman_home = ${BACKUPS}
barman_lock_directory = /tmp
log_file = /tmp/barman.log
compression = gzip
[main]
description = main
conninfo = dbname=postgres
streaming_conninfo = dbname=postgres
backup_method = postgres
immediate_checkpoint = true
archiver = on`;
const barman = (command: string): string => `cd /; runuser -u postgres -- barman -c /tmp/barman.conf ${command}`;
const AWAIT_ARCHIVER = `cd /; runuser -u postgres -- psql -qc 'SELECT pg_switch_wal()'
while ls /var/lib/postgresql/17/main/pg_wal/archive_status | grep ready; do sleep 0.1; done`;

const KINDS = [
  {
    kind: 'pg_basebackup',
    archive: `${BACKUPS}/wal`,
    full: `${BASE_BACKUP}/2026-01-01 -Ft --compress=zstd`,
    increment: `${BASE_BACKUP}/2026-01-02 --incremental ${BACKUPS}/base/2026-01-01/backup_manifest \\
      -T /var/lib/postgresql/fast=${BACKUPS}/spaces/fast -T /var/lib/postgresql/spare=${BACKUPS}/spaces/spare
      for link in ${BACKUPS}/base/2026-01-02/pg_tblspc/*; do ln -sfnr "$(readlink "$link")" "$link"; done`,
    collect: AWAIT_ARCHIVER,
    options: (nas: string) => ['--backups', join(nas, 'base'), '--wal', join(nas, 'wal')],
  },
  {
    kind: 'Barman',
    archive: `${BACKUPS}/main/incoming`,
    full: `echo '${BARMAN}' >/tmp/barman.conf; ${barman('switch-wal --force --archive main')}; ${barman('backup --wait main')}`,
    increment: barman('backup --wait --incremental latest main'),
    collect: `${AWAIT_ARCHIVER}; ${barman('archive-wal main')}`,
    options: (nas: string) => ['--backups', join(nas, 'main')],
  },
];

it.each(KINDS)('combines the increments of $kind on the target', PATIENCE, async (backups) => {
  const [lab, PATH] = await Promise.all([startLab(), installPrograms('postgresql=17')]);
  const old = withSql(
    await lab.startHost({ name: 'db', debian: 13, systemd: 'bare', packages: ['postgresql', 'barman'] }),
  );
  await old.run(`${SHRINK}; mkdir -p ${backups.archive}; chown -R postgres: ${BACKUPS}
    pg_conftool set summarize_wal on; pg_conftool set archive_mode on; pg_conftool set archive_timeout 15
    pg_conftool set archive_command 'install -D %p ${backups.archive}/%f'; systemctl restart postgresql@17-main`);
  await fill(old);
  await old.run(backups.full);
  await old.sql(order('Mug'), 'shop');
  await old.run(backups.increment);
  await old.sql(order('Teapot'), 'shop');
  await old.run(backups.collect);
  const laptop = laptopFor(lab, 'db', { PATH });
  onTestFinished(laptop.remove);
  mkdirSync(laptop.nas);
  const moved = join(laptop.folder, 'backups.tar');
  await old.run(`tar -c -C ${BACKUPS} .; find ${BACKUPS} -type f -delete`, { outputFile: moved });
  await runProgram(['tar', '-xf', moved, '--no-same-owner', '-C', laptop.nas]);
  await add(laptop, old, ...backups.options(laptop.nas));
  const identifier = await old.sql(IDENTIFIER);
  await old.destroy();

  const fresh = withSql(await lab.startHost({ debian: 13, systemd: 'bare' }));
  expect(await recover(laptop, fresh)).toContain("physically, through this laptop's relay");
  expect(await fresh.sql(IDENTIFIER)).toBe(identifier);
  expect(await fresh.sql(ORDERS, 'shop')).toBe('Kettle Mug Teapot\n');
  expect(await fresh.sql(USE_SPARE, 'shop')).toBe('Written\n');
  await fresh.run(`install -d -o postgres ${backups.archive}`);
  await succeed(laptop, 'normal', 'release', '--all', '--yes', '--by', 'Kim');
  expect(await fresh.run(`ls ${backups.archive}`)).toMatch(/^00000002\.history\n00000002[\dA-F]{16}\n/u);
});

const SERVICE = `[Service]
Environment=DATABASE_URL=postgres://localhost/shop
ExecStart=/bin/sleep infinity
[Install]
WantedBy=multi-user.target`;

it("loads only a systemd service's own database from a base backup, as a dump", PATIENCE, async () => {
  const lab = await startLab();
  const laptop = laptopFor(lab, 'shop');
  onTestFinished(laptop.remove);
  const old = withSql(await lab.startHost({ systemd: true }));
  await old.write('/etc/systemd/system/shop.service', SERVICE);
  await old.run('systemctl enable --now shop');
  await old.sql(FILL);
  mkdirSync(laptop.nas);
  const archive = join(laptop.folder, 'backups.tar');
  await old.run(`install -d -o postgres ${BACKUPS}; ${BASE_BACKUP}/2026-01-01; tar -c -C ${BACKUPS}/base .`, {
    outputFile: archive,
  });
  await runProgram(['tar', '-xf', archive, '--no-same-owner', '-C', laptop.nas]);
  await laptop.add(old, '--unit', 'shop', '--no-rehearse', '--no-nightly');
  await laptop.run(...ENROLL);
  await old.destroy();

  const fresh = withSql(await lab.startHost({ systemd: true }));
  await recover(laptop, fresh);
  expect(await fresh.sql(ORDERS, 'shop')).toBe('Kettle\n');
  expect(await fresh.sql("SELECT count(*) FROM pg_database WHERE datname = 'wiki'")).toBe('0\n');
});
