// @needs conda, restic
/** Unseal keys, snapshots and secrets of a real Vault, which is stopped before anything is read. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { SampleTest } from '../../electron/contract/key-register.ts';
import { DAY_MS } from '../../electron/contract/wording.ts';
import { STORED_KEYS } from '../../electron/engine/keys/vault/seal.ts';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';
import { DOWNLOAD_MS } from '../support/conda-programs.ts';
import { ENROLL } from '../support/hosts/operator.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { startVault, writeShares } from '../support/vault-server.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const PASSWORD = 'made-up "pass" für restic';
const TOKEN = 'made-up-dns-token';
const Verified = z.object({ level: z.string().nullable(), result: z.string(), proofs: z.array(SampleTest) });

let made: string;
let shares: Record<'first' | 'second' | 'recovery', string[]>;
let here: CommandFolder;

beforeAll(async () => {
  made = mkdtempSync(join(tmpdir(), 'vault-'));
  const vault = await startVault(join(made, 'main'));
  try {
    await vault.post('sys/mounts/old', { type: 'kv' });
    await vault.post('sys/mounts/team/apps', { type: 'kv', options: { version: '2' } });
    await vault.post('sys/mounts/transit', { type: 'transit' });
    await vault.post('transit/keys/outside');
    await vault.post('old/dns/api', { token: TOKEN, ttl_days: 7 });
    await vi.waitFor(() => vault.post('team/apps/data/shop/backup', { data: { password: 'made-up-earlier' } }), 30_000);
    // The later entries have a key of another term.
    await vault.post('sys/rotate');
    await vault.post('team/apps/data/shop/backup', { data: { password: PASSWORD } });
    await vault.post('team/apps/data/gone', { data: { password: 'made-up-deleted' } });
    await vault.post('team/apps/delete/gone', { versions: [1] });
    vault.saveSnapshot(join(made, 'first.snap'));
    const first = vault.shares;
    await vault.rekey();
    vault.saveSnapshot(join(made, 'second.snap'));

    const { VAULT_ADDR: address, VAULT_TOKEN: token } = vault.env;
    const seal = `seal "transit" {\naddress = "${address}"\ntoken = "${token}"\nkey_name = "outside"\nmount_path = "transit/"\n}`;
    const automatic = await startVault(join(made, 'automatic'), seal);
    automatic.saveSnapshot(join(made, 'automatic.snap'));
    await automatic.stop();
    shares = { first, second: vault.shares, recovery: automatic.shares };
  } finally {
    await vault.stop();
  }
  return () => rmSync(made, { recursive: true });
}, DOWNLOAD_MS);

beforeEach(() => {
  here = commandFolder({ PASSPHRASE: 'a made-up passphrase' });
  mkdirSync(at('snapshots'));
});
afterEach(() => here.remove());

const at = (name: string): string => join(here.folder, name);
const bytesOf = (name: string): Buffer => readFileSync(join(made, `${name}.snap`));
const dayOf = (ago: number): string => new Date(Date.now() - ago * DAY_MS).toISOString().slice(0, 10);

function putSnapshot(bytes: Buffer, ago: number): void {
  const file = at(`snapshots/vault-${dayOf(ago)}.snap`);
  writeFileSync(file, bytes);
  const seconds = (Date.now() - ago * DAY_MS) / 1000;
  utimesSync(file, seconds, seconds);
}

/** OpenBao cannot be installed. Its `sys/rotate/root` changes this entry too, and leaves the one of the shares alone. */
function rootRotationStandIn(snapshot: Buffer): Buffer {
  const sumOfState = (tar: Buffer): string => hash('sha256', execFileSync('tar', ['-xO', 'state.bin'], { input: tar }));
  const tar = gunzipSync(snapshot);
  const before = sumOfState(tar);
  tar.write('another root key', tar.indexOf(STORED_KEYS) + STORED_KEYS.length + 20);
  tar.write(sumOfState(tar), tar.indexOf(before));
  return gzipSync(tar);
}

function enroll(which: keyof typeof shares, ...more: string[]) {
  const from = ['--from-dir', writeShares(at(which), shares[which]), '--generated', '--backups', 'snapshots'];
  return here.run('keys', 'enroll', '--key', 'unseal', '--scheme', 'vault', '--threshold', '3', ...from, ...more);
}

async function verify(which: keyof typeof shares) {
  const { status, json } = await here.run(
    'keys',
    'verify',
    '--key',
    'unseal',
    '--shares',
    which,
    '--backups',
    '--json',
  );
  return { status, ...Verified.parse(json()) };
}

