/** Judges the units and the listening ports of a rebuilt server. No side effects. */
import type { HostPort, MeasuredServer, UnitState } from '../../../comparison/host/measured.ts';
import { FIRST_EPHEMERAL, isLoopback } from '../../../base/platform/socket-address.ts';
import { isTunnelUnit } from '../../../snapshots/inventory/tunnels.ts';
import { isPartOfOs } from '../../systemd/read/operating-system.ts';
import { isOwnUnit } from '../name-patterns.ts';
import { isScheduler } from '../schedulers.ts';
import { because, type Excuse, inSandbox, type Section, type Sides, TARGETS_OWN, unknown } from './section.ts';

const HAS_OWN_ROW = because('services are compared in their own rows');
const PAUSED = because('jobs and tunnels are paused');
const COMES_AND_GOES = because('some come and go in production');

const stemOf = (id: string): string => id.replace(/^\w+:|\.(?:service|socket|timer|path)$/gu, '');
const isWorkload = (unit: string, { occasion }: Sides): boolean =>
  occasion.deployment.workloads.some(({ name }) => name === unit);
const isActiveOn = ({ units }: MeasuredServer, unit: string): boolean =>
  units?.find(({ name }) => name === unit)?.state === 'active';

function excuseUnit(
  unit: string,
  {
    occasion: {
      paused,
      excluded,
      deployment: { runtime },
    },
  }: Sides,
): Excuse | null {
  if (isOwnUnit(unit) || (runtime.kind === 'server' && runtime.own_units?.includes(unit) === true)) return TARGETS_OWN;
  const isJob = runtime.kind === 'server' && runtime.jobs.some((job) => job.unit === unit);
  if (isJob || isScheduler(unit) || paused.includes(unit)) return PAUSED;
  return excluded.map(stemOf).includes(stemOf(unit)) ? because('some are excluded') : null;
}

/** The operating system's units manage the kernel and the devices. Any other must say in its log that it was denied. */
function excuseBySandbox(unit: string, sides: Sides): Excuse | null {
  const isDenied = sides.found.units?.some(({ name, is_denied }) => name === unit && is_denied === true) === true;
  // An account's own unit can have any name.
  const isOfOs = isPartOfOs(unit) && sides.expected.units?.some(({ name }) => name === unit) === true;
  return isDenied || isOfOs ? inSandbox(sides, 'access to the kernel and its devices') : null;
}

function excuseState({ name, state }: UnitState, after: UnitState, sides: Sides): Excuse | null {
  if (isWorkload(name, sides)) return HAS_OWN_ROW;
  if (state !== 'active') return because('some were not active in production');
  if (after.state === 'failed') return excuseBySandbox(name, sides);
  if (!sides.history.every((server) => isActiveOn(server, name))) return COMES_AND_GOES;
  // It may have a condition on the hardware, or start the containers of another system.
  return unknown('They are enabled, but have not started. Check them after a reboot.');
}

export const UNITS: Section<UnitState> = {
  item: 'Enabled units',
  noun: 'unit',
  list: ({ units }) => units?.filter((unit) => unit.is_enabled) ?? null,
  describe: ({ state }) => state,
  show: (unit) => unit?.state ?? 'not enabled',
  excuse({ name, before, after }, sides) {
    if (before === undefined) return TARGETS_OWN;
    return excuseUnit(name, sides) ?? (after === undefined ? null : excuseState(before, after, sides));
  },
};

interface BoundPort {
  name: string;
  unit: string;
  /** A program that binds to each interface gets other addresses on the new server, so only the scope counts. */
  scope: 'all addresses' | 'selected addresses' | 'loopback';
}

function scopeOf(sockets: readonly HostPort[]): BoundPort['scope'] {
  if (sockets.some(({ address }) => address === '')) return 'all addresses';
  return sockets.every(({ address }) => isLoopback(address)) ? 'loopback' : 'selected addresses';
}

/** The kernel may assign another high port at each start. */
const nameOf = ({ port, protocol, unit }: HostPort): string =>
  port < FIRST_EPHEMERAL ? `${port}/${protocol}` : `high port of ${unit || 'no unit'}`;

function listPorts({ ports }: MeasuredServer): BoundPort[] | null {
  if (ports === null) return null;
  return Array.from(Map.groupBy(ports, nameOf), ([name, sockets]) => {
    const units = sockets.map(({ unit }) => unit);
    return { name, unit: units.find((unit) => !isOwnUnit(unit)) ?? units[0] ?? '', scope: scopeOf(sockets) };
  });
}

const hasPort = ({ ports }: MeasuredServer, name: string): boolean =>
  ports?.some((port) => nameOf(port) === name) === true;

function excuseMissing({ name, unit }: BoundPort, sides: Sides): Excuse | null {
  if (isWorkload(unit, sides)) return HAS_OWN_ROW;
  if (!sides.history.every((server) => hasPort(server, name))) return COMES_AND_GOES;
  // Such a port is the kernel's, or the inventory reports its program.
  if (unit === '') return inSandbox(sides, 'program or kernel service for a port without a unit');
  return isTunnelUnit(unit) ? PAUSED : excuseBySandbox(unit, sides);
}

function excuseAdded({ name, unit, scope }: BoundPort, sides: Sides): Excuse | null {
  const isOfSandbox = sides.occasion.subject === 'rehearsal' && !isWorkload(unit, sides);
  if (scope === 'loopback' || isOfSandbox || isOwnUnit(unit)) return TARGETS_OWN;
  return sides.history.some((server) => hasPort(server, name)) ? COMES_AND_GOES : null;
}

export const PORTS: Section<BoundPort> = {
  item: 'Listening ports',
  noun: 'port',
  list: listPorts,
  describe: ({ scope }) => scope,
  show: (port) =>
    port === undefined ? 'not listening' : `${port.unit || 'a program without a unit'} on ${port.scope}`,
  excuse({ before, after }, sides) {
    if (before === undefined) return after === undefined ? null : excuseAdded(after, sides);
    if (after === undefined) return excuseUnit(before.unit, sides) ?? excuseMissing(before, sides);
    if (isOwnUnit(after.unit)) return excuseUnit(before.unit, sides);
    const isNarrowed = before.scope === 'selected addresses' && after.scope === 'loopback';
    return isNarrowed ? inSandbox(sides, "interface like production's") : null;
  },
};
