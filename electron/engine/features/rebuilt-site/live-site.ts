/** Finds where this laptop reaches a site of a live rebuild, while DNS still points at the old one. */
import { isIP } from 'node:net';
import { shellWord } from '../../../contract/quoting.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findRoutes, isTls, parseWebUrl, portOf, type SiteRoute } from './find-routes.ts';

export interface LiveSite extends SiteRoute {
  system: string;
  /** Of the new server, or of the cluster's load balancer or node. */
  address: string;
}

type Captures = Readonly<Record<string, string>>;

const withBrackets = (address: string): string => (isIP(address) === 6 ? `[${address}]` : address);

/**
 * Returns null before the hand-over of a live rebuild, for a wildcard name, and if the site has no new address.
 * @param name A name from the hand-over's DNS records. The default is the system's first site.
 */
export function findLiveSite({ runs, dataDir }: DataFolder, run: string, name?: string): LiveSite | null {
  const { mode, plan, order } = runs.stateOf(run);
  const { system, rebuild } = runs.view(run);
  if (mode !== 'live' || rebuild?.handover == null) return null;
  const captures = Object.fromEntries(order.flatMap((step) => Object.entries(step.captures)));
  const known = findRoutes(dataDir, plan.snapshot.root.runbook, captures)?.sites ?? [];
  const route = known.find(({ url, service }) => service === undefined && (name ?? url.hostname) === url.hostname);
  const url = route?.url ?? parseWebUrl(`https://${name ?? ''}`);
  if (url === null || !/^[\w.:[\]-]+$/u.test(url.hostname)) return null;
  const record = rebuild.handover.dns.find((one) => one.name === url.hostname && one.new !== '');
  const address = record?.new ?? captures['target_address'] ?? '';
  if (address === '') return null;
  if (rebuild.site === 'server' && route !== undefined) return { ...route, system, address };
  return { system, address, url, isTls: isTls(url), port: findPublicPort(url, address, captures) };
}

/** A cluster without a load balancer answers on a node port, which its health check has found. */
function findPublicPort(url: URL, address: string, captures: Captures): number {
  const [, host, port] = /^(.+):(\d+)$/u.exec(captures['health_endpoint'] ?? '') ?? [];
  const checked = parseWebUrl(captures['health_url'] ?? '');
  const isSame = host === withBrackets(address) && checked !== null && portOf(checked) === portOf(url);
  return isSame ? Number(port) : portOf(url);
}

/** Both commands send every name to the new address, so a redirect cannot end at the old site. */
export function formatPreviewCommands(site: LiveSite): { curl: string; browser: string } {
  const url = new URL(site.url);
  url.protocol = site.isTls ? 'https:' : 'http:';
  const address = withBrackets(site.address);
  const mapping = site.port === portOf(url) ? [] : [`:${portOf(url)}:${address}:${site.port}`];
  const connections = [...mapping, `::${address}:`].map((one) => `--connect-to ${shellWord(one)}`).join(' ');
  const rules = shellWord(`MAP *:${portOf(url)} ${address}:${site.port}, MAP * ${address}`);
  const page = shellWord(url.href);
  return {
    curl: `curl -L --noproxy '*' ${connections} ${page}`,
    browser: `chromium --user-data-dir="$(mktemp -d)" --no-proxy-server --host-resolver-rules=${rules} ${page}`,
  };
}
