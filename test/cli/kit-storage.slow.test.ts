// @needs rclone, ssh
/** Reads remote backups on a laptop that has the storage credentials only from a kit. All servers are on loopback. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { CheckResult } from '../../electron/contract/readiness.ts';
import { decryptWithKey } from '../../electron/engine/snapshots/store/key.ts';
import { wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { freshLaptop, pack } from '../support/second-laptop.ts';
import { filesWith } from '../support/secret-traces.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from '../support/snapshots.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const S3_SECRET = "made-up'secret/key+71c0de55";
const DAV_PASSWORD = 'made-up-password-of-the-share';
const ENV = { NO_PROXY: '127.0.0.1', AWS_EC2_METADATA_DISABLED: 'true' };

/** @returns The server's port. */
function serve(home: string, ...args: string[]): Promise<string> {
  const env = { PATH: process.env['PATH'], HOME: home };
  const server = spawn('rclone', ['serve', ...args, '--addr=127.0.0.1:0', '--read-only'], { env });
  onTestFinished(() => void server.kill('SIGKILL'));
  return new Promise((resolve, reject) => {
    let log = '';
    server.once('exit', () => reject(new Error(log)));
    server.stderr.on('data', (chunk: Buffer) => {
      log += chunk.toString();
      const port = /127\.0\.0\.1:(\d+)\D/u.exec(log)?.[1];
      if (port !== undefined) resolve(port);
    });
  });
}

