/** Compares the services of a rebuilt system with production's. No side effects. */
import { posix } from 'node:path';
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import type { Compared, Occasion } from '../occasion.ts';
import { type Cells, different, expected, matching, notCompared } from '../rows.ts';
import { describeState } from './describe-state.ts';
import {
  awaitsHealthCheck,
  failsOnBothSides,
  findExemption,
  findServiceFault,
  hasCompleted,
  pairServices,
  type ServiceFault,
  type ServicePair,
  isUp,
} from './judge-state.ts';
import { findMissingHardware, findOutsideHost, lacksInternet, lastMessage } from './log-evidence.ts';
import {
  isMeasuredService,
  type MeasuredServices,
  type MeasuredService,
  type MeasuredMount,
  type WriteAccess,
} from './measured.ts';
import { ROOT_HINT } from '../root-hint.ts';
import { devicesOf } from '../../../contract/devices.ts';

export function compareServices(compared: Compared<MeasuredServices>, occasion: Occasion): ComparisonRow[] {
  if (occasion.subject === 'backup') return [];
  const rows = pairServices(compared).flatMap((pair) => {
    if (pair.production.schedule !== undefined) return [compareJob(pair)];
    const state = compareState(pair, occasion);
    if (pair.found.state === 'missing' || findExemption(pair, occasion) !== null) return [state];
    return [state, ...compareReplicas(pair), ...compareUsers(pair), ...compareMounts(pair)];
  });
  return [...rows, ...listUnmeasured(compared)];
}

function listUnmeasured(compared: Compared<MeasuredServices>): ComparisonRow[] {
  const describe = (entry?: MeasuredServices[number]): string =>
    entry !== undefined && isMeasuredService(entry) ? describeState(entry) : 'Not measured';
  return compared.expected.flatMap((production) => {
    const found = compared.found.find(({ name }) => name === production.name);
    const lacking = isMeasuredService(production) ? found : production;
    if (lacking === undefined || isMeasuredService(lacking)) return [];
    const item = `Service ${production.name}`;
    const cells: Cells = { part: 'services', item, production: describe(production), found: describe(found) };
    return [notCompared(cells, lacking.unmeasured)];
  });
}

/** Whether the service has failed only because a rehearsal has no route out. */
export function isCutOff(pair: ServicePair, occasion: Occasion): boolean {
  if (occasion.subject !== 'rehearsal' || findServiceFault(pair, occasion) === null) return false;
  const services = occasion.deployment.workloads.map(({ name }) => name);
  return lacksInternet(pair.production, pair.found, services);
}

export function compareState(pair: ServicePair, occasion: Occasion): ComparisonRow {
  const { production, found } = pair;
  const isPaused = occasion.paused.includes(production.name) && found.state !== 'running';
  const cells: Cells = {
    part: 'services',
    item: `Service ${production.name}`,
    production: describeState(production),
    found: isPaused ? 'Paused' : describeState(found),
  };
  const exemption = findExemption(pair, occasion);
  if (exemption !== null) return expected(cells, exemption);
  const fault = findServiceFault(pair, occasion);
  if (fault !== null) {
    const failed = { ...cells, ...describeFault(fault, pair) };
    if (failsOnBothSides(pair))
      return notCompared(failed, 'It was not stable in production either. Fix it there, then refresh the system.');
    if (isCutOff(pair, occasion)) return reportCutOff(failed, pair);
    const devices = listUnprovided(pair, occasion);
    if (devices.length > 0) {
      const row = notCompared(failed, `It uses ${devices.join(', ')}, which a rehearsal cannot provide.`);
      return { ...row, raises: { code: 'not-started', level: 'at-risk' } };
    }
    const identity = [production.name, fault.code, ...subjectsOf(fault)];
    // An initialiser may only have failed because its work is already in the restored data.
    const effect = hasCompleted(production) ? 'at-risk' : 'not-ready';
    return different(failed, { identity, effect, log: found.log });
  }
  if (found.health === 'unhealthy')
    return notCompared(cells, 'It was unhealthy in production too. Fix it there, then refresh the system.');
  if (awaitsHealthCheck(pair)) return notCompared(cells, 'Its own health check had no result yet.');
  if (found.ports === null && (production.ports ?? []).length > 0)
    return notCompared(cells, `Its ports could not be read. ${ROOT_HINT}`);
  return matching(cells);
}

/** A container declares its devices. Only its log shows those of a unit. */
function listUnprovided({ production, found }: ServicePair, { subject, deployment }: Occasion): string[] {
  if (subject !== 'rehearsal') return [];
  return production.name.endsWith('.service') ? findMissingHardware(found) : devicesOf(deployment, production.name);
}

function reportCutOff(cells: Cells, { found }: ServicePair): ComparisonRow {
  const needs = findOutsideHost(found) ?? 'the internet';
  const reason = `It never started, because a rehearsal cannot reach ${needs}. A recovery depends on that access.`;
  return { ...notCompared(cells, reason), raises: { code: 'not-started', level: 'at-risk' }, needs };
}

function subjectsOf(fault: ServiceFault): string[] {
  if (fault.code === 'connection') return fault.peers;
  if (fault.code !== 'ports') return [];
  return fault.ports.map(({ port, protocol }) => (protocol === 'tcp' ? String(port) : `${port}/udp`));
}

