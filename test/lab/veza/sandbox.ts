/** The lab's overrides for Veza's system file: the cluster, the clone and the addresses. */
import { join } from 'node:path';
import { POSTGRES } from '../kubernetes/images.ts';
import type { Prepared, RehearsalPlace } from '../rehearsal.ts';
import { DNS_PORT } from '../units/knot.ts';
import { REGISTRY } from '../units/registry.ts';
import { ADDRESSES } from './regions.ts';
import { HEALTH_PORT } from './repository.ts';
import { vezaOf } from './veza.ts';

/** Live runs in the lab also need these values. */
export function labValues(place: RehearsalPlace): Record<string, string> {
  const { kit } = vezaOf(place);
  const web = `http://127.0.0.1:${HEALTH_PORT}`;
  return {
    kit,
    repo: join(kit, 'repo'),
    replicas: '1',
    pg_image: POSTGRES,
    work_port: '25457',
    health_url: `${web}/health`,
    web_url: `${web}/`,
    auth_url: `${web}/auth/health`,
    dns_server: '127.0.0.1',
    dns_port: String(DNS_PORT),
    zone: 'veza.test',
    public_name: 'app.veza.test',
    dr_address: ADDRESSES.dr,
  };
}

export const API_SERVER = 'https://127.0.0.1:16443';

export function sandbox(place: RehearsalPlace): NonNullable<Prepared['system']> {
  const inKit = (path: string): string => join(vezaOf(place).kit, path);
  const values = {
    ...labValues(place),
    api_server: API_SERVER,
    kubeconfig: inKit('kubeconfig'),
    bundle: inKit('veza.bundle'),
    kit_image: inKit('image'),
    standby_manifests: inKit('repo/k8s/postgres-standby-next'),
    image: `${REGISTRY}/veza-backend-api`,
    registry_tls: 'false',
  };
  const places = {
    cluster: { kubernetes: 'current', kubeconfig: inKit('kubeconfig'), namespace: '{{k8s_namespace}}' },
    clone: { folder: inKit('repo') },
    db: undefined,
    'db-admin': undefined,
    'standby-db': undefined,
  };
  return { name: 'veza', fields: { rehearsal: { values, places } } };
}
