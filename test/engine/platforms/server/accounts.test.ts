import { chownSync, statSync, symlinkSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  formatTable,
  listUnmergedLines,
  parseAccounts,
} from '../../../../electron/engine/platforms/server/account-files.ts';
import { accountsArchive } from '../../../../electron/engine/platforms/server/merge/request.ts';
import { requestOf, TargetFolder, type Texts } from '../../../support/merge-program.ts';

const tablesOf = (files: Record<string, string[]>): Texts =>
  Object.fromEntries(
    Object.entries({ gshadow: [], ...files }).map(([name, lines]) => [`/etc/${name}`, lines.join('\n')]),
  );

async function prepare(production = PRODUCTION, own = TARGET) {
  const request = requestOf(production);
  const target = await TargetFolder.create(own, request);
  const archive = await accountsArchive(request);
  return { target, merge: (...flags: string[]) => target.merge(['apply-accounts', ...flags].join(' '), archive) };
}

const PRODUCTION = tablesOf({
  passwd: [
    'root:x:0:0::/root:/bin/zsh',
    'db:x:101:101::/:',
    'sshd:x:102:0::/:',
    'mara:x:1000:1000:Märta:/home/mara:',
    'jon:x:1001:1000::/:',
  ],
  group: ['root:x:0:', 'sudo:x:27:mara', 'db:x:101:', 'staff:x:1000:jon'],
  shadow: ['root:$y$old:0:::::1:', 'db:*:1::::::', 'mara:$y$mara:1::::::', 'jon:!$y$jon:1::::::'],
});
const TARGET = tablesOf({
  passwd: ['root:x:0:0::/root:/bin/bash', 'sshd:x:101:0::/:', 'cloud:x:1000:1000::/home/cloud:'],
  group: ['root:x:0:', 'sudo:x:27:cloud', 'cloud:x:1000:'],
  shadow: ['root:$y$new:9::::::', 'cloud:!:9::::::'],
});

it('moves only the ids that are taken, and joins the members of a group', async () => {
  const { target, merge } = await prepare();
  const readAll = (): string[] => Object.keys(TARGET).map((path) => target.read(path));
  const moved = merge()('account');
  expect(moved).toEqual(['101=999', '102=101', '1000=1002']);
  expect(target.read('/etc/passwd')).toContain('mara:x:1002:1001:Märta:');
  expect(target.read('/etc/group')).toContain('sudo:x:27:mara,cloud');
  const merged = readAll();
  expect(merge()('account')).toEqual(moved);
  expect(readAll()).toEqual(merged);
});

it.each([
  ['root', '/bin/bash', 'root:$y$old:9::::::'],
  ['cloud', '/bin/zsh', 'root:$y$old:0:::::1:'],
])("keeps only the operator's shell and expiry: %s", async (operator, shell, secret) => {
  const { target, merge } = await prepare();
  target.operator = operator;
  merge();
  expect(target.read('/etc/passwd')).toContain(`:/root:${shell}\n`);
  expect(target.read('/etc/shadow')).toContain(`${secret}\n`);
});

it('locks usable passwords in a way that does not unlock the others later', async () => {
  const { target, merge } = await prepare();
  merge('--attack');
  const passwords = target.read('/etc/shadow').match(/(?<=^(?:root|mara|jon):)[^:]*/gmu);
  expect(passwords).toEqual(['$y$new', '!blackstart!$y$mara', '!$y$jon']);
  const later = await prepare({ ...PRODUCTION, '/etc/shadow': target.read('/etc/shadow') });
  later.merge();
  expect(later.target.read('/etc/shadow')).toMatch(/^mara:\$y\$mara:.*\njon:!\$y\$jon:/mu);
});

it('warns of invalid lines on both sides', async () => {
  const withFault = (files: Texts): Texts => ({ ...files, '/etc/group': `crew:x\n${files['/etc/group']}` });
  const { target, merge } = await prepare(withFault(PRODUCTION), withFault(TARGET));
  expect(merge()('note').join('\n')).toMatch(
    /Line 1 of the target's \/etc\/group.*Production's \/etc\/group: line 1/su,
  );
  expect(target.read('/etc/group.blackstart-recovery')).toContain('crew');
});

it('names each line that is not merged, without its content, and keeps the file', () => {
  const files = Object.entries({
    passwd: '# Staff\n ida:x:1200:100::/:\nole:x:12O1:100::/:\n\nida:x:0:0::/:\n+::::::\n',
    shadow: 'ida:$y$ida:1::::::\nole:$y$ole:1::::::\npia$y$pia\n',
    group: 'users:x:100:\ncrew:x\n',
    gshadow: 'users:!::\n',
  }).map(([name, text]) => ({ path: `/etc/${name}`, content: Buffer.from(text) }));
  const unmerged = listUnmergedLines(files);
  expect(unmerged.map(({ summary }) => summary)).toEqual([
    '/etc/passwd: line 3 is malformed, line 5 repeats a name, line 6 is a NIS entry.',
    '/etc/shadow: line 2 has no valid line in /etc/passwd, line 3 is malformed.',
    '/etc/group: line 2 is malformed.',
  ]);
  expect(unmerged[1]?.advice).toContain('vipw -s');
  expect(unmerged[1]?.copy).toMatchObject({ mode: 0o600, content: files[1]?.content });
  expect(formatTable(parseAccounts(files).passwd).toString()).toBe('ida:x:1200:100::/:\n');
});

it('also locks a password that is not shadowed, or empty', async () => {
  const passwd = `${PRODUCTION['/etc/passwd']}\nold:$1$old:1200:0::/:\nopen::1201:0::/:`;
  const { target, merge } = await prepare({ ...PRODUCTION, '/etc/passwd': passwd });
  merge('--attack');
  expect(target.read('/etc/passwd')).toMatch(/^jon:x:.*\nold:!blackstart!\$1\$old:.*\nopen:!blackstart!:/mu);
});

describe.runIf(process.getuid?.() === 0)("the target's personal account", () => {
  async function mergeWith(file: string) {
    const { target, merge } = await prepare(PRODUCTION, { ...TARGET, [file]: '' });
    chownSync(target.at(file), 1000, 1000);
    merge('--new-login');
    merge('--new-login');
    return {
      accounts: target.read('/etc/passwd').match(/^(?:cloud|mara):x:\d+:\d+/gmu),
      owner: statSync(target.at(file)),
    };
  }

  it("gives way to production's ids, together with its home", async () => {
    expect(await mergeWith('/home/cloud/line\nbreak')).toMatchObject({
      accounts: ['cloud:x:1002:1001', 'mara:x:1000:1000'],
      owner: { uid: 1002, gid: 1001 },
    });
  });

  it('keeps its ids if its home is a link, which may lead to another disk', async () => {
    const { target, merge } = await prepare(PRODUCTION, { ...TARGET, '/home/other': '', '/mnt/cloud/key': '' });
    symlinkSync('../mnt/cloud', target.at('/home/cloud'));
    merge('--new-login');
    expect(target.read('/etc/passwd')).toContain('cloud:x:1000:1000');
  });

  it('keeps its ids if it has files elsewhere', async () => {
    expect(await mergeWith('/srv/other/file')).toMatchObject({
      accounts: ['cloud:x:1000:1000', 'mara:x:1002:1001'],
      owner: { uid: 1000, gid: 1000 },
    });
  });
});
