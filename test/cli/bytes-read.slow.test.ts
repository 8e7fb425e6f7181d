// @needs postgres, restic, strace
/** Counts the bytes that an addition and a nightly run read from the store. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { listFiles } from '../../electron/engine/base/files/file-access.ts';
import { commandFolder } from '../support/command-folder.ts';
import { countReads } from '../support/count-reads.ts';
import { isLongRun } from '../support/property-seed.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { mayMount, mountSmallDisk } from '../support/small-disk.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const ENV = {
  PATH: process.env['PATH'] ?? '',
  VAULT: 'a long passphrase of Kim',
  RESTIC_PASSWORD: 'password of the repository',
  BLACKSTART_CREDENTIALS: 'vault',
  DOCKER_HOST: 'unix:///nonexistent',
};
const VOLUMES = { uploads: 'site.tar.gz', exports: 'site.tar.gz', media: 'restic' };
const DATABASE = { image: 'postgres:15', environment: { POSTGRES_DB: 'shop', POSTGRES_PASSWORD: 'of the database' } };

function dumpText(): string {
  const rows = Array.from({ length: 500 }, (_, id) => `Order ${id}\t${randomBytes(16_000).toString('hex')}\n`);
  const table = 'CREATE TABLE public.orders (title text, token text);\n\nCOPY public.orders (title, token) FROM stdin;';
  return `--\n-- PostgreSQL database dump\n--\n\n${table}\n${rows.join('')}\\.\n\n--\n-- PostgreSQL database dump complete\n--\n\n`;
}

function createShop(hasDatabase: boolean): string {
  const { folder, write, remove } = commandFolder();
  onTestFinished(remove);
  const names = Object.keys(VOLUMES);
  for (const name of names) {
    mkdirSync(join(folder, `shop_${name}/_data`), { recursive: true });
    for (const id of ['first', 'second'])
      writeFileSync(join(folder, `shop_${name}/_data/${id}-${name}.bin`), randomBytes(5_000_000));
  }
  resticInitStandIn(join(folder, 'nas/restic'), ENV.RESTIC_PASSWORD);
  const script =
    'tar -c shop_uploads shop_exports | gzip -1 >nas/site.tar.gz; restic -q --no-cache -r nas/restic backup shop_media';
  execFileSync('sh', ['-ec', script], { cwd: folder, env: ENV });
  if (hasDatabase) write('nas/shop.sql', dumpText());
  const web = { image: 'web:1', volumes: names.map((name) => `${name}:/${name}`) };
  const volumes = Object.fromEntries(names.map((name) => [name, {}]));
  write(
    'compose.yaml',
    JSON.stringify({ name: 'shop', services: hasDatabase ? { web, db: DATABASE } : { web }, volumes }),
  );
  return folder;
}

async function expectSingleRead(cwd: string, backups: readonly string[], argv: readonly string[]): Promise<string> {
  const { stdout, stderr, bytesOf } = await countReads(argv, { cwd, env: ENV });
  for (const backup of new Set(backups)) {
    const stored = listFiles(join(cwd, 'nas')).filter(({ path }) => path.includes(`/nas/${backup}`));
    const passes = bytesOf(backup) / stored.reduce((sum, { size }) => sum + size, 0);
    // `restic check` reads the repository too.
    const extra = passes - (backup === 'restic' ? 2 : 1);
    expect.soft(Math.abs(extra), `${backup}: ${stdout}${stderr}`).toBeLessThan(0.1);
  }
  return stdout;
}

async function addAndTest(
  folder: string,
  dataDir: string,
  items: Record<string, string>,
  result = /(\d) of \1 backups verified/u,
): Promise<void> {
  const common = ['--vault-passphrase-env', 'VAULT', '--data-dir', dataDir];
  const add = ['system', 'add', 'shop', '--from', 'compose.yaml', '--yes', '--sign', '--no-rehearse', '--no-nightly'];
  const choices = Object.entries(items).flatMap(([item, backup]) => ['--backup-for', `${item}=nas/${backup}`]);
  const backups = Object.values(items);
  await expectSingleRead(folder, backups, [...add, ...choices, '--passphrase-env', 'RESTIC_PASSWORD', ...common]);
  const night = await expectSingleRead(folder, backups, ['prove', '--all', ...common]);
  expect(night).toMatch(result);
}

it('reads an archive with two volumes, a repository and a dump once', async () => {
  const folder = createShop(true);
  await addAndTest(folder, join(folder, 'data'), { ...VOLUMES, 'database:db/shop': 'shop.sql' });
});

it.runIf(isLongRun && mayMount)('also reads them once if they do not fit on the laptop', async () => {
  // All but 16 MiB of it is reserved for the audit log.
  const disk = mountSmallDisk('272m');
  onTestFinished(disk.unmount);
  await addAndTest(createShop(false), join(disk.path, 'data'), VOLUMES);
});

it.runIf(isLongRun && mayMount)('reads a dump once that is too large to load', async () => {
  const disk = mountSmallDisk('270m');
  onTestFinished(disk.unmount);
  await addAndTest(
    createShop(true),
    join(disk.path, 'data'),
    { ...VOLUMES, 'database:db/shop': 'shop.sql' },
    /not loaded/u,
  );
});