/** Refuses every request, and records whose key signed it. */
async function serveS3(signers: string[]): Promise<string> {
  const server = createServer(({ headers }, response) => {
    signers.push(
      /Credential=(\w+)\/\d+\/([\w-]+)/u
        .exec(headers.authorization ?? '')
        ?.slice(1)
        .join(' ') ?? 'nobody',
    );
    response.writeHead(403, { connection: 'close' }).end('<Error><Code>AccessDenied</Code></Error>');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${z.object({ port: z.number() }).parse(server.address()).port}`;
}

const check = (id: string, at: string, more = ''): string =>
  `\`\`\`yaml check\n{ id: ${id}, title: It is there, kind: backup, engine: tar, level: listed, at: '${at}', ${more}severity: blocker, expires: 1d }\n\`\`\`\n\n`;

it('carries an SSH key with its host key, an rclone remote and an AWS profile', { timeout: 180_000 }, async () => {
  const first = freshLaptop(ENV);
  const second = freshLaptop(ENV);
  const nas: string = join(second.folder, 'nas');
  const kit: string = join(second.folder, 'kit');
  const signers: string[] = [];
  const at = (path: string): string => join(first.home, path);
  for (const folder of [nas, at('.ssh'), at('.aws'), at('.config/rclone'), join(first.folder, 'wiki')])
    mkdirSync(folder, { recursive: true });
  first.write('page', 'text');
  execFileSync('tar', ['-cf', join(nas, 'wiki.tar'), '-C', first.folder, 'page']);
  const key = join(first.folder, 'wiki', 'nas-key');
  for (const file of [key, at('host')]) execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file]);
  const sftp = await serve(first.home, 'sftp', nas, `--key=${at('host')}`, `--authorized-keys=${key}.pub`);
  const dav = await serve(first.home, 'webdav', nas, '--user=kim', `--pass=${DAV_PASSWORD}`);
  writeFileSync(at('.ssh/known_hosts'), `[127.0.0.1]:${sftp} ${readFileSync(at('host.pub'), 'utf8')}`);
  execFileSync('ssh-keygen', ['-q', '-H', '-f', at('.ssh/known_hosts')], { stdio: 'ignore' });
  const obscured = execFileSync('rclone', ['obscure', DAV_PASSWORD], { encoding: 'utf8' }).trim();
  writeFileSync(
    at('.config/rclone/rclone.conf'),
    `[off-site]\ntype = alias\nremote = dav:\n[dav]\ntype = webdav\nurl = http://127.0.0.1:${dav}\nuser = kim\npass = ${obscured}\n[other]\ntype = local\n`,
  );
  const endpoint = await serveS3(signers);
  const profile = (name: string, id: string): string =>
    `[${name}]\naws_access_key_id = ${id}\naws_secret_access_key = ${S3_SECRET}\nregion = eu-north-1\nendpoint_url = ${endpoint}\n`;
  writeFileSync(at('.aws/credentials'), profile('backup', 'AKIAMADEUP') + profile('default', 'AKIAOLD'));
  copyFileSync(key, at('.ssh/id_ed25519'));
  const checks = [
    check('sftp', `sftp://kim@127.0.0.1:${sftp}/wiki.tar`, 'credentials: nas-key, '),
    check('personal', `sftp://kim@localhost:${sftp}/wiki.tar`),
    check('default', 's3://wiki-other/wiki.tar'),
    check('dav', 'rclone://off-site/wiki.tar'),
    check('bucket', 's3://wiki-backups/wiki.tar', 'credentials: backup, '),
    check('lost', 'rclone://nowhere/wiki.tar'),
  ];
  const step = wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]');
  first.write('wiki/wiki.runbook.md', wikiRunbook(`${checks.join('')}## Work\n${step}`));
  const added = await first.run('runbook', 'add', 'wiki', '--sign');
  expect(added.status, added.stdout + added.stderr).toBe(0);
  await first.run('credentials', 'set', 'blackstart/snapshot-key', '--value-file', first.write('key', SAMPLE_KEY));

  const { gaps } = await pack(first, kit);
  expect(gaps.filter(({ kind }) => kind === 'storage').map(({ text }) => text)).toEqual([
    expect.stringContaining('personal SSH key'),
    expect.stringContaining('host key'),
    expect.stringContaining('nowhere'),
  ]);
  expect(existsSync(join(kit, 'secrets/wiki/sftp-localhost.age'))).toBe(false);
  for (const secret of [S3_SECRET, obscured, readFileSync(key, 'utf8').split('\n')[3] ?? ''])
    expect(filesWith(kit, secret)).toEqual([]);
  const assignments = await decryptWithKey(
    readFileSync(join(kit, 'secrets/wiki/s3-wiki-backups.age')),
    SAMPLE_KEY,
    SAMPLE_RECIPIENT,
  );
  const script = `${assignments.toString()}printf %s "$AWS_SECRET_ACCESS_KEY"`;
  expect(execFileSync('sh', { input: script, encoding: 'utf8' })).toBe(S3_SECRET);
  first.remove();

  const outcomes = async (): Promise<Record<string, string>> => {
    const { stdout } = await second.run('ready', 'wiki-restore', '--json');
    const found = z
      .object({ checks: z.array(CheckResult.pick({ id: true, outcome: true })) })
      .parse(JSON.parse(stdout));
    return Object.fromEntries(found.checks.map(({ id, outcome }) => [id, outcome]));
  };
  await second.run('kit', 'setup', kit, '--trust', join(kit, 'signer.vkey'));
  expect(await outcomes()).toMatchObject({ sftp: 'unknown', dav: 'unknown', bucket: 'unknown' });
  expect(signers).toEqual([]);
  expect(await second.run('kit', 'open', '--secret-file', second.write('key', SAMPLE_KEY))).toMatchObject({
    status: 0,
  });
  expect(await outcomes()).toMatchObject({ sftp: 'pass', dav: 'pass', lost: 'unknown' });
  expect(new Set(signers)).toEqual(new Set(['AKIAMADEUP eu-north-1', 'AKIAOLD eu-north-1']));
  for (const secret of [S3_SECRET, obscured]) expect(filesWith(second.data, secret)).toEqual([]);

  // The kit wins over this laptop's default profile, but not over the one that the backup names.
  mkdirSync(join(second.home, '.aws'));
  writeFileSync(join(second.home, '.aws/credentials'), profile('default', 'AKIAOTHER') + profile('backup', 'AKIANEW'));
  signers.length = 0;
  await outcomes();
  expect(new Set(signers)).toEqual(new Set(['AKIANEW eu-north-1', 'AKIAOLD eu-north-1']));
  const next = await pack(second, kit);
  expect(next.gaps.map(({ text }) => text)).toContainEqual(expect.stringContaining('(profile backup) replace'));
  for (const [bucket, id] of Object.entries({ backups: 'AKIANEW', other: 'AKIAOLD' })) {
    const packed = readFileSync(join(kit, `secrets/wiki/s3-wiki-${bucket}.age`));
    expect((await decryptWithKey(packed, SAMPLE_KEY, SAMPLE_RECIPIENT)).toString()).toContain(id);
  }
});
