/** Operators' databases as the API server stores them. No operator runs: a stand-in does what CloudNativePG would. */
import type { Registry } from '../registry.ts';
import type { Cluster } from './cluster.ts';

/** The name of the namespace, and of the PostgreSQL cluster and its database. */
export const LEDGER = 'ledger';

const metadata = (name: string) => ({ name, namespace: LEDGER });

const POSTGRES = {
  apiVersion: 'postgresql.cnpg.io/v1',
  kind: 'Cluster',
  metadata: metadata(LEDGER),
  spec: { instances: 1, storage: { size: '1Gi' }, bootstrap: { initdb: { database: LEDGER, owner: LEDGER } } },
};

export const MONGODB = {
  apiVersion: 'mongodbcommunity.mongodb.com/v1',
  kind: 'MongoDBCommunity',
  metadata: metadata('events'),
  spec: { members: 1 },
};

export async function installOperatorDefinitions(cluster: Cluster): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const definitions = [POSTGRES, MONGODB].map(({ apiVersion, kind }) => {
    const group = apiVersion.replace('/v1', '');
    const plural = `${kind.toLowerCase()}s`;
    const versions = [{ name: 'v1', served: true, storage: true, schema }];
    return {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
    };
  });
  await cluster.apply(...definitions);
  await cluster.kubectl(['wait', '--for=condition=Established', 'crd', '--all']);
}

/** Like the real operator, it answers the object with a healthy server whose database is empty. */
export async function reconcileAsOperatorStandIn(cluster: Cluster, image: string): Promise<void> {
  const { apiVersion, kind } = POSTGRES;
  const kubectl = (...args: string[]): Promise<string> => cluster.kubectl([`--namespace=${LEDGER}`, ...args]);
  const uid = await kubectl('get', `cluster.postgresql.cnpg.io/${LEDGER}`, '--output=jsonpath={.metadata.uid}');
  const labels = { 'cnpg.io/cluster': LEDGER };
  const owned = (name: string) => ({
    ...metadata(name),
    labels,
    ownerReferences: [{ apiVersion, kind, name: LEDGER, uid, controller: true }],
  });
  const env = Object.entries({ POSTGRES_DB: LEDGER, POSTGRES_PASSWORD: 'made-up' }).map(([name, value]) => ({
    name,
    value,
  }));
  const containers = [
    { name: 'postgres', image, env, readinessProbe: { tcpSocket: { port: 5432 }, periodSeconds: 1 } },
  ];
  await cluster.apply(
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: owned('ledger-rw'),
      spec: { selector: labels, ports: [{ port: 5432 }] },
    },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: owned('ledger-1'),
      spec: { containers, imagePullSecrets: [{ name: 'registry' }] },
    },
  );
  await kubectl('wait', '--for=condition=Ready', 'pod/ledger-1', '--timeout=300s');
}

/** @param registry It has the image of PostgreSQL. */
export async function addOperatorDatabases(cluster: Cluster, { address, login }: Registry): Promise<void> {
  const auths = { [address]: { auth: btoa(`${login?.user}:${login?.password}`) } };
  await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: LEDGER } });
  await installOperatorDefinitions(cluster);
  await cluster.apply(POSTGRES, MONGODB, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: metadata('registry'),
    type: 'kubernetes.io/dockerconfigjson',
    stringData: { '.dockerconfigjson': JSON.stringify({ auths }) },
  });
  await reconcileAsOperatorStandIn(cluster, `${address}/library/postgres:15`);
}
