/** Tests the shop's backup, and compares it with the running shop by the rules that apply to a server. */
import { randomBytes } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEMO_OPERATOR } from '../../../../contract/demo.ts';
import { isVerified } from '../../../../contract/nightly.ts';
import type { ShopDemo } from '../../../../contract/shop-demo.ts';
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import { iso } from '../../../../contract/wording.ts';
import { digestOnDisk } from '../../../backups/core/content-digest.ts';
import type { OpenedContent } from '../../../backups/core/context.ts';
import { compareMeasurements } from '../../../comparison/compare.ts';
import { keyDigest } from '../../../comparison/files/digests.ts';
import { measureBackupFiles, sampledIn } from '../../../comparison/files/measure-backup.ts';
import type { MeasuredFiles } from '../../../comparison/files/measured.ts';
import { NOTHING_MEASURED } from '../../../comparison/measurement.ts';
import type { BackupPeriod } from '../../../comparison/occasion.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { backupOccasion } from '../../../comparison/backups/compare-backups.ts';
import { measureSources, type TreeSource } from '../../../snapshots/sources/measure/files/measure-trees.ts';
import { listTree } from './backup-job.ts';
import { keyFileOf, type ShopFolders } from './shop-files.ts';

const ITEM: DataItem = {
  id: 'folder:shop',
  kind: 'folder',
  name: 'shop',
  path: 'shop',
  workloads: [],
  owner: null,
  size: null,
  files_of: null,
};

const DEPLOYMENT: Deployment = {
  runtime: { kind: 'jobs', jobs: [], accounts: [], groups: [], package_manager: null },
  host: null,
  workloads: [],
  images: [],
  certificates: [],
  data: [ITEM],
  database_servers: [],
  gaps: [],
};

/** A server lists itself with GNU find, which this laptop may lack. */
function sourceOnLaptop(folder: string, key: Buffer): TreeSource {
  return {
    item: ITEM,
    detached: [],
    async list(onEntry) {
      const header = { at: Date.now(), ids: 2 ** 32 };
      for (const path of listTree(folder, '')) {
        const file = lstatSync(join(folder, path));
        const ctime = Math.floor(file.ctimeMs);
        const times = { mtime: Math.floor(file.mtimeMs), ctime, since: ctime };
        const content = file.isDirectory()
          ? ({ type: 'folder', size: 0 } as const)
          : ({ type: 'file', size: file.size } as const);
        onEntry({ path, ...content, ...times, uid: file.uid, gid: file.gid, mode: file.mode & 0o777 }, header);
      }
      return { failure: null };
    },
    async readDetails({ digests }) {
      for (const entry of digests) entry.digest = keyDigest(key, digestOnDisk(join(folder, entry.path), entry.size));
    },
  };
}

export async function testShopBackup(
  { proofs }: DataFolder,
  folders: ShopFolders,
  period: BackupPeriod,
): Promise<NonNullable<ShopDemo['test']>> {
  const key = randomBytes(32);
  const measuredAt = Date.now();
  const request = { key, site: 'production', references: [], now: measuredAt, deployment: DEPLOYMENT } as const;
  const production = await measureSources(request, [sourceOnLaptop(folders.server, key)]);

  const inBackup: MeasuredFiles = [];
  const onOpened = async ({ restored }: OpenedContent): Promise<void> => {
    if (restored?.files === undefined) return;
    const about = { item: ITEM, deployment: DEPLOYMENT, period, key, references: [production], separate: [] };
    inBackup.push(await measureBackupFiles({ ...about, files: restored.files, folder: '' }));
  };
  const passphrase = readFileSync(keyFileOf(folders));
  const backup = await proofs.recognise({ at: folders.backups }, { passphrase });
  const digestsFile = sampledIn([production]);
  const { outcome, summary } = await proofs.prove({
    backup,
    passphrase,
    by: DEMO_OPERATOR.name,
    isTimed: true,
    onOpened,
    digestsFile,
  });

  const compared = {
    expected: { ...NOTHING_MEASURED, files: production },
    found: { ...NOTHING_MEASURED, files: inBackup },
    history: [],
  };
  const rows = compareMeasurements(compared, backupOccasion(DEPLOYMENT, []));
  const times = { at: iso(Date.now()), measured_at: iso(measuredAt), backup_at: iso(period.endedMs) };
  return { is_verified: isVerified(outcome), summary, comparison: { subject: 'backup', ...times, rows } };
}
