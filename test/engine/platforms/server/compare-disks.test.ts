import { expect, it } from 'vitest';
import {
  compareDisks,
  type Deviation,
  findLinksAcrossFolders,
} from '../../../../electron/engine/comparison/host/compare-disks.ts';
import type { ListedPath } from '../../../../electron/engine/comparison/host/disk-listing.ts';

const LISTED_AT = 1_800_000_000;
const FILE = { type: 'f', uid: 0, gid: 0, mode: '644', size: 9, modified: 1, inode: '', capabilities: '', package: '' };

/** @param after Null if the rebuilt server lacks the path. */
function compare(
  before: Partial<ListedPath> & { path: string },
  after: Partial<ListedPath> | null,
  ...deviations: Deviation[]
) {
  const production = { ...FILE, ...before };
  const rows = compareDisks({
    production: [production],
    listedAt: LISTED_AT,
    rebuilt: new Map(after === null ? [] : [[before.path, { ...production, ...after }]]),
    deviations,
    dataFolders: ['/srv/app'],
    expectOwner: ({ uid, gid }) => `${uid === 104 ? 998 : uid}:${gid}`,
  });
  return rows.map(({ result, item, found, reason }) =>
    result === 'different' ? `${item}: ${found}` : (reason ?? result),
  );
}

it('prints the numeric owner that it has measured, unless the account is declared to have that id', () => {
  expect(compare({ path: '/etc/imap', uid: 1000 }, { uid: 1003 })).toEqual(['Owners on the disk: /etc/imap: 1003:0']);
  expect(compare({ path: '/etc/imap', uid: 104 }, { uid: 998 })).toEqual(['matches']);
  expect(compare({ path: '/etc/imap', uid: 104 }, {})).toEqual(['Owners on the disk: /etc/imap: 104:0']);
});

it('lets a declaration excuse only what it allows', () => {
  const merged: Deviation = { text: 'merged', allows: 'content', covers: ({ path }) => path === '/etc/shadow' };
  expect(compare({ path: '/etc/shadow' }, { size: 20 }, merged)).toEqual(['1 merged']);
  expect(compare({ path: '/etc/shadow' }, { size: 20, mode: '666' }, merged)).toEqual([
    'Modes on the disk: /etc/shadow: 666',
  ]);
  expect(compare({ path: '/etc/shadow' }, null, merged)).toEqual(['Missing files on the disk: /etc/shadow: missing']);
});

it('excuses the state that production wrote while it was copied, but no setting', () => {
  const rewritten = { size: 20, modified: LISTED_AT + 30 };
  expect(compare({ path: '/var/lib/vpn/state' }, rewritten)).toEqual(['matches']);
  expect(compare({ path: '/var/lib/vpn/journal', modified: LISTED_AT - 5 }, null)).toEqual(['matches']);
  expect(compare({ path: '/var/lib/vpn/key' }, null)).toEqual(['Missing files on the disk: /var/lib/vpn/key: missing']);
  expect(compare({ path: '/etc/vpn.conf' }, rewritten)).toEqual(['File sizes on the disk: /etc/vpn.conf: 20 bytes']);
});

it("expects a capability in the data only if the backup has production's version of the file", () => {
  const program = { path: '/srv/app/server', capabilities: 'cap_net_raw=ep' };
  expect(compare(program, { capabilities: '' })).toEqual(['Capabilities on the disk: /srv/app/server: none']);
  expect(compare(program, { capabilities: '', modified: 0 })).toEqual(['matches']);
});

it('expects hard links across data folders, between the files that have the same version as in production', () => {
  const inodes = { '/srv/in/a': '1', '/srv/out/a': '1', '/opt/a': '1', '/srv/in/b': '2', '/srv/in/c': '2' };
  const production = Object.entries(inodes).map(([path, inode]) => ({ ...FILE, path, inode }));
  const dataFolders = ['/srv/in', '/srv/out'];
  expect(findLinksAcrossFolders(production, dataFolders)).toEqual([['/srv/in/a', '/srv/out/a']]);
  const compareWith = (first: Partial<ListedPath>, isSandbox = false): string[] => {
    const rebuilt = new Map(production.map((one) => [one.path, one.path === '/srv/in/a' ? { ...one, ...first } : one]));
    const sides = { production, rebuilt, dataFolders, listedAt: LISTED_AT, deviations: [], expectOwner: () => null };
    return compareDisks({ ...sides, isSandbox }).flatMap(({ result, found }) => (result === 'matches' ? [] : found));
  };
  expect(compareWith({})).toEqual([]);
  expect(compareWith({ inode: '' })).toEqual(['/srv/out/a: a copy']);
  expect(compareWith({ inode: '', modified: 0 })).toEqual([]);
  expect(compareWith({ inode: '' }, true)).toEqual(['Copies']);
});
