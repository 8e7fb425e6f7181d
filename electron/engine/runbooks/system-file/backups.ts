/** Converts the backups in a system file to the form used by checks and `restore` steps. */
import { CheckBlock, type PartRestore, type ProbeOf } from '../../../contract/check.ts';
import type { FrontMatter } from '../../../contract/front-matter.ts';
import { type Backup, checkIdOfBackup, type SystemFile } from '../../../contract/system.ts';
import { locationOf } from '../../../contract/restore-test.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { withStoredData } from './stored-data.ts';

/** A backup that is not in a system file is named after its check. */
export function nameOfBackup({ system }: Pick<Runbook, 'system'>, check: string): string {
  const backups = Object.entries(system?.definition.backups ?? {});
  return backups.find(([name, backup]) => checkIdOfBackup(name, backup) === check)?.[0] ?? check;
}

/** Returns the backup's location, credentials, key and expected contents. */
export function probeOfBackup(backup: Backup): ProbeOf<'backup'> {
  const { or_at: other, key, engine, only, database, holds } = backup;
  return {
    kind: 'backup',
    level: 'restored',
    ...locationOf(backup),
    engine,
    only,
    database,
    holds,
    or_at: typeof other === 'string' ? { at: other } : other,
    cipher: key === undefined ? undefined : { secret: key },
    rows: Object.entries(backup.rows ?? {}).map(([table, min]) => ({ table, min })),
  };
}

/** A backup older than the RPO fails the check, because restoring it would lose too much data. */
export function checkOfBackup(
  name: string,
  backup: Backup,
  system: SystemFile,
  front: FrontMatter,
  restores: PartRestore[],
): CheckBlock {
  const { max_age, schedule, keeps, covers = [], needs_alive, or_at, assert, app_key: key } = backup;
  const covered = covers.filter((id) => front.components?.some((component) => component.id === id));
  const rpo = system.targets?.rpo ?? front.targets?.rpo;
  const block: CheckBlock = {
    ...probeOfBackup(backup),
    id: checkIdOfBackup(name, backup),
    level:
      (key ?? system.stored_data?.encrypted) === undefined
        ? assert === undefined
          ? 'restored'
          : 'asserted'
        : 'key-proven',
    title: `Restore test of backup ${name}`,
    assert,
    key,
    max_age,
    schedule,
    keeps,
    // A backup's own age limit replaces the RPO, but must not hide a stopped WAL archive.
    ...(max_age === undefined ? { rpo } : { wal_rpo: rpo }),
    restores: restores.length === 0 ? undefined : restores,
    covers: covered.length === 0 ? undefined : covered,
    needs_alive: or_at === undefined ? needs_alive : undefined,
    severity: 'blocker',
    expires: '7d',
    remedy:
      'Check the backup job, and test an older backup. If the change in the data is intended, update the system file.',
  };
  return withStoredData(CheckBlock.parse(JSON.parse(JSON.stringify(block))), system);
}
