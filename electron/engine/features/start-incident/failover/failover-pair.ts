/** What a failback must know about a primary and its standby. */
import type { DatabaseServer } from '../../../../contract/snapshot.ts';
import { type AddressMap, mapMovedHost, ownAddresses, reachedAddresses } from '../../../rebuild/addresses.ts';
import type { Failover, PairedServer } from '../../../recovery/incident/failovers.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';
import type { KnownStandby } from './find-standbys.ts';

export const mapToStandby = ({ primary, host }: KnownStandby): AddressMap =>
  mapMovedHost(reachedAddresses(primary), ownAddresses(host), reachedAddresses(host)[0] ?? null);

function toPairedServer(system: string, server: DatabaseServer | undefined): PairedServer | null {
  if (server?.data_directory === undefined || server.port === null) return null;
  const { id, data_directory, version, port } = server;
  return { system, id, data_directory, version, port };
}

/** Returns null unless the primary is a packaged server too. */
export function toFailoverPair(known: KnownStandby): Pick<Failover, 'primary' | 'standby' | 'address'> | null {
  if (!modelOf(known.primary).isWholeServer) return null;
  const server = known.primary.database_servers.find(({ port }) => port === known.primaryPort);
  const primary = toPairedServer(known.primary.system, server);
  const standby = toPairedServer(known.host.system, known.server);
  const [address] = Object.values(mapToStandby(known));
  return primary === null || standby === null || address === undefined ? null : { primary, standby, address };
}
