/** Tests whether a key decrypts the backups at a location. Nothing is restored, and these functions never throw. */
import type { BackupsInSet } from '../../../contract/key-register.ts';
import { sampleUndecided, verdictCodeOf } from '../../keys/verify/judge-plain.ts';
import type { StoredLocation, CopyPosition, TriedRestorePoint } from '../../keys/register/backup-access.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { normalizeAddress, withLocation } from '../../detection/restore-points/with-location.ts';
import { findBackups, type FoundBackup, type FoundBackups, viewBackup } from './find-backups.ts';
import { tryKeyOnFile } from './try-file.ts';
import { type CopyVerdict, tryKeyOnRepository } from './try-repository.ts';
import { describeObstacle } from './try-spellings.ts';
import { locationOf } from '../../../contract/restore-test.ts';

export interface KeyTrial {
  positions: readonly CopyPosition[];
  /** Names of the key's alternative encodings in the context's secrets. */
  secrets: readonly string[];
}

export interface TriedBackups {
  backups: { pattern: string; newestAt: string; copies: TriedRestorePoint[] }[];
  /** Backups that could not be reached. */
  missed: TriedRestorePoint[];
  warnings: string[];
}

async function withBackups<T>(
  given: StoredLocation,
  context: BackupContext,
  work: (found: FoundBackups, place: BackupLocation) => Promise<T>,
): Promise<T> {
  const source = { ...given, at: normalizeAddress(given.at) };
  return withLocation(source, context, async (place) => work(await findBackups(source, place, context), place));
}

export function viewBackupsAt(source: StoredLocation, context: BackupContext): Promise<BackupsInSet> {
  return withBackups(source, context, async ({ backups, obstacles }) => ({
    backups: backups.map(viewBackup),
    obstacles,
  })).catch((thrown: unknown) => ({ backups: [], obstacles: [describeObstacle(thrown, context)] }));
}

export function missPlace(at: string, positions: readonly CopyPosition[], why: string): TriedRestorePoint[] {
  return positions.map((which) => toTriedRestorePoint({ ...sampleUndecided(why), which, name: at }, 'none'));
}

export function tryKeyAt(source: StoredLocation, trial: KeyTrial, context: BackupContext): Promise<TriedBackups> {
  const miss = (why: string, at = source.at): TriedRestorePoint[] => missPlace(at, trial.positions, why);
  return withBackups(source, context, async (found, place) => {
    const backups: TriedBackups['backups'] = [];
    for (const backup of found.backups) {
      const copies = await tryBackup(backup, source, place, trial, context).catch((thrown: unknown) =>
        miss(describeObstacle(thrown, context), backup.newest.name),
      );
      backups.push({ pattern: backup.pattern, newestAt: backup.newest.at, copies });
    }
    const warnings = found.warnings.map((text) => text.replace(/\.$/u, ''));
    return { backups, missed: found.obstacles.flatMap((why) => miss(why)), warnings };
  }).catch((thrown: unknown) => ({ backups: [], missed: miss(describeObstacle(thrown, context)), warnings: [] }));
}

async function tryBackup(
  backup: FoundBackup,
  location: StoredLocation,
  place: BackupLocation,
  trial: KeyTrial,
  context: BackupContext,
): Promise<TriedRestorePoint[]> {
  const { repository, newest, oldest } = backup;
  if (repository !== null) {
    const source = { ...locationOf(location), at: newest.at };
    const found = { ...repository, source, marks: newest.folder?.marks ?? [] };
    const verdicts = await tryKeyOnRepository(found, { ...trial, place, context });
    return verdicts.map((verdict) => toTriedRestorePoint(verdict, repository.engine));
  }
  const copies: TriedRestorePoint[] = [];
  for (const which of trial.positions) {
    const [same] = oldest === newest ? copies : [];
    if (same !== undefined) return [same, { ...same, which }];
    const { name, size, madeMs } = backup[which];
    const { kind, ...verdict } = await tryKeyOnFile(backup[which], place, trial.secrets, context);
    copies.push(toTriedRestorePoint({ ...verdict, which, name, size, madeMs }, kind));
  }
  return copies;
}

function toTriedRestorePoint(
  { which, name, opens, strength, detail, size, madeMs, seal }: CopyVerdict,
  kind: string,
): TriedRestorePoint {
  return {
    which,
    name,
    kind,
    verdict: verdictCodeOf(opens),
    strength,
    detail,
    ...(seal === undefined ? {} : { seal }),
    ...(size === undefined ? {} : { size }),
    ...(madeMs === undefined ? {} : { made_at: new Date(madeMs).toISOString() }),
  };
}
