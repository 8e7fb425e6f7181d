/** Proposes the client checks that need no secret. Only those that pass on production are kept. */
import { isIP } from 'node:net';
import {
  type ClientCheck,
  type ListedCheck,
  MAX_HEALTH_CHECKS,
  PageCheck,
  Protocol,
  PROTOCOLS,
  titleOfCheck,
} from '../../../contract/health-checks.ts';
import type { ProductionHealth } from '../../../contract/health-results.ts';
import { iso } from '../../../contract/wording.ts';
import { listServedZones } from '../../comparison/host/served-zones.ts';
import type { MeasuredSite } from '../../comparison/sites/measured.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findOwnAddress } from '../../base/platform/socket-address.ts';
import { digestOfCheck } from '../../health/check-digest.ts';
import { runCheck } from '../../health/run-check.ts';
import { listOpenPorts } from '../../health/uncovered.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { describeProduction, type Production } from './production-site.ts';

const MAX_PAGES = 30;

export interface ProposedChecks {
  checks: ClientCheck[];
  /** Their results. */
  health: ProductionHealth;
}

/** A page that a container serves is missing when the server is rehearsed without it. */
function pageCheckOf({ url, page, service, is_published: isPublished }: MeasuredSite, own: readonly string[]) {
  const host = URL.parse(url)?.hostname.replace(/^\[|\]$/gu, '') ?? '';
  if (page === null || page.status >= 500 || !isPublished || !own.includes(service)) return [];
  // An address changes with a rebuild, and a name without a domain is usually the machine's own.
  if (isIP(host) !== 0 || !host.includes('.')) return [];
  const status = page.redirects[0]?.status ?? page.status;
  return PageCheck.safeParse({ page: url, status: status === 200 ? undefined : status }).data ?? [];
}

function listCandidates({ deployment, measurement }: Production): ClientCheck[] {
  const running = deployment.workloads.filter(({ is_running, role }) => is_running && role !== 'job');
  const own = running.map(({ name }) => name);
  const ports = new Set(running.flatMap(listOpenPorts));
  const exchanges = Protocol.options.flatMap((protocol) => {
    const usual = PROTOCOLS[protocol].ports;
    return usual.filter((port) => ports.has(port)).map((port) => ({ protocol, ...(port !== usual[0] && { port }) }));
  });
  return [
    ...listServedZones(measurement).map(({ zone }) => ({ dns: zone })),
    ...(measurement?.sites ?? []).flatMap((site) => pageCheckOf(site, own)).slice(0, MAX_PAGES),
    ...exchanges,
  ];
}

/** @param present The checks that the system has. */
export async function proposeChecks(
  folder: DataFolder,
  production: Production,
  present: readonly ListedCheck[],
  signal: AbortSignal,
): Promise<ProposedChecks | null> {
  if (modelOf(production.deployment).isWholeServer !== true) return null;
  const titles = present.map((check) => titleOfCheck({ ...check, name: undefined }));
  const candidates = listCandidates(production)
    .filter((check) => !titles.includes(titleOfCheck(check)))
    .map((check) => ({ ...check, proposed: true }))
    .slice(0, MAX_HEALTH_CHECKS - present.length - 1);
  if (candidates.length === 0) return null;
  const site = await describeProduction(folder, production, signal);
  const tried = await Promise.all(candidates.map(async (check) => ({ check, rows: await runCheck(check, site) })));
  const working = tried.filter(({ rows }) => rows.every(({ result }) => result === 'passed'));
  if (working.length === 0) return null;
  return {
    checks: working.map(({ check }) => check),
    health: {
      at: iso(folder.options.clock.now()),
      client: await findOwnAddress(site.address),
      results: Object.fromEntries(working.map(({ check, rows }) => [digestOfCheck(check), rows])),
    },
  };
}
