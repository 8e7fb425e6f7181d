/** Decides how a namespace is rehearsed on the sandbox cluster that its system file names. */
import { isOnCluster, type Target, type TargetOf, type SystemFile } from '../../../../contract/system.ts';
import type { DatabaseId } from '../../../../contract/databases.ts';
import { engineOf, databaseOf } from '../../../databases/registry.ts';
import { providerSnapshotsOf } from './provider-snapshots.ts';
import { listOutsideDatabases } from './outside-databases.ts';

type System = Pick<SystemFile, 'system' | 'places' | 'snapshot' | 'rehearsal'>;

/** The sandbox reaches nothing outside its namespace, so a pod replaces each outside database server. */
export const databasePodName = (engine: DatabaseId): string => `blackstart-${engine}`;

export const databaseImageOf = ({ snapshot }: Pick<System, 'snapshot'>, engine: DatabaseId): string | undefined =>
  isOnCluster(snapshot)
    ? snapshot.images?.find((name) => engineOf(engine).server?.remote?.images.test(name) === true)
    : undefined;

/** Returns why no sandbox cluster can run the system, or null. */
export function findSandboxObstacle(system: Pick<System, 'places' | 'snapshot'>): string | null {
  // Only an operator's database is reached through a Service.
  const [operated] = Object.values(system.places ?? {}).flatMap((place) =>
    typeof place === 'object' && 'pod' in place && place.pod.startsWith('service/') ? place.pod : [],
  );
  if (operated !== undefined) return `An operator manages ${operated}, and would act outside the sandbox.`;
  const [managed] = Object.keys(providerSnapshotsOf(system.snapshot));
  return managed === undefined ? null : `Only its provider can restore the snapshot of ${managed}.`;
}

/** @returns The sandbox, or what a rehearsal requires. */
export function sandboxClusterOf(system: System): TargetOf<'kubernetes'> | string {
  const obstacle = findSandboxObstacle(system);
  if (obstacle !== null) return `A live rebuild. ${obstacle}`;
  const on = system.snapshot?.on ?? '';
  const sandbox = system.rehearsal?.places?.[on];
  if (typeof sandbox !== 'object' || !('kubernetes' in sandbox))
    return `A sandbox cluster. Run: blackstart system set ${system.system} --sandbox kubernetes://CONTEXT`;
  const lacking = listOutsideDatabases(system).find(({ engine }) => databaseImageOf(system, engine) === undefined);
  if (lacking === undefined) return sandbox;
  const example = engineOf(lacking.engine).server?.remote?.exampleImage ?? '';
  return `An image for the database ${lacking.place}, which runs outside the cluster. Add one such as ${example} to snapshot.images in the system file.`;
}

/** Returns the target of an outside database in the sandbox, without its parent. */
export function inDatabasePod(system: System, live: Target): Target | undefined {
  const database = databaseOf(live);
  return database?.engine.server?.remote?.inPod(database.target, databaseImageOf(system, database.engine.id) ?? '');
}
