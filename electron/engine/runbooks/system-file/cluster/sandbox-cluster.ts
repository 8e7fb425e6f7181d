/** Decides how a namespace is rehearsed on the sandbox cluster that its system file names. */
import { isOnCluster, type Target, type TargetOf, type SystemFile } from '../../../../contract/system.ts';
import type { DatabaseId } from '../../../../contract/databases.ts';
import { engineOf, databaseOf } from '../../../databases/registry.ts';
import { providerSnapshotsOf } from './provider-snapshots.ts';
import { listOutsideDatabases, type OutsideDatabase } from './outside-databases.ts';
import { databaseOwnersOf } from './database-owners.ts';
import { howToAddImage } from '../../../../contract/setup-commands.ts';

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
  return findSandboxLack(system) ?? sandbox;
}

/** Returns what the first of these databases outside the cluster requires, or null if each has an image. */
export function findMissingImage(
  system: Pick<System, 'system' | 'snapshot'>,
  databases: readonly Pick<OutsideDatabase, 'engine' | 'database'>[],
): string | null {
  const lacking = databases.find(({ engine }) => databaseImageOf(system, engine) === undefined);
  if (lacking === undefined) return null;
  const { family, server } = engineOf(lacking.engine);
  const advice = howToAddImage(system.system, server?.remote?.exampleImage ?? '');
  return `An image with production's version of ${family}, because the database ${lacking.database} runs outside the cluster. ${advice}`;
}

export const describeProbeImage = (system: string): string =>
  `An image with sh and curl, nc or bash, to test the isolation of the sandbox. ${howToAddImage(system, 'busybox')}`;

/** Returns what a sandbox cluster requires to replace the outside databases, or null. */
export function findSandboxLack(system: Pick<System, 'system' | 'places' | 'snapshot'>): string | null {
  const outside = listOutsideDatabases(system);
  const owned = Object.keys(databaseOwnersOf(system.snapshot));
  const name = owned.find((one) => !outside.some(({ database }) => database === one));
  if (name === undefined) return findMissingImage(system, outside);
  return `A backup of the database ${name}, which runs outside the cluster. Run: blackstart system add ${system.system}`;
}

/** Returns the target of an outside database in the sandbox, without its parent. */
export function inDatabasePod(system: System, live: Target): Target | undefined {
  const database = databaseOf(live);
  return database?.engine.server?.remote?.inPod(database.target, databaseImageOf(system, database.engine.id) ?? '');
}
