/** Follows a key through lost shares, departures and password changes, with real commands and backups. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { KeysView, VerificationRecord } from '../../../../electron/contract/key-register.ts';
import { NightlyResult } from '../../../../electron/contract/nightly.ts';
import { PaperAlone } from '../../../../electron/contract/paper-alone.ts';
import { SinglePoint } from '../../../../electron/contract/single-points.ts';
import { AnnualSummary } from '../../../../electron/contract/annual-summary.ts';
import { type CommandFolder, commandFolder, errorOf } from '../../../support/command-folder.ts';
import { vaultShares } from '../../../support/escrow-material.ts';
import { ageBackup, typedPage } from '../../../support/paper-sheets.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const Status = KeysView.omit({ ceremony: true }).extend({ paper_alone: PaperAlone });
const Systems = z.object({ systems: z.array(z.object({ system: z.string(), single_points: z.array(SinglePoint) })) });
const LONG = { timeout: 180_000 };

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
  mkdirSync(at('nas'));
  // The key files count as being on this laptop only if they are on the disk of the home folder.
  vi.stubEnv('HOME', here.folder);
});
afterEach(() => {
  vi.unstubAllEnvs();
  here.remove();
});

const at = (name: string): string => join(here.folder, name);

async function good(line: string, ...more: string[]) {
  const result = await here.run(...line.split(' '), ...more);
  expect(result.status, result.stdout + result.stderr).toBe(0);
  return result;
}

async function keys() {
  const { keys: all, paper_alone: paper, history } = Status.parse((await here.run('keys', 'status', '--json')).json());
  const [key] = all;
  return {
    history,
    alarms: key?.alarms.map(({ kind, severity }) => `${kind} ${severity}`),
    cells: key?.matrix.map(({ level, state }) => `${level ?? 'none'} ${state}`),
    verified: key?.versions[0]?.quorum.verified.length,
    answers: paper.systems.map(({ answer }) => answer),
    due: key?.due.map(({ level, days }) => `${level} ${days}`),
    escrowed: paper.escrowed.map(({ system }) => system),
    atRisk: paper.warnings.filter(({ same_as }) => same_as === 'key-on-laptop').flatMap(({ systems }) => systems),
  };
}

async function keysOnLaptop(): Promise<string[]> {
  return Systems.parse((await here.run('status', '--json')).json())
    .systems.filter(({ single_points }) => single_points.some(({ code }) => code === 'key-on-laptop'))
    .map(({ system }) => system)
    .sort();
}

/** Encrypts a new backup with the identity, and stores that identity on the laptop. */
async function backUp(system: string, identity: string): Promise<void> {
  here.write('orders.txt', 'twelve lanterns\n');
  const archive = execFileSync('tar', ['-cz', '-C', here.folder, 'orders.txt']);
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(identity));
  writeFileSync(at(`nas/${system}.tar.gz.age`), await encrypter.encrypt(archive));
  here.write(`${system}.key`, identity);
}

async function addSystem(system: string): Promise<void> {
  const fields = {
    system,
    secrets: { backup_key: { sources: [{ file: at(`${system}.key`) }] } },
    backups: { data: { at: at(`nas/${system}.tar.gz.age`), key: 'backup_key' } },
    places: { files: { folder: at(`live-${system}`) } },
  };
  const steps = [{ id: 'restore', kind: 'restore', backup: 'data', on: 'files', budget: '5m' }];
  writeSystem(at(system), fields, { [`${system}-restore`]: runbookText(`${system}-restore`, steps, { system }) });
  await good('runbook add --link', system);
}

async function enroll(folder: string, identity: string, ...more: string[]): Promise<number[]> {
  await vaultShares(at(folder), Buffer.from(identity), { threshold: 2, total: 3 });
  const enrolled = await good(
    'keys enroll --key k --scheme vault --threshold 2 --generated --json --from-dir',
    folder,
    ...more,
  );
  return z
    .object({ shares: z.array(z.object({ x: z.int() })) })
    .parse(enrolled.json())
    .shares.map(({ x }) => x);
}

