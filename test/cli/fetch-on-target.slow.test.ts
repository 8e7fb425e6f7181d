// @needs ceph, conda, restic, root, sshd, zstd
/** Tests `--fetch-on-target` with a real store and SSH host, each behind a proxy that counts the bytes. */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  CompleteMultipartUploadCommand,
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  PutBucketVersioningCommand,
  PutObjectCommand,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { DOWNLOAD_MS, installPrograms } from '../support/conda-programs.ts';
import { createAttributedFolder, listAttributes, portableAttributes } from '../support/file-attributes.ts';
import { type FaultyProxy, type ObjectStore, openObjectStore, startFaultyProxy } from '../support/object-store.ts';
import { isLongRun } from '../support/property-seed.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { shellIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { type SshHost, SshLab } from '../support/ssh-host.ts';

useCheapScryptStandIn();

const KEY = `pass $word ${randomBytes(6).toString('hex')}`;
const Bucket = 'fetch-on-target';
const MB = 1_000_000;
const FETCHED = 'The target fetched the backup itself';

let store: ObjectStore;
let lab: SshLab;
let host: SshHost;
let newResticPath: string;
let link: FaultyProxy;
let gateway: FaultyProxy;
let bench: RestoreBench;
const sh = (script: string): string => shellIn(bench.cli, script);
const setOnTarget = (variable: string): void => writeFileSync(join(host.home, '.bashrc'), `export ${variable}\n`);

beforeAll(async () => {
  store = await openObjectStore();
  await store.client.send(new CreateBucketCommand({ Bucket }));
  await store.client.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: 'Enabled' } }));
  lab = new SshLab();
  host = await lab.onLoopback();
  newResticPath = await installPrograms('restic=0.18');
}, DOWNLOAD_MS);
afterAll(() => lab.close());

beforeEach(async () => {
  link = await startFaultyProxy(host.port);
  gateway = await startFaultyProxy(Number(new URL(store.tlsEndpoint).port));
  writeFileSync(lab.knownHosts, `[127.0.0.1]:${new URL(link.endpoint).port} ${host.publicKey()}\n`);
  bench = new RestoreBench({ ...store.env, HOME: lab.home, KEY });
  sh('mkdir -p old/media live/media; echo live > live/media/live; echo one > old/media/one');
});
afterEach(async () => {
  await Promise.all([link.stop(), gateway.stop()]);
  rmSync(join(host.home, '.bashrc'), { force: true });
  bench.cli.remove();
});

/** Adds awkward names and everything that a restore must leave out. */
function fillMedia(megabytes: number): void {
  sh(String.raw`cd old/media; for n in $(seq ${megabytes / 4}); do head -c ${4 * MB} /dev/urandom > $n.bin; done
    echo a > "$(printf -- '-odd\n\377.json')"; ln -s /etc/hostname out; mknod null c 1 3; chown -hR 1234:99 .`);
  createAttributedFolder(bench.at('old/media'));
}

function expectMedia(): void {
  const list = (folder: string): string => sh(`find ${folder} ! -type c -printf '%P %y %U:%G %m %n\\n' | sort`);
  expect(sh('diff -r --no-dereference old/media live/media || :')).toBe('Only in old/media: null');
  expect(list('live/media')).toBe(list('old/media'));
  expect(listAttributes(bench.at('live/media'))).toEqual(portableAttributes(bench.at('old/media')));
  expect(sh('ls live | grep -v before_')).toBe('media');
}

function backUpWithRestic(): void {
  resticInitStandIn(bench.at('repo'), KEY);
  addSnapshot();
}

function addSnapshot(): void {
  sh(`RESTIC_PASSWORD='${KEY}' restic -q --no-cache --compression off -r repo backup "$PWD/old"`);
}

/** Returns the fields of a backup in the system file. */
function inStore(path: string): object {
  return { at: `s3://${Bucket}/${path}`, endpoint: gateway.endpoint.replace('http', 'https'), ca: store.authority };
}

