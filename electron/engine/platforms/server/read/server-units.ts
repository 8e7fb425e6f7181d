/** Sorts the units of a whole server by what a rebuild does with them. */
import type { Workload } from '../../../../contract/snapshot.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { type Member, readService, type Service } from '../../systemd/read/read-service.ts';
import { isOsUnit, isScheduled, roleOf } from '../../systemd/read/related-units.ts';
import { type Endpoint, parseListeners, portsAmong } from '../../systemd/read/sockets.ts';
import { kindOfUnit, type Unit } from '../../systemd/read/units.ts';
import { STARTS_CONTAINERS } from '../user-units.ts';
import { PROVIDED } from '../list-server.ts';
import { isOwnPackage, isOwnUnit } from '../name-patterns.ts';
import { isTunnelUnit } from '../../../snapshots/inventory/tunnels.ts';

export interface ServerUnits {
  /** They are paused until their data is back, and compared one by one. */
  services: Service[];
  firewalls: string[];
  /** A unit has the class of its package. */
  own: string[];
  /** The rest of what starts at boot, such as cron, the container engine and setup units. */
  supporting: { name: string; is_daemon: boolean }[];
}

/** By systemd's convention, a firewall pulls in this target. */
const isFirewall = ({ wants, name }: Unit): boolean =>
  (wants.includes('network-pre.target') || name === 'ufw.service') && !isTunnelUnit(name);

/** An enabled unit counts even if it is inactive: `ufw enable` and `nft -f` load the rules without it. */
export const listFirewalls = (startedAtBoot: readonly Unit[]): string[] =>
  startedAtBoot.filter((unit) => isFirewall(unit) && !unit.hasFailed).map(({ name }) => name);

const isOfOwnPackage = (unit: Unit): boolean => unit.package !== null && isOwnPackage(unit.package);

/** The others only run on demand, so they would come and go between snapshots. */
function startsAtBoot(unit: Unit, all: readonly Unit[]): boolean {
  if (unit.isEnabled) return true;
  if (!unit.isActive || isScheduled(unit, all) || /^$|^\/run\//u.test(unit.file)) return false;
  return (
    unit.package === null ||
    !isOsUnit(unit) ||
    all.some(({ wants, isEnabled }) => isEnabled && wants.includes(unit.name))
  );
}

function toMember(unit: Unit, all: readonly Unit[]): Member {
  const role: Workload['role'] = isTunnelUnit(unit.name) ? 'job' : roleOf(unit, all, false);
  return { ...unit, role: unit.isOneShot && role === 'database' ? 'application' : role, isScheduled: false };
}

async function readWithSockets(
  host: ProductionHost,
  member: Member,
  listeners: ReadonlyMap<string, Endpoint>,
): Promise<Service> {
  const service = await readService(host, member, listeners);
  if (service.process !== null || !member.isActive || kindOfUnit(member.name) !== 'service') return service;
  const inodes = (await host.ask('unit_sockets', [member.name])).stdout.toString().match(/\d+/gu) ?? [];
  return { ...service, endpoints: inodes.flatMap((inode) => listeners.get(inode) ?? []) };
}

/** It would start the containers of another system before that is restored. */
const startsContainers = ({ commands, package: owner }: Service): boolean =>
  owner === null && STARTS_CONTAINERS.test(commands[0]?.join(' ') ?? '');

function isWorkload(service: Service): boolean {
  if (isTunnelUnit(service.name)) return true;
  if (isOsUnit(service)) return portsAmong(service.endpoints).some(({ protocol }) => protocol === 'tcp');
  if (service.package === null || ['job', 'database', 'proxy'].includes(service.role)) return true;
  return service.isActive && !service.isOneShot;
}

/** @param without The timers that are jobs of their own, and the units that are excluded. */
export async function readServerUnits(
  host: ProductionHost,
  all: readonly Unit[],
  without: readonly string[],
): Promise<ServerUnits> {
  const used = all.filter(
    (unit) =>
      kindOfUnit(unit.name) !== 'target' &&
      !isOwnUnit(unit.name) &&
      !isOfOwnPackage(unit) &&
      !without.includes(unit.name) &&
      startsAtBoot(unit, all),
  );
  const others = used.filter((unit) => !isFirewall(unit));
  const mayServe = (unit: Unit): boolean =>
    isTunnelUnit(unit.name) ||
    (!PROVIDED.test(unit.package ?? '') &&
      (!isOsUnit(unit) || (unit.isActive && !unit.isOneShot && unit.triggers.length === 0)));
  const listeners = parseListeners((await host.ask('sockets')).stdout.toString());
  const read = await Promise.all(
    others.filter(mayServe).map((unit) => readWithSockets(host, toMember(unit, all), listeners)),
  );
  const services = read.filter((service) => isWorkload(service) && !startsContainers(service));
  const taken = [...services, ...read.filter(startsContainers)].map(({ name }) => name);
  return {
    services,
    own: all.flatMap((unit) => (unit.isEnabled && isOfOwnPackage(unit) ? unit.name : [])).sort(),
    firewalls: listFirewalls(used),
    supporting: others
      .filter(({ name, isActive }) => isActive && !taken.includes(name))
      .map(({ name, isOneShot }) => ({ name, is_daemon: kindOfUnit(name) === 'service' && !isOneShot })),
  };
}
