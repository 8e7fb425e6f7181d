/** Reports the ports that are more open or more closed after a live rebuild. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { type Cells, different, matching, notCompared } from '../rows.ts';
import type { Reachability } from './measured.ts';

const ITEM = { part: 'services', item: 'Ports that answer from this laptop' } as const;
const FIREWALLS = 'the firewall of the new server and of its provider';

const describe = (side: Reachability): string => ('open' in side ? side.open.join(', ') || 'None' : 'Not measured');

function report(ports: readonly number[], production: string, found: string): ComparisonRow[] {
  if (ports.length === 0) return [];
  const item = `${ports.length === 1 ? 'Port' : 'Ports'} ${ports.join(', ')} from this laptop`;
  // The laptop may be in another network than before, so a closed port does not prove an outage.
  return [different({ ...ITEM, item, production, found }, { identity: [item, production], effect: 'at-risk' })];
}

/** A port on which only one side listens is left to the comparison of the services. */
export function compareReachability(production?: Reachability, found?: Reachability): ComparisonRow[] {
  if (production === undefined || found === undefined) return [];
  const cells: Cells = { ...ITEM, production: describe(production), found: describe(found) };
  const advice = `Check ${FIREWALLS}.`;
  if ('unmeasured' in production)
    return [notCompared(cells, `Production was not probed, because ${production.unmeasured}. ${advice}`)];
  if ('unmeasured' in found)
    return [notCompared(cells, `The new server was not probed, because ${found.unmeasured}. ${advice}`)];
  const opened = found.open.filter((port) => production.closed.includes(port));
  const closed = found.closed.filter((port) => production.open.includes(port));
  const rows = [
    ...report(opened, 'Closed', "Open. Add production's firewall rules; those for Docker belong in DOCKER-USER"),
    ...report(closed, 'Open', `Closed. Check ${FIREWALLS}`),
  ];
  return rows.length === 0 && cells.production === cells.found ? [matching(cells)] : rows;
}
