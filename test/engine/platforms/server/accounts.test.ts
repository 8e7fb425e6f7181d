import { expect, it } from 'vitest';
import {
  formatTable,
  listUnmergedLines,
  mergeAccounts,
  parseAccounts,
  withPasswordLocks,
} from '../../../../electron/engine/platforms/server/account-files.ts';
import { runPlanner } from '../../../support/merge-planners.ts';

const tablesOf = (files: Record<string, string[]>) =>
  parseAccounts(
    Object.entries(files).map(([name, lines]) => ({ path: `/etc/${name}`, content: Buffer.from(lines.join('\n')) })),
  );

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

it('moves only the ids that are taken, and joins the members of a group', () => {
  const merged = mergeAccounts(PRODUCTION, TARGET, 'root');
  expect(Object.fromEntries(merged.users)).toEqual({ 0: 0, 101: 999, 102: 101, 1000: 1002, 1001: 1001 });
  expect(formatTable(merged.tables.passwd).toString()).toContain('mara:x:1002:1001:Märta:');
  expect(formatTable(merged.tables.group).toString()).toContain('sudo:x:27:mara,cloud');
  expect(mergeAccounts(PRODUCTION, merged.tables, 'root')).toEqual(merged);
});

it("keeps the operator's shell, and never lets that login expire", () => {
  const { passwd, shadow } = mergeAccounts(PRODUCTION, TARGET, 'root').tables;
  expect(passwd.get('root')?.at(-1)).toBe('/bin/bash');
  expect(shadow.get('root')?.join(':')).toBe('root:$y$old:9::::::');
});

it('locks usable passwords in a way that does not unlock the others later', () => {
  const locked = withPasswordLocks(PRODUCTION, true);
  const { shadow } = mergeAccounts(locked, TARGET, 'root').tables;
  expect(['root', 'mara', 'jon'].map((name) => shadow.get(name)?.[1])).toEqual([
    '$y$new',
    '!blackstart!$y$mara',
    '!$y$jon',
  ]);
  expect(withPasswordLocks(locked, false)).toEqual(PRODUCTION);
});

it.each([
  ['root', 'no'],
  ['root', 'yes'],
  ['cloud', 'no'],
])('is merged in the same way by a recovery script: operator %s, attack %s', (operator, attack) => {
  const filesOf = (tables: typeof TARGET) =>
    Object.fromEntries(Object.entries(tables).map(([name, table]) => [name, formatTable(table)]));
  const read = runPlanner('merge-accounts.pl', [operator, attack], {
    production: filesOf(PRODUCTION),
    target: filesOf(TARGET),
  });
  const { tables } = mergeAccounts(withPasswordLocks(PRODUCTION, attack === 'yes'), TARGET, operator);
  for (const [name, content] of Object.entries(filesOf(tables))) expect(read(`etc/${name}`)).toBe(content.toString());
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
