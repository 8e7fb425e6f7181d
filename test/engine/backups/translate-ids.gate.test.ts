// @needs root
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { machine, tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TargetTree } from '../../../electron/engine/backups/target-restore/target-tree.ts';
import { translateAcls } from '../../../electron/engine/backups/target-restore/translate-ids.ts';
import { ROOT } from '../../../scripts/places.mjs';
import { createAttributedFolder, listAttributes } from '../../support/file-attributes.ts';

const LIST_TREE = join(ROOT, 'electron/engine/backups/target-restore/list-tree.pl');
/** The entries of the users 1 and 4711 and of the group 815, before and after. Each has a tag, permissions and an id. */
const USERS = ['02000600010000000200040067120000', '02000400010000000200060067120000'] as const;
const GROUP = ['080004002f030000', '0800040009000000'] as const;

it('lists the ids in the ACL of a file with several names', () => {
  const folder = mkdtempSync(join(tmpdir(), 'acls-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  createAttributedFolder(join(folder, 'share'));
  const listLinkedIds = (): string[] => {
    const listing = execFileSync('perl', [LIST_TREE, machine(), '', 'share'], { cwd: folder, encoding: 'latin1' });
    const tree = new TargetTree({
      id: 'share',
      prefix: 'share',
      path: 'share',
      destination: '/share',
      files: 0,
      bytes: 0,
    });
    for (const [, record = '', detail = ''] of listing.matchAll(/(.*?)\0(.*?)\0/gsu)) tree.add(record, detail);
    return [...tree.linkedIds];
  };
  expect(listLinkedIds()).toEqual(['users 1', 'users 4711', 'groups 815']);
  rmSync(join(folder, 'share', 'linked'));
  expect(listLinkedIds()).toEqual([]);
});

it('translates the ids in access and default ACLs, and follows no symlink', () => {
  const folder = mkdtempSync(join(tmpdir(), 'acls-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const share = join(folder, 'share');
  const outside = join(folder, 'outside');
  createAttributedFolder(share);
  createAttributedFolder(outside);
  rmSync(join(share, 'linked'));
  const expected = listAttributes(share).map((line) => line.replace(...USERS).replace(...GROUP));
  expect(expected).not.toEqual(listAttributes(share));
  const untouched = listAttributes(outside);
  symlinkSync(outside, join(share, '.link'));
  const { script, args } = translateAcls(share, { users: '1=4711,4711=1', groups: '815=9' });
  execFileSync('sh', ['-c', script, 'sh', ...args]);
  expect(listAttributes(share)).toEqual(expected);
  expect(listAttributes(outside)).toEqual(untouched);
});
