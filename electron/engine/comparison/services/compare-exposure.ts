/** Reports the ports that a rebuilt service offers on more addresses than in production. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import type { Reachability } from '../host/measured.ts';
import type { Measurement } from '../measurement.ts';
import type { Compared, Occasion } from '../occasion.ts';
import { type Cells, different, notCompared } from '../rows.ts';
import { pairServices, type ServicePair } from './judge-state.ts';
import { type PublishedPort, SCOPES } from './measured.ts';

function report(service: string, port: string, production: string, found: string): ComparisonRow {
  const cells: Cells = {
    part: 'services',
    item: `Port ${port} of ${service}`,
    production: `On ${production}`,
    found: `On ${found}. Set its address in the config`,
  };
  return different(cells, { identity: [service, 'exposure', port, found], effect: 'at-risk' });
}

const widthOf = ({ scope }: PublishedPort): number => SCOPES.indexOf(scope);

function comparePublished({ production, found }: ServicePair): ComparisonRow[] {
  return (found.published ?? []).flatMap((now) => {
    const sameInside = production.published?.filter(({ inner }) => inner === now.inner) ?? [];
    const same = sameInside.filter(({ port }) => port === now.port);
    // The engine may have chosen another port on the host.
    const [widest] = (same.length > 0 ? same : sameInside).toSorted((a, b) => widthOf(b) - widthOf(a));
    if (widest === undefined || widthOf(now) <= widthOf(widest)) return [];
    return report(found.name, now.inner, widest.scope, now.scope);
  });
}

/** An earlier baseline only shows that a port was not on loopback if the laptop has probed it. */
function listUnknown({ production, found }: ServicePair, probes: Reachability | undefined): ComparisonRow[] {
  const probed = probes !== undefined && 'open' in probes ? [...probes.open, ...probes.closed] : [];
  const open = found.published?.filter(({ port, scope }) => scope === 'all addresses' && !probed.includes(port)) ?? [];
  if (production.published !== undefined || open.length === 0) return [];
  const ports = [...new Set(open.map(({ port }) => port))].join(', ');
  const item = `Ports of ${found.name}`;
  const cells: Cells = { part: 'services', item, production: 'Not measured', found: `${ports} on all addresses` };
  return [notCompared(cells, "Production's engine may have kept them on loopback. Check that they may be public.")];
}

/** A server system has a row for all its ports, and the sockets inside a container's own network expose nothing. */
function compareListeners({ production, found }: ServicePair, { deployment }: Occasion): ComparisonRow[] {
  const { privileges = [] } = deployment.workloads.find(({ name }) => name === found.name) ?? {};
  if (deployment.runtime.kind !== 'systemd' && !privileges.includes('network_mode: host')) return [];
  return (found.ports ?? []).flatMap(({ port, protocol, is_loopback: isLoopback }) => {
    const before = production.ports?.find((one) => one.port === port && one.protocol === protocol);
    if (isLoopback || before?.is_loopback !== true) return [];
    return report(found.name, `${port}/${protocol}`, 'loopback', 'other addresses too');
  });
}

export function compareExposure({ expected, found }: Compared<Measurement>, occasion: Occasion): ComparisonRow[] {
  const pairs = pairServices({ expected: expected.services, found: found.services, history: [] });
  const rows = pairs.flatMap(comparePublished);
  // A sandbox's stand-ins have their own settings, and nothing in it is exposed.
  if (occasion.subject !== 'live') return rows;
  return [
    ...rows,
    ...pairs.flatMap((pair) => [...compareListeners(pair, occasion), ...listUnknown(pair, expected.reachability)]),
  ];
}
