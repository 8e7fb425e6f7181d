/** A CloudNativePG database as the API server stores it. No operator runs, so it has no pods. */
import type { Cluster } from './cluster.ts';

const GROUP = 'postgresql.cnpg.io';

export async function installOperatorDefinition(cluster: Cluster): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await cluster.apply({
    ...{ apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition' },
    metadata: { name: `clusters.${GROUP}` },
    spec: {
      ...{ group: GROUP, scope: 'Namespaced', names: { kind: 'Cluster', plural: 'clusters', singular: 'cluster' } },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  await cluster.kubectl(['wait', '--for=condition=Established', `crd/clusters.${GROUP}`]);
}

/** If this object were applied to an empty cluster, the operator would create an empty database. */
export async function addOperatorDatabase(cluster: Cluster, namespace: string): Promise<void> {
  await installOperatorDefinition(cluster);
  await cluster.apply({
    ...{ apiVersion: `${GROUP}/v1`, kind: 'Cluster', metadata: { name: 'ledger', namespace } },
    spec: { instances: 1, storage: { size: '1Gi' }, bootstrap: { initdb: { database: 'ledger', owner: 'ledger' } } },
  });
}
