/**
 * Times the restore step of a rebuild from pgBackRest in S3, beside `pgbackrest restore` on the same host with as many
 * processes. They alternate BENCH_ROUNDS times. BENCH_SCALE=0.2 gives a database of 1 GB instead of 5. Requires root.
 */
import { cpSync, rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { benchSize, median, printGoal, say } from '../support/bench-figures.ts';
import { CpuMeter } from '../support/cpu-meter.ts';
import { BUCKET_KEYS, startBucket } from '../support/hosts/bucket.ts';
import { archiveToBucket, PGBACKREST, pgbackrest, withSql } from '../support/hosts/database-host.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { ENROLL, RECOVERY_ANSWERS } from '../support/hosts/operator.ts';
import { SHRINK } from '../support/hosts/projects/mill.ts';

const MEGABYTES = benchSize(5000);
const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? '1');
const GOAL = 1.2;
const DATA = '/var/lib/postgresql/15/main';
/** A row takes about 1,000 bytes. Without WAL for them, the table is filled much faster. */
const FILL = `CREATE TABLE history AS SELECT id, repeat(encode(sha512(int4send(id)), 'hex'), 7) note
  FROM generate_series(1, ${MEGABYTES * 1000}) id`;
const WITHOUT_WAL = '-c wal_level=minimal -c max_wal_senders=0 -c archive_mode=off';
const AWAIT_PRIMARY = `until runuser -u postgres -- psql -Atc 'SELECT pg_is_in_recovery()' | grep -x f; do sleep 0.1; done`;

interface Span {
  wall: number;
  cpu: number;
}

const lab = await startHostLab();
const laptop = laptopFor(lab, 'db', { ...BUCKET_KEYS, BACKUP_PASSPHRASE: PGBACKREST.passphrase });
const saved = `${laptop.folder}-saved`;

async function loseProduction(): Promise<void> {
  const packages = ['postgresql', 'pgbackrest', 'cron'];
  const [bucket, host] = await Promise.all([
    startBucket(lab),
    lab.startHost({ name: 'db', systemd: 'bare', packages }),
  ]);
  const old = withSql(host);
  await old.run(SHRINK);
  await archiveToBucket(lab, old, bucket);
  await old.sql('CREATE DATABASE shop');
  await old.sql("CREATE TABLE orders AS SELECT 0 id, 'Kettle' note", 'shop');
  await pgbackrest(old, 'backup');
  const store = ['--endpoint', bucket.endpoint, '--ca', lab.authority, '--passphrase-env', 'BACKUP_PASSPHRASE'];
  const accept = ['--no-rehearse', '--no-nightly', '--yes', '--sign', '--by', 'Kim'];
  const added = await laptop.run(
    'system',
    'add',
    '--all',
    '--from',
    old.url,
    '--backups',
    PGBACKREST.url,
    ...store,
    ...accept,
  );
  if (!added.stdout.includes('Stored snapshot')) throw new Error(added.stdout + added.stderr);
  // The database grows after it was added, so that no restore test has to read it.
  await old.run(
    `systemctl stop postgresql@15-main; pg_ctlcluster --skip-systemctl-redirect -o '${WITHOUT_WAL}' 15 main start </dev/null >/dev/null`,
  );
  await old.sql(FILL, 'shop');
  await old.run('pg_ctlcluster --skip-systemctl-redirect 15 main stop; systemctl start postgresql@15-main');
  await pgbackrest(old, 'backup --type=full --process-max=$(nproc)');
  await old.destroy();
  await laptop.run(...ENROLL);
}

async function recover(target: string): Promise<RunDocument> {
  const { system } = await laptop.status();
  const answers = laptop.write('answers.yaml', RECOVERY_ANSWERS);
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', answers, '--json'];
  // A named restore point spares the restore test on the laptop, which is not part of the step.
  const { stdout, stderr } = await laptop.run('recover', system, '--to', target, '--restore-point', 'latest', ...start);
  if (stdout === '') throw new Error(stderr);
  return z.object({ run: RunDocument }).parse(JSON.parse(stdout)).run;
}

const describe = ({ wall, cpu }: Span): string => `${wall.toFixed(1)} s (CPU ${cpu.toFixed(1)} s)`;

/** Returns the step's time as a multiple of pgBackRest's. */
async function runRound(meter: CpuMeter): Promise<number> {
  const spanOf = (from: number, to: number): Span => ({ wall: (to - from) / 1000, cpu: meter.between(from, to) });
  const measure = async (work: () => Promise<unknown>): Promise<Span> => {
    const from = Date.now();
    await work();
    return spanOf(from, Date.now());
  };
  laptop.remove();
  cpSync(saved, laptop.folder, { recursive: true });
  const fresh = withSql(await lab.startHost({ systemd: 'bare' }));
  await fresh.run('sync');
  const run = await recover(fresh.url);
  const step = run.steps.find(({ id }) => id === 'restore-db');
  if (step?.state !== 'succeeded') throw new Error(troubleOf(run));
  const product = spanOf(Date.parse(step.started_at ?? ''), Date.parse(step.finished_at ?? ''));
  const size = await fresh.sql("SELECT pg_size_pretty(pg_database_size('shop'))");
  await fresh.run(`systemctl stop postgresql@15-main; find ${DATA} -mindepth 1 -delete; sync`);
  const peer = await measure(() => pgbackrest(fresh, 'restore --archive-mode=off --process-max=$(nproc)'));
  const start = await measure(() => fresh.run(`systemctl start postgresql@15-main; ${AWAIT_PRIMARY}`));
  await fresh.destroy();
  say(`database: ${size.trim()}; load average: ${loadavg()[0]?.toFixed(1) ?? ''}`);
  say(`  restore step, with the replay, the checks and the start: ${describe(product)}`);
  say(`  pgbackrest restore: ${describe(peer)}; its replay and start: ${describe(start)}`);
  return product.wall / peer.wall;
}

try {
  await loseProduction();
  cpSync(laptop.folder, saved, { recursive: true });
  const meter = new CpuMeter();
  const ratios: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) ratios.push(await runRound(meter));
  const ratio = median(ratios);
  printGoal(`the step takes at most ${GOAL} × pgbackrest restore (${ratio.toFixed(2)} ×)`, ratio <= GOAL);
} finally {
  await lab.close();
  laptop.remove();
  rmSync(saved, { recursive: true, force: true });
}