describe('a ceremony', () => {
  it('opens the snapshot, and counts its mounts and live secrets', async () => {
    putSnapshot(bytesOf('first'), 0);
    await enroll('first');
    const { status, level, proofs } = await verify('first');
    expect([status, level]).toEqual([0, 'L4']);
    expect(proofs[0]?.detail).toBe('the unseal keys opened the snapshot, which has 3 mounts and 2 KV secrets');
  });

  it('accepts new keys after a rekey, also if the snapshots are only numbered', async () => {
    for (const [index, name] of ['first', 'second'].entries()) {
      writeFileSync(at(`snapshots/vault-${index + 1}.snap`), bytesOf(name));
      utimesSync(at(`snapshots/vault-${index + 1}.snap`), new Date(), new Date(Date.now() - (2 - index) * 60_000));
      await (name === 'first' ? enroll('first') : enroll('second', '--rotate'));
    }
    expect(await verify('second')).toMatchObject({ status: 0, level: 'L4' });
    expect((await here.run('keys', 'status')).stdout).not.toContain('does not decrypt');
  });

  const changeEntries = (bytes: Buffer): Buffer => {
    const plain = gunzipSync(bytes);
    return Buffer.from(plain.toString('latin1').replace('core/seal-config', 'core/seal-cunfig'), 'latin1');
  };
  it.each([
    ['stale shares', 'first', () => bytesOf('second'), 'refused', 'Vault was rekeyed'],
    [
      'recovery keys',
      'recovery',
      () => bytesOf('automatic'),
      'cannot-tell',
      'transit seal, so its shares are recovery keys',
    ],
    ['a truncated file', 'first', () => bytesOf('first').subarray(0, -3000), 'cannot-tell', 'is truncated'],
    ['an unknown format', 'first', () => changeEntries(bytesOf('first')), 'cannot-tell', 'does not know'],
  ] as const)('names %s', async (_, which, snapshot, verdict, message) => {
    putSnapshot(snapshot(), 0);
    await enroll(which);
    const { status, level, result, proofs } = await verify(which);
    expect([status, level, proofs[0]?.verdict]).toEqual([1, 'L3', verdict]);
    expect(result).toContain(message);
  });
});

describe('one secret', () => {
  const read = (...words: string[]) =>
    here.run('keys', 'read-secret', '--key', 'unseal', '--shares', 'first', '-o', 'secret', '--by', 'Kim', ...words);

  beforeEach(async () => {
    putSnapshot(bytesOf('first'), 0);
    await enroll('first');
  });

  it.each([
    [['--path', 'old/dns/api', '--field', 'token'], TOKEN],
    [['--path', '/old/dns/api'], JSON.stringify({ token: TOKEN, ttl_days: 7 })],
    [['--path', 'team/apps/shop/backup', '--field', 'password'], PASSWORD],
  ])('is read with %j, and the reading is recorded', async (words, value) => {
    const { status, stdout, stderr } = await read(...words);
    expect(status, stderr).toBe(0);
    expect(readFileSync(at('secret'), 'utf8')).toBe(value);
    expect(statSync(at('secret')).mode & 0o777).toBe(0o600);
    expect(stdout).not.toContain('made-up');
    expect((await here.run('keys', 'status', '--json')).json()).toMatchObject({
      combines: [{ by: 'Kim', outcome: 'written', detail: expect.stringContaining(words[1] ?? '') }],
    });
    for (const secret of [TOKEN, 'für restic', ...shares.first]) expect(filesWith(here.data, secret)).toEqual([]);
  });

  it.each([
    [['--path', 'team/apps/gone'], 'was deleted'],
    [['--path', 'team/apps/data/shop/backup'], 'Leave out "data/"'],
    [['--path', 'transit/keys/outside'], 'no KV mount'],
    [['--path', 'old/dns/api', '--field', 'constructor'], 'has no field constructor'],
  ])('is not invented for %j', async (words, message) => {
    const { status, stderr } = await read(...words);
    expect(status).not.toBe(0);
    expect(stderr).toContain(message);
    expect(statSync(at('secret'), { throwIfNoEntry: false })).toBeUndefined();
  });
});

