/** Checks a host as the target of a rebuild. */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { describeUnacceptedKey } from '../../contract/host-key.ts';
import type { RebuildFinding } from '../../contract/rebuild.ts';
import { usesRootlessDocker } from '../../contract/system.ts';
import { waitAtMost } from '../base/platform/answer-timeout.ts';
import { formatClockOffset, MAX_CLOCK_SKEW_MS } from '../../contract/wrong-clock.ts';
import { type AddressMap, planAddresses } from './addresses.ts';
import { failed, passed, warning } from './findings.ts';
import { dataFolders, HostFacts, inspectionScript } from './host-facts.ts';
import { judgeDisks, judgePorts, judgeProcessor, judgePrograms, measureDisks } from './judge-host.ts';
import type { CheckRequest, HostPlatform, SnapshotFiles, TargetReport } from './platform.ts';
import { offerPackages } from './offer-packages.ts';
import { judgeProvisions, listProvisions, testProvisions } from './provisions.ts';
import { CORRECTED_PROGRAMS, DNS_PROGRAMS } from '../../contract/dns-correction.ts';
import { BaselineStore } from '../comparison/store.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';
import { listAdmittingHosts } from './admitting-hosts.ts';
import { readValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';
import type { CommandResult } from './host.ts';

const PUBLIC_KEY = /^[\w-]{1,40} [\w+/=]{1,1400}$/u;
const ROOTLESS_LOGIN = 'For rootless Docker, start the daemon as this account, and run "docker context use rootless".';

export async function inspectHost(
  platform: HostPlatform,
  request: CheckRequest,
  files: SnapshotFiles,
): Promise<TargetReport> {
  const { store, snapshot, settings, system, wasEmpty, hasTenants, otherSystems = [] } = request;
  const addresses = readValue(request.values, 'addresses');
  const unstarted = otherSystems.flatMap((other) => store.latest(other) ?? []);
  const provisions = request.isLive ? listProvisions(snapshot, settings, { addresses, unstarted }) : [];
  const tests = [...platform.inspection(snapshot), ...testProvisions(provisions)];
  const answer = await request.host.shell(inspectionScript(snapshot, tests));
  const facts = new HostFacts(answer.stdout);
  if (!answer.ok || !facts.isComplete) {
    const login = explainLogin(answer, usesRootlessDocker(settings));
    const key = answer.hostKey === undefined ? {} : { host_key: answer.hostKey };
    return { ...key, findings: [login], content: null, target_address: null, addresses: {} };
  }
  const inspected = { snapshot, settings, system, store, facts, hasTenants, isLive: request.isLive };
  const report = platform.judge(inspected);
  const disks = measureDisks(inspected, report);
  const withFiles = report.hasOwnFiles === true ? [] : facts.all('filled');
  const filled = withFiles.flatMap(([index]) => dataFolders(snapshot)[Number(index)]?.name ?? []);
  const { map, findings } = planAddresses(snapshot, (await files) ?? [], facts, addresses);
  const offer = await offerPackages(request, facts, [...judgePrograms(inspected, system), ...report.findings]);
  const target = (await resolveHost(request.hosts?.now.host ?? null)) ?? facts.addresses[0] ?? null;
  const moves = { snapshot, store, system, hosts: request.hosts, otherSystems, addresses: map, target: target ?? '' };
  return {
    ...offer,
    ...(request.isLive && { elsewhere: listAdmittingHosts(moves), correctable_dns: listCorrectable(request, map) }),
    findings: [
      passed('login', 'Connected and authenticated.'),
      ...judgeTargetClock(facts, Date.now()),
      ...judgeProcessor(inspected),
      ...offer.findings,
      ...judgeDisks(disks, wasEmpty || facts.all('earlier-work').length > 0),
      ...judgeProvisions(provisions, facts),
      ...judgePorts(inspected, report, map),
      ...findings,
    ],
    content: {
      present: [...report.present, ...filled.map((path) => `files in ${path}`)],
      foreign: report.foreign ?? [],
      running: report.running ?? [],
      remote: request.isLive ? report.remote : [],
    },
    target_address: target,
    target_name: facts.text('name').slice(0, 253),
    addresses: map,
    host_addresses: facts.addresses,
    public_key: PUBLIC_KEY.exec(facts.text('host-key'))?.[0],
    disks: disks.filter(({ free }) => !Number.isNaN(free)),
  };
}

function listCorrectable({ store, snapshot }: CheckRequest, map: AddressMap): string[] {
  if (!modelOf(snapshot).isWholeServer || Object.keys(map).length === 0) return [];
  const zones = new BaselineStore(store.dataDir).latest(snapshot.system)?.measurement.server?.zones ?? [];
  const programs = CORRECTED_PROGRAMS.filter((one) => zones.some(({ program }) => program === one));
  return programs.map((program) => DNS_PROGRAMS[program]);
}

/** Behind NAT, the address that users reach is on none of the host's interfaces. */
export async function resolveHost(host: string | null): Promise<string | null> {
  if (host === null || isIP(host) !== 0) return host;
  const found = lookup(host, { order: 'ipv4first' }).then(({ address }) => address);
  return waitAtMost(found, 2_000).catch(() => null);
}

function explainLogin({ hostKey, refused, isStarted, error }: CommandResult, isRootless: boolean): RebuildFinding {
  if (hostKey !== undefined)
    return { about: 'login', outcome: 'unknown', text: describeUnacceptedKey(hostKey), fix: null };
  const text = error || 'The target did not run the inspection.';
  if (refused !== undefined)
    return { ...failed('login', text, 'Or start the recovery with the server’s password or key file.'), refused };
  if (!isStarted) return failed('login', text, 'Check the address, and that the server is running.');
  const fix = /\bsudo\b/u.test(error)
    ? 'Install sudo on the target and allow it without a password, or log in as root.'
    : 'Log in as root, or as an account with passwordless sudo.';
  return failed('login', text, isRootless ? `${fix} ${ROOTLESS_LOGIN}` : fix);
}

/** Compares this laptop's clock with that of a rebuild's target. A difference never stops the rebuild. */
function judgeTargetClock(facts: HostFacts, now: number): RebuildFinding[] {
  const seconds = facts.text('time');
  if (!/^\d+$/u.test(seconds)) return [];
  const aheadMs = Number(seconds) * 1000 - now;
  if (Math.abs(aheadMs) <= MAX_CLOCK_SKEW_MS) return [];
  const text = `The target's clock is ${formatClockOffset(aheadMs)} ${aheadMs > 0 ? 'ahead of' : 'behind'} this laptop's.`;
  const fix = 'Correct the one that is wrong. Certificates, logins, scheduled jobs and recorded times depend on them.';
  return [warning('clock', text, fix)];
}
