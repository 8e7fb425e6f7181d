import { chmodSync, existsSync, statSync, symlinkSync, utimesSync } from 'node:fs';
import { expect, it } from 'vitest';
import { archiveOf } from '../../../../electron/engine/snapshots/store/files-archive.ts';
import { requestOf, TargetFolder, type Texts, toFiles } from '../../../support/merge-program.ts';

const PASSWD = { '/etc/passwd': 'ida:x:1000:1000::/home/ida:\ncloud:x:1001:1001::/home/cloud:/bin/sh\n' };

const complete = async (target: TargetFolder, layers: Texts = {}) =>
  target.merge('complete-data', await archiveOf(toFiles(layers)));

it("brings back the target's own home folder, but not one of production's that the backup lacks", async () => {
  const aside = '/home.blackstart-before_1';
  const kept = { [`${aside}/cloud/key`]: 'Key', [`${aside}/ida/notes`]: 'Rejected' };
  const accounts = [{ name: 'ida', uid: 1000, group: '', groups: [], home: '/home/ida', shell: '' }];
  const target = await TargetFolder.create({ ...PASSWD, ...kept }, requestOf({}, {}, { accounts }));
  await complete(target);
  expect(target.read('/home/cloud/key')).toBe('Key');
  expect(existsSync(target.at('/home/ida'))).toBe(false);
});

it("adds what the backup lacks, but neither replaces the backup's files nor follows its links", async () => {
  const target = await TargetFolder.create({ ...PASSWD, '/home/ida/.ssh/known_hosts': 'Newer' }, requestOf({}));
  symlinkSync('../../etc', target.at('/home/ida/.npm'));
  await complete(target, {
    '/home/ida/.ssh/known_hosts': 'Older',
    '/home/ida/.cache/run': 'Code',
    '/home/ida/.npm/run': '',
  });
  expect([target.read('/home/ida/.ssh/known_hosts'), target.read('/home/ida/.cache/run')]).toEqual(['Newer', 'Code']);
  expect(existsSync(target.at('/etc/run'))).toBe(false);
});

it('gives no capability to a program with other content than in production', async () => {
  const capabilities = [{ path: '/srv/app/probe', value: 'cap_net_raw=ep', digest: '0'.repeat(64) }];
  const target = await TargetFolder.create({ '/srv/app/probe': 'Replaced' }, requestOf({}, {}, { capabilities }));
  expect((await complete(target))('todo')).toEqual([expect.stringMatching(/probe differs.*cap_net_raw=ep/u)]);
});

it("links the names of one of production's files, unless they differ or are outside the data", async () => {
  const files = {
    '/home/film': 'Film',
    '/srv/app/film': 'Film',
    '/srv/app/edited': 'Cut!',
    '/srv/app/private': 'Film',
    '/srv/app/older': 'Film',
    '/etc/film': 'Film',
    '/home/song': 'Film',
    '/srv/app/song': 'Film',
  };
  const names = Object.keys(files);
  const hardLinks = [['/home/gone', ...names.slice(0, -2), '/srv/app/way/film'], names.slice(-2)];
  const target = await TargetFolder.create(files, { ...requestOf({}), hardLinks });
  for (const path of names) utimesSync(target.at(path), 1, path.endsWith('older') ? 1 : 2);
  chmodSync(target.at('/srv/app/private'), 0o400);
  symlinkSync('../../etc', target.at('/srv/app/way'));
  await complete(target);
  expect((await complete(target))('note')).toEqual([]);
  const byInode = Map.groupBy(names, (path) => statSync(target.at(path)).ino);
  expect([...byInode.values()].filter(({ length }) => length > 1)).toEqual([
    ['/home/film', '/srv/app/film'],
    ['/home/song', '/srv/app/song'],
  ]);
});

it('creates a swap file once, and names one that does not fit', async () => {
  const swapFiles = [
    { path: '/swapfile', bytes: 1_048_576 },
    { path: '/huge', bytes: 1e15 },
  ];
  const target = await TargetFolder.create({ '/etc/fstab': 'LABEL=root / ext4' }, { ...requestOf({}), swapFiles });
  await complete(target);
  expect((await complete(target))('todo')).toEqual([expect.stringContaining('/huge')]);
  expect(target.read('/etc/fstab')).toBe('LABEL=root / ext4\n/swapfile none swap sw,nofail 0 0\n');
  expect(statSync(target.at('/swapfile'))).toMatchObject({ size: 1_048_576, mode: 0o100_600 });
  expect(target.read('/swapfile')).toContain('SWAPSPACE2');
  expect(existsSync(target.at('/huge'))).toBe(false);
});

it('starts no user units after an attack if the backup has one that the review has not shown', async () => {
  const reviewed = { '/var/lib/systemd/linger/ida': '', '/home/ida/.config/systemd/user/rota.service': '' };
  const target = await TargetFolder.create({ ...PASSWD, ...reviewed }, requestOf(reviewed));
  expect(target.merge('start-user-units --attack')('note')).toHaveLength(1);
  target.write({ '/home/ida/.config/systemd/user/new.service': '' });
  const answer = target.merge('start-user-units --attack');
  expect(answer('note')).toEqual([]);
  expect(answer('todo')).toEqual([expect.stringContaining('/new.service')]);
  expect(target.merge('start-user-units')('note')).toHaveLength(1);
});

it("renames a link from the backup that would lead an account's settings out of its folder", async () => {
  const settings = { '/home/ida/.config/systemd/user/rota.service': '', '/home/ida/.ssh/config': '' };
  const target = await TargetFolder.create({ ...PASSWD, '/home/ida/dotfiles/ssh/config': '' }, requestOf(settings));
  symlinkSync('../../etc', target.at('/home/ida/.config'));
  symlinkSync('dotfiles/ssh', target.at('/home/ida/.ssh'));
  expect((await complete(target))('todo')).toEqual([expect.stringContaining('/home/ida/.config,')]);
  expect(['.config', '.ssh'].filter((name) => existsSync(target.at(`/home/ida/${name}`)))).toEqual(['.ssh']);
});
