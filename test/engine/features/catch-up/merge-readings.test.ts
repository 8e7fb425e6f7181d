import { expect, it } from 'vitest';
import type { ListedPath } from '../../../../electron/engine/comparison/host/disk-listing.ts';
import { hasSameFiles } from '../../../../electron/engine/features/catch-up/merge-readings.ts';

const PROGRAM: ListedPath = {
  path: '/usr/local/bin/tidy',
  type: 'f',
  uid: 0,
  gid: 0,
  mode: '755',
  size: 300,
  modified: 1_000,
  inode: '',
  capabilities: '',
  package: '',
};

it.each([
  ['a rounded time', [{ modified: 1_001 }], true],
  ['a file in another folder', [{}, { path: '/usr/local/sbin/new' }], true],
  ['a later time', [{ modified: 1_002 }], false],
  ['another size', [{ size: 301 }], false],
  ['another mode', [{ mode: '4755' }], false],
  ['a new file', [{}, { path: '/usr/local/bin/new' }], false],
  ['a removed file', [], false],
])('compares the programs of a restore point with %s', (_, changes, isSame) => {
  const later = changes.map((change) => ({ ...PROGRAM, ...change }));
  expect(hasSameFiles('/usr/local/bin', [PROGRAM], later)).toBe(isSame);
});
