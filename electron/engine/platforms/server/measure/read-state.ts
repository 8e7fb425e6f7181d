/** Measures the server itself: production, a rehearsal or a rebuilt server. */
import { createHmac } from 'node:crypto';
import type { Deployment } from '../../../../contract/snapshot.ts';
import type {
  Account,
  HostPort,
  MeasuredServer,
  Setting,
  UnitState,
  Chain,
} from '../../../comparison/host/measured.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { isLoopback } from '../../../base/platform/socket-address.ts';
import { parseListeners } from '../../systemd/read/sockets.ts';
import { parseRelations, requiresKernelRelease } from '../dpkg/database.ts';
import { selectMounts } from '../read/server-setup.ts';
import { ENGINE_PROGRAM } from '../list-server.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import { measureDisk } from './list-disk.ts';
import { type LinksRequest, measureLinks } from '../site/measure-links.ts';
import { isLostAddress } from '../../../../contract/lost-server.ts';
import { parseZones, toServedZones } from '../site/dns/read-zones.ts';

export const LOCAL_DISK = 'local disk';

const CONTAINER_GROUP = /(?:[\da-f]{64}(?:\.scope)?(?:\/container)?|\/(?:docker|containerd)\.service)$/u;
const TRANSIENT_MOUNT = /^\/(?:dev|proc|run|snap|sys|var\/lib\/(?:docker|containerd|containers|kubelet))\//u;
const NETWORK_TYPE = /^(?:nfs4?|cifs|smb3|ceph|fuse\.(?!lxcfs).*)$/u;

const linesOf = (output: string): string[][] => (output.match(/\S.*/gu) ?? []).map((line) => line.trim().split(/\s+/u));
const tagged = (output: string, tag: string): string[][] =>
  linesOf(output).flatMap(([first, ...rest]) => (first === tag ? [rest] : []));
const toSetting = ([name = '', ...words]: readonly string[]): Setting => ({ name, value: words.join(' ') });
const tableOf = (output: string, tag: string): Map<string, string> =>
  new Map(tagged(output, tag).map(([key = '', value = '']) => [key, value]));

function toAccount([name = '', password, ...groups]: readonly string[]): Account {
  return { name, has_password: password === '1', groups: [...new Set(groups)].toSorted() };
}

/** A package that requires one kernel release never comes back, so it is not compared. */
function parsePackages(output: string): Setting[] {
  const requirements = tagged(output, 'requires').map(toSetting);
  const modules = requirements.filter(({ value }) => requiresKernelRelease(parseRelations(value)));
  const installed = tagged(output.replace(/^triggers-\w+/gmu, 'installed'), 'installed').map(toSetting);
  return installed.filter(({ name }) => !modules.some((module) => module.name === name));
}

function parseUnits(output: string): UnitState[] {
  const enabled = tableOf(output, 'enabled');
  const states = tableOf(output, 'state');
  const services = [...states.keys()].filter((name) => name.endsWith('.service'));
  const names = [...new Set([...enabled.keys(), ...services])].toSorted();
  const denied = tableOf(output, 'denied');
  return names.map((name) => ({
    name,
    is_enabled: enabled.has(name),
    state: states.get(name) ?? 'inactive',
    ...(denied.has(name) && { is_denied: true }),
  }));
}

function parseMounts(output: string): Setting[] {
  const fstab = tagged(output, 'fstab').map((words) => words.join(' '));
  const declared = selectMounts(fstab.join('\n')).map((line) => line.split(' ')[1]?.replace(/\/$/u, ''));
  return tagged(output, 'mounted').flatMap(([source = '', name = '', type = '']) => {
    // The type of a bind mount is that of its disk, and an automount changes its type when it is used.
    if (declared.includes(name)) return { name, value: 'mounted' };
    if (TRANSIENT_MOUNT.test(name)) return [];
    if (source.startsWith('/dev/') || type === 'zfs') return { name, value: LOCAL_DISK };
    return NETWORK_TYPE.test(type) ? { name, value: 'mounted' } : [];
  });
}

