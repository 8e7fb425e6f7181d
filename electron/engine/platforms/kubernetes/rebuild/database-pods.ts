/** In a rehearsal, replaces the database servers outside the cluster with pods in the sandbox. */
import { hash } from 'node:crypto';
import { EngineError } from '../../../../contract/errors.ts';
import type { DatabaseServer, SnapshotImage } from '../../../../contract/snapshot.ts';
import { type DatabaseId, ADDRESSING } from '../../../../contract/databases.ts';
import { databasePodName, databaseImageOf } from '../../../runbooks/system-file/cluster/sandbox-cluster.ts';
import type { AddressMap } from '../../../rebuild/addresses.ts';
import { engineOf, engineOfServer } from '../../../databases/registry.ts';
import type { Fields } from './objects.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

export interface DatabasePod {
  name: string;
  engine: DatabaseId;
  image: SnapshotImage;
  servers: DatabaseServer[];
}

/** @throws EngineError `not-found` if the snapshot lacks an image */
export function listDatabasePods({ isLive, snapshot, settings }: RebuildContext): DatabasePod[] {
  const outside = isLive ? [] : snapshot().database_servers.filter(({ placement }) => placement === 'outside');
  const byEngine = Map.groupBy(outside, (server) => engineOfServer(server).id);
  return [...byEngine].flatMap(([engine, servers]) => {
    const wanted = databaseImageOf({ snapshot: settings }, engine);
    if (wanted === undefined) return [];
    const image = snapshot().images.find(({ names }) => names.includes(wanted));
    if (image !== undefined) return { name: databasePodName(engine), engine, image, servers };
    throw new EngineError('not-found', `The snapshot does not have the image ${wanted} for the sandbox's database.`, {
      hint: 'Refresh the snapshot, and rehearse it with --snapshot.',
    });
  });
}

export function databasePodAddresses(context: RebuildContext): AddressMap {
  const domain = `${context.kube.namespace}.svc.cluster.local`;
  return Object.fromEntries(
    listDatabasePods(context).flatMap(({ name, servers }) => servers.map(({ id }) => [id, `${name}.${domain}`])),
  );
}

/** The pod has no certificate for the name of the real server. */
export const withoutRequiredTls = (text: string): string =>
  text.replace(/\bsslmode=(?:require|verify-ca|verify-full)\b/gu, 'sslmode=disable');

/** Returns the pod and its Service. The password is the same in each attempt, because a pod cannot be changed. */
export function databasePodObjects(
  { name, engine, servers }: DatabasePod,
  { runDir }: RebuildContext,
  image: string,
  spec: Fields,
): Fields[] {
  const { port: targetPort } = ADDRESSING[engine];
  const passwords = engineOf(engine).server?.remote?.passwordVariables ?? [];
  const metadata = { name, labels: { 'blackstart/database': engine } };
  const env = passwords.map((variable) => ({ name: variable, value: hash('sha256', runDir) }));
  const ports = [...new Set(servers.map(({ port }) => port || targetPort))].map((port) => ({
    name: `port-${port}`,
    port,
    targetPort,
  }));
  const containers = [{ name: 'database', image, env }];
  return [
    { apiVersion: 'v1', kind: 'Pod', metadata, spec: { ...spec, containers, terminationGracePeriodSeconds: 1 } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: metadata.labels, ports } },
  ];
}
