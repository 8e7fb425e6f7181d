/** Without a baseline, a snapshot only knows the owner of a volume or folder itself. */
import type { Deployment } from '../../contract/snapshot.ts';
import type { SystemFile } from '../../contract/system.ts';
import { dataItemOfTarget } from '../runbooks/system-file/rebuild/data-of-target.ts';

const WORLD_WRITABLE = 0o002;

/** Returns that owner as UID:GID, or an empty string if it does not show who writes in the folder. */
export function writerOfTarget(system: SystemFile, target: string, deployment: Deployment): string {
  const owner = dataItemOfTarget(system, target, deployment)?.owner;
  return owner == null || owner.uid === 0 || (owner.mode & WORLD_WRITABLE) !== 0 ? '' : `${owner.uid}:${owner.gid}`;
}
