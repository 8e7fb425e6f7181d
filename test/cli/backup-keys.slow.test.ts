// @needs age, borg, duplicity, gpg, restic, zip, 7z
/** A run and the kit open whatever a restore test opens. */
import { globSync, readFileSync, rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ARCHIVE, type EncryptedBackup, EncryptedShop, GPG, NEW_GPG_KEY } from '../support/encrypted-backups.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const NO_PASSPHRASE = ': > passphrase';
const AGE = `rm passphrase; age-keygen -o key; ${ARCHIVE} | age -e -i key`;

const file = (name: string, ending: string, print: string): EncryptedBackup => ({
  name,
  at: `nas/shop.${ending}`,
  make: `${print} > nas/shop.${ending}`,
});

const borg = (name: string, mode: string, after = '', before = ''): EncryptedBackup => ({
  name: `Borg with ${name}`,
  at: 'nas',
  make: `${before}
    export BORG_PASSPHRASE="$(cat passphrase)"; borg init -e ${mode} nas; (cd source; borg create ../nas::monday .)
    ${after}`,
});

const BORG_KEY_FILE = borg('a key file and its passphrase', 'keyfile', 'borg key export nas key');
const GPG_KEY = file(
  'gpg with an armored key and its passphrase',
  'tar.gz.gpg',
  `${NEW_GPG_KEY}; ${GPG} -a --export-secret-keys > key; ${ARCHIVE} | gpg -e -r shop`,
);
const NESTED = {
  ...file(
    'age inside a plain archive',
    'tar',
    `mkdir source/mail; mv source/*.txt source/mail; ${AGE} > files.tar.gz.age; tar -c files.tar.gz.age`,
  ),
  only: 'files.tar.gz.age/mail',
};

it.each<EncryptedBackup>([
  file('age with an identity', 'tar.gz.age', AGE),
  {
    name: 'age with a passphrase',
    at: 'nas/shop.tgz.age',
    make: `${ARCHIVE} > plain; cat passphrase passphrase | script -qec 'age -p -o nas/shop.tgz.age plain' /dev/null`,
    needsOperator: true,
  },
  { ...NESTED, needsOperator: true },
  file('gpg with a passphrase', 'tar.gz.gpg', `${ARCHIVE} | ${GPG} --no-symkey-cache -c`),
  { ...GPG_KEY, needsOperator: true },
  file(
    'gpg with an unprotected key',
    'tar.gz.gpg',
    `${NO_PASSPHRASE}; ${NEW_GPG_KEY}; ${GPG} --export-secret-keys > key; rm passphrase; ${ARCHIVE} | gpg -e -r shop`,
  ),
  file('openssl', 'tar.gz.enc', `${ARCHIVE} | openssl enc -aes-256-cbc -pbkdf2 -pass file:passphrase`),
  {
    name: 'zip',
    at: 'nas/shop.zip',
    make: 'cd source; zip -r -P "$(cat ../passphrase)" ../nas/shop.zip .',
    needsOperator: true,
  },
  {
    name: '7z',
    at: 'nas/shop.7z',
    make: 'cd source; 7zz a -mhe -p"$(cat ../passphrase)" ../nas/shop.7z .',
    needsOperator: true,
  },
  {
    name: 'restic',
    at: 'nas',
    make: 'restic -r nas -p passphrase init; cd source; restic -r ../nas -p ../passphrase backup .',
  },
  {
    name: 'Duplicity',
    at: 'nas',
    make: 'PASSPHRASE="$(cat passphrase)" duplicity source file://nas; gpgconf --kill all',
  },
  borg('a passphrase', 'repokey'),
  BORG_KEY_FILE,
  borg('an unprotected key file', 'keyfile', 'borg key export nas key; rm passphrase', NO_PASSPHRASE),
  { ...borg('a paper key', 'keyfile', 'borg key export --paper nas key'), needsOperator: true },
  borg('an export of the key that it stores', 'repokey', 'borg key export nas key'),
])('opens $name', { timeout: 240_000 }, (backup) => new EncryptedShop(backup).expectToOpenEverywhere());

it.each([BORG_KEY_FILE, GPG_KEY])(
  'checks $name, and names a missing passphrase',
  { timeout: 240_000 },
  async (backup) => {
    const shop = new EncryptedShop(backup);
    shop.describe({ id: 'test', kind: 'check', check: 'backup-files' });
    const run = await shop.run('rehearsal');
    expect(run.status, run.why).toBe(0);
    rmSync(shop.at('passphrase'));
    expect(await shop.check('backup-files', '--prove', 'backup-files')).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining('nas_passphrase is not available'),
    });
  },
);

it('opens an older backup in the nightly run', async () => {
  const shop = new EncryptedShop({ ...GPG_KEY, at: 'nas/shop-*.tar.gz.gpg' });
  shop.shell('cd nas; for day in yesterday today; do cp shop.tar.gz.gpg "shop-$(date -d $day +%F).tar.gz.gpg"; done');
  shop.describe();
  const { stdout, stderr, status } = await shop.cli.run('prove', '--all', '--runbooks', shop.runbooks);
  expect(stdout, stderr).toMatch(/older/iu);
  expect(status, stdout).toBe(0);
});

it('saves the key of a nested archive with the system', async () => {
  const shop = new EncryptedShop(NESTED);
  const added = await shop.cli.run('prove', shop.at(NESTED.at), ...shop.keyOptions, '--save');
  const [system = ''] = globSync(shop.at('**/*.system.yaml'));
  expect(system, added.stdout + added.stderr).not.toBe('');
  expect(readFileSync(system, 'utf8')).toContain('key: backup_key');
});
