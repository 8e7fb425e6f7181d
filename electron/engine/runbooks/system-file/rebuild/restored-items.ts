/** Decides whether the targets of a system file restore an item of a snapshot. No side effects. */
import { posix } from 'node:path';
import type { RestoredTarget } from '../../../../contract/check.ts';
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import { isOn, serversOf, standsFor, holdersOf } from './data-of-target.ts';

export type Data = Pick<Deployment, 'data' | 'database_servers'>;

/** Says whether the backup of a target contains an item that is only inside that target. */
export type Holds = (target: RestoredTarget, item: DataItem) => boolean;

/** A target can also restore what is inside it: the folders below a folder, or all databases of a server. */
function restores(deployment: Data, target: RestoredTarget, item: DataItem, holds: Holds): boolean {
  if (target.imported !== undefined) return target.imported.includes(item.id);
  if (item.file !== undefined) {
    const isInFolder = holdersOf(deployment, item).some((holder) => restores(deployment, target, holder, () => true));
    return standsFor(target, item) || (isInFolder && holds(target, item));
  }
  if (item.kind === 'database') {
    if (!serversOf(deployment, target).some(({ id }) => isOn(item, id))) return false;
    if (item.is_whole_server === true) return true;
    return target.all_databases === true ? holds(target, item) : standsFor(target, item);
  }
  const isBelow = target.kind === 'folder' && item.path?.startsWith(posix.join(target.name, '/')) === true;
  return standsFor(target, item) || (isBelow && holds(target, item));
}

export const isRestored = (
  deployment: Data,
  targets: readonly RestoredTarget[],
  item: DataItem,
  holds: Holds = () => true,
): boolean => targets.some((target) => restores(deployment, target, item, holds));
