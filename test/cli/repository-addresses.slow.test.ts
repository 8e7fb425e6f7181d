// @needs age, borg, rclone, restic, root, sshd
/** Reads repositories at their own addresses, from servers on loopback. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer as createTlsServer } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { SNAPSHOT_CREDENTIAL } from '../../electron/contract/snapshot.ts';
import { rememberStoreAddresses } from '../../electron/engine/backups/sources/store-addresses.ts';
import { listKitBackups } from '../../electron/engine/runbooks/kit/kit-contents.ts';
import { makeAuthority, makeLeaf } from '../support/certificates.ts';
import { errorOf } from '../support/command-folder.ts';
import { makeBench } from '../support/probe.ts';
import { proveIn } from '../support/prove.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { bareLaptop, freshLaptop, pack } from '../support/second-laptop.ts';
import { filesWith } from '../support/secret-traces.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';
import { freePort, type SshHost, SshLab } from '../support/ssh-host.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { serveRest } from '../support/rest-server.ts';
import { ENROLL } from '../support/hosts/operator.ts';
import { runWell } from '../support/planned-company.ts';

useCheapScryptStandIn();

const PASSWORD = 'password-of-the-repositories';
const REST_PASSWORD = "it's-the-nas@8Lw";
const lab = new SshLab();
const ENV = { HOME: lab.home, RESTIC_PASSWORD: PASSWORD, BORG_PASSPHRASE: PASSWORD, SAMPLE_KEY, WRONG: 'another-one' };
const laptop = bareLaptop(ENV);
let host: SshHost;
let server: string;
let rest: string;

const shell = (script: string): string =>
  execFileSync('sh', ['-ec', script], {
    cwd: host.home,
    stdio: 'pipe',
    env: { PATH: process.env['PATH'], ...ENV },
  }).toString();
const digests = (): string => shell('find borg restic -type f -printf "%p %s %T@\\n" | sort');
const withLogin = (password: string): string => rest.replace('//', `//backup:${encodeURIComponent(password)}@`);
const errorAt = async (...args: string[]): Promise<string> =>
  errorOf(await laptop.run('prove', ...args, '--json')).message;

beforeAll(async () => {
  host = await lab.onLoopback();
  server = `root@127.0.0.1:${host.port}`;
  lab.configure('Host nas', 'HostName 127.0.0.1', `Port ${host.port}`, `IdentityFile ${lab.identity}`);
  resticInitStandIn(join(host.home, 'restic'), PASSWORD);
  shell(`mkdir source; cd source; echo lanterns > order.txt; seq 30000 > numbers.txt
    restic -q --no-cache -r ../restic backup .
    borg init -e repokey ../borg; borg create -C none ../borg::night .`);
  rest = `${await serveRest(lab, host.home, REST_PASSWORD)}/restic/`;
  const at = `sftp:nas:${host.home}/restic`;
  expect(await errorAt(at)).toContain(`is new: ${host.fingerprint()}`);
  await runWell(laptop, 'prove', at, '--no-save', '--accept-host-key', host.fingerprint());
});
afterAll(() => {
  lab.close();
  laptop.remove();
});

describe('Borg over SSH', () => {
  it('is verified without a copy or a change', async () => {
    const before = digests();
    const { proof } = await proveIn(laptop, 'root@nas:~/borg', '--no-save');
    expect(proof, proof.summary).toMatchObject({ outcome: 'pass', evidence: { level: 'restored', snapshot: 'night' } });
    expect(proof.evidence).not.toHaveProperty('fetch_ms');
    expect(digests()).toBe(before);
  });

  it('tells a wrong passphrase, a lock, a missing repository and a rejected key apart', async () => {
    expect(await errorAt('nas:~/borg', '--passphrase-env', 'WRONG')).toContain('the passphrase is incorrect');
    expect(await errorAt('nas:~/gone')).toContain('No Borg repository was found');
    expect(await errorAt(`ssh://${server}/~/borg`)).toContain('did not accept any SSH key');
    shell('cp -a borg locked; mkdir locked/lock.exclusive; touch locked/lock.exclusive/lost-server@1.1-0');
    expect(await errorAt('nas:~/locked')).toContain('is locked by another Borg process');
  });

  it('fails with a corrupt chunk', async () => {
    shell('cp -a borg bad; echo corrupt | dd of="$(find bad/data -size +100k)" bs=1 seek=50000 conv=notrunc');
    const { proof } = await proveIn(laptop, 'nas:~/bad', '--no-save');
    expect(proof, proof.summary).toMatchObject({ outcome: 'fail', evidence: { fault: 'damaged' } });
  });
});

describe('restic', () => {
  it('is restored from a local: address', async () => {
    await runWell(laptop, 'restore', `local:${host.home}/restic`, '--to', 'restored');
    expect(readFileSync(join(laptop.folder, 'restored/order.txt'), 'utf8')).toBe('lanterns\n');
  });

  it('tells a wrong password, a wrong login and a missing repository apart', async () => {
    expect(await errorAt(withLogin(REST_PASSWORD), '--passphrase-env', 'WRONG')).toContain('passphrase is incorrect');
    expect(await errorAt(withLogin('not-this-one'))).toContain('denied access');
    expect(await errorAt(rest)).toContain('No credentials were found');
    expect(await errorAt(`${withLogin(REST_PASSWORD)}gone`)).toContain('No restic repository was found');
  });

  it('keeps the password of a rest: address in the credential store, for the nightly run', async () => {
    const own = freshLaptop(ENV);
    const output = await runWell(own, 'prove', withLogin(REST_PASSWORD), '--save', '--no-rehearse');
    expect(await runWell(own, 'credentials', 'list')).toContain('blackstart-repository/127.0.0.1-');
    const night = await own.run('prove', '--all', '--json');
    expect(night.json(), night.stdout).toMatchObject({ backups: [{ outcome: 'pass' }] });
    expect(output + night.stdout).not.toContain('the-nas');
    expect(filesWith(own.folder, 's-the-nas')).toEqual([]);
  });

  it('refuses a password in the address of a check', async () => {
    const bench = makeBench();
    onTestFinished(() => bench.remove());
    const found = await bench.probe({
      kind: 'backup',
      engine: 'restic',
      level: 'listed',
      at: withLogin(REST_PASSWORD),
    });
    expect(found.evidence['reason']).toBe('refused');
    expect(JSON.stringify(found)).not.toContain('the-nas');
  });
});

/** Returns the port of a server that passes its connections on. */
async function relay(front: Server, event: string, to: number, drops = 0): Promise<number> {
  let seen = 0;
  front.on(event, (socket: Socket) => {
    seen += 1;
    if (seen <= drops) socket.destroy();
    else pipeline(socket, connect(to, '127.0.0.1'), socket, () => undefined);
  });
  const port = await freePort();
  await once(front.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void front.close());
  return port;
}