describe('a system whose backup has its password in Vault', () => {
  beforeEach(async () => {
    mkdirSync(at('pages'));
    here.write('pages/index.html', 'Lanterns');
    const env = {
      PATH: process.env['PATH'],
      RESTIC_PASSWORD: PASSWORD,
      RESTIC_REPOSITORY: at('nas'),
      HOME: here.folder,
    };
    for (const words of [['init'], ['backup', 'pages']])
      execFileSync('restic', ['-q', ...words], { cwd: here.folder, env });
    const inVault = (path: string, field: string) => ({ sources: [{ escrow: 'unseal', vault: { path, field } }] });
    const steps = [
      { id: 'token', kind: 'secret', secret: 'token' },
      { id: 'pages', kind: 'restore', backup: 'pages', on: 'site' },
    ];
    const system = {
      secrets: { password: inVault('team/apps/shop/backup', 'password'), token: inVault('old/dns/api', 'token') },
      backups: { pages: { at: at('nas'), key: 'password' } },
      places: { site: { folder: at('site') } },
    };
    writeSystem(at('shop'), system, { 'shop-restore': runbookText('shop-restore', steps) });
    const added = await here.run('runbook', 'add', 'shop', '--sign');
    expect(added.status, added.stdout + added.stderr).toBe(0);
    putSnapshot(bytesOf('first'), 5);
    putSnapshot(bytesOf('first'), 4);
    await enroll('first');
  });

  it('is followed by a ceremony to the backup', async () => {
    const { status, proofs, result } = await verify('first');
    expect(status, result).toBe(0);
    expect(proofs.at(-1)).toMatchObject({
      kind: 'restic',
      verdict: 'opens',
      via: [{ name: 'Vault secret team/apps/shop/backup, field password', verdict: 'opens' }],
    });
  });

  it('is restored after the custodians have given their shares once', async () => {
    await here.run(...ENROLL);
    const answers = here.write(
      'answers.yaml',
      'secrets: { token: { shares: [first/1.txt, first/3.txt, first/5.txt] } }',
    );
    const start = [
      '--incident-start',
      'now',
      '--operator',
      'Kim',
      '--proceed-not-ready',
      'A test',
      '--answers',
      answers,
    ];
    const { status, stdout, stderr } = await here.run('recover', 'shop-restore', ...start);
    expect(status, stdout + stderr).toBe(0);
    expect(readFileSync(at('site/index.html'), 'utf8')).toBe('Lanterns');
    await here.run('incident', 'report', '--output', 'report.html');
    expect(readFileSync(at('report.html'), 'utf8')).toMatch(/Key unseal was reconstructed, with the shares of share/u);
    for (const secret of [TOKEN, 'für restic', ...shares.first]) expect(filesWith(here.data, secret)).toEqual([]);
  });

  const keysAtNight = async () => {
    const { status, json } = await here.run('prove', '--all', '--json');
    return { status, ...z.object({ keys: z.array(z.object({ text: z.string() })).default([]) }).parse(json()) };
  };

  it('needs a ceremony, but no new keys, after a rotation of the root key', async () => {
    putSnapshot(rootRotationStandIn(bytesOf('first')), 0);
    expect((await keysAtNight()).keys).toEqual([]);
    const tested = await here.run('prove', 'snapshots', '--no-save', '--json');
    expect(tested.json()).toMatchObject({ outcome: 'unknown' });
    expect(tested.stdout).toContain('A key ceremony opens it');
  });

  it('is Not ready after a rekey, until the new keys have opened a snapshot', async () => {
    expect((await keysAtNight()).keys).toEqual([]);
    for (const ago of [3, 2, 1]) putSnapshot(bytesOf('second'), ago);
    const { status, keys } = await keysAtNight();
    expect(status).toBe(1);
    expect(keys[0]?.text).toContain(`Vault was rekeyed by ${dayOf(3)}`);
    expect(keys[0]?.text).toContain(`2 backups of “snapshots”, from ${dayOf(5)} to ${dayOf(4)}`);
    expect((await here.run('system', 'list', '--json')).json()).toMatchObject({
      systems: [
        { verdict: 'not-ready', findings: expect.arrayContaining([expect.objectContaining({ code: 'escrowed-key' })]) },
      ],
    });

    const rotated = await enroll('second', '--rotate');
    expect(rotated.status, rotated.stdout).toBe(0);
    expect((await keysAtNight()).keys).toEqual([]);
  });
});

it('restores a snapshot into a new Vault, and unseals it with the shares', { timeout: 120_000 }, async () => {
  const fresh = await startVault(join(made, 'fresh'), '', true);
  const laptop = commandFolder({ PATH: fresh.env['PATH'] ?? '', PASSPHRASE: 'a made-up passphrase' });
  onTestFinished(async () => {
    await fresh.stop();
    laptop.remove();
  });
  const system = {
    secrets: { unseal_key: { sources: [{ escrow: 'unseal' }], binary: true } },
    backups: { vault: { at: join(made, 'first.snap') } },
    places: { vault: { vault: fresh.port, unseal_key: 'unseal_key' } },
  };
  const steps = [{ id: 'vault', kind: 'restore', backup: 'vault', on: 'vault', replace: false }];
  writeSystem(join(laptop.folder, 'shop'), system, { 'shop-restore': runbookText('shop-restore', steps) });
  await laptop.run('runbook', 'add', 'shop', '--sign');
  await laptop.run(...ENROLL);
  const from = ['--from-dir', writeShares(join(laptop.folder, 'keys'), shares.first)];
  await laptop.run('keys', 'enroll', '--key', 'unseal', '--scheme', 'vault', '--threshold', '3', ...from);
  const answers = laptop.write(
    'answers.yaml',
    'secrets: { unseal_key: { shares: [keys/1.txt, keys/2.txt, keys/3.txt] } }',
  );
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', answers];
  const { status, stdout, stderr } = await laptop.run('recover', 'shop-restore', ...start);
  expect(status, stdout + stderr).toBe(0);
  expect(JSON.parse(fresh.ask('status', '-format=json'))).toMatchObject({ sealed: false, t: 3, n: 5 });
});
