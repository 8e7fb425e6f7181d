/** Lists the backups of the systems in a kit, and tells whether each would outlast this laptop. */
import { matchesGlob } from 'node:path';
import type { BackupSite } from '../../../../contract/kit.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { NamedBackup } from '../../../detection/recognise/recognise-named.ts';
import { pathExists, resolveInKit } from '../../../base/files/kit-folder.ts';
import { readMountTable } from '../../../base/files/mount-table.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { findNamedFiles } from '../../../runbooks/own-runbooks/named-files.ts';
import { LAPTOP_SITE, listSitesOfSystem } from '../../../runbooks/system-file/site-of.ts';
import { type StoredLocation, placeOfBackup } from '../../status/backup-locations.ts';
import { fillRunbook } from '../../status/filled-runbook.ts';
import { listBackupChecks } from '../select-runbooks.ts';
import { nameOfBackup } from '../../../runbooks/system-file/backups.ts';

export interface SystemBackup {
  system: string;
  backup: string;
  runbook: Runbook;
  check: string;
  /** The second one is a fallback. */
  sources: NamedBackup[];
  site: BackupSite;
}

const BEST_FIRST: readonly BackupSite['kind'][] = ['kit', 'elsewhere', 'production', 'laptop', 'unknown'];

export const bySafety = (a: BackupSite, b: BackupSite): number =>
  BEST_FIRST.indexOf(a.kind) - BEST_FIRST.indexOf(b.kind);

/** @param kit The folder into which the user may have put backups, or null if there is none yet. */
export function listSystemBackups(
  folder: DataFolder,
  runbooks: readonly Runbook[],
  kit: string | null,
): SystemBackup[] {
  const mounts = readMountTable();
  const all = runbooks.flatMap((runbook) => {
    const { system } = runbook.front;
    const filled = fillRunbook(runbook, folder.dataDir);
    const carried = findNamedFiles(runbook).data;
    const siteOf = ({ at, endpoint = '' }: NamedBackup): BackupSite => {
      const path = filled.pathOf(at);
      const isBesideRunbook = pathExists(path) && carried.some((one) => one === path || matchesGlob(one, path));
      if (isBesideRunbook || (kit !== null && resolveInKit(at, kit) !== at)) return { kind: 'kit', name: at };
      const place = placeOfBackup(at, endpoint, filled, mounts);
      return place === null ? { kind: 'unknown', name: at } : { kind: kindOf(place, runbook), name: place.name };
    };
    return listBackupChecks(folder, runbook).flatMap(({ id, sources }) => {
      const [site] = sources.map(siteOf).sort(bySafety);
      return site === undefined ? [] : { system, backup: nameOfBackup(runbook, id), runbook, check: id, sources, site };
    });
  });
  return [...new Map(all.map((one) => [`${one.system}/${one.backup}`, one])).values()];
}

function kindOf(place: StoredLocation, runbook: Runbook): BackupSite['kind'] {
  if (place.name === LAPTOP_SITE) return 'laptop';
  return listSitesOfSystem([runbook]).some((site) => place.isOn(site)) ? 'production' : 'elsewhere';
}