function trust(name: string, key: string): void {
  appendFileSync(lab.knownHosts, `${name} ${key}\n`);
}

it.each(['ssh://HOSTHOME/borg', 'sftp://HOST/HOME/restic'])('%s is read if a busy sshd drops a login', async (form) => {
  const port = await relay(createServer(), 'connection', host.port, 2);
  trust(`[127.0.0.1]:${port}`, host.publicKey());
  const at = form.replace('HOST', `root@127.0.0.1:${port}`).replace('HOME', host.home);
  const { proof } = await proveIn(laptop, at, '--no-save', '--credentials', lab.identity);
  expect(proof.outcome, proof.summary).toBe('pass');
});

describe('a store whose name no longer resolves', () => {
  const NAMES = ['nas.invalid', 'other.invalid'];

  beforeAll(() => rememberStoreAddresses(laptop.data, Object.fromEntries(NAMES.map((name) => [name, '127.0.0.1']))));

  it('is reached over SSH at its last address, but only with its host key', async () => {
    const at = (name: string): string => `sftp://root@${name}:${host.port}/${host.home}/restic`;
    trust(`[nas.invalid]:${host.port}`, host.publicKey());
    const { proof } = await proveIn(laptop, at('nas.invalid'), '--no-save', '--credentials', lab.identity);
    expect(proof.outcome, proof.summary).toBe('pass');
    expect(await errorAt(at('other.invalid'), '--credentials', lab.identity)).toContain(
      `is new: ${host.fingerprint()}`,
    );
  });

  it('is reached over HTTPS at its last address, but only with its certificate', async () => {
    makeAuthority(lab.folder, 'ca');
    makeLeaf(lab.folder, 'nas', { by: 'ca', names: 'DNS:nas.invalid' });
    const key = readFileSync(join(lab.folder, 'nas.key'));
    const cert = readFileSync(join(lab.folder, 'nas.crt'));
    const restPort = Number(new URL(rest.replace('rest:', '')).port);
    const port = await relay(createTlsServer({ key, cert }), 'secureConnection', restPort);
    const at = (name: string): string =>
      withLogin(REST_PASSWORD).replace('http:', 'https:').replace(`127.0.0.1:${restPort}`, `${name}:${port}`);
    const ca = ['--ca', join(lab.folder, 'ca.crt')];
    const { proof } = await proveIn(laptop, at('nas.invalid'), '--no-save', ...ca);
    expect(proof.outcome, proof.summary).toBe('pass');
    expect(await errorAt(at('other.invalid'), ...ca)).toContain('is not trusted');
  });
});

