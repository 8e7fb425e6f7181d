import { expect, it } from 'vitest';
import type { ListedPath as BackupPath } from '../../../../electron/engine/backups/transfer/file-listing.ts';
import type { ListedPath } from '../../../../electron/engine/comparison/host/disk-listing.ts';
import {
  listDeleted,
  listForeign,
  listUnitsWithoutPackage,
  mergeListings,
  type PartialBackup,
} from '../../../../electron/engine/features/catch-up/partial-backup.ts';

const MATCHED_MS = 1_000_000;
const FILE: BackupPath = { type: 'file', place: 0, size: 1, mtimeMs: 0, target: '', mode: 0o644, recorded: undefined };
const QUIET: BackupPath = { ...FILE, type: 'folder' };
const CHANGED: BackupPath = { ...QUIET, mtimeMs: MATCHED_MS + 1 };
const link = (target: string): BackupPath => ({ ...FILE, type: 'symlink', target });

const listed = (path: string, size = 1): ListedPath => ({
  path,
  size,
  type: 'f',
  uid: 0,
  gid: 0,
  mode: '644',
  modified: 0,
  inode: '',
  capabilities: '',
  package: '',
});

function backupOf(paths: Record<string, BackupPath>, stored: string[], disk = stored): PartialBackup {
  const files = stored.map((path) => ({ path, kind: 'file', uid: 0, gid: 0, mode: 0o644, size: 1, hint: '' }) as const);
  const status = `Package: tool\nStatus: install ok installed\nConffiles:\n /etc/tool/tool.conf ${'0'.repeat(32)}\n`;
  const runtime = {
    kind: 'jobs',
    jobs: [],
    accounts: [],
    groups: [],
    package_manager: 'dpkg',
  } satisfies PartialBackup['snapshot']['runtime'];
  return {
    root: { paths: new Map(Object.entries(paths)), dumps: [] },
    snapshot: { data: [], files, runtime },
    setup: { deleted: [], logs: [], status },
    disk: disk.map((path) => listed(path)),
    matchedMs: MATCHED_MS,
  };
}

it('tells deleted files from those that the backup job excludes', () => {
  const backup = backupOf(
    { etc: QUIET, 'etc/tool': CHANGED, 'etc/keys': QUIET, 'etc/kept': FILE, root: CHANGED, var: CHANGED },
    [
      '/etc/kept',
      '/etc/keys/secret',
      '/etc/tool/old/site',
      '/root/.ssh/authorized_keys',
      '/var/spool/cron/crontabs/kim',
    ],
  );
  expect(listDeleted(backup)).toEqual(['/etc/tool/old/site', '/root/.ssh/authorized_keys', '/etc/tool/tool.conf']);
});

it('finds what was never on the server, and keeps a new folder', () => {
  const backup = backupOf({ etc: QUIET, borgmatic: QUIET, 'all.sql': FILE, data: QUIET }, [], ['/etc']);
  expect(listForeign(backup)).toEqual(['/borgmatic', '/all.sql']);
});

it('names an enabled unit whose package is newer than the snapshot', () => {
  const wants = 'etc/systemd/system/multi-user.target.wants';
  const paths = {
    [`${wants}/new.service`]: link('/lib/systemd/system/new.service'),
    [`${wants}/known.service`]: link('/lib/systemd/system/known.service'),
    [`${wants}/own.service`]: link('/etc/systemd/system/own.service'),
  };
  const backup = backupOf(paths, [], ['/usr/lib/systemd/system/known.service']);
  expect(listUnitsWithoutPackage(backup)).toEqual(['new.service']);
});

it("expects the backup's settings on the rebuilt disk, and everything else as production had it", () => {
  const backup = backupOf({ etc: CHANGED, 'etc/edited': FILE }, ['/etc/edited', '/etc/gone', '/var/lib/tool/state']);
  const ofCopy = ['/etc/edited', '/var/lib/tool/state', '/var/lib/tool/written-in-sandbox'].map((path) =>
    listed(path, 2),
  );
  expect(mergeListings(backup, ofCopy)).toEqual([listed('/var/lib/tool/state'), listed('/etc/edited', 2)]);
});
