// @needs age, gpg
/** Tests `system add` with backups that need a key. The source is a Compose file. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { callCommand } from '../support/call-command.ts';
import { commandFolder } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PASSPHRASE = 'passphrase of the backups';
const COMPOSE = `name: shop
services:
  web:
    image: shop/web:1
    ports: ['8080:80']
    volumes: ['uploads:/uploads', 'exports:/exports']
volumes: { uploads: {}, exports: {} }
`;

function shop(backUp: string) {
  // DOCKER_HOST keeps the test away from any container engine on this machine.
  const cli = commandFolder({
    VAULT: 'a long passphrase of Kim',
    PASSPHRASE,
    BLACKSTART_CREDENTIALS: 'vault',
    DOCKER_HOST: 'unix:///nonexistent',
  });
  onTestFinished(cli.remove);
  for (const folder of ['project', 'nas', 'volumes/shop_uploads/_data', 'volumes/shop_exports/_data'])
    mkdirSync(join(cli.folder, folder), { recursive: true });
  cli.write('project/compose.yaml', COMPOSE);
  cli.write('volumes/shop_uploads/_data/list.txt', 'Storm lantern\n');
  cli.write('volumes/shop_exports/_data/all.csv', 'a,b\n');
  cli.write('passphrase', PASSPHRASE);
  execFileSync('sh', ['-ec', backUp], { cwd: cli.folder, stdio: 'pipe' });
  const add = async (...more: string[]): Promise<string> => {
    const { stdout, stderr } = await cli.run(
      'system',
      'add',
      'shop',
      '--vault-passphrase-env',
      'VAULT',
      '--yes',
      ...more,
    );
    return `${stdout}${stderr}`.replace(/\s+/gu, ' ');
  };
  const read = (name: string): string => readFileSync(join(cli.folder, name), 'utf8');
  return { ...cli, add, read };
}

const FIRST = ['--from', 'project/compose.yaml', '--expect', 'Storm lantern'];
const GPG = `mkdir -m 700 gpg; echo s2k-count 65536 >gpg/gpg-agent.conf; export GNUPGHOME=$PWD/gpg; trap 'gpgconf --kill all' EXIT
  gpg() { command gpg --batch --pinentry-mode loopback --passphrase-file passphrase --s2k-count 1024 "$@"; }
  gpg --quick-generate-key backup@example.com future-default; gpg --export-secret-keys >key
  tar -cz volumes | gpg -e -r backup@example.com >nas/files.tar.gz.gpg`;

const AGE = 'age-keygen -o key; tar -cz volumes/shop_uploads | age -e -i key >nas/uploads.tar.gz.age';

it.each([
  ['in the same GPG backup', GPG, ['--passphrase-file', 'passphrase'], []],
  [
    'in another backup with the same age key',
    `${AGE}; tar -cz volumes/shop_exports | age -e -i key >exports.tar.gz.age`,
    [],
    ['--backups', 'exports.tar.gz.age'],
  ],
])('uses the key of the system for further data %s', { timeout: 180_000 }, async (_, backUp, first, later) => {
  const cli = shop(backUp);
  const said = await cli.add(...FIRST, '--backups', 'nas', '--exclude', 'exports=Later', '--key-file', 'key', ...first);
  expect(said).toContain('The rebuild was not rehearsed. The image shop/web:1');
  expect(cli.read('shop.runbook.md')).toContain('only: volumes/shop_uploads/_data');
  const secretsOf = (text: string) => /^secrets:.*?^backups:/msu.exec(text)?.[0];
  const before = cli.read('shop.system.yaml');
  cli.write('shop.system.yaml', before.replace(/^ {2}exclude:.*\n/mu, ''));
  const more = await cli.add(...later, '--no-rehearse');
  expect(cli.read('shop.runbook.md'), more).toContain('only: volumes/shop_exports/_data');
  expect(secretsOf(cli.read('shop.system.yaml'))).toBe(secretsOf(before));
  expect(more).toMatch(/Backups\W+OK/u);
  expect(`${said}${more}${before}`).not.toContain(PASSPHRASE);
});

it('saves a passphrase from the shell, so that the nightly run can open the backup', async () => {
  const cli = shop('tar -cz volumes | openssl enc -aes-256-cbc -pbkdf2 -pass file:passphrase >nas/files.tar.gz.enc');
  const said = await cli.add(...FIRST, '--backups', 'nas', '--passphrase-env', 'PASSPHRASE', '--no-rehearse');
  expect(said).toContain('The passphrase of the backups will be saved in the credential store');
  const env = { PATH: process.env['PATH'] ?? '', DOCKER_HOST: 'unix:///nonexistent' };
  const nightly = await callCommand(
    { cwd: cli.folder, env },
    'prove',
    '--all',
    '--dry-run',
    '--data-dir',
    cli.data,
    '--vault-passphrase-file',
    cli.write('vault', 'a long passphrase of Kim'),
  );
  expect(nightly.status, `${nightly.stdout}${nightly.stderr}`).toBe(0);
});
