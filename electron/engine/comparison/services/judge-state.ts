/** Decides whether a rebuilt service runs as it does in production. No side effects. */
import type { Compared, Occasion } from '../occasion.ts';
import { keepsFailingToConnect } from './log-evidence.ts';
import { isMeasuredService, type ListeningPort, type MeasuredService, type MeasuredServices } from './measured.ts';

/** One or two restarts are usual while a database starts. */
const LOOP_RESTARTS = 3;
export const UPTIME_SECONDS = { withEvidence: 5, withoutEvidence: 15, afterLoop: 30 } as const;

export type ServiceFault =
  | { code: 'missing' | 'down' | 'unhealthy' }
  | { code: 'ports'; ports: ListeningPort[] }
  | { code: 'connection'; peers: string[] };

export interface ServicePair {
  production: MeasuredService;
  found: MeasuredService;
  history: readonly MeasuredService[];
}

export function missingService(name: string): MeasuredService {
  return {
    name,
    state: 'missing',
    exit_status: null,
    is_one_shot: false,
    health: null,
    restarts: 0,
    uptime_seconds: null,
    image: '',
    users: [],
    mounts: [],
    ports: null,
    connected_to: [],
    uses_internet: false,
  };
}

/** Returns the services that were measured on both sides. */
export function pairServices(compared: Compared<MeasuredServices>): ServicePair[] {
  const earlier = compared.history.flat().filter(isMeasuredService);
  return compared.expected.filter(isMeasuredService).flatMap((production) => {
    const found = compared.found.find(({ name }) => name === production.name) ?? missingService(production.name);
    const history = earlier.filter(({ name }) => name === production.name);
    return isMeasuredService(found) ? [withoutOutage({ production, found, history })] : [];
  });
}

/** A baseline may be recorded during an outage, or while a backup job has stopped the service. That excuses no failure. */
function withoutOutage(pair: ServicePair): ServicePair {
  const { production, found, history } = pair;
  const wasTried = !['missing', 'stopped'].includes(found.state) && !hasCompleted(found);
  if (hasStarted(production) || production.is_one_shot || !wasTried) return pair;
  const usual = history.findLast((earlier) => earlier.image === production.image && isUp(earlier));
  // The neighbour may be of another snapshot, with other mounts.
  return usual === undefined ? pair : { ...pair, production: { ...usual, mounts: production.mounts } };
}

export const hasCompleted = ({ state, exit_status }: MeasuredService): boolean =>
  state === 'exited' && exit_status === 0;

export const isCrashLooping = ({ restarts, uptime_seconds }: MeasuredService): boolean =>
  restarts >= LOOP_RESTARTS && (uptime_seconds ?? 0) < UPTIME_SECONDS.afterLoop;

export const isUp = (service: MeasuredService): boolean => service.state === 'running' && !isCrashLooping(service);

/** Production may be measured soon after a deployment, in which a service restarted until its database was up. */
function hasStarted(service: MeasuredService): boolean {
  const isServing = service.health === 'healthy' || (service.ports ?? []).length > 0;
  return isUp(service) || (isServing && (service.uptime_seconds ?? 0) >= UPTIME_SECONDS.withEvidence);
}

export const failsOnBothSides = ({ production, found }: ServicePair): boolean =>
  !hasStarted(production) && !hasCompleted(production) && !isUp(found);

/** Whether a task that has ended in production is still at work. It may yet fail, or change the data. */
export const isUnfinished = ({ production, found }: ServicePair): boolean =>
  hasCompleted(production) && isUp(found) && found.uptime_seconds !== null && (found.ports ?? []).length === 0;

/** Returns why the service does not have to run after a rebuild, or null if it must. */
export function findExemption({ production, found, history }: ServicePair, occasion: Occasion): string | null {
  const { name } = production;
  if (occasion.paused.includes(name)) return 'paused until it is released';
  const workload = occasion.deployment.workloads.find((candidate) => candidate.name === name);
  if (workload === undefined) return 'not part of this snapshot';
  if (occasion.excluded.includes(name) && !isUp(found)) return 'excluded';
  const hasFailed = isCrashLooping(found) || (['exited', 'restarting'].includes(found.state) && !hasCompleted(found));
  if (hasCompleted(production) && hasFailed) return null;
  if (['exited', 'stopped', 'missing'].includes(production.state)) return 'not running in production';
  // A server that was once stopped for maintenance has also exited with status 0.
  const hasRunOnce = production.ports?.length === 0 && history.some(hasCompleted);
  const isTask = production.is_one_shot || hasRunOnce || (workload.role === 'job' && !workload.is_running);
  const isOver = hasCompleted(found) || (!workload.is_running && ['missing', 'stopped'].includes(found.state));
  return isTask && isOver ? 'runs to completion' : null;
}

function listensOn({ ports }: MeasuredService, wanted: ListeningPort): boolean {
  const same = ports?.find(({ port, protocol }) => port === wanted.port && protocol === wanted.protocol);
  return same !== undefined && (wanted.is_loopback || !same.is_loopback);
}

/** A port that the same image did not always have open comes and goes by itself. */
function steadyPorts({ production, history }: ServicePair): ListeningPort[] {
  const comparable = history.filter(({ image, ports }) => image === production.image && (ports ?? []).length > 0);
  return (production.ports ?? []).filter((port) => comparable.every((earlier) => listensOn(earlier, port)));
}

const hasEvidence = (pair: ServicePair): boolean =>
  pair.found.health === 'healthy' || steadyPorts(pair).some((port) => listensOn(pair.found, port));

/** A server may connect only when a request arrives, so this is limited to workers. */
export function missingPeers(pair: ServicePair, { paused }: Occasion): string[] {
  if (hasEvidence(pair) || pair.found.ports === null) return [];
  return pair.production.connected_to.filter(
    (peer) => !pair.found.connected_to.includes(peer) && !paused.includes(peer),
  );
}

export function findServiceFault(pair: ServicePair, occasion: Occasion): ServiceFault | null {
  const { production, found } = pair;
  if (found.state === 'missing') return { code: 'missing' };
  if (!isUp(found)) return { code: 'down' };
  const ports = found.ports === null ? [] : steadyPorts(pair).filter((port) => !listensOn(found, port));
  if (ports.length > 0) return { code: 'ports', ports };
  if (found.health === 'unhealthy' && production.health !== 'unhealthy') return { code: 'unhealthy' };
  const peers = missingPeers(pair, occasion);
  return peers.length > 0 && keepsFailingToConnect(found) ? { code: 'connection', peers } : null;
}

export const awaitsHealthCheck = ({ production, found }: ServicePair): boolean =>
  found.health === 'starting' && production.health === 'healthy';

/** Returns how much longer the service must run before it counts as staying up. */
export function secondsToConfirm(pair: ServicePair): number {
  const { restarts, uptime_seconds: uptime } = pair.found;
  if (uptime === null) return 0;
  const required = hasEvidence(pair) && restarts === 0 ? UPTIME_SECONDS.withEvidence : UPTIME_SECONDS.withoutEvidence;
  return Math.max(0, required - uptime);
}
