import { expect, it } from 'vitest';
import { parseStatus } from '../../../../electron/engine/platforms/server/dpkg/database.ts';
import { DiskClasses } from '../../../../electron/engine/platforms/server/read/disk-classes.ts';
import { recordOfPackage } from '../../../../electron/engine/snapshots/store/date-changes.ts';

it('dates packages and settings by their ctime, whatever their modification time', () => {
  const [wiki] = parseStatus('Package: wiki\nStatus: install ok installed\nVersion: 2\n');
  const record = recordOfPackage('wiki');
  const packages = {
    ownerOf: (path: string) => (path === record ? wiki : undefined),
    isModified: () => false,
    isUnchanged: () => true,
  };
  const classes = new DiskClasses({
    packages,
    apart: [],
    otherFiles: new Set(),
    data: [],
    include: [],
    excludedFiles: [],
    usedCaches: [],
  });
  for (const path of [record, '/etc/passwd'])
    classes.add({ path, type: 'f', stamp: '644:0:0:900.5', size: 1, modified: 1, diskBytes: 512 });
  expect(classes.software.size).toBe(1);
  expect(Object.fromEntries(classes.times())).toEqual({ [record]: 900_500, '/etc/passwd': 900_500 });
});