function describeFault(fault: ServiceFault, { found }: ServicePair): Partial<Cells> {
  const subjects = subjectsOf(fault).join(', ');
  if (fault.code === 'ports')
    return { production: `Listening on port ${subjects}`, found: `Not listening on port ${subjects}` };
  const message = lastMessage(found.log).slice(0, 160).toWellFormed();
  const cause = message === '' ? '' : `: ${message}`;
  if (fault.code === 'connection') return { production: `Connected to ${subjects}`, found: `Not connected${cause}` };
  return { found: `${describeState(found)}${cause}` };
}

/** The project's files do not record `up --scale`. */
function compareReplicas({ production, found }: ServicePair): ComparisonRow[] {
  const { name, replicas: wanted = 1 } = production;
  const { replicas: actual = 1 } = found;
  if (found.state !== 'running' || actual >= wanted) return [];
  const cells: Cells = { part: 'services', item: `Replicas of ${name}`, production: `${wanted}`, found: `${actual}` };
  return [different(cells, { identity: [name, 'replicas', cells.found], effect: 'at-risk' })];
}

/** Workers come and go, so one user in common is enough. */
function compareUsers({ production, found }: ServicePair): ComparisonRow[] {
  if (production.users.length === 0 || found.users.length === 0) return [];
  if (found.users.some((user) => production.users.includes(user))) return [];
  const cells: Cells = {
    part: 'services',
    item: `User of ${production.name}`,
    production: production.users.join(', '),
    found: found.users.join(', '),
  };
  return [different(cells, { identity: [production.name, 'user', ...found.users], effect: 'at-risk' })];
}

function describeJob({ state, schedule }: MeasuredService): string {
  if (schedule === undefined) return 'Missing';
  return state === 'running' ? `Runs ${schedule}` : `Paused (${schedule})`;
}

/** Compares a cron job or timer. It must come back with its schedule, and paused. */
export function compareJob({ production, found }: ServicePair): ComparisonRow {
  const { name } = production;
  const cells: Cells = {
    part: 'services',
    item: `Job ${name}`,
    production: describeJob(production),
    found: describeJob(found),
  };
  if (found.schedule !== production.schedule)
    return different(cells, { identity: [name, 'schedule', cells.found], effect: 'not-ready' });
  if (found.state !== 'running') return expected(cells, 'paused until it is released');
  return different({ ...cells, found: 'Not paused' }, { identity: [name, 'not-paused'], effect: 'at-risk' });
}

const NAMED_PATHS = 3;
const NEEDS_ROOT =
  'Testing write access needs root, setpriv and GNU find on the host, and a running process of the user.';

function describeSource({ kind, source, device }: MeasuredMount): string {
  if (kind === 'anonymous') return 'Anonymous volume';
  if (kind === 'bind') return source;
  return device === undefined ? `Volume ${source}` : `Volume ${source} at ${device}`;
}

function isSameSource(production: MeasuredMount, found: MeasuredMount): boolean {
  if (production.kind !== found.kind) return false;
  if (production.kind === 'anonymous') return true;
  const hasDevices = production.device !== undefined && found.device !== undefined;
  return production.source === found.source && (!hasDevices || production.device === found.device);
}

/** Leaves out the paths below a folder that is listed itself. */
function lostPaths(production: WriteAccess, found: WriteAccess): string[] {
  const writable = new Set(production.writable);
  const lost = new Set(found.denied.filter(({ digest }) => writable.has(digest)).map(({ path }) => path));
  if (lost.has('')) return [''];
  return [...lost].filter((path) => !lost.has(posix.dirname(path))).toSorted();
}

function compareAccess(pair: ServicePair, production: MeasuredMount, found: MeasuredMount): ComparisonRow[] {
  const { name, users } = pair.production;
  const { target } = production;
  const item = `Write access of ${name} to ${target}`;
  const successor = found.access.find(({ user }) => !users.includes(user));
  const writers = production.access.filter(({ writable }) => writable.length > 0);
  return writers.flatMap((before) => {
    const cells: Cells = { part: 'services', item, production: `User ${before.user} can write`, found: 'Not tested' };
    const after = found.access.find(({ user }) => user === before.user) ?? successor;
    if (after === undefined) return [notCompared(cells, NEEDS_ROOT)];
    const lost = lostPaths(before, after);
    if (lost.length === 0) return [];
    const named = lost.slice(0, NAMED_PATHS).map((path) => posix.join(target, path));
    const more = lost.length > named.length ? ` and ${lost.length - named.length} more` : '';
    const text = `User ${after.user} cannot write to ${named.join(', ')}${more}`;
    return [different({ ...cells, found: text }, { identity: [name, 'write', target, ...lost], effect: 'not-ready' })];
  });
}

/** Compares what a service has mounted, and where it can write. Returns no row for a mount that matches. */
function compareMounts(pair: ServicePair): ComparisonRow[] {
  const { name, mounts } = pair.production;
  return mounts.flatMap((production) => {
    const { target } = production;
    const differs = (found: string): ComparisonRow =>
      different(
        { part: 'services', item: `Mount ${target} of ${name}`, production: describeSource(production), found },
        { identity: [name, 'mount', target, found], effect: 'not-ready' },
      );
    const found = pair.found.mounts.find((mount) => mount.target === target);
    if (found === undefined) return [differs('Not mounted')];
    if (!isSameSource(production, found)) return [differs(describeSource(found))];
    if (found.is_read_only && !production.is_read_only) return [differs('Read-only')];
    if (!isUp(pair.found)) return [];
    if (production.access.length > 0 || found.access.every(({ denied }) => denied.length === 0))
      return compareAccess(pair, production, found);
    const item = `Write access of ${name} to ${target}`;
    return [notCompared({ part: 'services', item, production: 'Not tested', found: 'Partly denied' }, NEEDS_ROOT)];
  });
}
