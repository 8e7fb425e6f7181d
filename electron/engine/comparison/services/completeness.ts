/** Decides whether a comparison without differences shows that the application runs. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import type { Measurement } from '../measurement.ts';
import type { Compared, Occasion } from '../occasion.ts';
import { isSameSite } from '../sites/compare.ts';
import { firstSite, isServed } from '../sites/measured.ts';
import { awaitsHealthCheck, failsOnBothSides, findExemption, pairServices } from './judge-state.ts';
import { isMeasuredService } from './measured.ts';

export function listUncomparedParts(
  { expected, found, history }: Compared<Pick<Measurement, 'services' | 'sites'>>,
  occasion: Occasion,
): ComparisonRow['part'][] {
  const earlier = history.map(({ services }) => services);
  const pairs = pairServices({ expected: expected.services, found: found.services, history: earlier });
  const required = pairs.filter((pair) => findExemption(pair, occasion) === null);
  const main = firstSite(expected.sites);
  const rebuilt = main && found.sites.find((site) => isSameSite(site, main));
  const isMeasured = [...expected.services, ...found.services].every(isMeasuredService);
  // Only a site that works shows that such a service is not the application itself.
  const mayBeDown = required.some(failsOnBothSides) && (rebuilt === undefined || !isServed(rebuilt));
  const parts: ComparisonRow['part'][] = [];
  if (!isMeasured || mayBeDown || required.some(awaitsHealthCheck)) parts.push('services');
  // No rehearsal can compare the site of a service that needs the internet. Its finding decides the verdict instead.
  const isOffline = rebuilt?.is_cut_off === true;
  if (rebuilt?.unmeasured !== undefined && !isOffline && !occasion.paused.includes(rebuilt.service))
    parts.push('sites');
  return parts;
}
