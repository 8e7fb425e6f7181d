/** The system file settings that a team would add to rehearse AKKO in its own sandbox, which here is the lab. */
import { join } from 'node:path';
import type { Prepared, RehearsalPlace } from '../rehearsal.ts';
import { S3_ENDPOINT } from '../s3/client.ts';
import { KEYCLOAK, LOGS } from '../units/akko-services.ts';
import { akkoOf, NAMESPACE, POD } from './akko.ts';

export const DOMAIN = 'akko.customer.example';
export const HARBOR = 17_485;
export const FRONT = 17_488;

export function akkoSandbox(place: RehearsalPlace): NonNullable<Prepared['system']> {
  const { kit } = akkoOf(place);
  const kubeconfig = join(kit, 'kubeconfig');
  const repository = join(kit, 'repository');
  const addresses = {
    s3_endpoint: S3_ENDPOINT,
    harbor_url: `http://127.0.0.1:${HARBOR}`,
    front_url: `http://127.0.0.1:${FRONT}`,
    keycloak_url: KEYCLOAK,
    logs_url: LOGS,
  };
  const values = {
    ...addresses,
    kit,
    kubeconfig,
    new_kubeconfig: kubeconfig,
    repository,
    s3_credentials: join(kit, 's3-credentials'),
    mc_config: join(kit, 'mc'),
    k3d_program: join(repository, 'helm/scripts/k3d-create.sh'),
    deploy_program: join(repository, 'helm/scripts/deploy-from-harbor.sh'),
    rotate_program: join(repository, 'scripts/rotate-secrets.sh'),
    validate_program: join(repository, 'tests/post-deploy/run-all.sh'),
    // The lab's only server also acts as the second server and as the pods that hold evidence.
    ...Object.fromEntries(['data_pod', 'logs_pod', 'receipts_pod'].map((name) => [name, POD])),
    ...Object.fromEntries(['pg_service', 'data_service'].map((name) => [name, `pod/${POD}`])),
    logs_path: '/backups',
    ingress: 'akko-ingress',
    ingress_namespace: NAMESPACE,
    domain: DOMAIN,
    zone: 'customer.example',
    dns_port: 15_353,
  };
  const cluster = { kubernetes: 'current', kubeconfig, namespace: NAMESPACE };
  // Override the live values too, so that no check ever contacts the example's own addresses.
  const live = Object.fromEntries(Object.entries(addresses).map(([name, url]) => [name, { default: url }]));
  const rehearsal = { values, places: { cluster, 'new-cluster': cluster } };
  return { name: 'akko', fields: { values: live, rehearsal } };
}
