// @needs rclone, sqlite3, ssh
/** Tests remote backups against local rclone servers on ephemeral ports. */
import { type ChildProcess, spawn } from 'node:child_process';
import { hash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, copyFileSync, mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startFaultyProxy } from '../../support/object-store.ts';
import { makeBench } from '../../support/probe.ts';
import { proveOnce, rowsOf } from '../../support/prove.ts';
import { backUpWithRestic, ITEMS, LAMPS_SQL, PASSPHRASE, runIn } from './conformance/sample.ts';
import { tryEscrowedKey } from '../../support/try-escrowed-key.ts';

const bench = makeBench();
const at = (...names: string[]): string => join(bench.folder, ...names);
const env = { HOME: bench.folder, PASSPHRASE, NO_PROXY: '127.0.0.1' };
const servers: ChildProcess[] = [];
let sftp: string;

/** @returns the server's port */
function serve(kind: string, ...options: string[]): Promise<string> {
  const words = ['serve', kind, at('nas'), '--addr=127.0.0.1:0', '--read-only', '--dir-cache-time=0', ...options];
  const server = spawn('rclone', words, { env: { PATH: process.env['PATH'], ...env } });
  servers.push(server);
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

const check = (address: string, more: object = {}, home = bench.folder) => {
  const own = { ...bench.context().env, ...env, HOME: home };
  return bench.probe({ kind: 'backup', engine: 'sqlite', level: 'listed', at: address, ...more }, { env: own });
};

beforeAll(async () => {
  for (const folder of ['.ssh', 'nas/shop', 'nas/cut']) mkdirSync(at(folder), { recursive: true });
  for (const key of ['.ssh/id_ed25519', 'host', 'stranger'])
    runIn(bench.folder, ['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', key]);
  runIn(bench.folder, ['sqlite3', 'nas/shop/shop-2026-01-02.db', LAMPS_SQL]);
  writeFileSync(at('nas/shop/shop-2026-01-01.db'), '');
  copyFileSync(at('nas/shop/shop-2026-01-02.db'), at('nas/cut/shop.db'));
  truncateSync(at('nas/cut/shop.db'), 5000);
  const port = await serve('sftp', `--key=${at('host')}`, `--authorized-keys=${at('.ssh/id_ed25519.pub')}`);
  writeFileSync(at('.ssh/known_hosts'), `[127.0.0.1]:${port} ${readFileSync(at('host.pub'), 'utf8')}`);
  sftp = `sftp://kim@127.0.0.1:${port}`;
});
afterAll(async () => {
  await Promise.all(servers.map((server) => (server.kill('SIGKILL') ? once(server, 'exit') : Promise.resolve())));
  bench.remove();
});

describe('a backup over SFTP', () => {
  it('is verified at its latest restore point', async () => {
    const { proof } = await proveOnce(env, `${sftp}/shop`);
    expect(proof).toMatchObject({ outcome: 'pass', evidence: { path: `${sftp}/shop/shop-2026-01-02.db` } });
    expect(rowsOf(proof)).toEqual({ lamps: ITEMS });
  });

  it('is read once with its checksum file, and resumed after a dropped connection', async () => {
    const line = await startFaultyProxy(Number(new URL(sftp).port));
    const { port } = new URL(line.endpoint);
    appendFileSync(at('.ssh/known_hosts'), `[127.0.0.1]:${port} ${readFileSync(at('host.pub'), 'utf8')}`);
    writeFileSync(at('photo'), randomBytes(12_000_000));
    runIn(at('nas'), ['sh', '-c', 'tar -cf site.tar -C .. photo && md5sum site.tar >site.tar.md5']);
    const sha256 = hash('sha256', readFileSync(at('nas/site.tar')));
    for (const limit of [Infinity, 10_000_000]) {
      line.breakAfter(limit);
      const found = await check(`sftp://kim@127.0.0.1:${port}/site.tar`, { engine: 'tar', level: 'restored' });
      expect(found.evidence, found.summary).toMatchObject({ level: 'restored', sha256 });
      expect(found.evidence).toHaveProperty('rungs.2.by', 'sums site.tar.md5');
      // What was under way at the cut is sent again.
      expect(line.takeServed()).toBeLessThan(limit === Infinity ? 12_500_000 : 16_000_000);
    }
    await line.stop();
  });

  it('of plain files is read from its latest dated folder, including hidden files', async () => {
    for (const name of ['2026-01-01/old', '2026-01-02/.hidden', '2026-01-02/a/Note', '2026-01-02/a/note']) {
      mkdirSync(at('nas/files', name, '..'), { recursive: true });
      writeFileSync(at('nas/files', name), name.endsWith('Note') ? '41' : '42');
    }
    const assert = [{ query: 'read a/Note', number: { equals: 41 } }];
    const found = await check(`${sftp}/files`, { engine: 'folder', level: 'asserted', assert });
    expect(found.evidence, found.summary).toMatchObject({ level: 'asserted', files: 3 });
  });

  it('fails if it is truncated or missing', async () => {
    expect((await check(`${sftp}/cut/*.db`)).evidence['fault']).toBe('cut-off');
    expect((await check(`${sftp}/gone`)).evidence['fault']).toBe('missing');
  });

  it('is not verified with an unknown host, an unknown key, or a password in the URL', async () => {
    mkdirSync(at('other/.ssh'), { recursive: true });
    writeFileSync(at('other/.ssh/known_hosts'), '');
    const found = [
      await check(`${sftp}/shop`, { credentials: '.ssh/id_ed25519' }, at('other')),
      await check(`${sftp}/shop`, { credentials: 'stranger' }),
      await check(`${sftp.replace('kim', 'kim:wick-and-oil')}/shop`),
    ];
    expect(found.map(({ evidence }) => evidence['reason'])).toEqual(['denied', 'credentials', 'refused']);
    expect(JSON.stringify(found)).not.toContain('wick-and-oil');
  });
});

describe('on a remote', () => {
  it('a recovery key is tested', async () => {
    const passphrase = 'seven grey herons';
    mkdirSync(at('nas/sealed'));
    const files = ['-in', 'nas/shop/shop-2026-01-02.db', '-out', 'nas/sealed/shop-2026-01-02.db.enc'];
    runIn(bench.folder, ['openssl', 'enc', '-aes-256-cbc', '-pbkdf2', '-pass', `pass:${passphrase}`, ...files]);
    expect((await tryEscrowedKey(passphrase, [`${sftp}/sealed`], env)).at(-1)).toMatchObject({
      name: 'shop-2026-01-02.db.enc',
      verdict: 'opens',
    });
  });

  it('names a folder that is too deep for a restore test, and tries a key on the files in it', async () => {
    const passphrase = 'seven deep folders';
    mkdirSync(at('nas/deep/a/b/c/d/e/f'), { recursive: true });
    copyFileSync(at('nas/shop/shop-2026-01-02.db'), at('nas/deep/shop.db'));
    const files = ['-in', 'nas/deep/shop.db', '-out', 'nas/deep/a/b/c/d/e/f/old.db.enc'];
    runIn(bench.folder, ['openssl', 'enc', '-aes-256-cbc', '-pbkdf2', '-pass', `pass:${passphrase}`, ...files]);
    const { proof } = await proveOnce(env, `${sftp}/deep`);
    expect(proof.backup.passed_over).toEqual([{ reason: 'too-deep', names: ['a/b/c/d/e'], count: 1 }]);
    expect(await tryEscrowedKey(passphrase, [`${sftp}/deep`], env)).toContainEqual(
      expect.objectContaining({ name: 'a/b/c/d/e/f/old.db.enc', verdict: 'opens' }),
    );
  });

  it.each(['restic', 'borg'])('a %s repository is verified down to its rows', async (kind) => {
    mkdirSync(at(kind));
    copyFileSync(at('nas/shop/shop-2026-01-02.db'), at(kind, 'shop.db'));
    if (kind === 'restic') backUpWithRestic(at(kind), at('nas/restic'));
    else
      for (const words of [
        ['init', '--encryption=repokey', at('nas/borg')],
        ['create', `${at('nas/borg')}::night`, '.'],
      ])
        runIn(at(kind), ['borg', ...words], { BORG_PASSPHRASE: PASSPHRASE });
    const { proof } = await proveOnce(env, `${sftp}/${kind}`, '--passphrase-env', 'PASSPHRASE');
    expect([proof.outcome, rowsOf(proof)['lamps']], proof.summary).toEqual(['pass', ITEMS]);
  });

  it('from the rclone configuration, a backup is verified', async () => {
    writeFileSync(at('rclone.conf'), `[dav]\ntype = webdav\nurl = http://127.0.0.1:${await serve('webdav')}\n`);
    const { proof } = await proveOnce({ ...env, RCLONE_CONFIG: at('rclone.conf') }, 'rclone://dav/shop');
    expect([proof.outcome, rowsOf(proof)]).toEqual(['pass', { lamps: ITEMS }]);
  });
});
