// @needs ceph
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { CreateBucketCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { expect, it, onTestFinished } from 'vitest';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { openObjectStore } from '../support/object-store.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const COMPOSE = `name: club
services:
  web:
    image: club/web:1
    environment: { S3_BUCKET: club-scans, S3_ENDPOINT: 'https://objects.invalid', SMTP_HOST: mx.invalid }
`;

it('names a bucket, and compares it with a folder, a backup and another bucket', async () => {
  const { client, env, endpoint } = await openObjectStore();
  const cli = commandFolder({
    ...env,
    VAULT: 'a long passphrase of Kim',
    BLACKSTART_CREDENTIALS: 'vault',
    DOCKER_HOST: 'unix:///nonexistent',
  });
  onTestFinished(cli.remove);
  for (const Bucket of ['club-scans', 'club-mirror']) {
    await client.send(new CreateBucketCommand({ Bucket }));
    for (const Key of ['a.txt', 'b/c.txt']) await client.send(new PutObjectCommand({ Bucket, Key, Body: 'minutes' }));
  }
  for (const folder of ['project', 'nas', 'copy/scans/b']) mkdirSync(join(cli.folder, folder), { recursive: true });
  cli.write('project/compose.yaml', COMPOSE);
  cli.write('copy/scans/a.txt', 'minutes');
  cli.write('copy/scans/b/c.txt', 'min');
  const run = (...args: string[]) => cli.run(...args, '--json', '--vault-passphrase-env', 'VAULT');
  const status = async () => (await cli.run('status', 'club', '--json')).stdout;
  const add = ['system', 'add', 'club', '--yes', '--no-rehearse', '--no-nightly'];
  const copyAt = (path: string) => ['--backup-for', `bucket:club-scans=${path}`, '--endpoint', endpoint];
  const compareWith = async (path: string) => {
    expect(await run('system', 'set', 'club', ...copyAt(path))).toMatchObject({ status: 0 });
    return (await run('ready', 'club-rebuild', '--only', 'snapshot-backups')).stdout;
  };

  expect((await run(...add, '--from', 'project/compose.yaml')).stdout).toContain('bucket club-scans');
  expect(await status()).toContain('which no backup covers');
  expect(await status()).toContain('mx.invalid');
  await run(...add, ...copyAt('copy'));
  expect(await status()).toContain('lacks 1 of 2 objects');
  expect(await status()).not.toContain('which no backup covers');

  cli.write('copy/scans/b/c.txt', 'minutes');
  execFileSync('tar', ['-czf', 'nas/scans.tar.gz', 'copy'], { cwd: cli.folder });
  for (const path of ['copy', 'nas', 's3://club-mirror'])
    expect(await compareWith(path)).toContain('has 2 of 2 objects');
  expect(await compareWith('unplugged')).toContain('was not compared with its copy');
  expect(errorOf(await run('system', 'set', 'club', ...copyAt('s3://club-scans'))).code).toBe('refused');
});
