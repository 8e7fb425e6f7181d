// @needs 7z, age, borg, conda, cryptsetup, duplicity, gpg, postgres, restic, sqlite3, ssss, zip
/** Tests whether a recovery key decrypts the latest backup, using backups created by the real tools. */
import { DOWNLOAD_MS, installPrograms } from '../support/conda-programs.ts';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Encrypter } from 'age-encryption';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { KeysView, SampleTest } from '../../electron/contract/key-register.ts';
import { DAY_MS } from '../../electron/contract/wording.ts';
import { findProgramPath } from '../../electron/engine/base/tool/find-program.ts';
import { LAMPS_SQL, runIn } from '../engine/backups/conformance/sample.ts';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';
import { filesWith } from '../support/secret-traces.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const RIGHT = 'éight grey herons';
const WRONG = 'nine white gulls';
const Answer = z.object({
  level: z.string(),
  result: z.string(),
  proofs: z.array(SampleTest),
  deviations: z.array(z.string()),
});
let here: CommandFolder;

function at(name: string): string {
  mkdirSync(dirname(join(here.folder, name)), { recursive: true });
  return join(here.folder, name);
}
const sh = (line: string, env: object = {}): string =>
  runIn(here.folder, ['sh', '-ec', line], { HOME: here.folder, ...env });
const day = (ago: number): string => new Date(Date.now() - ago * DAY_MS).toISOString().slice(0, 10);
const has = (program: string): boolean => findProgramPath(program, { PATH: process.env['PATH'] ?? '' }) !== null;

async function escrow(verb: string, key: string, ...words: string[]): Promise<string> {
  const { status, stdout, stderr } = await here.run('keys', verb, '--key', key, ...words);
  expect(status, stderr).toBe(0);
  return stdout;
}
const enrol = (key = 'right', scheme = 'passphrase') => escrow('enroll', key, '--scheme', scheme, '--secret-file', key);

async function verify(key = 'right', input = ['--secret-file', key]) {
  const done = await here.run('keys', 'verify', '--key', key, ...input, '--backups', '--json');
  const answer = Answer.parse(done.json());
  const newest = answer.proofs.filter(({ which }) => which === 'newest');
  return {
    ...answer,
    status: done.status,
    verdicts: Object.fromEntries(newest.map(({ set, verdict }) => [set ?? '', verdict])),
  };
}

async function status() {
  const done = await here.run('keys', 'status', '--json');
  return { status: done.status, key: KeysView.omit({ ceremony: true }).parse(done.json()).keys[0] };
}

async function sealWithAge(name: string, passphrase: string, plain: Uint8Array = readFileSync(at('shop.db'))) {
  const encrypter = new Encrypter();
  encrypter.setPassphrase(passphrase);
  encrypter.setScryptWorkFactor(8);
  writeFileSync(at(name), await encrypter.encrypt(plain));
}

/** Registers each location as a backup for both the correct key and a wrong key. */
async function tryBothKeys(places: readonly string[]): Promise<void> {
  for (const [key, verdict] of Object.entries({ right: 'opens', wrong: 'refused' })) {
    await enrol(key);
    for (const place of places) await escrow('backup-set', key, '--backups', place);
    const { verdicts, result } = await verify(key);
    expect(verdicts, result).toEqual(Object.fromEntries(places.map((place) => [place, verdict])));
  }
  expect(filesWith(here.data, RIGHT)).toEqual([]);
}

beforeEach(() => {
  here = commandFolder();
  here.write('right', `${RIGHT}\n`);
  here.write('wrong', `${WRONG}\n`);
  runIn(here.folder, ['sqlite3', 'shop.db', LAMPS_SQL]);
});
afterEach(() => here.remove());

