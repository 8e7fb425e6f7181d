// @needs root, sshd
/** Disk space and link speed, for a system that restores one folder of an archive. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { callCommand } from '../support/call-command.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { mayMount, mountSmallDisk } from '../support/small-disk.ts';
import { CAN_RUN_SSHD, SshLab } from '../support/ssh-host.ts';

async function addWiki(places: (folder: string) => object, dataDir?: string, env = {}) {
  const { folder, data, write, remove } = commandFolder();
  onTestFinished(remove);
  const pack = 'mkdir uploads other; truncate -s 8000000 uploads/a other/b; tar -czf files.tar.gz uploads other';
  execFileSync('sh', ['-ec', pack], { cwd: folder });
  mkdirSync(join(folder, 'wiki'));
  const fields = {
    blackstart: 1,
    system: 'wiki',
    title: 'Wiki',
    backups: { files: { at: join(folder, 'files.tar.gz'), max_age: '1d', holds: ['a'] } },
    places: places(folder),
  };
  write(
    'wiki/system.yaml',
    Object.entries(fields)
      .map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`)
      .join(''),
  );
  write(
    'wiki/restore.runbook.md',
    wikiRunbook(wikiStep('restore', 'kind: restore\nbackup: files\non: uploads\nonly: uploads\nreplace: false')),
  );
  const place = { cwd: folder, env: { ...env, PATH: process.env['PATH'] ?? '' } };
  const run = (...words: string[]) => callCommand(place, ...words, '--data-dir', dataDir ?? data);
  const status = async () =>
    z.object({ system: SystemRow }).parse(JSON.parse((await run('status', 'wiki', '--json')).stdout)).system;
  const added = await run('runbook', 'add', 'wiki', '--link', '--by', 'Kim');
  expect(added.status, added.stdout + added.stderr).toBe(0);
  await run('system', 'set', 'wiki', '--rto', '10 min');
  await run('prove', '--all');
  return { run, status };
}

it('counts the upload of the selected files against the RTO', async () => {
  const { run, status } = await addWiki(() => ({
    server: { ssh: 'root@wiki.invalid' },
    uploads: { folder: '/srv/uploads', on: 'server' },
  }));
  expect((await status()).transfer).toEqual({
    bytes: 8_000_512,
    unpacked: { software: 0, data: 8_000_512 },
    is_lower_bound: false,
    speed: null,
    seconds: null,
    required_bits_per_s: 120_000,
  });
  expect((await run('system', 'set', 'wiki', '--link-speed', 'fast')).stderr).toContain('100 Mbit/s');
  await run('system', 'set', 'wiki', '--link-speed', '56k');
  const { status: exit, stdout, stderr } = await run('rehearse', 'wiki');
  expect(exit).toBe(1);
  expect(stdout, stderr).toMatch(/20 min.* with the upload at 56 kbit\/s \(entered\); RTO.*: missed/u);
  expect((await status()).last_drill?.status).toBe('missed');
  expect((await run('status')).stdout).toContain('which exceeds the RTO of 10 min');
  expect((await run('status', 'wiki')).stdout).toMatch(/exceeds the RTO[^]*--fetch-on-target/u);
  await run('system', 'set', 'wiki', '--link-speed', '1G');
  expect((await run('status', 'wiki')).stdout).not.toContain('exceeds');
  await run('system', 'set', 'wiki', '--link-speed', 'none');
  expect((await status()).transfer?.speed).toBeNull();
});

it.runIf(mayMount)('is not ready on a laptop without the space, and does not blame the backup', async () => {
  const disk = mountSmallDisk('500m');
  onTestFinished(() => disk.unmount());
  const { run, status } = await addWiki(
    (folder) => ({ uploads: { folder: join(folder, 'restored') } }),
    join(disk.path, 'data'),
  );
  expect((await status()).disk_space).toMatchObject({ fits_recovery: true, target_bytes: 8_003_584 });
  disk.leaveFree(272e6);
  const because = expect.stringContaining('a recovery needs 276 MB');
  expect(await status()).toMatchObject({ verdict: 'not-ready', because, prerequisites: { backups: { state: 'ok' } } });
  expect(await run('recover', 'wiki', '--incident-start', 'now')).toMatchObject({ stderr: because });
  expect((await run('rehearse', 'wiki')).stderr).toContain('the rehearsal needs 284 MB');
  expect(await run('prove', '--all')).toMatchObject({ status: 1, stdout: because });
});

it.runIf(mayMount && CAN_RUN_SSHD)('warns at night if a known target has no space for a restore', async () => {
  const disk = mountSmallDisk();
  onTestFinished(() => disk.unmount());
  const lab = new SshLab();
  onTestFinished(() => lab.close());
  const host = await lab.onLoopback();
  writeFileSync(lab.knownHosts, `[${host.address}]:${host.port} ${host.publicKey()}\n`);
  const places = {
    server: { ssh: `root@${host.address}`, port: host.port },
    uploads: { folder: disk.path, on: 'server' },
  };
  const { run } = await addWiki(() => places, undefined, { HOME: lab.home });
  expect(host.logins()).toBe(0);
  const ready = await run('ready', 'wiki');
  expect((await run('prove', '--all')).stdout, ready.stdout + ready.stderr).toContain('restoring Wiki needs about 8');
});
