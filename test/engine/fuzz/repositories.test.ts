/** Mutates the addresses and logins of restic and Borg repositories, and the settings of the jobs that write them. */
import { expect, it } from 'vitest';
import {
  parseRepositoryAddress,
  splitRestLogin,
  toBackupLocation,
} from '../../../electron/contract/repository-address.ts';
import { findAddressProblem } from '../../../electron/engine/backups/sources/repository/address-problem.ts';
import { fileLocationOf, otherMeaningOf } from '../../../electron/engine/backups/sources/repository/file-location.ts';
import {
  formatLogin,
  isBackendVariable,
  parseLogin,
} from '../../../electron/engine/backups/sources/repository/login-text.ts';
import { readBorgmatic } from '../../../electron/engine/platforms/jobs/read/borgmatic.ts';
import type { JobShell } from '../../../electron/engine/platforms/jobs/read/job-shell.ts';
import { readRepository } from '../../../electron/engine/platforms/jobs/read/read-repository.ts';
import { parseExcludeRules } from '../../../electron/engine/snapshots/checks/unrestored/exclude-rules.ts';
import { fuzzText, type TextParser } from '../../support/fuzz.ts';

/** Every file has this text, so it also includes itself. */
const shellWith = (text: string): JobShell => ({
  variables: new Map([['USER', 'root']]),
  read: async () => text,
  list: async (path) => [path],
});

function readAddress(text: string): unknown {
  const { at } = splitRestLogin(toBackupLocation(text));
  const address = parseRepositoryAddress(at);
  if (address === null) return findAddressProblem(at);
  expect(address.host).toMatch(/^[\w[]/u);
  // restic splits its options at commas, and its SSH command at the others.
  if (address.backend === 'sftp') expect(address.user ?? '').not.toMatch(/^-|[\s"'\\,]/u);
  return [address, fileLocationOf(at, address), otherMeaningOf(at), findAddressProblem(at)];
}

it.each<TextParser>([
  {
    name: 'an address over SSH',
    sample: 'sftp:kim@nas.invalid:/a\nsftp://ann@[2001:db8::1]:23//a\nssh://borg@nas.invalid:23/./a\nnas.invalid:a',
    finds: 'sftp://borg@nas.invalid:23/~/a',
    regressions: [
      ['kim', "kim'-v'"],
      ['ann', 'ann,a=b'],
    ],
    read: (text) => text.split('\n').map(readAddress),
  },
  {
    name: 'the address of a store',
    sample: 'rest:https://kim:p%40@nas.invalid:8000/a/\ns3:http://s3.invalid:9000/a/b\nrclone:box:a\nb2:a:b',
    finds: '"endpoint":"http://s3.invalid:9000"',
    read: (text) => text.split('\n').map(readAddress),
  },
  {
    name: 'a login',
    sample: `-----BEGIN PRIVATE KEY-----\na2V5\n-----END PRIVATE KEY-----\nexport B2_ACCOUNT_ID="a b" # c\nB2_ACCOUNT_KEY='it'\\''s'\nBORG_REMOTE_PATH=borg1\nPATH=/a\n`,
    finds: `"B2_ACCOUNT_KEY":"it's"`,
    read: (text) =>
      (['b2', 'ssh'] as const).map((backend) => {
        const login = parseLogin(backend, text);
        expect(Object.keys(login).every(isBackendVariable)).toBe(true);
        expect(parseLogin(backend, formatLogin(login))).toMatchObject(login);
        return login;
      }),
  },
  {
    name: "a job's SSH configuration",
    sample:
      'ssh -p 23 -oUser=kim\nHost n* !new\n  HostName %h.invalid\n  IdentityFile "~/.ssh/a"\nMatch all\n  Port 1\n',
    finds: 'ssh://kim@nas.invalid:23/./a',
    regressions: [['-p 23', '\nHostName "a "\n']],
    async read(text) {
      const access = await readRepository(
        shellWith(text),
        { program: 'borg', sshCommand: text.split('\n')[0] },
        'nas:a',
      );
      expect(access.address).not.toMatch(/[\s"'$;]|[/@]-/u);
      return access;
    },
  },
  {
    name: "a job's AWS profile or rclone remote",
    sample:
      '[default]\naws_access_key_id = A\naws_secret_access_key = B\n[box]\ntype = crypt\nremote = b:a\n[b]\ntype = b2\n',
    finds: '"AWS_SECRET_ACCESS_KEY":"B"',
    read(text) {
      const client = { program: 'restic', sshCommand: undefined } as const;
      return Promise.all(['s3:s3.invalid/a', 'rclone:box:a'].map((at) => readRepository(shellWith(text), client, at)));
    },
  },
  {
    name: "borgmatic's configuration",
    sample:
      'constants: { a: /mnt }\nlocation:\n  repositories: [{ path: "{a}/${USER}" }]\nencryption_passphrase: "{credential file /a}"\n',
    finds: '"BORG_REPO":"/mnt/root"',
    regressions: [['location', '<<: !include a.yaml\nlocation']],
    async read(text) {
      const found = await readBorgmatic(shellWith(text), ['-c', '/a.yaml']);
      return found.map(({ variables }) => Object.fromEntries(variables));
    },
  },
  {
    name: 'a list of exclusions',
    sample: `restic backup --exclude='*.tmp' --exclude-file /etc/skip\nexclude_patterns: ["/srv/**/cache"]\n- sh:/var/*/[a]? # b\n`,
    finds: '/srv/**/cache in line 2 of /a.yaml',
    regressions: [
      ['- sh:', `${'*'.repeat(40)} logs\n`],
      ['- sh:', 'a'.repeat(100_000)],
    ],
    read(text) {
      const files = ['/a.sh', '/a.yaml', '/etc/skip'].map((path) => ({ path, content: Buffer.from(text) }));
      return parseExcludeRules(files).flatMap(({ matches, place }) =>
        matches('/srv/shop/uploads/cache/2026/a.pdf') ? place : [],
      );
    },
  },
])('$name gives usable values', fuzzText);

it.each(['nas.invalid', 'nas:8000', '[2001:db8::1]'])(
  'an "@" in the path does not move a login from %s to another host',
  (server) => {
    const written = `rest:https://kim:hush@${server}/kim@example.com/`;
    const { at, variables } = splitRestLogin(written);
    expect(at).toBe(written.replace('kim:hush@', ''));
    expect(variables['RESTIC_REST_PASSWORD']).toBe('hush');
    for (const one of [written, at]) expect(parseRepositoryAddress(one)?.path).toBe('/kim@example.com/');
  },
);
