import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { makeOwnedFolder, orphanedFolders } from '../../../../electron/engine/base/tool/owned-folder.ts';

let parent: string;
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'owned-'));
});
afterEach(() => rmSync(parent, { recursive: true }));

describe('a process-owned folder', () => {
  it('is owner-only, and not orphaned while its process runs', () => {
    const folder = makeOwnedFolder(parent, 'thing');
    expect(statSync(folder).mode & 0o777).toBe(0o700);
    expect(orphanedFolders(parent, 'thing')).toEqual([]);
  });

  it('is orphaned once its process has exited or its PID is reused', () => {
    const ended = join(parent, 'thing-999999-1-AbCdEf');
    const reused = join(parent, `thing-${process.pid}-1-AbCdEf`);
    for (const folder of [ended, reused, join(parent, 'thing-other'), join(parent, 'else-999999-1-AbCdEf')])
      mkdirSync(folder);
    symlinkSync(tmpdir(), join(parent, 'thing-999998-1-AbCdEf'));
    expect(orphanedFolders(parent, 'thing').sort()).toEqual([ended, reused].sort());
  });

  it('is not found if the parent folder does not exist', () => {
    expect(existsSync(join(parent, 'gone'))).toBe(false);
    expect(orphanedFolders(join(parent, 'gone'), 'thing')).toEqual([]);
  });
});
