/** Lists where a backup is looked for: the locations in its system file, then the copies that this laptop has located. */
import { basename, isAbsolute, posix } from 'node:path';
import { isFolder } from '../../base/files/file-access.ts';
import { findMoved, isRepositoryFolder } from '../../base/files/find-moved.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { hasBackupName } from '../../backups/names/extensions.ts';
import { isPattern } from '../../backups/names/series.ts';
import { fullAddress, type LocatedCopy, readLocatedCopies } from './located-copies.ts';
import { type NamedBackup, sourcesOf } from './recognise-named.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';

export type Laptop = Pick<BackupContext, 'dataDir' | 'resolve'>;

const NO_STORE = { endpoint: undefined, region: undefined, credentials: undefined, ca: undefined };

/** Lists the locations that are tried in turn. A located copy comes last, because no backup job keeps it current. */
export function locationsOf(backup: NamedBackup, laptop: Laptop): NamedBackup[] {
  const copies = readLocatedCopies(laptop.dataDir).filter(({ is_packed_here }) => is_packed_here !== true);
  return withCopies(backup, copies, laptop);
}

/** Returns every location from which a restore point can be selected, keyed by its full address. */
export function selectableLocationsOf(backup: NamedBackup, laptop: Laptop): Map<string, NamedBackup> {
  const all = withCopies(backup, readLocatedCopies(laptop.dataDir), laptop);
  return new Map(all.map((source) => [fullAddress(source.at, laptop), source]));
}

/** A name alone selects a restore point at the first location that has backups. */
export const formatLocatedName = (name: string, location: string): string => `${name}@${location}`;

/** Returns null unless the value names a restore point at this location. */
export function nameAtLocation(value: string, location: string): string | null {
  const suffix = formatLocatedName('', location);
  return value.endsWith(suffix) ? value.slice(0, -suffix.length) : null;
}

function withCopies(backup: NamedBackup, copies: readonly LocatedCopy[], laptop: Laptop): NamedBackup[] {
  const sources = sourcesOf(backup);
  const located = copies.flatMap(({ of, stanza, at, wal }) =>
    sources
      .filter((source) => fullAddress(source.at, laptop) === of && (source.stanza ?? null) === stanza)
      .map((source) => {
        const archive = wal ?? source.wal;
        const needsLogin = isRemoteLocation(at) || archive?.includes('://') === true;
        return { ...source, ...(needsLogin ? {} : NO_STORE), at, wal: archive };
      }),
  );
  return [...sources, ...located];
}

/** A slash alone does not indicate a path, because the name of a backup in a dated folder also contains one. */
export const isPath = (copy = ''): boolean => isAbsolute(copy) || /^\.\.?[/\\]/u.test(copy) || isRemoteLocation(copy);

/** Returns the backup at a path that the operator has entered. A folder is searched with the backup's own pattern. */
export function atEnteredPath(backup: NamedBackup, entered: string, laptop: Laptop): NamedBackup {
  const at = findInFolder(backup.at, fullAddress(entered, laptop)) ?? entered;
  return { ...backup, at, or_at: undefined };
}

function findInFolder(usual: string, folder: string): string | null {
  const name = posix.basename(usual);
  const isItself = posix.matchesGlob(basename(folder), name) || isRepositoryFolder(folder);
  if (!isFolder(folder) || isItself) return null;
  const [found, second] = findMoved([usual], folder).get(usual) ?? [];
  if (found === undefined || second !== undefined) return null;
  // A plain folder that is entered as the backup may have a subfolder with the same name.
  return isPattern(usual) || hasBackupName(name) || isRepositoryFolder(found) ? found : null;
}