const markLost = (x: number | undefined, ...more: string[]) =>
  here.run('keys', 'mark-lost', '--key', 'k', '--share', String(x), '--reason', 'gone', '--json', ...more);

it('links a key to the system whose backup it decrypts, until it changes', LONG, async () => {
  const first = await generateIdentity();
  const second = await generateIdentity();
  const other = await generateIdentity();
  await backUp('shop', first);
  await addSystem('shop');
  const shares = await enroll('one', first);
  await good('keys backup-set --key k --backups nas');
  expect(await keysOnLaptop()).toEqual(['shop']);
  await good('keys verify --key k --shares one --backups');

  // This backup is in the same folder, but it was never tested.
  await backUp('wiki', other);
  await addSystem('wiki');
  expect(await keys()).toMatchObject({ alarms: [], escrowed: ['shop'], atRisk: ['wiki'] });
  expect(await keysOnLaptop()).toEqual(['wiki']);

  await backUp('shop', second);
  await here.run('ready', 'shop-restore');
  expect(await keys()).toMatchObject({ alarms: ['other-key warning'], cells: ['L4 warning'], escrowed: [] });
  expect(await keysOnLaptop()).toEqual(['shop', 'wiki']);

  await backUp('shop', first);
  await here.run('ready', 'shop-restore');
  expect(await keys()).toMatchObject({ alarms: [], escrowed: ['shop'] });

  await markLost(shares[0]);
  expect(await keysOnLaptop()).toEqual(['wiki']);
  await markLost(shares[1]);
  expect(await keys()).toMatchObject({ verified: 1, escrowed: [], atRisk: ['shop', 'wiki'] });
  expect(await keysOnLaptop()).toEqual(['shop', 'wiki']);
});

async function keyGaps(...period: string[]): Promise<string[]> {
  const { gaps } = AnnualSummary.parse((await here.run('report', 'year', '--json', ...period)).json());
  return gaps.flatMap(({ kind, text }) => (kind === 'key' ? text : []));
}

it('reports shares with an old password everywhere, until the key is rotated', LONG, async () => {
  const first = await generateIdentity();
  const second = await generateIdentity();
  await backUp('shop', first);
  await addSystem('shop');
  await enroll('one', first, '--backups', 'nas');
  await good('prove --all');
  expect(await keyGaps()).toEqual([]);

  // The backups change before this laptop gets the new key.
  await backUp('shop', second);
  here.write('shop.key', first);
  await here.run('prove', '--all');
  expect((await keys()).answers).toEqual(['unknown']);
  expect((await here.run('ready', 'shop-restore')).stdout).toContain('Fix: If the key or password was changed');
  expect(await keyGaps()).toEqual([expect.stringContaining('No enrolled key decrypts')]);

  here.write('shop.key', second);
  const night = NightlyResult.parse((await here.run('prove', '--all', '--json')).json());
  expect([night.outcome, night.keys?.[0]?.key]).toEqual(['fail', 'k']);
  expect(await keys()).toMatchObject({ answers: ['yes'], atRisk: ['shop'], due: expect.arrayContaining(['L4 6']) });

  // Intact shares say nothing about the backups.
  const verifyShares = () => here.run(...'keys verify --key k --shares one --no-backups'.split(' '));
  expect((await verifyShares()).status).toBe(1);
  expect(VerificationRecord.parse((await good('keys record last --json')).json()).doubts).toBeDefined();
  expect((await good('report year --format csv')).stdout).toMatch(/,key,k,.*,inconclusive,.*may not decrypt/u);
  await here.run('keys', 'verify', '--key', 'k', '--shares', 'one', '--backups');
  expect((await verifyShares()).status).toBe(1);
  expect(await keyGaps()).toEqual([expect.stringContaining('No enrolled key decrypts')]);
  expect(await keyGaps('2020')).toEqual([]);

  await enroll('two', second, '--rotate');
  await good('keys verify --key k --shares two --backups');
  expect(await keyGaps()).toEqual([]);
  expect(NightlyResult.parse((await good('prove --all --json')).json()).keys).toBeUndefined();
});

