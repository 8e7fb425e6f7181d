// @needs age, borg, cryptsetup, gfshare, gpg, ssss
/** Tests enrolling existing paper keys, both as the real tools print them and as users type them. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { KeyFormat } from '../../electron/contract/recovery-keys.ts';
import { enrolledVariants } from '../../electron/engine/keys/key/bare-key.ts';
import { openKey } from '../../electron/engine/keys/key/open-key.ts';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';
import { ssssShares } from '../support/escrow-material.ts';
import { isLongRun } from '../support/property-seed.ts';
import { spawn } from '@lydell/node-pty';
import { ROOT } from '../../scripts/places.mjs';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const LONG = 600_000;
const LOCK = 'seven grey herons';
let here: CommandFolder;
const escrow = (words: string) => here.run('keys', ...words.split(' '));
const read = (name: string): Buffer => readFileSync(join(here.folder, name));
const sh = (command: string): void =>
  void execFileSync('sh', ['-ec', command], {
    cwd: here.folder,
    stdio: 'pipe',
    env: { PATH: process.env['PATH'], HOME: here.folder, BORG_PASSPHRASE: LOCK },
  });

/** Returns the key material as text, or the reason it was rejected. */
async function open(format: KeyFormat, given: string | Buffer, publicKey?: Buffer): Promise<string> {
  const programs = process.env['PATH'] ?? '';
  const opened = await openKey(format, { bytes: Buffer.from(given), passphrase: null, programs, publicKey });
  return typeof opened === 'string' ? `refused: ${opened}` : opened.material.toString('latin1');
}

/** Changes the first digit after `mark`. */
const mistype = (text: string, mark: string): string =>
  text.replace(new RegExp(`(?<=${mark}).`, 'mu'), (digit) => (digit === '7' ? '3' : '7'));

const PAPERKEY = `gpg --batch --passphrase '' --quick-generate-key safe@example.org future-default default never
  gpg --batch --export-secret-keys > secret.gpg; gpg --armor --export > public.asc; paperkey < secret.gpg > printed.txt
  echo orders | gpg --batch --trust-model always -e -r safe@example.org > erp.sql.gpg; gpgconf --kill all`;

beforeEach(() => {
  here = commandFolder({ LOCK });
});
afterEach(() => here.remove());

