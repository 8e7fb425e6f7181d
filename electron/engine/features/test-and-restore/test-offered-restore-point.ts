/** Tests a restore point at the start of a recovery, before the run depends on it. */
import { EngineError } from '../../../contract/errors.ts';
import {
  type RestoreTest,
  type DatedRestorePoint,
  locationOf,
  type RecognisedBackup,
} from '../../../contract/restore-test.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withRunbookSecrets } from '../../data-folder/open/run-readiness-checks.ts';
import { backupsOf, type OwnBackup } from '../nightly/own-backups.ts';
import { testRestorePointByCheck } from '../nightly/test-by-check.ts';
import { hostsOfSystem } from '../../snapshots/store/catalog.ts';
import { selectableLocationsOf } from '../../detection/recognise/backup-locations.ts';
import type { NamedBackup } from '../../detection/recognise/recognise-named.ts';
import { laptopOf, recogniseOwnBackup } from '../../data-folder/open/list-restore-points.ts';
import type { RestorePointToTest } from '../../../contract/restore-timeline.ts';
import type { BackupFormatId } from '../../../contract/check.ts';
import { keyOfBackup } from '../../checks/restore-test/test-context.ts';

export interface OpenRestorePoint {
  own: OwnBackup;
  backup: RecognisedBackup;
  copy: DatedRestorePoint;
  secrets: SecretStore;
}

/** Applies the runbook's checks. */
export function testOfferedRestorePoint(
  folder: DataFolder,
  { by, ...offered }: RestorePointToTest & { by: string },
  signal?: AbortSignal,
): Promise<RestoreTest> {
  return withOfferedRestorePoint(folder, offered, ({ own, backup, copy, secrets }) => {
    const forSystem = own.runbook.system?.definition.system;
    const choice = { by: 'person', among: backup.copies.length } as const;
    return testRestorePointByCheck(
      folder,
      own,
      { backup, copy, forSystem, choice, by, secrets, ...(signal && { signal }) },
      'lowered',
    );
  });
}

/** @throws EngineError if the restore point is not found */
export async function withOfferedRestorePoint<Result>(
  folder: DataFolder,
  { id, check, copy, location }: RestorePointToTest,
  work: (point: OpenRestorePoint) => Promise<Result>,
): Promise<Result> {
  const { runbook } = folder.library.find(id);
  const own = backupsOf(folder, runbook).find((one) => one.check.id === check);
  if (own === undefined)
    throw new EngineError('refused', 'The runbook has no check for this backup.', {
      hint: 'Test the backup by its path instead.',
    });
  const source = await findSource(folder, own, location);
  const { at, database } = source;
  return withRunbookSecrets(folder, runbook, async (secrets) => {
    const key = keyOfBackup(runbook, source);
    const hosts = hostsOfSystem(folder.dataDir, runbook.system?.definition);
    const series = await folder.proofs.recognise({ ...locationOf(source), database }, { ...key, secrets, hosts });
    const engine = series.engine ?? (series.needs === null ? await findFormatElsewhere(folder, own) : null);
    // The backups of other series come last, because none of them may count as the latest of this one.
    const backup = { ...series, engine, copies: [...series.copies, ...(series.other_copies ?? [])] };
    const found = backup.copies.find(({ name }) => name === copy);
    if (found === undefined)
      throw new EngineError('not-found', `Backup ${copy} was not found at ${at}.`, {
        hint: 'Test the backup by its path instead.',
      });
    return work({ own, backup, copy: found, secrets });
  });
}

/** A location that the backup does not know is a path that the operator has entered. */
async function findSource(folder: DataFolder, { runbook, check }: OwnBackup, location?: string): Promise<NamedBackup> {
  if (location === undefined) return check;
  const source = selectableLocationsOf(check, laptopOf(folder, runbook)).get(location) ?? { ...check, at: location };
  const found = await recogniseOwnBackup(folder, source, runbook);
  return { ...source, at: 'outcome' in found ? location : found.source.at };
}

/** If a whole series is overwritten, only another copy shows that it is corrupt, and not of an unsupported format. */
async function findFormatElsewhere(folder: DataFolder, { runbook, check }: OwnBackup): Promise<BackupFormatId | null> {
  for (const source of selectableLocationsOf(check, laptopOf(folder, runbook)).values()) {
    const found = await recogniseOwnBackup(folder, source, runbook);
    if (!('outcome' in found) && found.engine !== null) return found.engine;
  }
  return null;
}