it.each(['ssh://HOST/borg', 'sftp://HOST//restic', 'rest:http://HOST/'])('%s can be unreachable', async (form) => {
  expect(await errorAt(form.replace('HOST', `127.0.0.1:${await freePort()}`))).toMatch(/is unreachable: .*refused/u);
});

it('restores in parallel on a laptop that only has the kit', async () => {
  const second = freshLaptop();
  const files = {
    key: laptop.write('identity', readFileSync(lab.identity, 'utf8')),
    rest: laptop.write('rest.env', `RESTIC_REST_USERNAME=backup\nRESTIC_REST_PASSWORD="${REST_PASSWORD}"\n`),
    rclone: laptop.write('rclone.conf', `[off-site]\ntype = alias\nremote = ${host.home}\n`),
    password: laptop.write('password', PASSWORD),
  };
  const backups = {
    borg: { at: `ssh://${server}${host.home}/borg`, credentials: files.key, key: 'password' },
    sftp: { at: `sftp://${server}/${host.home}/restic`, credentials: files.key, key: 'password' },
    rest: { at: rest, credentials: files.rest, key: 'password' },
    rclone: { at: 'rclone:off-site:restic', credentials: files.rclone, key: 'password' },
  };
  const steps = ['borg', ...Object.keys(backups)].map((backup, index) => ({
    id: `step-${index}`,
    kind: 'restore',
    backup,
    on: `live-${index}`,
    needs: [],
  }));
  const places = Object.fromEntries(steps.map(({ on }) => [on, { folder: join(second.folder, on) }]));
  const fields = { secrets: { password: { sources: [{ file: files.password }] } }, backups, places };
  const system = writeSystem(join(laptop.folder, 'shop'), fields, {
    'shop-restore': runbookText('shop-restore', steps),
  });
  await runWell(laptop, 'runbook', 'add', system, '--link', '--sign', '--by', 'Kim');
  await runWell(laptop, 'credentials', 'set', SNAPSHOT_CREDENTIAL, '--value-env', 'SAMPLE_KEY');
  const drive = join(second.folder, 'kit');
  const { gaps } = await pack(laptop, drive, '--with-backups');
  expect(
    listKitBackups(drive).map(({ backup }) => backup),
    JSON.stringify(gaps),
  ).toEqual(['borg', 'sftp', 'rclone']);
  for (const file of Object.values(files)) rmSync(file);
  await runWell(second, 'kit', 'setup', drive, '--trust', join(drive, 'signer.vkey'));
  await runWell(second, 'kit', 'open', '--secret-file', second.write('key', SAMPLE_KEY));
  await runWell(second, ...ENROLL);
  // Without the copies, every step must reach its repository.
  rmSync(drive, { recursive: true });
  await runWell(second, 'recover', 'shop', '--operator', 'Kim', '--proceed-not-ready', 'a test');
  for (const { folder } of Object.values(places))
    expect(readFileSync(join(folder, 'order.txt'), 'utf8')).toBe('lanterns\n');
});
