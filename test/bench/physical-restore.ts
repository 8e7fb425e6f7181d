/**
 * Times the restore step of a rebuild from pgBackRest in S3, beside `pgbackrest restore` on the same host with as many
 * processes. BENCH_SCALE=0.2 gives a database of 1 GB instead of 5. Requires root.
 */
import { benchSize, printGoal, say, secondsOf } from '../support/bench-figures.ts';
import { BUCKET_KEYS, startBucket } from '../support/hosts/bucket.ts';
import { ARCHIVE_COMMAND, archiveToBucket, PGBACKREST, pgbackrest, withSql } from '../support/hosts/database-host.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';

const MEGABYTES = benchSize(5000);
const GOAL = 1.2;
/** A row takes about 1,000 bytes. */
const FILL = `INSERT INTO orders SELECT id, repeat(encode(sha512(int4send(id)), 'hex'), 7)
  FROM generate_series(1, ${MEGABYTES * 1000}) id`;

const lab = await startHostLab();
const laptop = laptopFor(lab, 'db', { ...BUCKET_KEYS, BACKUP_PASSPHRASE: PGBACKREST.passphrase });
try {
  const packages = ['postgresql', 'pgbackrest', 'cron'];
  const [bucket, host] = await Promise.all([
    startBucket(lab),
    lab.startHost({ name: 'db', systemd: 'bare', packages }),
  ]);
  const old = withSql(host);
  await archiveToBucket(lab, old, bucket);
  await old.sql('CREATE DATABASE shop');
  await old.sql("CREATE TABLE orders AS SELECT 0 id, 'Kettle' note", 'shop');
  await pgbackrest(old, 'backup');
  const store = ['--endpoint', bucket.endpoint, '--ca', lab.authority, '--passphrase-env', 'BACKUP_PASSPHRASE'];
  const accept = ['--no-rehearse', '--no-nightly', '--yes', '--sign', '--by', 'Kim'];
  await laptop.run('system', 'add', 'db', '--all', '--from', old.url, '--backups', PGBACKREST.url, ...store, ...accept);
  // The database grows after it was added, so that no restore test has to read it.
  await old.sql("ALTER SYSTEM SET archive_command = 'true'; SELECT pg_reload_conf()");
  await old.sql(FILL, 'shop');
  await old.run('while ls /var/lib/postgresql/15/main/pg_wal/archive_status | grep ready; do sleep 1; done');
  await old.sql(`ALTER SYSTEM SET archive_command = '${ARCHIVE_COMMAND}'; SELECT pg_reload_conf()`);
  await pgbackrest(old, 'backup --type=full --process-max=$(nproc)');
  await old.destroy();

  const fresh = withSql(await lab.startHost({ systemd: 'bare' }));
  const run = await laptop.rebuildOn(fresh);
  const step = run.steps.find(({ id }) => id === 'restore-db');
  if (step?.state !== 'succeeded') throw new Error(troubleOf(run));
  const size = await fresh.sql("SELECT pg_size_pretty(pg_database_size('shop'))");
  await fresh.run('systemctl stop postgresql@15-main; find /var/lib/postgresql/15/main -mindepth 1 -delete; sync');
  const plain = await secondsOf(() => pgbackrest(fresh, 'restore --archive-mode=off --process-max=$(nproc)'));
  const start = await secondsOf(async () => {
    await fresh.run('systemctl start postgresql@15-main');
    await fresh.run(
      `until runuser -u postgres -- psql -Atc 'SELECT pg_is_in_recovery()' | grep -x f; do sleep 0.1; done`,
    );
  });
  say(`database: ${size.trim()}`);
  say(`restore step, with the replay, the checks and the start: ${step.tool_s.toFixed(1)} s`);
  say(`pgbackrest restore: ${plain.toFixed(1)} s, and ${start.toFixed(1)} s for the replay and the start`);
  const ratio = step.tool_s / plain;
  printGoal(`the step takes at most ${GOAL} × pgbackrest restore (${ratio.toFixed(2)} ×)`, ratio <= GOAL);
} finally {
  await lab.close();
  laptop.remove();
}
