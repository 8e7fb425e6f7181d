/** Measures the services and sites of a rebuilt system until they have settled. */
import type { Clock } from '../base/platform/clock.ts';
import type { Measurement } from '../comparison/measurement.ts';
import type { Occasion } from '../comparison/occasion.ts';
import { isCutOff } from '../comparison/services/compare.ts';
import {
  findExemption,
  findServiceFault,
  missingPeers,
  pairServices,
  type ServicePair,
  UPTIME_SECONDS,
} from '../comparison/services/judge-state.ts';
import { isMeasuredService, type MeasuredServices } from '../comparison/services/measured.ts';
import { isUnreachable, PATIENCE, Settling } from '../comparison/settling.ts';
import { isServed, type MeasuredSites } from '../comparison/sites/measured.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import type { Instance, Instances } from '../snapshots/sources/measure/services/instance.ts';
import { selectInstance } from '../snapshots/sources/measure/services/measure-services.ts';
import { lacksHealthResult } from './early-health.ts';
import type { Readers } from './measuring.ts';

type Settled = Pick<Measurement, 'services' | 'sites'>;

export interface SettleOptions {
  expected: Settled;
  history: readonly Settled[];
  occasion: Occasion;
  /** The ids of differences that a person has accepted. Nothing waits long for them, and they do not end the wait. */
  accepted: readonly string[];
  clock: Clock;
  /** Masks the system's secrets in a log. */
  mask: (text: string) => string;
  print: (line: string) => void;
  /** Other work, which starts once the services only lack their last seconds of uptime. They must stay up until it ends. */
  meanwhile?: () => Promise<unknown>;
}

const MAX_NOTICES = 8;
const LONGEST_PAUSE_SECONDS = 5;

/** @throws EngineError if the site cannot be read */
export async function settleServices(
  readers: Readers,
  request: MeasureRequest,
  options: SettleOptions,
): Promise<Settled & { instances: Instances }> {
  const { instances, sites } = await waitUntilSettled(readers, request, options);
  const measured = await readers.services(request, instances);
  if ('unmeasured' in instances) return { instances, services: measured, sites };
  const services = await withLogs(readers, instances, measured, options);
  return { instances, services, sites: await explainSites(readers, instances, { services, sites }, options) };
}

function pairsOf(found: MeasuredServices, { expected, history }: SettleOptions): ServicePair[] {
  return pairServices({ expected: expected.services, found, history: history.map(({ services }) => services) });
}

async function waitUntilSettled(
  readers: Readers,
  request: MeasureRequest,
  options: SettleOptions,
): Promise<{ instances: Instances; sites: MeasuredSites }> {
  const { clock, expected, history } = options;
  const settling = new Settling(options.occasion, options.accepted);
  const earlierSites = history.map(({ sites }) => sites);
  const shown = new Set<string>();
  const begun = clock.uptime();
  let sites: MeasuredSites | null = null;
  let otherWork: Promise<unknown> | undefined;
  for (;;) {
    request.signal.throwIfAborted();
    const listed = await readers.instances({ ...request, now: clock.now() });
    if ('unmeasured' in listed) return { instances: listed, sites: await readers.sites(request, listed) };
    const measuredAt = clock.uptime();
    const instances = await Promise.all(listed.map(async (instance) => readers.checkHealth?.(instance) ?? instance));
    // A proxy such as Traefik only routes to a container that its engine reports as healthy.
    if (listed.some(lacksHealthResult)) settling.expectOtherPages();
    const elapsed = (measuredAt - begun) / 1000;
    const isOver = elapsed >= PATIENCE.total;
    const services = await withLogs(readers, instances, readers.states(request, instances), options);
    const pending = settling.pendingServices(pairsOf(services, options), elapsed);
    // The sites are requested while the services only lack uptime, so that the requests add no time.
    if (isOver || pending.every(({ seconds = Infinity }) => seconds <= UPTIME_SECONDS.withEvidence)) {
      otherWork ??= options.meanwhile?.();
      // A service may crash on a request or during the other work, so the services are measured once more afterwards.
      if (sites === null) pending.push({ reason: 'The sites were requested', seconds: 0 });
      sites ??= await readers.sites(request, instances);
      const wrong = settling.pendingSites({ expected: expected.sites, found: sites, history: earlierSites }, elapsed);
      pending.push(...wrong);
      if (isOver || pending.length === 0) return { instances, sites };
      if (wrong.length === 0) await otherWork;
    }
    const starting = pending.filter(({ seconds }) => seconds === undefined);
    if (starting.length > 0) sites = null;
    for (const { reason } of starting) {
      if (elapsed < 4 || shown.size >= MAX_NOTICES || shown.has(reason)) continue;
      shown.add(reason);
      options.print(`Not ready yet: ${reason}`);
    }
    const pause = starting.length > 0 ? 0.5 + elapsed / 10 : Math.max(...pending.map(({ seconds = 0 }) => seconds));
    await clock.sleep(measuredAt + Math.min(pause, LONGEST_PAUSE_SECONDS) * 1000 - clock.uptime(), request.signal);
  }
}

async function readLogOf(
  readers: Readers,
  instances: readonly Instance[],
  name: string,
  { mask }: SettleOptions,
): Promise<string[]> {
  const instance = selectInstance(instances, name, 'live');
  return instance === undefined ? [] : readers.log(instance, mask);
}

function withLogs(
  readers: Readers,
  instances: readonly Instance[],
  services: MeasuredServices,
  options: SettleOptions,
): Promise<MeasuredServices> {
  const { occasion } = options;
  const suspects = pairsOf(services, options)
    .filter((pair) => findExemption(pair, occasion) === null)
    .filter((pair) => findServiceFault(pair, occasion) !== null || missingPeers(pair, occasion).length > 0)
    .map(({ found }) => found.name);
  return Promise.all(
    services.map(async (service) => {
      if (!isMeasuredService(service) || !suspects.includes(service.name)) return service;
      return { ...service, log: await readLogOf(readers, instances, service.name, options) };
    }),
  );
}

/** A failed site gets the log of its service, unless it has failed because a server needs the internet. */
function explainSites(
  readers: Readers,
  instances: readonly Instance[],
  { services, sites }: Settled,
  options: SettleOptions,
): Promise<MeasuredSites> {
  const offline = pairsOf(services, options)
    .filter((pair) => isCutOff(pair, options.occasion) && pair.production.ports?.length !== 0)
    .map(({ found }) => found.name);
  return Promise.all(
    sites.map(async (site) => {
      if (isServed(site)) return site;
      const cause = offline.find((name) => name === site.service || (site.page !== null && isUnreachable(site)));
      if (cause !== undefined)
        return { ...site, unmeasured: 'Its service needs the internet, which a rehearsal lacks.', is_cut_off: true };
      return { ...site, log: await readLogOf(readers, instances, site.service, options) };
    }),
  );
}
