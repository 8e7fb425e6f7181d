/** Finds the database servers that start on a restored copy of their data directory. No side effects. */
import type { RestoredTarget } from '../../../contract/check.ts';
import type { DatabaseServer, Deployment } from '../../../contract/snapshot.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { restoredTargetOf, serversOf, standsFor } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { isRestored } from '../../runbooks/system-file/rebuild/restored-items.ts';

/** A folder around the directory does not count if the server has a target of its own. */
export function listCopiedServers(deployment: Deployment, targets: readonly RestoredTarget[]): DatabaseServer[] {
  const direct = targets.filter(({ imported }) => imported === undefined);
  return deployment.database_servers.filter((server) => {
    const holders = deployment.data.filter(({ files_of }) => files_of === server.id);
    if (holders.some((holder) => direct.some((target) => standsFor(target, holder)))) return true;
    const isLoaded = direct.some((target) => serversOf(deployment, target).includes(server));
    return !isLoaded && holders.some((holder) => isRestored(deployment, direct, holder));
  });
}

export function copiedServersOf(deployment: Deployment, system: Pick<SystemFile, 'places'>): DatabaseServer[] {
  const targets = Object.entries(system.places ?? {}).flatMap(([name, place]) =>
    typeof place === 'object' && 'compose' in place ? [] : (restoredTargetOf(system, name) ?? []),
  );
  return listCopiedServers(deployment, targets);
}