/** Since OpenSSH 10.4, the keywords are in mixed case. */
function parseSshPolicy(output: string, key: Buffer): Setting[] {
  const byName = Map.groupBy(linesOf(output).map(toSetting), ({ name }) => name.toLowerCase());
  byName.delete('hostkey');
  return Array.from(byName, ([name, settings]) => {
    const value = settings
      .map((setting) => setting.value)
      .toSorted()
      .join(', ');
    const mayBeSecret = /^setenv$|command$/u.test(name) && value !== 'none';
    return {
      name,
      value: mayBeSecret ? `digest ${createHmac('sha256', key).update(value).digest('hex').slice(0, 10)}` : value,
    };
  });
}

/** The ports of containers are measured with their own systems. */
export function parsePorts(output: string): HostPort[] {
  const holders = tableOf(output, 'holder');
  const groups = tableOf(output, 'cgroup');
  const programs = tableOf(output, 'program');
  const activators = tableOf(output, 'activator');
  const ports = [...parseListeners(output)].flatMap(([inode, socket]) => {
    const pid = holders.get(inode) ?? '';
    const group = groups.get(pid) ?? '';
    if (typeof socket === 'string' || CONTAINER_GROUP.test(group) || ENGINE_PROGRAM.test(programs.get(pid) ?? ''))
      return [];
    const { protocol, address, port } = socket;
    const unit = activators.get(String(port)) ?? group.split('/').findLast((name) => name.endsWith('.service'));
    return { protocol, address, port, unit: unit ?? '' };
  });
  // The others belong to a login session, such as a forwarded port, or to the kernel's side of a VPN.
  const lasting = ports.filter(
    ({ unit, protocol, address }) => unit !== '' || (protocol === 'tcp' && !isLoopback(address)),
  );
  return [...new Map(lasting.map((one) => [JSON.stringify(one), one])).values()].toSorted((a, b) => a.port - b.port);
}

type ServerRequest = LinksRequest & Pick<MeasureRequest, 'key'> & { deployment: Pick<Deployment, 'storage'> };

export async function measureServer(host: ProductionHost, request: ServerRequest): Promise<MeasuredServer> {
  const { key, site, deployment } = request;
  async function read<T>(name: string, parse: (output: string) => T): Promise<T | null> {
    const { status, stdout } = await host.ask(`state_${name}`);
    return status === 0 ? parse(stdout.toString()) : null;
  }
  const session = (await read('login', String)) ?? '';
  const nftables = await read('nftables', String);
  // The copy of a lost server has the kernel and the disks of its sandbox.
  const isCopy = isLostAddress(host.address);
  return {
    accounts: await read('accounts', (output) => linesOf(output).map(toAccount)),
    packages: await read('packages', parsePackages),
    units: await read('units', parseUnits),
    mounts: isCopy ? null : await read('mounts', parseMounts),
    kernel: isCopy ? null : await read('kernel', (output) => linesOf(output).map(toSetting)),
    firewall: nftables === null ? null : await read('iptables', (output) => parseFirewall(nftables, output)),
    ssh: await read('ssh', (output) => parseSshPolicy(output, key)),
    ports: await read('ports', parsePorts),
    links: isCopy ? undefined : await measureLinks(host, request),
    interfaces: [...tableOf(session, 'interface').keys()],
    login: tagged(session, 'login').join(''),
    is_locked: tagged(session, 'locked').length > 0,
    ...(site === 'production'
      ? {
          disk: await measureDisk(host, deployment),
          zones: toServedZones(parseZones((await read('zones', String)) ?? '')),
        }
      : {
          jobs: (await read('jobs', (output) => linesOf(output).map(toSetting))) ?? undefined,
          login_refusal: tagged(session, 'rehearsed').map(toSetting)[0]?.value,
        }),
  };
}

interface Rule {
  chain: string;
  text: string;
}

