/**
 * Gives restored files the owners that they have in production, if the backup has lost them. Any other backup is more
 * recent than production's listing, so it decides.
 */
import type { FileOwner, FileOwners } from '../../backups/core/restored-files.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';

const SET_ID_BITS = 0o6000;
const NOBODY = 65_534;
const EXECUTE_BITS = 0o111;

/** `recorded` is undefined if the backup has no owner for the path. */
export type OwnerMatcher = (path: string, recorded: FileOwner | undefined, staged: StagedState) => FileOwner;

type RecordedAt = (path: string) => FileOwner | undefined;

interface StagedState {
  mode: number;
  isFolder: boolean;
}

const idsOf = (owner: FileOwner | undefined): string => (owner === undefined ? '' : `${owner.uid}:${owner.gid}`);

/** The copy of a lost server runs in a sandbox, which shows any larger id as nobody. */
const asInSandbox = (owner: FileOwner): FileOwner => ({
  ...owner,
  uid: Math.min(owner.uid, NOBODY),
  gid: Math.min(owner.gid, NOBODY),
});

/** Some file systems and archivers drop these bits. A setuid or setgid file is never opened to more users. */
function withExecuteBits(recorded: FileOwner, listed: FileOwner | undefined): FileOwner {
  if (listed === undefined || (recorded.mode & SET_ID_BITS) !== 0) return recorded;
  const ofReaders = recorded.mode >> 2;
  return { ...recorded, mode: recorded.mode | (listed.mode & ofReaders & EXECUTE_BITS) };
}

/**
 * A copy through another account has one owner for everything, although its top folder can belong to the backup job. A
 * copy through another user namespace has none of production's owners.
 */
function hasLostOwners(production: FileOwners, recordedAt: RecordedAt): boolean {
  const known = [...production.keys()].filter((path) => recordedAt(path) !== undefined);
  const isSame = (path: string): boolean => idsOf(recordedAt(path)) === idsOf(production.get(path));
  const owners = known.filter((path) => path !== '' || isSame(path)).map((path) => idsOf(recordedAt(path)));
  return new Set(owners).size <= 1 || !known.some(isSame);
}

/**
 * Production's listing is a sample, and lacks deleted files. Such a path follows its nearest listed neighbours that have
 * the same owner in the backup.
 */
export function matchOwners(production: FileOwners, recordedAt: RecordedAt): OwnerMatcher {
  const keyOf = (folder: string, recorded: FileOwner | undefined): string => `${idsOf(recorded)}/${folder}`;
  // The top folder of an archive often belongs to the backup job, not to the owner of the content.
  const inner = [...production].filter(([path]) => path !== '');
  const usual = new Map(inner.map(([path, owner]) => [keyOf(path, recordedAt(path)), owner]));
  for (const [key, siblings] of Map.groupBy(inner, ([path]) => keyOf(parentOf(path), recordedAt(path)))) {
    const groups = [...Map.groupBy(siblings, ([, owner]) => idsOf(owner)).values()];
    const [commonest] = groups.toSorted((a, b) => b.length - a.length)[0] ?? [];
    if (commonest !== undefined) usual.set(key, commonest[1]);
  }
  const ofNeighbours = (path: string, recorded: FileOwner | undefined): FileOwner | undefined =>
    path === '' ? undefined : (usual.get(keyOf(parentOf(path), recorded)) ?? ofNeighbours(parentOf(path), recorded));
  const top = production.get('') ?? { uid: 0, gid: 0 };
  const isLost = hasLostOwners(production, recordedAt);

  return (path, recorded, staged) => {
    const isOfBackupJob = path === '' && recorded?.uid === 0 && top.uid !== 0;
    if (recorded !== undefined && !isLost && !isOfBackupJob) return recorded;
    const listed = production.get(path);
    const wanted = listed ?? ofNeighbours(path, recorded) ?? recorded;
    if (recorded !== undefined && [recorded, asInSandbox(recorded)].map(idsOf).includes(idsOf(wanted)))
      return withExecuteBits(recorded, listed);
    const { uid, gid } = wanted ?? top;
    // A copy that changed the owner has usually changed the mode too.
    const { mode } = listed ?? recorded ?? staged;
    // As with chown, a program does not get the privileges of its new owner.
    return { ...recorded, uid, gid, mode: staged.isFolder ? mode : mode & ~SET_ID_BITS };
  };
}