it('treats lost shares and those of former custodians as exposed, also after a re-split', LONG, async () => {
  const identity = await ageBackup(at('nas'));
  const [first, second] = await enroll('one', identity, '--backups', 'nas');
  const exposure = async () => (await keys()).alarms?.filter((one) => /^(?:share-lost|custodian-left)/u.test(one));
  await markLost(first);
  expect(await keys()).toMatchObject({ verified: 2, alarms: ['exactly-enough warning', 'share-lost warning'] });
  expect((await keys()).due).toEqual(expect.arrayContaining(['L3 29', 'L4 29']));
  expect(errorOf(await markLost(first)).code).toBe('refused');
  await good('keys verify --key k --shares one');
  expect(await keys()).toMatchObject({ verified: 3, alarms: [] });

  await good(`keys custodian set --key k --share ${String(second)} --name Mei`);
  await good('keys custodian revoke Mei --reason left');
  await good(`keys custodian set --key k --share ${String(second)} --name Olu`);
  expect(await exposure()).toEqual(['custodian-left warning']);
  const [renewed] = await enroll('two', identity, '--reshare');
  expect(await exposure()).toEqual([]);
  await markLost(first, '--generation', '1');
  expect(await exposure()).toEqual(['custodian-left bad', 'share-lost bad']);
  const next = await generateIdentity();
  await enroll('three', next, '--rotate');
  expect(await exposure()).toEqual(['custodian-left warning', 'share-lost warning']);

  // The exposed key still decrypts the latest backup, which retiring it does not change.
  const testExposed = () => here.run(...'keys verify --key k --key-version 1 --shares two --backups'.split(' '));
  await good('keys retire --key k --key-version 1 --reason unused');
  expect(await exposure()).toEqual(['custodian-left warning', 'share-lost warning']);
  await testExposed();
  expect(await exposure()).toEqual(['custodian-left bad', 'share-lost bad']);
  rmSync(at('nas'), { recursive: true });
  mkdirSync(at('nas'));
  await backUp('shop', next);
  await testExposed();
  expect(await exposure()).toEqual([]);

  await good('keys mark-destroyed --key k --key-version 1 --generation 2 --how burnt --share', String(renewed));
  const { stdout } = await here.run('keys', 'status');
  expect(stdout).toMatch(/version 1, retired.*\n +Recorded as destroyed: 1 of 3 shares\.\n(?! +share)/u);
});

it('claims nothing before the read-back, names its operator, and forgets results of a moved set', LONG, async () => {
  here.write('identity', await ageBackup(at('nas')));
  await good('keys create --key k --backups nas --secret-file identity --people Nina --folder sheets');
  expect((await keys()).cells).toEqual(['none none']);
  const page = readFileSync(at('sheets/sheet-1.html'), 'utf8');
  expect(page).toMatch(/<footer>.*Sealed copy \(k\).*Received by Nina/su);
  await good('keys read-back --key k --sheets', here.write('typed', typedPage(1, page)), '--by', 'Kim Lee');
  expect(await keys()).toMatchObject({
    cells: ['L4 good'],
    history: [{ operator: 'Kim Lee' }, { operator: 'Kim Lee' }],
  });
  const { operator, network } = VerificationRecord.parse((await good('keys record last --json')).json());
  expect([operator, network?.routes, network?.interfaces.flatMap(({ addresses }) => addresses)]).toEqual([
    'Kim Lee',
    [],
    [],
  ]);

  mkdirSync(at('moved'));
  await ageBackup(at('moved'));
  await good('keys backup-set --key k --set nas --backups moved');
  expect((await keys()).cells).toEqual(['L3 none']);
});
