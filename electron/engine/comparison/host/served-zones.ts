/** The DNS zones for which a server is authoritative. They are in its baseline, so a changed record is no drift. */
import type { Measurement } from '../measurement.ts';
import type { ServedZone } from './measured.ts';

/**
 * Returns the forward zones, with the names that have A or AAAA records. Names are in lower case, without a final dot.
 * Wildcards are left out, because no client asks for them.
 * @param production The measurement of a baseline, or of a system that is being added.
 */
export function listServedZones(production: Pick<Measurement, 'server'> | undefined): ServedZone[] {
  return (production?.server?.zones ?? []).map(({ zone, names }) => ({
    zone,
    names: names.filter(({ name }) => !name.includes('*')),
  }));
}