async function upload(path: string): Promise<object> {
  const prefix = randomBytes(4).toString('hex');
  for (const file of sh(`find '${path}' -type f`).split('\n')) {
    const Body = readFileSync(bench.at(file));
    await store.client.send(new PutObjectCommand({ Bucket, Key: `${prefix}/${file}`, Body }));
  }
  return inStore(`${prefix}/${path}`);
}

async function uploadInParts(Key: string): Promise<object> {
  const { UploadId } = await store.client.send(new CreateMultipartUploadCommand({ Bucket, Key }));
  const content = readFileSync(bench.at(Key));
  const size = 8 * 1024 ** 2;
  const Parts = [];
  for (let PartNumber = 1; (PartNumber - 1) * size < content.length; PartNumber += 1) {
    const Body = content.subarray((PartNumber - 1) * size, PartNumber * size);
    const { ETag } = await store.client.send(new UploadPartCommand({ Bucket, Key, UploadId, PartNumber, Body }));
    Parts.push({ PartNumber, ETag });
  }
  await store.client.send(new CompleteMultipartUploadCommand({ Bucket, Key, UploadId, MultipartUpload: { Parts } }));
  return inStore(Key);
}

function write(backup: object, place: object = {}): void {
  const server = { ssh: 'root@127.0.0.1', port: Number(new URL(link.endpoint).port) };
  const places = { server, there: { folder: bench.at('live/media'), on: 'server', ...place } };
  const secrets = { key: { sources: [{ env: 'KEY' }] } };
  bench.write({ backups: { files: backup }, places, secrets }, [{ backup: 'files', on: 'there' }]);
}

/** The output of the step, as the audit log has it. */
const output = (): string => sh('grep -rah -e "target fetched" -e "cannot fetch" -e capabilities data || :');

async function recover(): Promise<string> {
  const run = await bench.run('live', '--fetch-on-target');
  expect(run.status, run.why).toBe(0);
  return output();
}

/** A presigned URL contains the key's id. */
function findSecrets(): string {
  const input = [KEY, btoa(KEY), store.keys.secret, store.keys.id].join('\n');
  const script = `grep -rlsF -D skip -f - /proc/[0-9]*/cmdline live ${host.home} data`;
  return spawnSync('sh', ['-c', script], { cwd: bench.cli.folder, input, encoding: 'utf8' }).stdout;
}

/** Looks for credentials halfway through the download, and at the end. */
async function recoverUnseen(megabytes: number): Promise<string> {
  const halfway = gateway.passed((megabytes / 2) * MB).then(findSecrets);
  const printed = await recover();
  expect(printed).toContain(FETCHED);
  expect([await halfway, findSecrets()]).toEqual(['', '']);
  return printed;
}

it('restores the selected paths from restic in S3, with 2 % of the bytes through the laptop', async () => {
  // This file gets its own pack, because restic also downloads what lies between the blobs that it needs.
  sh(`head -c ${2 * MB} /dev/urandom > old/other`);
  backUpWithRestic();
  fillMedia(32);
  addSnapshot();
  write({ ...(await upload('repo')), key: 'key', only: 'media', holds: ['other'] });
  expect(await recoverUnseen(32)).toContain('file capabilities are not restored');
  expectMedia();
  expect(link.bytes() + gateway.bytes()).toBeLessThan(1.02 * 32 * MB);
  await bench.cli.run('report', 'last', '--format', 'html', '-o', bench.at('report.html'));
  expect(sh('cat report.html')).toContain('Allowed the target to access the backup store');
});

it('restores a tar archive from a presigned URL, and continues a download that was cut', async () => {
  fillMedia(32);
  sh("tar --xattrs -C old -c media | zstd -1 > 'media (1+1).tar.zst'");
  write(await uploadInParts('media (1+1).tar.zst'));
  gateway.breakAfter(25 * MB);
  expect(await recoverUnseen(32)).toContain('the MD5 of the parts matches the ETag');
  expectMedia();
  expect(link.bytes()).toBeLessThan(0.02 * 32 * MB);
  expect(gateway.bytes()).toBeLessThan(1.25 * 32 * MB);
});