describe('without --backups', () => {
  const verifyByDefault = async (...options: string[]) => {
    const done = await here.run('keys', 'verify', '--key', 'right', '--secret-file', 'right', ...options, '--json');
    return { ...Answer.parse(done.json()), status: done.status };
  };
  const toDo = async () => (await here.run('status')).stdout;

  it('the available backups are tested, and a failure is on the list of things to do', async () => {
    await sealWithAge(`nas/shop-${day(3)}.db.age`, RIGHT);
    await enrol();
    await escrow('backup-set', 'right', '--backups', 'nas');
    expect(await verifyByDefault()).toMatchObject({ status: 0, level: 'L4' });
    expect(await toDo()).not.toContain('Key right');

    await sealWithAge(`nas/shop-${day(1)}.db.age`, WRONG);
    expect(await verifyByDefault('--no-backups')).toMatchObject({ status: 0, level: 'L3', proofs: [] });
    expect(await verifyByDefault()).toMatchObject({ status: 1 });
    expect(await toDo()).toMatch(/Key right: Not ready\..*keys status/su);
  });

  it('a backup that is not available leaves the key not verified', async () => {
    await sealWithAge(`nas/shop-${day(3)}.db.age`, RIGHT);
    await enrol();
    await escrow('backup-set', 'right', '--backups', 'nas');
    rmSync(at('nas'), { recursive: true });
    const done = await verifyByDefault();
    expect(done).toMatchObject({
      status: 1,
      level: 'L3',
      proofs: [{ verdict: 'cannot-tell' }, { verdict: 'cannot-tell' }],
    });
    expect(await verify()).toMatchObject({ status: 1 });
    expect(await toDo()).toContain('The last ceremony did not verify the key');
  });
});

describe('a key is tested on a backup location', { timeout: 600_000 }, () => {
  it('by the dates in the file names, and a failure persists after the disk is removed', async () => {
    const name = (ago: number): string => `shop-${day(ago)}.db.age`;
    await sealWithAge(`nas/${name(3)}`, RIGHT);
    await sealWithAge(`nas/${name(2)}`, WRONG);
    await sealWithAge(`nas/${name(4)}`, RIGHT);
    here.write('nas/backup.sh', 'echo\n');
    await enrol();
    expect(await escrow('backup-set', 'right', '--backups', 'nas')).toMatch(
      /3 backups, latest shop-.*: age\.\n.*--secret-file/u,
    );
    expect(await verify()).toMatchObject({
      status: 1,
      level: 'L3',
      proofs: [
        { which: 'oldest', name: name(4), verdict: 'opens', made_at: expect.any(String), size: expect.any(Number) },
        { which: 'newest', name: name(2), verdict: 'refused' },
      ],
    });
    rmSync(at('nas'), { recursive: true });
    const gone = await verify();
    expect(gone).toMatchObject({ status: 1, verdicts: { nas: 'cannot-tell' } });
    expect(gone.result).toContain('could not be tested');
    expect((await status()).status).toBe(1);
    await here.run('keys', 'record', 'last', '-o', 'record.html');
    expect(readFileSync(at('record.html'), 'utf8')).toMatch(/<html.*Not verified/su);
  });

  it('and a restore test with the same key appears in the status without changing any date', async () => {
    await sealWithAge('nas/shop.db.age', RIGHT);
    await enrol();
    const before = await status();
    expect((await here.run('prove', 'shop.db', '--passphrase-file', 'right')).status).toBe(0);
    expect((await status()).key?.matrix).toEqual([]);
    expect((await here.run('prove', 'nas', '--passphrase-file', 'right')).status).toBe(0);
    const { key } = await status();
    expect(key?.matrix).toMatchObject([{ state: 'warning', words: expect.stringContaining('decrypted shop.db.age') }]);
    expect(key?.alarms.map(({ kind }) => kind)).not.toContain('never-proven');
    expect(key?.due.map((one) => one.at)).toEqual(before.key?.due.map((one) => one.at));
  });
});

