/** Compares the sites of a rebuilt system with production's. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import type { Compared, Occasion } from '../occasion.ts';
import { type Cells, different, expected, matching, notCompared } from '../rows.ts';
import { destinationOf, findPageFault, type PageFault, showsOtherContent, steadyText } from './compare-pages.ts';
import {
  isServed,
  type MeasuredCertificate,
  type MeasuredPage,
  type MeasuredSite,
  type MeasuredSites,
} from './measured.ts';

/** A site behind a login answers with these. */
const LOGIN_STATUSES = [401, 403];
const GATEWAY_STATUSES = [502, 503, 504];
const NAMED_FIELDS = 6;

export const isSameSite = (a: MeasuredSite, b: MeasuredSite): boolean => a.url === b.url && a.service === b.service;

export function compareSites(compared: Compared<MeasuredSites>, occasion: Occasion): ComparisonRow[] {
  if (occasion.subject === 'backup') return [];
  return compared.expected.flatMap((measured) => {
    const found = compared.found.find((site) => isSameSite(site, measured));
    const neighbours = compared.history.flat().filter((site) => isSameSite(site, measured));
    const history = neighbours.flatMap(({ page }) => page ?? []);
    // An outage during the measurement must not hide that the rebuilt site fails or shows an installer.
    const production = isServed(measured) ? measured : (neighbours.findLast(isServed) ?? measured);
    return [compareSite(production, found, history, occasion), ...compareCertificates(production, found)];
  });
}

export function describeSite(site: MeasuredSite | undefined, fault?: PageFault): string {
  if (site?.unmeasured !== undefined) return 'Not measured';
  const page = site?.page ?? null;
  if (page === null) return 'No response';
  const [redirect] = page.redirects;
  const facts = [redirect === undefined ? String(page.status) : `${redirect.status} to ${destinationOf(page)}`];
  if (redirect !== undefined && page.status >= 400) facts.push(`then ${page.status}`);
  if (page.title !== null && page.title !== '') facts.push(`“${page.title}”`);
  if (fault === 'form')
    facts.push(page.fields.length === 0 ? 'no form' : `form with ${page.fields.slice(0, NAMED_FIELDS).join(', ')}`);
  return facts.join(', ');
}

function compareSite(
  production: MeasuredSite,
  found: MeasuredSite | undefined,
  history: readonly MeasuredPage[],
  occasion: Occasion,
): ComparisonRow {
  const { url, service, page: before } = production;
  const after = found?.page ?? null;
  const cells: Cells = { part: 'sites', item: url, production: describeSite(production), found: describeSite(found) };
  if (occasion.paused.includes(service)) return expected(cells, `${service} is paused`);
  if (!occasion.deployment.workloads.some(({ name }) => name === service))
    return expected(cells, `${service} is not part of this snapshot`);
  const unmeasured = production.unmeasured ?? found?.unmeasured;
  if (unmeasured !== undefined) return notCompared(cells, unmeasured);
  if (before === null || (before.status >= 500 && !isProxyDown(production, after)))
    return notCompared(cells, 'The site failed in production. Fix it there, then refresh the system.');
  if (after === null)
    return different(cells, { identity: [url, service, 'no-response'], effect: 'not-ready', log: found?.log });
  if (isOfUnknownUpstream(after, service, occasion))
    return notCompared(cells, `The routes of ${service} are unknown, and its upstream may be rebuilt later.`);
  const fault = findPageFault(before, after);
  if (fault === null) return describeSamePage(cells, before, found);
  // An earlier baseline may show an installer or an outage, so it only explains a title.
  const hadTitle = fault === 'title' && history.some((earlier) => findPageFault(earlier, after) === null);
  if (fault !== 'content' && showsOtherContent(before, after, history))
    return expected(cells, 'the content has changed since the backup');
  if (hadTitle) return expected(cells, 'production had this title too');
  const content = after.is_empty ? ', an empty page' : ', another page';
  const detailed = {
    ...cells,
    production: describeSite(production, fault),
    found: `${describeSite(found, fault)}${fault === 'content' ? content : ''}`,
  };
  const identity = [url, service, fault, String(after.status), destinationOf(after), steadyText(after.title ?? '')];
  return different(detailed, { identity, effect: 'not-ready', log: found?.log });
}

function describeSamePage(cells: Cells, { status }: MeasuredPage, found: MeasuredSite | undefined): ComparisonRow {
  if (found?.is_bypassed === true) return expected(cells, 'no ingress in this rehearsal, so the pod was requested');
  const hasPage = status < 400 || LOGIN_STATUSES.includes(status);
  return hasPage ? matching(cells) : expected(cells, 'production has no page here either');
}

/** A server error in production still shows that its proxy was listening. */
const isProxyDown = (production: MeasuredSite, found: MeasuredPage | null): boolean =>
  production.proxy_address !== undefined && found === null;

const isOfUnknownUpstream = ({ status }: MeasuredPage, service: string, { deployment }: Occasion): boolean =>
  GATEWAY_STATUSES.includes(status) && deployment.links?.unread_proxies.includes(service) === true;

const CERTIFICATE_FAULTS = { name: 'Not valid for this name', issuer: 'Self-signed', expiry: 'Expired' } as const;

/** A renewal changes the key, the dates and often the issuer, so only what a browser would reject counts. */
function findCertificateFault(
  before: MeasuredCertificate,
  after: MeasuredCertificate,
): keyof typeof CERTIFICATE_FAULTS | null {
  if (before.covers_name && !after.covers_name) return 'name';
  if (after.is_self_signed && !before.is_self_signed) return 'issuer';
  return after.is_expired && !before.is_expired ? 'expiry' : null;
}

function compareCertificates(production: MeasuredSite, found: MeasuredSite | undefined): ComparisonRow[] {
  const { url, certificate: before } = production;
  if (!url.startsWith('https:') || production.page === null || found === undefined || found.page === null) return [];
  if (found.is_bypassed === true) return [];
  const after = found.certificate;
  const cells: Cells = {
    part: 'sites',
    item: `Certificate of ${url}`,
    production: before?.subject ?? 'Not measured',
    found: after?.subject ?? 'Not measured',
  };
  if (before === null || after === null) return [notCompared(cells, 'Install openssl on the host.')];
  const fault = findCertificateFault(before, after);
  if (fault === null) return [];
  const text = `${CERTIFICATE_FAULTS[fault]}: ${after.subject}`;
  const effect = fault === 'expiry' ? 'at-risk' : 'not-ready';
  return [different({ ...cells, found: text }, { identity: [url, 'certificate', fault], effect })];
}