/** The tables, chains and sets of container engines, hypervisors, VPNs and ban lists. */
const DYNAMIC_NAME =
  /(?:^|[ @])(?:DOCKER(?!-USER)|docker-bridges|CNI-|NETAVARK|netavark|KUBE-|kube-proxy|LIBVIRT_|libvirt_|f2b-|addr6?-set-|CROWDSEC|crowdsec|sshguard|ts-(?:input|forward|postrouting)|wg-quick-)/u;
const ROUTING_CHAIN = / (?:FORWARD|PREROUTING|POSTROUTING)$/u;
const ENGINE_RULE =
  /\b(?:docker0|docker_gwbridge|br-[\da-f]{12}|DOCKER-USER)\b|^-s (\S+) -d \1 .*MASQUERADE$|^-d 127\S+ ! -i lo .*DROP$/u;
const COMMENT = /(?:^| )(?:-m comment --)?comment (?:"(?:\\.|[^"\\])*"|\S+)/gu;
/** A chain that only accepts is the same as no chain. */
const WITHOUT_EFFECT = /^(?:policy (?:ACCEPT|-)|)$/u;

function isStatic({ chain, text }: Rule): boolean {
  if (WITHOUT_EFFECT.test(text) || DYNAMIC_NAME.test(`${chain} ${text}`)) return false;
  if (chain.endsWith(' DOCKER-USER')) return text !== '-j RETURN';
  return !ROUTING_CHAIN.test(chain) || !ENGINE_RULE.test(text);
}

function parseIptables(output: string): Rule[] {
  const rules: Rule[] = [];
  let family = '';
  let table = '';
  for (const line of output.split('\n')) {
    family = /^family (.+)/u.exec(line)?.[1] ?? family;
    table = /^\*(.+)/u.exec(line)?.[1] ?? table;
    const [, name, text = ''] = /^-A (\S+) (.*)/u.exec(line.replace(/^:(\S+) (\S+).*/u, '-A $1 policy $2')) ?? [];
    if (name !== undefined) rules.push({ chain: `${family} ${table} ${name}`, text });
  }
  return rules;
}

function parseNftables(output: string): Rule[] {
  const rules: Rule[] = [];
  let table = '';
  let name = '';
  for (const line of output.replace(/,\n\s+/gu, ', ').split('\n')) {
    table = /^table (.+?) \{/u.exec(line)?.[1] ?? table;
    name = /^\t(?:chain )?(\S.*) \{$/u.exec(line)?.[1] ?? name;
    if (line.startsWith('\t\t')) rules.push({ chain: `${table} ${name}`, text: line.trim() });
    if (/^\tflags .*dormant/u.test(line)) rules.push({ chain: table, text: 'flags dormant' });
  }
  const filledAtRunTime = rules.filter(({ text }) => /^(?:flags .*)?(?:dynamic|timeout)\b/u.test(text));
  const sets = new Set(filledAtRunTime.map(({ chain }) => chain));
  return rules.filter(({ chain, text }) => !sets.has(chain) || !text.startsWith('elements'));
}

/** Parses the loaded firewall rules, without those that programs add and remove while they run. */
export function parseFirewall(nftables: string, iptables: string): Chain[] {
  const saved = parseIptables(iptables);
  // nft also lists the chains of iptables, but cannot print all their rules.
  const known = new Set(saved.map(({ chain }) => chain));
  const all = [...saved, ...parseNftables(nftables).filter(({ chain }) => !known.has(chain))];
  const kept = all.map(({ chain, text }) => ({ chain, text: text.replace(COMMENT, '').trim() })).filter(isStatic);
  const byChain = Map.groupBy(kept, ({ chain }) => chain);
  const chains = Array.from(byChain, ([name, rules]) => ({ name, rules: rules.map(({ text }) => text) }));
  return chains.filter(({ rules }) => !rules.every((rule) => rule.endsWith('policy accept;')));
}