describe('a printed recovery key', { timeout: LONG }, () => {
  it('is an age identity, grouped, wrapped or in lower case, and a typo is not called corruption', async () => {
    sh('age-keygen | grep SECRET > id');
    const identity = read('id').toString().trim();
    for (const typed of [
      identity.replace(/.{4}/gu, '$& '),
      identity.replace(/.{20}/gu, '$&\n'),
      identity.toLowerCase().replaceAll('0', 'o'),
    ])
      expect(await open('age', typed)).toBe(identity);
    expect(await open('age', mistype(identity, 'KEY-1'))).toContain('has an invalid checksum');
    expect(await open('age', identity.slice(0, -1))).toContain('has 58 characters');
  });

  it('is a paperkey printout with its public key, and a typo is named by its line', async () => {
    sh(PAPERKEY);
    const printed = read('printed.txt').toString();
    const publicKey = read('public.asc');
    const typed = printed
      .replace(/^#.*\n/gmu, '')
      .toLowerCase()
      .replaceAll(' ', '');
    expect(await open('openpgp', typed, publicKey)).toBe(await open('openpgp', read('secret.gpg')));
    expect(await open('openpgp', mistype(printed, '  3: '), publicKey)).toContain(
      'line 3 of the paperkey printout does',
    );
    expect(await open('openpgp', printed.replace(/^ {2}4:.*\n/mu, ''), publicKey)).toMatch(/line 4 .* is missing/u);
    expect(await open('openpgp', printed)).toContain('--public-key');
    expect(await open('openpgp', printed, read('secret.gpg'))).toContain('is not an OpenPGP public key');
    expect(await open('passphrase', printed)).toContain('this is a paperkey printout');
  });

  it('is the first line of a passphrase file, or 48 digits in any grouping', async () => {
    expect(await open('passphrase', 'first line \r\nsecond\r\n')).toBe('first line ');
    const groups = [4711, 20, 65_000, 31_337, 8, 50_505, 12_345, 999].map((one) => String(one * 11).padStart(6, '0'));
    expect(await open('passphrase', groups.join(' '))).toBe(groups.join('-'));
    expect(await open('passphrase', groups.with(2, '715001').join(' '))).toContain('typo in group 3');
    const spellings = enrolledVariants('passphrase', Buffer.from(groups.join('-')));
    expect(spellings.map(({ material }) => material.toString())).toContain(groups.join(' '));
  });

  it('is checked from its printout with the public key that the register kept', async () => {
    sh(PAPERKEY);
    for (const [key, given] of [
      ['file', 'secret.gpg'],
      ['paper', 'printed.txt --public-key public.asc'],
    ]) {
      expect(
        (await escrow(`enroll --key ${key} --scheme openpgp --secret-file ${given} --backups erp.sql.gpg`)).status,
      ).toBe(0);
      const checked = await escrow(`verify --key ${key} --secret-file printed.txt --backups --json`);
      expect(checked.json()).toMatchObject({ ok: true, level: 'L4' });
    }
  });

  it.each(isLongRun ? ['keyfile', 'repokey'] : ['keyfile'])(
    'is the paper key of a Borg repository with %s',
    async (mode) => {
      sh(`echo orders > orders; borg init -e ${mode} repo; borg create repo::monday orders
      borg key export --paper repo paper.txt; borg key export repo exported; tail -n +4 paper.txt > typed.txt
      BORG_NEW_PASSPHRASE=other borg key change-passphrase repo`); // Now only the paper key has the old passphrase.
      const paper = read('paper.txt').toString();
      expect(await open('borg', paper)).toBe(await open('borg', read('exported')));
      expect(enrolledVariants('raw', read('typed.txt'))[0]?.material.toString()).toBe(paper);
      expect(await open('borg', mistype(paper, '^id: '))).toMatch(/^refused/u);
      const typos = await Promise.all([4, 5].map((line) => open('borg', mistype(paper, `^ ${line}: `))));
      expect(typos.join()).toMatch(/line [45] of the Borg paper key does not match/u); // 1 typo in 256 passes the line checksum.
      expect((await escrow('enroll --key b --scheme raw --secret-file paper.txt --json')).json()).toMatchObject({
        scheme: 'borg',
      });
      await escrow('backup-set --key b --backups repo');
      const checked = await escrow('verify --key b --secret-file typed.txt --backups --passphrase-env LOCK --json');
      expect(checked.json()).toMatchObject({ ok: true, level: 'L4' });
    },
  );
});

describe('an encrypted file', { timeout: LONG }, () => {
  it.each([
    ['an Ansible Vault file', Buffer.from('$ANSIBLE_VAULT;1.1;AES256\n6231\n')],
    ['SOPS', Buffer.from('password: ENC[AES256_GCM,data:p673w==,iv:YY=,tag:UQ=,type:str]\nsops:\n')],
    ['a KeePass database', Buffer.from('03d9a29a67fb4bb501000400', 'hex')],
  ])('is named: %s', async (name, bytes) => {
    for (const format of ['passphrase', 'age', 'openpgp'] as const) expect(await open(format, bytes)).toContain(name);
  });

  it('is named if it is a LUKS header, with the next step', async () => {
    sh(`PATH=$PATH:/sbin; truncate -s 20M disk; printf x | cryptsetup luksFormat -q --pbkdf pbkdf2 --pbkdf-force-iterations 1000 disk -
      cryptsetup luksHeaderBackup disk --header-backup-file header`);
    const { stderr } = await escrow('enroll --key l --scheme raw --secret-file header');
    expect(stderr.replace(/\s+/gu, ' ')).toMatch(/a LUKS header.*keys backup-set --key KEY --backups FILE/u);
  });
});

describe('gfsplit shares', { timeout: LONG }, () => {
  beforeEach(() => sh('age-keygen -o id; mkdir s; gfsplit -n 3 -m 5 id s/id'));

  it('reconstruct the original file', async () => {
    const three = readdirSync(join(here.folder, 's'))
      .slice(2)
      .map((name) => `s/${name}`);
    await escrow(`combine --scheme gfsplit --shares ${three.join(' ')} --output made --i-understand`);
    expect(read('made').equals(read('id'))).toBe(true);
  });

  it('are identified under the wrong scheme, agree under their own, and reveal a modified share', async () => {
    const other = await escrow('enroll --key g --scheme ssss --threshold 3 --from-dir s');
    expect(other.stderr.replace(/\s+/gu, ' ')).toContain('with the gfsplit scheme');
    const enrol = 'enroll --scheme gfsplit --threshold 3 --from-dir s --generated --json --key';
    expect((await escrow(`${enrol} g`)).json()).toMatchObject({ verified: true, total: 5 });
    const [first = ''] = readdirSync(join(here.folder, 's'));
    here.write('typed', `${first.slice(-3)}-${read(`s/${first}`).toString('hex').replace(/.{4}/gu, '$& ')}`);
    expect((await escrow('verify-share --key g --share typed')).status).toBe(0);
    sh(`printf abcd | dd of=s/${first} conv=notrunc`);
    expect((await escrow(`${enrol} h`)).stderr).toContain(`Cannot enroll share ${first}: it is inconsistent`);
  });
});

describe('shares that exactly meet the threshold', { timeout: LONG }, () => {
  const ENROL = 'enroll --key k --scheme ssss --threshold 3 --shares 5 --generated --from-dir';
  const status = async (): Promise<string> => (await escrow('status')).stdout.replace(/\s+/gu, ' ');
  beforeEach(() => {
    sh('age-keygen | grep SECRET > id; echo orders | age -r "$(age-keygen -y id)" > erp.sql.age');
    ssssShares(join(here.folder, 'all'), read('id').toString().trim(), { threshold: 3, total: 5 });
    sh('mkdir three; cp all/[124].share three');
  });

  it('are not verified until one more agrees', async () => {
    expect((await escrow(`${ENROL} three`)).stdout).toContain('Enrolled, not verified');
    expect(await status()).toContain('The shares are not verified');
    expect((await escrow('verify --key k --shares three all/5.share')).status).toBe(0);
    expect(await status()).toContain('3 of 5 shares are verified');
  });

  it('are only verified by decrypting a backup', async () => {
    await escrow(`${ENROL} three`);
    expect((await escrow('verify --key k --shares three')).stdout).toContain('not verified');
    expect(await status()).toContain('The shares are not verified');
    expect((await escrow(`${ENROL} three --correct --backups erp.sql.age --json`)).json()).toMatchObject({
      verified: true,
    });
    expect((await escrow(`${ENROL} three --correct`)).stderr).toContain('was already confirmed');
  });

  it.runIf(isLongRun).each(['all', 'all/1.share all/2.share all/4.share'])(
    'enrolled with a typo cause a register error, not an error in the shares %s',
    async (shares) => {
      here.write('three/4.share', mistype(read('all/4.share').toString(), '4-'));
      expect((await escrow(`${ENROL} three --backups erp.sql.age`)).status).toBe(1);
      await escrow('custodian set --key k --share 4 --name Ada');
      const checked = await escrow(`verify --key k --shares ${shares} --backups`);
      expect(checked.status).toBe(1);
      expect(checked.stdout).toContain('The register is incorrect');
      expect(checked.stdout).not.toMatch(/failed verification|following failed|✕ \d/u);
      expect(await status()).toMatch(/the register is incorrect.*--correct/u);
      expect((await escrow(`${ENROL} all --correct`)).status).toBe(0);
      expect(await status()).toMatch(/5 of 5 shares are verified.*Ada/u);
      expect((await escrow('verify --key k --shares all --backups')).status).toBe(0);
    },
  );

  it.runIf(isLongRun)('that were enrolled correctly are not marked invalid after a later typo', async () => {
    await escrow(`${ENROL} three`);
    await escrow('backup-set --key k --backups erp.sql.age');
    here.write('three/4.share', mistype(read('all/4.share').toString(), '4-'));
    const checked = await escrow('verify --key k --shares three --backups');
    expect(checked.status).toBe(1);
    expect(checked.stdout).not.toContain('The register is incorrect');
  });
});

describe('enrolment at a terminal', { timeout: LONG }, () => {
  /**
   * Answers each prompt as it appears.
   * @returns the full terminal output
   */
  function typeAt(words: string, answers: readonly (readonly [question: string, answer: string])[]): Promise<string> {
    const terminal = spawn(
      join(ROOT, 'electron/cli/blackstart'),
      ['keys', ...words.split(' '), '--data-dir', here.data],
      {
        cwd: here.folder,
        cols: 200,
        env: { PATH: process.env['PATH'] ?? '', TERM: 'xterm' },
      },
    );
    let shown = '';
    let seen = 0;
    let next = 0;
    terminal.onData((data) => {
      shown += data;
      const [question, answer] = answers[next] ?? [];
      if (question === undefined || !shown.includes(question, seen)) return;
      seen = shown.length;
      next = next + 1;
      terminal.write(`${answer ?? ''}\r`);
    });
    return new Promise((resolve) => terminal.onExit(() => resolve(shown)));
  }

  it('reads shares without echo, shows and corrects one group, and offers a backup', async () => {
    sh(
      'age-keygen | grep SECRET > id; echo orders | age -r "$(age-keygen -y id)" > erp.sql.age; ssss-split -q -t 2 -n 3 -w backup < id > shares',
    );
    const [first = '', second = ''] = read('shares').toString().split('\n');
    const shown = await typeAt('enroll --key k --scheme ssss --threshold 2 --shares 3 --generated', [
      ['entry 1 (input hidden', first],
      ['157 characters in 40 groups', ''],
      ['entry 2 (input hidden', `${second.slice(0, 20)}zzzz${second.slice(24)}`],
      ['Enter to continue', ''],
      ['entry 3 (input hidden', ''],
      ['to test now', 'nowhere'],
      ['to test now', 'erp.sql.age'],
      ['To correct an entry', '2'],
      ['Enter to continue', '6'],
      ['Retype group 6', second.slice(20, 24)],
      ['Enter to continue', ''],
    ]);
    expect(shown).toMatch(/zzzz[^]*decrypts erp\.sql\.age/u);
    for (const share of [first, second]) expect(shown).not.toContain(share.slice(24, 32));

    const empty = await typeAt('verify --key k --shares -', [['entry 1 (input hidden', '']]);
    expect(empty).toContain('No share was entered.');
  });

  it('accepts a pasted printout, and prompts again for the line with the typo', async () => {
    sh(PAPERKEY);
    const printed = read('printed.txt').toString();
    const line = /^ {2}3: (.*)$/mu.exec(printed)?.[1] ?? '';
    const shown = await typeAt('enroll --key k --scheme openpgp --public-key public.asc', [
      ['Secret (input hidden', mistype(printed, '  3: ').replaceAll('\n', '\r')],
      ['Passphrase (press Enter for none)', ''],
      ['Type y to correct the entry', 'y'],
      ['Enter to continue', '3'],
      ['Retype line 3', line],
      ['Enter to continue', ''],
    ]);
    expect(shown).toMatch(/line 3 of the paperkey printout[^]*Enrolled/u);
    expect(shown).not.toContain(/^ {2}2: (.*)$/mu.exec(printed)?.[1]);
  });
});
