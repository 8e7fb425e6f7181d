/** Tests which systems can be recovered with only this laptop and the printed shares. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Encrypter } from 'age-encryption';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { PaperAlone } from '../../electron/contract/paper-alone.ts';
import { type CommandFolder, commandFolder, errorOf, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { flippedShare, vaultShares } from '../support/escrow-material.ts';
import { useCheapCommitmentsStandIn } from '../support/scrypt.ts';

useCheapCommitmentsStandIn();

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
});
afterEach(() => here.remove());

async function good(...argv: string[]) {
  const result = await here.run(...argv);
  expect(result.status, result.stdout + result.stderr).toBe(0);
  return result;
}

async function addSystem(system: string, sources: string, more = ''): Promise<void> {
  mkdirSync(join(here.folder, system));
  const runbook = wikiRunbook(wikiStep('unlock', 'kind: secret\nsecret: passphrase'));
  here.write(`${system}/restore.runbook.md`, runbook.replaceAll('wiki', system));
  here.write(
    `${system}/system.yaml`,
    `blackstart: 1\nsystem: ${system}\ntitle: The ${system}\nsecrets: { passphrase: { sources: ${sources} } }\n${more}`,
  );
  await good('runbook', 'add', system, '--link');
}

const kept = (system: string, ...where: string[]) =>
  good('keys', 'secret-location', '--system', system, '--secret', 'passphrase', ...where);

async function status() {
  const { paper_alone: paper } = z
    .object({ paper_alone: PaperAlone })
    .parse((await here.run('keys', 'status', '--json')).json());
  return {
    answers: Object.fromEntries(paper.systems.map(({ system, answer }) => [system, answer])),
    warnings: paper.warnings.map(({ kind, systems }) => `${kind} ${systems.toSorted().join()}`).toSorted(),
    words: paper.warnings.map(({ words }) => words).join('\n'),
    open: paper.secrets.filter((one) => one.kept.length === 0).map(({ system }) => system),
  };
}

const PASSPHRASE = 'seven lamps stand in the old harbour';
const VERIFY = 'keys verify --key k --shares shares --backups'.split(' ');

async function enrolShares() {
  const files = await vaultShares(join(here.folder, 'shares'), Buffer.from(PASSPHRASE), { threshold: 2, total: 3 });
  const enrolled = await good(
    ...'keys enroll --key k --scheme vault --threshold 2 --from-dir shares --generated --json'.split(' '),
  );
  return { files, enrolled };
}

async function sealBackup(passphrase: string): Promise<void> {
  const encrypter = new Encrypter();
  encrypter.setPassphrase(passphrase);
  encrypter.setScryptWorkFactor(8);
  writeFileSync(join(here.folder, 'shop.sql.age'), await encrypter.encrypt('CREATE TABLE lamps (id int);'));
  await good('keys', 'backup-set', '--key', 'k', '--backups', 'shop.sql.age');
}

it('answers yes only while enough shares are valid and their key decrypts the backup', async () => {
  const { files } = await enrolShares();
  await addSystem('shop', '[{ escrow: k }]');
  const inDoubt = { answers: { shop: 'unknown' }, warnings: ['unproven shop'] };
  expect(await status()).toMatchObject(inDoubt);
  await good('keys', 'verify', '--key', 'k', '--shares', 'shares');
  expect(await status()).toMatchObject(inDoubt);

  await sealBackup(PASSPHRASE);
  await good(...VERIFY);
  expect(await status()).toMatchObject({ answers: { shop: 'yes' }, warnings: [] });

  await sealBackup('the job has another key now');
  await here.run(...VERIFY);
  expect(await status()).toMatchObject(inDoubt);

  for (const file of files.slice(1))
    await here.run('keys', 'verify-share', '--key', 'k', '--share', flippedShare(file, file));
  expect(await status()).toMatchObject({ answers: { shop: 'no' }, warnings: ['out-of-reach shop'] });
});

it('asks once where a secret is stored, and reports a cycle and its dependents until it is broken', async () => {
  await addSystem('vault', '[prompt]');
  await addSystem('shop', '[{ env: SHOP_PASSPHRASE }, prompt]');
  expect(await status()).toMatchObject({ answers: { shop: 'unknown', vault: 'unknown' }, warnings: [] });
  expect((await here.run('keys', 'status')).stdout).toContain('keys secret-location --system shop --secret passphrase');

  await kept('shop', '--in', 'The Vault');
  expect(await status()).toMatchObject({ answers: { shop: 'unknown' }, open: ['vault'] });
  expect((await kept('vault', '--in', 'vault')).stdout).toContain('is stored only in The vault itself');
  expect(await status()).toMatchObject({
    answers: { shop: 'no', vault: 'no' },
    warnings: ['circle vault', 'out-of-reach shop'],
    open: [],
  });
  await kept('vault', '--in', 'shop');
  expect((await status()).warnings).toEqual(['circle shop', 'circle vault']);
  await kept('vault', '--in', 'a password manager');
  expect((await status()).warnings).toEqual(['out-of-reach shop', 'out-of-reach vault']);

  await kept('vault', '--in', 'vault', '--with', 'Kim Lee');
  expect(await status()).toMatchObject({
    answers: { shop: 'yes', vault: 'yes' },
    warnings: ['single-person shop,vault'],
  });
  await kept('vault', '--with', 'Kim Lee', '--at', 'Safe');
  expect((await status()).warnings).toEqual([]);
  expect(
    errorOf(await here.run('keys', 'secret-location', '--system', 'shop', '--secret', 'other', '--json')).code,
  ).toBe('not-found');
});

it('flags too many sheets in one location, a laptop-only secret, and a backup on its own server', async () => {
  const { enrolled } = await enrolShares();
  await sealBackup(PASSPHRASE);
  await good(...VERIFY);
  const { shares } = z.object({ shares: z.array(z.object({ x: z.int() })) }).parse(enrolled.json());
  const place = async (...places: string[]): Promise<void> => {
    for (const [index, { x }] of shares.entries())
      await good(
        'keys',
        'custodian',
        'set',
        '--key',
        'k',
        '--share',
        String(x),
        '--name',
        `Holder ${index}`,
        '--location',
        places[index] ?? '',
      );
  };
  await addSystem('shop', '[{ escrow: k }, prompt]');
  await place('Safe', 'safe', 'Safe ');
  expect(await status()).toMatchObject({ answers: { shop: 'yes' }, warnings: ['single-place shop'], open: [] });
  expect((await status()).words).toContain('All 3 shares of key k are in a single location');
  await place('Safe', 'Safe', 'Bank');
  expect((await status()).words).toContain('requires 2 of 3 shares, and 2 shares are in a single location (Safe)');
  await place('Safe', 'Home', 'Bank');
  expect((await status()).warnings).toEqual([]);

  await addSystem('blog', `[{ file: ${here.write('key', 'secret')} }]`);
  const ownServer = `backups: { files: { at: 'sftp://root@mail.example/backup' } }\nplaces: { server: { ssh: root@mail.example } }`;
  await addSystem('mail', '[{ escrow: k }]', ownServer);
  expect(await status()).toMatchObject({
    answers: { blog: 'yes', mail: 'no' },
    warnings: ['circle mail', 'single-place blog'],
  });
});
