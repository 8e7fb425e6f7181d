/** What all platforms on a host share. */
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { proxiedUrlsOf, type Need, needsOf } from '../../contract/links.ts';
import { type SiteHandover, type PausedJob, type DnsRecord, isNameRecord } from '../../contract/rebuild.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { attempt } from '../base/platform/attempt.ts';
import { measuredUrls } from '../comparison/measured-urls.ts';
import { EngineError } from '../../contract/errors.ts';
import { usesRootlessDocker } from '../../contract/system.ts';
import {
  fillValues,
  HEALTH_CHECK_ADDRESS,
  hostOf,
  listAddressFields,
  withHost,
} from '../runbooks/system-file/health-check-address.ts';
import { isLoopback, isPrivate } from '../base/platform/socket-address.ts';
import { isLostAddress } from '../../contract/lost-server.ts';
import { isPausedTunnel } from '../snapshots/inventory/tunnels.ts';
import { isProvidedBy } from '../snapshots/links/provides.ts';
import { ownAddresses, addressesOf } from './addresses.ts';
import { inspectHost } from './inspect-host.ts';
import { probeOldHost } from './old-site.ts';
import type { HostPlatform, PlatformRebuild } from './platform.ts';
import { listKeptFiles } from './kept-files.ts';
import { installKnownPackages, installReviewedPackages } from './install-packages.ts';
import { mergeRecords } from '../../contract/handover-lists.ts';
import { listAdmittingHosts } from './admitting-hosts.ts';
import { resolveRecord } from './resolve-record.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';
import { findValue, readValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';
import type { SiteMove, RebuildContext } from './context.ts';
import { inTurn } from './host-queues.ts';
import { RebuildProblem } from './host.ts';
import { requestPage, findHostEndpoint, parsePageUrl } from './request-page.ts';

// Starts the paused tunnels and VPNs of a live rebuild: after the cutover, or at the hand-over if another system needs them.

const TIMEOUT_MS = 10 * 60_000;

/** A system that only receives its users through a tunnel, or shares a network with it, starts without it. */
function listUsedServices({ kind, found_by: foundBy, name, at }: Need): string[] {
  if (kind === 'proxy' || foundBy === 'network') return [];
  return 'container' in at ? [name, at.service] : [name];
}

function listTunnels({ snapshot: get, records, store }: RebuildContext): Record<'needed' | 'others', string[]> {
  const snapshot = get();
  const tunnels = snapshot.workloads.filter(isPausedTunnel).map(({ name }) => name);
  if (tunnels.length === 0 || records === null) return { needed: [], others: tunnels };
  const clients = records.listOtherSystems().flatMap((system) => store.latest(system) ?? []);
  const needs = clients.flatMap((client) => needsOf(client).filter((need) => isProvidedBy(need, client, snapshot)));
  const used = needs.flatMap(listUsedServices);
  return {
    needed: tunnels.filter((name) => used.includes(name)),
    others: tunnels.filter((name) => !used.includes(name)),
  };
}

function markTunnels(context: RebuildContext, paused: readonly PausedJob[]): PausedJob[] {
  const { others } = listTunnels(context);
  return paused.map((job) => (others.includes(job.name) ? { ...job, effect: 'tunnel' } : job));
}

async function startTunnels(
  context: RebuildContext,
  paused: readonly PausedJob[],
  due: readonly string[],
): Promise<void> {
  const { records, host, begin, print } = context;
  if (records === null) return;
  for (const { name, release } of paused.filter((job) => due.includes(job.name))) {
    await begin('Start the paused tunnels and VPNs');
    const start = async (): Promise<boolean> => (await host.shell(release, { timeoutMs: TIMEOUT_MS })).ok;
    // The command's output can quote the tunnel's token.
    if (!(await records.release(name, start)))
      throw new RebuildProblem(
        `The tunnel ${name} did not start. To see the cause, run this on the new server: ${release}`,
      );
    print(`The tunnel ${name} was started.`);
  }
}

/** @param listOwnWork What only this platform adds to the hand-over. */
export function onHost(
  platform: HostPlatform,
  listOwnWork?: (context: RebuildContext) => Promise<Partial<SiteHandover>>,
): PlatformRebuild {
  const listRemainingWork = (context: RebuildContext) => ({
    dns: listDnsRecords(context),
    paused: markTunnels(context, platform.paused(context)),
  });
  return {
    ...platform,
    async beforeCheck(context) {
      await platform.beforeCheck?.(context);
      await inTurn(context, 'packages', () => installKnownPackages(platform, context));
    },
    async installSoftware(context) {
      // Only a snapshot without containers names packages. They come before the accounts, because they create some.
      if (!modelOf(context.settings).hasContainers)
        await inTurn(context, 'packages', () => installReviewedPackages(platform, context));
      await platform.installSoftware(context);
    },
    requestPage: (context, page) => requestPage(context, page, findHostEndpoint(context, parsePageUrl(page))),
    afterHandOver: (context) => startTunnels(context, platform.paused(context), listTunnels(context).needed),
    async afterCutover(context) {
      const { needed, others } = listTunnels(context);
      const due = context.records?.isCutOver() === true ? [...needed, ...others] : needed;
      await startTunnels(context, platform.paused(context), due);
      await platform.afterCutover?.(context);
    },
    inspect: (request, files) => inspectHost(platform, request, files),
    probeOldSite: probeOldHost,
    async handOver(context) {
      const own = (await listOwnWork?.(context)) ?? {};
      const { dns, paused } = listRemainingWork(context);
      const sorted = await sortServedRecords(context, dns, own.served_dns ?? []);
      return {
        action_items: [],
        ...own,
        dns: mergeRecords([...(own.dns ?? []), ...sorted.dns]),
        served_dns: mergeRecords(sorted.served_dns ?? []),
        paused,
        kept: await listKeptFiles(context),
        elsewhere: [...(own.elsewhere ?? []), ...listAdmittingHostsOfRun(context)],
      };
    },
    listRemainingWork,
    move: moveHost,
  };
}

function listAdmittingHostsOfRun({ snapshot, store, system, hosts, records, values }: RebuildContext): string[] {
  const addresses = addressesOf({ values });
  const target = readValue(values, 'target_address');
  const otherSystems = records?.listOtherSystems() ?? [];
  return listAdmittingHosts({ snapshot: snapshot(), store, system, hosts, otherSystems, addresses, target });
}

/** @param healthUrl Empty if the health check is not a URL. */
export function hostNames({ system, certificates, links }: Snapshot, healthUrl: string, dataDir: string): string[] {
  const urls = healthUrl === '' ? measuredUrls(dataDir, system) : [healthUrl];
  const proxied = proxiedUrlsOf({ links }).map(({ url }) => url);
  const served = [...urls, ...proxied].flatMap((url) => URL.parse(url)?.hostname ?? []);
  const certified = certificates
    .filter(({ key_path }) => key_path !== null)
    .flatMap(({ chain }) => attempt(() => new X509Certificate(chain).subjectAltName)?.split(', ') ?? [])
    .flatMap((entry) => /^DNS:(.+)/u.exec(entry)?.[1] ?? []);
  return [...new Set([...served, ...certified])].filter(
    (name) => /^[\w*.-]{1,253}$/u.test(name) && name.includes('.') && isIP(name) === 0 && !isLostAddress(name),
  );
}

function listDnsRecords(context: RebuildContext): SiteHandover['dns'] {
  const now = readValue(context.values, 'target_address');
  const known = [context.hosts?.old.host ?? '', ...ownAddresses(context.snapshot())].filter((one) => isIP(one) !== 0);
  const old = known.find((one) => isIP(one) === isIP(now) && isPrivate(one) === isPrivate(now)) ?? '';
  const type = isIP(now) === 6 ? 'AAAA' : 'A';
  // A forgotten AAAA record keeps sending IPv6 clients to the old host.
  const stale = type === 'A' ? known.find((one) => isIP(one) === 6 && !isPrivate(one)) : undefined;
  const names =
    old === now ? [] : hostNames(context.snapshot(), readValue(context.values, 'health_url'), context.store.dataDir);
  return names.flatMap((name): SiteHandover['dns'] => [
    { name, type, old, new: now },
    ...(stale === undefined ? [] : [{ name, type: 'AAAA' as const, old: stale, new: '' }]),
  ]);
}

/** The host is asked if the SSH config selects the user, or if the login may have its own Docker daemon. */
async function usesSudo({ system, settings, host }: RebuildContext, destination: string): Promise<boolean> {
  const place = system.places?.[settings.on];
  if (typeof place !== 'object' || !('ssh' in place) || place.sudo !== true) return false;
  const isEvident = destination.includes('@') && !usesRootlessDocker(settings);
  if (isEvident) return !destination.startsWith('root@');
  const { ok, stdout, error } = await host.try(['sh', '-c', 'echo "$SUDO_USER"']);
  if (!ok) throw new EngineError('bad', error, { hint: 'Fix the cause on the target, then retry.' });
  return stdout.trim() !== '';
}

/** A host name follows its DNS record. An IP address would keep sending the check of a restore to the old server. */
function moveHealthCheck({ system, defaults, values }: RebuildContext, old: string): SiteMove['fields'] {
  const now = readValue(values, 'target_address');
  if (isIP(old) === 0 || isLoopback(old) || now === '' || now === old) return [];
  return listAddressFields(system).flatMap(({ path, word }) => {
    const written = fillValues(word, { [HEALTH_CHECK_ADDRESS]: defaults[HEALTH_CHECK_ADDRESS] ?? '' });
    if (!/^https?:/u.test(written) || hostOf(written) !== old) return [];
    return { path, value: withHost(written, now) };
  });
}

async function moveHost(context: RebuildContext): Promise<SiteMove | string> {
  const { hosts, settings, values } = context;
  // An empty server at the old address is a new one, which does not know the read-only key.
  const hasLostKey = settings.identity !== undefined && findValue(values, 'target_occupied') === 'false';
  if (hosts === null || (JSON.stringify(hosts.old) === JSON.stringify(hosts.now) && !hasLostKey))
    return 'The address is unchanged.';
  if (hosts.old.host === '') return 'The system file has no host address to update. Enter the new host under "places".';
  const { destination, port } = hosts.now;
  const sudo = await usesSudo(context, destination);
  const fields = [
    { path: ['places', settings.on, 'ssh'], value: destination },
    { path: ['places', settings.on, 'port'], value: Number(port || 22), isDefault: port === '' },
    { path: ['places', settings.on, 'sudo'], value: sudo, isDefault: !sudo },
    ...moveHealthCheck(context, hosts.old.host),
  ];
  return { address: destination, fields };
}

/**
 * Sets apart the DNS records that need no change, because the site's own DNS server was rebuilt with them. A public
 * address may also be in a zone elsewhere, so its record stays listed.
 * @param own What the DNS servers on this host answer with a new address.
 */
async function sortServedRecords(
  { snapshot, values }: RebuildContext,
  records: readonly DnsRecord[],
  own: readonly DnsRecord[],
): Promise<Pick<SiteHandover, 'dns' | 'served_dns'>> {
  const moved = addressesOf({ values });
  const servers = snapshot().links?.resolver?.servers.flatMap((server) => moved[server] ?? []) ?? [];
  const isServed = async (record: DnsRecord): Promise<boolean> => {
    if (!isNameRecord(record) || record.type === 'CNAME' || !isPrivate(record.new)) return false;
    if (own.some(({ name, new: now }) => name === record.name && now === record.new)) return true;
    const found = servers.length === 0 ? null : await resolveRecord(record.name, record.type, servers);
    return found?.includes(record.new) === true && !found.includes(record.old);
  };
  const served = await Promise.all(records.map(isServed));
  return {
    dns: records.filter((_, index) => served[index] !== true),
    served_dns: [...own, ...records.filter((_, index) => served[index] === true)],
  };
}
