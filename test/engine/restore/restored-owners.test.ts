/** Tests which owners a rebuild gives to the files of a backup. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { FileOwner } from '../../../electron/engine/backups/core/restored-files.ts';
import { matchOwners } from '../../../electron/engine/restore/step/match-owners.ts';

const owned = (uid: number, mode = 0o750): FileOwner => ({ uid, gid: uid, mode });

describe('with a baseline', () => {
  const listed = { '': 0, mail: 8, 'mail/1': 8, 'mail/2': 8, 'mail/rules': 0, web: 0, 'web/a': 33, spool: 9 };
  const unlisted = { 'mail/old/3': 8, 'web/b': 33, 'spool/job': 9 };
  const all = new Map(Object.entries({ ...listed, ...unlisted }));
  const production = new Map(Object.entries(listed).map(([path, uid]) => [path, owned(uid)]));
  const FILE = { mode: 0o600, isFolder: false };

  it.each<[string, (uid: number) => FileOwner | undefined]>([
    ['the same owners', owned],
    ['one foreign owner', () => owned(1030)],
    ['only root', () => owned(0)],
    ['shifted owners', (uid) => owned(uid + 1)],
    ['no owners', () => undefined],
  ])("gives production's owners to a backup with %s", (_, copy) => {
    const recordedAt = (path: string) => copy(all.get(path) ?? -1);
    const match = matchOwners(production, recordedAt);
    expect([...all.keys()].map((path) => match(path, recordedAt(path), FILE).uid)).toEqual([...all.values()]);
  });

  it('keeps the owner of an unlisted file in a faithful backup', () => {
    const match = matchOwners(production, (path) => production.get(path));
    for (const owner of [owned(0), owned(77, 0o4711)]) expect(match('mail/4', owner, FILE)).toEqual(owner);
  });

  it.each([
    ['owner', owned(1500, 0o600)],
    ['mode', owned(33, 0o600)],
  ])('keeps the %s that a file got after the listing', (_, changed) => {
    const match = matchOwners(production, (path) => (path === 'web/a' ? changed : production.get(path)));
    expect(match('web/a', changed, FILE)).toEqual(changed);
  });

  it('keeps the new owner of the only file in a folder', () => {
    const listing = new Map(['', 'key'].map((path) => [path, owned(0)]));
    const match = matchOwners(listing, (path) => owned(path === '' ? 0 : 1500, 0o600));
    expect(match('key', owned(1500, 0o600), FILE)).toEqual(owned(1500, 0o600));
  });

  it('restores lost execute bits for those who may read the file, except for a setuid file', () => {
    const match = matchOwners(production, () => owned(33));
    const modes = [0o640, 0o600, 0o4600].map((mode) => match('web/a', owned(33, mode), FILE).mode);
    expect(modes).toEqual([0o750, 0o700, 0o4600]);
  });

  it('does not make a program setuid for its new owner', () => {
    const match = matchOwners(production, () => owned(1030));
    expect(match('web/tool', owned(1030, 0o6755), FILE)).toEqual(owned(33, 0o755));
  });
});

it.runIf(process.getuid?.() === 0).each([
  ['replaces a single foreign owner', 'true', '70:70', '70 70 70'],
  ['keeps several owners', 'chown 33 new/b', '70:70', '70 1030 33'],
  ["ignores a folder whose owner is not production's", 'true', '71:71', '1030 1030 1030'],
])('without a baseline, %s', (_, change, writer, owners) => {
  const cwd = mkdtempSync(join(tmpdir(), 'owners-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const adopt = fileURLToPath(new URL('../../../electron/engine/databases/folder/give-owners.sh', import.meta.url));
  const script = `mkdir live new; touch new/a new/b; chown 70:70 live; chown -R 1030 new; ${change}
    . "$0"; give_owners live new backup 1030 '' ${writer}; stat -c %u new new/* | xargs`;
  expect(execFileSync('sh', ['-ec', script, adopt], { cwd, stdio: 'pipe' }).toString().trim()).toBe(owners);
});
