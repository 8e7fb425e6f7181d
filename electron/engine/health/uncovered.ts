/** Lists a server's services that clients can reach, and that no check tries. */
import { type ListedCheck, portOfCheck } from '../../contract/health-checks.ts';
import type { UncoveredService } from '../../contract/health-results.ts';
import { DNS_PORT } from '../../contract/links.ts';
import type { Deployment } from '../../contract/snapshot.ts';
import { isLoopback } from '../base/platform/socket-address.ts';
import { portOfUrl } from '../snapshots/links/proxy-ports.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';

/** Every recovery logs in over SSH. */
const SSH_PORT = 22;

function portsOfCheck(check: ListedCheck): number[] {
  if ('dns' in check) return [DNS_PORT];
  if ('protocol' in check) return [portOfCheck(check)];
  const url = URL.parse('page' in check ? check.page : 'http' in check ? check.http : '');
  return url === null ? [] : [portOfUrl(url)];
}

/** Returns the TCP ports on which a service listens for other hosts. */
export function listOpenPorts({ ports }: Deployment['workloads'][number]): number[] {
  const open = ports.filter(({ address, protocol }) => protocol === 'tcp' && !isLoopback(address));
  return [...new Set(open.map(({ port }) => port))].toSorted((a, b) => a - b);
}

/** What a script tries is not known, so it covers nothing here. */
export function listUncovered(deployment: Deployment, checks: readonly ListedCheck[]): UncoveredService[] {
  if (modelOf(deployment).isWholeServer !== true) return [];
  const tried = new Set([SSH_PORT, ...checks.flatMap(portsOfCheck)]);
  return deployment.workloads
    .filter(({ is_running }) => is_running)
    .map((workload) => ({ service: workload.name, ports: listOpenPorts(workload) }))
    .filter(({ ports }) => ports.length > 0 && !ports.some((port) => tried.has(port)));
}
