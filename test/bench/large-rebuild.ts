/**
 * Counts the bytes that an addition, a night and a rebuild take from S3, beside `rclone cat` of the same backups. It also
 * compares the forecast with a transfer on a throttled link. BENCH_SCALE=10 gives 4 GB of files. Requires root.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { benchSize, makeBenchFolder, printGoal, say } from '../support/bench-figures.ts';
import { measureCommand, RESTIC, runShell } from '../support/bench-proof.ts';
import { BUCKET, BUCKET_KEYS, startBucket } from '../support/hosts/bucket.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { ENROLL, OPERATOR_ENV, RECOVERY_ANSWERS, UNLOCK } from '../support/hosts/operator.ts';
import { fillShop, MB, UPLOADS } from '../support/hosts/projects/large-shop.ts';
import { OFFICE_HOST } from '../support/hosts/projects/office.ts';
import { installShop } from '../support/hosts/projects/shop.ts';
import { mountSmallDisk } from '../support/small-disk.ts';

const FILES_MB = benchSize(400);
const MEGABITS = Math.min(FILES_MB / 2, 400);
const Forecast = z.object({ system: z.object({ transfer: z.object({ seconds: z.number() }) }) });
const UPLOAD = `set -e; rclone copy nas :s3:${BUCKET}/tar
mkdir -p root${UPLOADS} root/var/backups; tar -xzf nas/*.tar.gz -C root${UPLOADS}; mv nas/*.dump root/var/backups; rm -r nas
cd root; restic -q -r ../restic init; restic -q -r ../restic backup --host host var; cd ..; rm -r root
rclone move restic :s3:${BUCKET}/restic`;

const folder = makeBenchFolder('large-rebuild');
/** A rehearsal does not fit, so the night only tests the backups. */
const disk = mountSmallDisk('900m');
const lab = await startHostLab();
const startServer = () => lab.startHost(OFFICE_HOST);

function laptop(format: string) {
  const cwd = join(disk.path, format);
  mkdirSync(cwd, { recursive: true });
  const env = { ...lab.env, ...OPERATOR_ENV, ...BUCKET_KEYS, ...RESTIC, BLACKSTART_DATA: join(cwd, 'data') };
  return (...words: string[]) => measureCommand([...words, ...UNLOCK], '', { cwd, env });
}

async function increaseOf(count: () => number, work: () => unknown): Promise<number> {
  const before = count();
  await work();
  return count() - before;
}

/** Returns the time during which the host received more than commands. */
async function transferSeconds(host: Host, work: Promise<unknown>): Promise<number> {
  const ended = work.then(() => true);
  let seconds = 0;
  for (let isEnded = false; !isEnded;) {
    const start = performance.now();
    const before = host.traffic().received;
    isEnded = await Promise.race([ended, delay(250, false)]);
    if (host.traffic().received - before > MB / 4) seconds += (performance.now() - start) / 1000;
  }
  return seconds;
}

const atMost = (what: string, ratio: number, goal: number): void =>
  printGoal(`${what} at most ${goal} × (${ratio.toFixed(3)} ×)`, ratio <= goal);

try {
  const [old, bucket] = await Promise.all([startServer(), startBucket(lab)]);
  const shop = await installShop(lab, old);
  await fillShop(old, { filesMb: FILES_MB, databaseMb: FILES_MB / 20 });
  await shop.backUp(join(folder, 'nas'));
  const rclone = {
    ...BUCKET_KEYS,
    AWS_CA_BUNDLE: '',
    RCLONE_CONFIG: '/dev/null',
    RCLONE_S3_PROVIDER: 'Minio',
    RCLONE_S3_ENV_AUTH: 'true',
    RCLONE_S3_ENDPOINT: bucket.endpoint,
    RCLONE_CA_CERT: lab.authority,
    NO_PROXY: '*',
  };
  runShell(folder, UPLOAD, [], rclone);
  const served = (work: () => unknown) => increaseOf(() => bucket.host.traffic().sent, work);
  const sizes = new Map<string, number>();
  for (const format of ['tar', 'restic']) {
    const size = await served(() => runShell(folder, `rclone cat :s3:${BUCKET}/${format}`, [], rclone));
    sizes.set(format, size);
    say(`${format}: rclone cat reads ${Math.round(size / MB)} MB`);
    const blackstart = laptop(format);
    const store = ['--backups', `s3://${BUCKET}/${format}`, '--endpoint', bucket.endpoint, '--ca', lab.authority];
    const add = ['system', 'add', 'shop', '--from', old.url, ...store, '--yes', '--sign', '--no-rehearse'];
    if (format === 'restic') add.push('--passphrase-env', 'RESTIC_PASSWORD');
    const goal = format === 'restic' ? 2.1 : 1.1;
    atMost('system add reads', (await served(() => blackstart(...add))) / size, goal);
    atMost('a night reads', (await served(() => blackstart('prove', '--all'))) / size, goal);
    await blackstart(...ENROLL);
  }
  await old.destroy();

  writeFileSync(join(folder, 'answers.yaml'), RECOVERY_ANSWERS);
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', join(folder, 'answers.yaml')];
  for (const [format, size] of sizes) {
    runShell(folder, 'cp -a "$1" unused', [join(disk.path, format)]);
    const blackstart = laptop(format);
    await blackstart('system', 'set', 'shop', '--link-speed', `${MEGABITS}Mbit/s`);
    const { printed } = await blackstart('status', 'shop', '--json');
    const forecast = Forecast.parse(JSON.parse(printed)).system.transfer.seconds;
    const slow = await startServer();
    await slow.throttle(MEGABITS);
    const rebuild = blackstart('recover', 'shop', '--to', slow.url, ...start);
    const [read, seconds] = await Promise.all([served(() => rebuild), transferSeconds(slow, rebuild)]);
    say(
      `${format}: forecast ${forecast} s   transfer ${seconds.toFixed(1)} s   memory ${(await rebuild).megabytes} MB`,
    );
    printGoal('forecast within 20 %', Math.abs(forecast / seconds - 1) <= 0.2);
    atMost('a rebuild reads', read / size, 1.1);
    await slow.destroy();

    runShell(folder, 'rm -r "$1"; mv unused "$1"', [join(disk.path, format)]);
    if (format !== 'restic') continue;
    const near = await startServer();
    const fetch = () => blackstart('recover', 'shop', '--to', near.url, '--fetch-on-target', ...start);
    atMost(
      'with --fetch-on-target, the laptop receives',
      (await increaseOf(() => lab.traffic().received, fetch)) / size,
      0.02,
    );
    await near.destroy();
  }
} finally {
  await lab.close();
  disk.unmount();
}
