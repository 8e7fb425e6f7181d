/** Decides how a namespace is rehearsed on the sandbox cluster that its system file names. */
import { isOnCluster, type TargetOf, type SystemFile } from '../../../../contract/system.ts';
import { listOutsideDatabases, type OutsideDatabase } from './outside-databases.ts';

type System = Pick<SystemFile, 'system' | 'places' | 'snapshot' | 'rehearsal'>;
type Engine = OutsideDatabase['engine'];

/** The sandbox reaches nothing outside its namespace, so a pod replaces each outside database server. */
export const DATABASE_PODS = {
  postgres: {
    name: 'blackstart-postgres',
    images: /(?:postgres|postgis|pgvector|timescaledb)[\w-]*(?:[:@]|$)/u,
    example: 'postgres:17',
  },
  mysql: { name: 'blackstart-mysql', images: /(?:mariadb|mysql|percona)[\w-]*(?:[:@]|$)/u, example: 'mariadb:11' },
} as const;

export const databaseImageOf = ({ snapshot }: Pick<System, 'snapshot'>, engine: Engine): string | undefined =>
  isOnCluster(snapshot) ? snapshot.images?.find((name) => DATABASE_PODS[engine].images.test(name)) : undefined;

/** @returns The sandbox, or what a rehearsal requires. */
export function sandboxClusterOf(system: System): TargetOf<'kubernetes'> | string {
  const on = system.snapshot?.on ?? '';
  const sandbox = system.rehearsal?.places?.[on];
  if (typeof sandbox !== 'object' || !('kubernetes' in sandbox))
    return `A sandbox cluster. Run: blackstart system add ${system.system} --sandbox kubernetes://CONTEXT`;
  // Only an operator's database is reached through a Service.
  const [operated] = Object.values(system.places ?? {}).flatMap((place) =>
    typeof place === 'object' && 'pod' in place && place.pod.startsWith('service/') ? place.pod : [],
  );
  if (operated !== undefined)
    return `A live rebuild. An operator manages ${operated}, and would act outside the sandbox.`;
  const lacking = listOutsideDatabases(system).find(({ engine }) => databaseImageOf(system, engine) === undefined);
  if (lacking === undefined) return sandbox;
  const { example } = DATABASE_PODS[lacking.engine];
  return `An image for the database ${lacking.place}, which runs outside the cluster. Add one such as ${example} to snapshot.images in the system file.`;
}

/** Returns the target of an outside database in the sandbox, without its parent. */
export function inDatabasePod(system: System, live: TargetOf<'postgres'> | TargetOf<'mysql'>) {
  const login = { owner: live.owner, password_from_env: true };
  if ('postgres' in live) return { postgres: live.postgres, user: 'postgres', ...login };
  const client = databaseImageOf(system, 'mysql')?.includes('mariadb') === true ? 'mariadb' : 'mysql';
  return { mysql: live.mysql, user: 'root', client, ...login } as const;
}