it('keeps the choice and the fetched files when the link fails, with the current restic', async () => {
  fillMedia(8);
  backUpWithRestic();
  // Bytes that are still in a buffer are lost with the link. So the first restore waits once it has written its files.
  const written = bench.at('written');
  const waitingRestic = `#!/bin/sh
    PATH=${newResticPath} restic "$@" || exit
    case $* in *--target*) if mkdir ${written}; then exec sleep 600; fi ;; esac`;
  mkdirSync(bench.at('waiting'));
  writeFileSync(bench.at('waiting/restic'), waitingRestic, { mode: 0o755 });
  setOnTarget(`PATH=${bench.at('waiting')}:${newResticPath}`);
  write({ ...(await upload('repo')), key: 'key', only: 'media' });
  const recovery = recover();
  await expect.poll(() => existsSync(written), { timeout: DOWNLOAD_MS }).toBe(true);
  host.dropConnections();
  expect(await recovery).toContain(FETCHED);
  expect(host.logins()).toBeGreaterThan(1);
  expectMedia();
  expect(link.bytes() + gateway.bytes()).toBeLessThan(12 * MB);
});

it('fetches from a mounted repository only on request, and applies the rules for names and owners', async () => {
  sh('echo two > old/media/two; chown -R 1234 old');
  backUpWithRestic();
  write({ at: bench.at('repo'), key: 'key', only: 'one' }, { owner: '4321:55' });
  await bench.run('live');
  expect(output()).toBe('');
  expect(await recover()).toContain(FETCHED);
  expect(sh('cd live/media; stat -c %n:%u *')).toBe('live:0\none:4321');
});

it.runIf(isLongRun)('gives implied folders the main owner', async () => {
  sh('mkdir old/media/a; echo b > old/media/a/b; tar -C old --owner=:7 -czf a.tar.gz media/one media/a/b');
  write(await upload('a.tar.gz'));
  expect(await recover()).toContain(FETCHED);
  expect(sh('cd live/media; stat -c %u . a a/b')).toBe('7\n7\n7');
});

const FAULTS = [
  ['a required file missing', 'tar -C old -cf a.tar media', 'does not meet the requirements'],
  ['no end marker', 'tar -C old -c media | head -c 1536 > a.tar', 'the archive is truncated'],
  ['a path that leads out', "tar -C old -Pcf a.tar --transform 's,media/one,../../../one,' media", 'outside'],
  [
    'a file below a link',
    `ln -s "$PWD/live" old/link; tar -C old -cf a.tar --transform 's,^media,link,S' link media/one`,
    'outside',
  ],
  ['a corrupt main file', `echo '{"a": [' > export.json; tar -cf a.tar export.json`, 'export.json'],
] as const;

it.each(isLongRun ? [...FAULTS] : FAULTS.slice(0, 3))(
  'changes no live data for an archive with %s',
  async (_, make, reason) => {
    sh(make);
    write({ ...(await upload('a.tar')), holds: ['needed'] });
    expect((await bench.run('live', '--fetch-on-target')).steps).toMatchObject([
      { state: 'failed', reason: expect.stringContaining(reason) },
    ]);
    expect(sh('find live')).toBe('live\nlive/media\nlive/media/live');
  },
);

it('streams through the laptop if the target lacks curl, cannot reach the store or gets other bytes', async () => {
  const proxy = await startFaultyProxy(store.port);
  onTestFinished(() => proxy.stop());
  sh(
    'echo unspoilt > old/media/one; tar -C old -cf a.tar media; mkdir bin; cp -s /usr/bin/[!X]* bin || :; rm bin/curl',
  );
  write({ ...(await upload('a.tar')), endpoint: store.endpoint });
  setOnTarget(`PATH=${bench.at('bin')}`);
  expect(await recover()).toContain('curl is not installed');
  setOnTarget(`http_proxy=${proxy.endpoint}`);
  proxy.breakAfter(0);
  expect(await recover()).toContain('the download failed');
  proxy.breakAfter(Infinity);
  proxy.spoil(Buffer.from('unspoilt'));
  expect(await recover()).toContain("its download does not match the store's checksum");
  expect(sh('cat live/media/*')).toBe('unspoilt');
});