describe('a key is tested', { timeout: 600_000 }, () => {
  const GPG = 'gpg --batch --pinentry-mode loopback --s2k-count 65536 -z 0 -c --passphrase-file';

  it('on every file encryption format, small or large', async () => {
    writeFileSync(at('large'), randomBytes(5 * 1024 * 1024));
    await sealWithAge('age', RIGHT);
    await sealWithAge('large-age', RIGHT, readFileSync(at('large')));
    sh(
      `${GPG} right -o gpg shop.db; ${GPG} right -o large-gpg large; gpgconf --kill all
      gzip -1 <large | openssl enc -aes-256-cbc -pbkdf2 -pass file:right -out openssl
      7zz a -p"$P" -mhe=on a.7z shop.db; mv a.7z seven; zip -P "$P" a.zip shop.db; mv a.zip zip`,
      { P: RIGHT },
    );
    await tryBothKeys(['age', 'large-age', 'gpg', 'large-gpg', 'openssl', 'seven', 'zip']);
  });

  it('on repositories, and the result names the snapshot', async () => {
    resticInitStandIn(at('restic'), RIGHT);
    sh(
      `restic -q --no-cache -r restic -p right backup shop.db
      borg init -e repokey borg; borg create borg::shop-1 shop.db
      duplicity --allow-source-mismatch --gpg-options=--s2k-count=65536 shop.db file://duplicity; gpgconf --kill all`,
      { BORG_PASSPHRASE: RIGHT, PASSPHRASE: RIGHT },
    );
    await tryBothKeys(['restic', 'borg', 'duplicity']);
    expect((await verify()).result).toMatch(/[\da-f]{8} in restic \(created .* ago, .*shop-1 in borg/u);
  });

  it.runIf(has('cryptsetup') && has('ansible-vault'))('on a LUKS header and on Ansible Vault', async () => {
    sh(
      `truncate -s 17M volume
      printf %s "$P" | cryptsetup luksFormat -q --pbkdf pbkdf2 --pbkdf-force-iterations 1000 --key-file=- volume
      cryptsetup luksHeaderBackup volume --header-backup-file luks
      echo 'a: b' >ansible; ansible-vault encrypt --vault-password-file right ansible </dev/null 2>&1 | cat`,
      { P: RIGHT },
    );
    await tryBothKeys(['volume', 'luks', 'ansible']);
  });

  it('on SOPS files', { timeout: DOWNLOAD_MS }, async () => {
    const PATH = await installPrograms('go-sops=3.13.1');
    here.remove();
    here = commandFolder({ PATH });
    const files = { 'yaml.yaml': 'a: b\n', 'json.json': '{"a":"b"}', 'env.env': 'A=b\n', 'ini.ini': '[s]\na=b\n' };
    sh('age-keygen -o mine; age-keygen -o other');
    for (const [name, text] of Object.entries(files))
      sh(`sops -e -i --age "$(age-keygen -y mine)" ${here.write(name, text)}`, { PATH });
    for (const [key, verdict] of Object.entries({ mine: 'opens', other: 'refused' })) {
      await enrol(key, 'age');
      for (const name of Object.keys(files)) await escrow('backup-set', key, '--backups', name);
      const { verdicts, result } = await verify(key);
      expect(verdicts, result).toEqual({ yaml: verdict, json: verdict, env: verdict, ini: verdict });
    }
  });

  it('on every SOPS file of a repository, with a protected OpenPGP key', { timeout: DOWNLOAD_MS }, async () => {
    const PATH = await installPrograms('go-sops=3.13.1');
    here.remove();
    here = commandFolder({ PATH, UNLOCK: RIGHT });
    here.write('unlock', RIGHT);
    const path = 'repo/clusters/main/apps/default/shop/app/secret.yaml';
    writeFileSync(at(path), 'name_unencrypted: shop\npassword: b\n');
    sh(
      `gpg="gpg -q --batch --pinentry-mode loopback --passphrase-file unlock"
      $gpg --quick-generate-key ops@example.com future-default default never 2>&1
      $gpg --armor --export-secret-keys >mine
      sops -e -i --pgp "$(gpg -k --with-colons 2>/dev/null | awk -F: '/^fpr/ { print $10; exit }')" ${path}
      gpgconf --kill all`,
      { PATH },
    );
    const input = ['--secret-file', 'mine', '--passphrase-env', 'UNLOCK'];
    await escrow('enroll', 'mine', '--scheme', 'openpgp', ...input, '--backups', 'repo');
    expect(await verify('mine', input)).toMatchObject({ status: 0, verdicts: { repo: 'opens' } });
    sh(`sed -i 's/: shop$/: edited/' ${path}`);
    const { status, result } = await verify('mine', input);
    expect(status).toBe(1);
    expect(result).toMatch(/shop\/app\/secret\.yaml.*corrupt or was modified/u);
  });

  it('and says what to install when the program is missing', async () => {
    here.remove();
    here = commandFolder({ PATH: '/nowhere' });
    here.write('right', RIGHT);
    here.write('vault', '$ANSIBLE_VAULT;1.1;AES256\n00\n');
    await enrol();
    await escrow('backup-set', 'right', '--backups', 'vault');
    expect((await verify()).result).toMatch(/could not be tested.*Install the ansible-core package/u);
  });

  it('and never passes on an unencrypted, truncated or empty file', async () => {
    sh('borg init -e none borg; borg create borg::shop-1 shop.db; zip a.zip shop.db; mv a.zip zip; : >empty');
    await sealWithAge('cut', RIGHT, randomBytes(300_000));
    truncateSync(at('cut'), 250_000);
    await enrol();
    for (const place of ['shop.db', 'borg', 'zip', 'cut', 'empty'])
      await escrow('backup-set', 'right', '--backups', place);
    expect((await verify()).verdicts).toEqual({
      shop: 'cannot-tell',
      borg: 'cannot-tell',
      zip: 'cannot-tell',
      cut: 'refused',
      empty: 'refused',
    });
  });

  it('on each backup in a folder: the worst result counts, and an old backup is named', async () => {
    await sealWithAge(`nas/files-${day(0)}.tar.age`, WRONG);
    await sealWithAge('nas/shop.db.age', RIGHT);
    utimesSync(at('nas/shop.db.age'), new Date('2021-01-01'), new Date('2021-01-01'));
    await enrol();
    await escrow('backup-set', 'right', '--backups', 'nas');
    expect((await verify()).status).toBe(1);
    expect((await status()).status).toBe(1);
    rmSync(at(`nas/files-${day(0)}.tar.age`));
    expect(await verify()).toMatchObject({ status: 0, deviations: [expect.stringContaining('shop.db.age, is stale')] });
    expect((await status()).key?.alarms.at(-1)?.words).toContain('is stale');
  });

  it('as hex if its shares reconstruct binary data', async () => {
    const hex = `f0${randomBytes(31).toString('hex')}`;
    const split = execFileSync('ssss-split', ['-t', '2', '-n', '3', '-x', '-Q'], { input: `${hex}\n` });
    for (const [index, share] of split.toString().trim().split('\n').entries()) writeFileSync(at(`s/${index}`), share);
    await sealWithAge('age', hex);
    await escrow('enroll', 'split', '--scheme', 'ssss', '--threshold', '2', '--from-dir', 's', '--generated');
    await escrow('backup-set', 'split', '--backups', 'age');
    await escrow('backup-set', 'split', '--set', 'known', '--samples', 'age', '--canary', here.write('a', 'kind: age'));
    expect((await verify('split', ['--shares', 's'])).verdicts).toEqual({ age: 'opens', known: 'opens' });
  });

  it('by a command only on the backup that is passed to it', async () => {
    const answer = (name: string, ...run: string[]): string =>
      here.write(name, JSON.stringify({ kind: 'command', stdin: 'secret', run }));
    const old = here.write(`own-${day(3)}.bin`, RIGHT);
    const last = here.write(`own-${day(2)}.bin`, WRONG);
    const commands = {
      given: answer('1', 'cmp', '-s', '-', '{{sample}}'),
      fixed: answer('2', 'cmp', '-s', '-', old),
      broken: answer('3', 'sh', '-c', 'echo "cannot reach $(cat)" >&2; exit 3', last, old),
    };
    await enrol();
    for (const [set, file] of Object.entries(commands))
      await escrow('backup-set', 'right', '--set', set, '--samples', 'own-*.bin', '--canary', file);
    const { verdicts, proofs } = await verify();
    expect(verdicts).toEqual({ given: 'refused', fixed: 'cannot-tell', broken: 'cannot-tell' });
    expect(proofs).toContainEqual(expect.objectContaining({ set: 'given', which: 'oldest', verdict: 'opens' }));
    expect(proofs.find(({ set }) => set === 'broken')?.detail).toContain('exit code 3: cannot reach ‹masked:key_');
  });

  it('on the backups of a system that uses it, and a failed nightly run appears in the status', async () => {
    await sealWithAge(`nas/shop-${day(1)}.db.age`, RIGHT);
    const system = {
      secrets: { backup_key: { sources: [{ file: at('right') }, { escrow: 'right' }] } },
      backups: { data: { at: at('nas'), key: 'backup_key' } },
      targets: { rto: '1h', rpo: '7d' },
      places: { db: { sqlite: at('live.db') } },
    };
    const steps = [{ id: 'restore', kind: 'restore', backup: 'data', on: 'db', budget: '5m' }];
    writeSystem(at('shop'), system, { 'shop-restore': runbookText('shop-restore', steps) });
    const added = await here.run('runbook', 'add', 'shop', '--link');
    expect(added.status, added.stderr).toBe(0);
    await enrol();
    expect((await status()).key?.sets).toMatchObject([{ id: 'shop-restore/backup-data', definition: null }]);
    expect(await verify()).toMatchObject({ status: 0, level: 'L4' });
    await sealWithAge(`nas/shop-${day(0)}.db.age`, WRONG);
    await here.run('prove', '--all');
    expect((await status()).status).toBe(1);
    await sealWithAge(`nas/shop-${day(0)}.db.age`, RIGHT);
    await here.run('prove', '--all');
    const after = await status();
    expect(after.status).toBe(0);
    expect(after.key?.matrix[0]?.words).toContain(`decrypted shop-${day(0)}.db.age`);
  });
});
