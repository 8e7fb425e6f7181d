import { BaselineStore } from './store.ts';

/** Returns the sites of the latest baseline, apart from those that did not answer. */
export function measuredUrls(dataDir: string, system: string): string[] {
  const sites = new BaselineStore(dataDir).latest(system)?.measurement.sites ?? [];
  return sites.filter(({ page, unmeasured }) => page !== null || unmeasured !== undefined).map(({ url }) => url);
}
