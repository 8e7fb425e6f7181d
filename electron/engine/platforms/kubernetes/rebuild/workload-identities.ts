/** Says what the cloud must be told before the service accounts of a rebuilt namespace get their roles again. */
import type { RebuildFinding } from '../../../../contract/rebuild.ts';
import type { KubernetesNamespace, WorkloadIdentity } from '../../../../contract/snapshot.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { warning } from '../../../rebuild/findings.ts';
import type { Cluster } from './cluster.ts';

const DISCOVERY = ['get', '--raw=/.well-known/openid-configuration'];

function describeIdentity({ account, kind, role = '' }: WorkloadIdentity): string {
  const uses = {
    'aws-role': `the IAM role ${role}`,
    'aws-pod-identity': 'an IAM role through EKS Pod Identity',
    azure: `the Azure identity with the client id ${role}`,
    google: `the Google service account ${role}`,
  };
  return `The service account ${account} uses ${uses[kind]}.`;
}

/** @param issuer Null if the cluster has not named it. */
function describeFix({ account, kind }: WorkloadIdentity, cluster: Cluster, issuer: string | null): string {
  const { namespace, commandLine } = cluster;
  const trusted = `the new cluster's issuer${issuer === null ? '' : ` ${issuer}`} and the subject system:serviceaccount:${namespace}:${account}`;
  const toRead =
    issuer === null
      ? ` The issuer could not be read. Ask your provider, or run: ${commandLine} ${DISCOVERY.join(' ')}`
      : '';
  switch (kind) {
    case 'aws-role':
      return `Before the restore, add an IAM OIDC provider, and make the role trust ${trusted}.${toRead}`;
    case 'azure':
      return `Before the restore, give it a federated credential for ${trusted}.${toRead}`;
    case 'aws-pod-identity':
      return `Before the restore, create its association for the namespace ${namespace} in the new cluster.`;
    case 'google':
      return `Before the restore, enable Workload Identity, and grant it roles/iam.workloadIdentityUser for PROJECT.svc.id.goog[${namespace}/${account}].`;
  }
}

/** Production's own namespace keeps its roles. */
async function listUntrusted(cluster: Cluster, runtime: KubernetesNamespace): Promise<WorkloadIdentity[]> {
  const { workload_identities: identities = [], cluster_id: production, namespace } = runtime;
  if (identities.length === 0) return [];
  const isProduction = production !== null && cluster.namespace === namespace && (await cluster.id()) === production;
  return isProduction ? [] : identities;
}

/** The cloud is not asked, so a role that already trusts the new cluster is named too. */
export async function checkIdentities(cluster: Cluster, runtime: KubernetesNamespace): Promise<RebuildFinding[]> {
  const identities = await listUntrusted(cluster, runtime);
  if (identities.length === 0) return [];
  const { stdout } = await cluster.ask(DISCOVERY);
  const issuer = textAt(parseJson(stdout), 'issuer') ?? null;
  return identities.map((one) => warning('identity', describeIdentity(one), describeFix(one, cluster, issuer)));
}

/** Returns an action item, because a pod can be ready without its role. */
export async function remindOfIdentities(cluster: Cluster, runtime: KubernetesNamespace): Promise<string[]> {
  const accounts = new Set((await listUntrusted(cluster, runtime)).map(({ account }) => account));
  return accounts.size === 0
    ? []
    : [`Test the cloud roles of these service accounts in the new cluster: ${listSome([...accounts])}`.slice(0, 200)];
}
