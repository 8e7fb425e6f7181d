// @needs restic
/** Recovers after the backups at the usual location were encrypted or replaced, while a kit has clean copies. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { errorOf } from '../support/command-folder.ts';
import { ENROLL } from '../support/hosts/operator.ts';
import { linkSystem, runWell } from '../support/planned-company.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { freshLaptop, pack } from '../support/second-laptop.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

useCheapScryptStandIn();

const PASSWORD = 'password-of-the-repository';
const RECOVER = ['recover', 'shop', '--operator', 'Kim', '--proceed-not-ready', 'A test'];
const since = (day: number): string[] => [...RECOVER, '--incident-start', `2026-03-0${day} 12:00`];

/** There is a backup of each of four days, and the kit was packed on the second. */
async function prepareShop(format: 'tar' | 'restic' = 'tar') {
  const first = freshLaptop();
  const at = (name: string): string => join(first.folder, name);
  for (const name of ['nas', 'source']) mkdirSync(at(name));
  if (format === 'restic') resticInitStandIn(at('nas/repo'), PASSWORD);
  const backUp = (day: number): void => {
    first.write('source/day.txt', `day ${day}`);
    const args = {
      tar: ['-czf', at(`nas/shop-2026-03-0${day}T0200Z.tar.gz`), '.'],
      restic: ['-q', '--no-cache', '-r', at('nas/repo'), 'backup', '--time', `2026-03-0${day} 02:00:00`, '.'],
    };
    execFileSync(format, args[format], {
      cwd: at('source'),
      env: { ...process.env, TZ: 'UTC', RESTIC_PASSWORD: PASSWORD },
    });
  };
  const system = {
    secrets: { password: { sources: [{ file: first.write('password', PASSWORD) }] } },
    backups: { files: format === 'tar' ? { at: at('nas/shop-*.tar.gz') } : { at: at('nas/repo'), key: 'password' } },
    places: { live: { folder: at('live') } },
  };
  writeSystem(at('shop'), system, {
    book: runbookText('book', [{ id: 'restore', kind: 'restore', backup: 'files', on: 'live' }]),
  });
  await linkSystem(first, 'shop');
  await runWell(first, 'credentials', 'set', 'blackstart/snapshot-key', '--value-file', first.write('key', SAMPLE_KEY));
  await runWell(first, ...ENROLL);
  [1, 2].forEach(backUp);
  await pack(first, at('kit'), '--with-backups');
  [3, 4].forEach(backUp);
  const openKit = async () => {
    const second = freshLaptop();
    await runWell(second, 'kit', 'setup', at('kit'), '--trust', at('kit/signer.vkey'));
    await runWell(second, 'kit', 'open', '--secret-file', at('key'));
    return second;
  };
  const encrypt = (pattern: string): void => {
    for (const file of globSync(at(`nas/${pattern}`))) {
      const noise = createHash('shake256', { outputLength: statSync(file).size })
        .update('ransom')
        .digest();
      rmSync(file);
      writeFileSync(file, noise);
    }
  };
  return { first, kit: at('kit'), openKit, encrypt, restored: () => readFileSync(at('live/day.txt'), 'utf8') };
}

it('skips later and encrypted backups on a second laptop, and reports the failed tests', async () => {
  const { openKit, encrypt, restored } = await prepareShop();
  encrypt('shop-2026-03-0[23]*');
  const second = await openKit();
  const tooEarly = await second.run(...RECOVER, '--attack', '--incident-start', '2026-02-01 12:00', '--json');
  expect(errorOf(tooEarly)).toMatchObject({ code: 'waiting', hint: expect.stringContaining('--restore-point') });
  await runWell(second, ...since(3), '--attack');
  expect(restored()).toBe('day 2');
  await runWell(second, 'incident', 'report', '-o', 'report.html');
  const [pageOne] = readFileSync(join(second.folder, 'report.html'), 'utf8').split('Device key fingerprint');
  expect(pageOne).toMatch(/2 backups had failed a restore test[^<]*2026-03-03[^<]*2026-03-02/u);
  expect(pageOne).not.toContain('No restore test had found');
});

it('prefers a selected kit to later backups, but only for that recovery', async () => {
  const { first, kit, restored } = await prepareShop();
  await runWell(first, ...since(3), '--backups', kit);
  expect(restored()).toBe('day 2');
  rmSync(join(first.folder, 'live'), { recursive: true });
  await runWell(first, ...since(3));
  expect(restored()).toBe('day 3');
});

it.each([
  ['tar', '*'],
  ['restic', 'repo/data/*/*'],
  ['restic', 'repo/{config,keys/*}'],
] as const)(
  'falls back to the kit that this laptop packed if %s files at %s are encrypted',
  async (format, pattern) => {
    const { first, encrypt, restored } = await prepareShop(format);
    encrypt(pattern);
    await runWell(first, ...since(3));
    expect(restored()).toBe('day 2');
  },
);
