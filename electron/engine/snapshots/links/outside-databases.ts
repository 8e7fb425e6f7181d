/** The rules for a namespace's databases outside its cluster. No side effects. */
import { isIP } from 'node:net';
import { createNeed, type HostNeed } from '../../../contract/links.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { isOn } from '../../runbooks/system-file/rebuild/data-of-target.ts';

/** These servers have no SSH login. The value is the administrator, unless the customer chooses that name. */
const MANAGED_DOMAINS: Readonly<Record<string, string | null>> = {
  'rds.amazonaws.com': null,
  'database.azure.com': null,
  'sql.goog': null,
  'db.ondigitalocean.com': 'doadmin',
  'aivencloud.com': 'avnadmin',
  'neon.tech': 'neondb_owner',
  'supabase.co': null,
  'supabase.com': null,
  'postgresbridge.com': null,
  'psdb.cloud': null,
};

/** Returns undefined unless the host is in the domain of a known provider. */
export function findManagedDomain(host: string): { administrator: string | null } | undefined {
  const found = Object.entries(MANAGED_DOMAINS).find(([domain]) => host.endsWith(`.${domain}`));
  return found && { administrator: found[1] };
}

/** Returns one need for each database. They are derived, so the snapshots of earlier releases have them too. */
export function outsideDatabaseNeedsOf(deployment: Pick<Deployment, 'data' | 'database_servers'>): HostNeed[] {
  const servers = deployment.database_servers.filter(({ placement }) => placement === 'outside');
  return servers.flatMap(({ id, port }) => {
    const host = id.replace(/^\[|\]$/gu, '');
    const at = { host, port, addresses: isIP(host) === 0 ? [] : [host] };
    return deployment.data
      .filter((item) => isOn(item, id))
      .map(({ name }) => ({
        ...createNeed({ kind: 'database', name: id, at, found_by: 'setting' }),
        at,
        databases: [name],
      }));
  });
}
