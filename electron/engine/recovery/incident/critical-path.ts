/**
 * Pure functions that compute each system's measured or forecast recovery time and the incident's critical path. Times
 * are wall-clock milliseconds.
 */
import { formatDuration, systemName, iso } from '../../../contract/wording.ts';
import type { CriticalPathPart } from '../../../contract/incident-view.ts';

export interface PathNode {
  runbook: string;
  system: string;
  after: readonly string[];
  /** Null if the recovery has not started. */
  begun: number | null;
  /** When service was restored, or the forecast for a recovery in progress. Null if unknown. */
  end: { at: number; measured: boolean } | null;
  /** Expected duration of a recovery that has not started, or null if there is no estimate. */
  expected: number | null;
  /** The server system of its host. It only waits until that has started its services. */
  server?: string | undefined;
  /** The time from its beginning until its services have started. */
  startedAfter?: number | undefined;
  /** Nodes that have one of these in common take turns. */
  services?: readonly string[] | undefined;
}

export interface NodeTimes {
  from: number;
  to: number | null;
  measured: boolean;
}

/**
 * Computes each node's start and end. A node that has not started is scheduled as soon as its dependencies are
 * recovered, but not in the past.
 */
export function scheduleNodes(nodes: readonly PathNode[], now: number): Map<string, NodeTimes> {
  const placed = new Map<string, NodeTimes>();
  const byId = new Map(nodes.map((one) => [one.runbook, one]));
  const place = (one: PathNode): NodeTimes => {
    const known = placed.get(one.runbook);
    if (known !== undefined) return known;
    const made =
      one.begun !== null
        ? { from: one.begun, to: one.end?.at ?? null, measured: one.end?.measured ?? false }
        : toCome(one);
    placed.set(one.runbook, made);
    return made;
  };
  const freeAt = (other: PathNode, { server }: PathNode): number | null => {
    const { from, to } = place(other);
    return other.system === server && other.startedAfter !== undefined ? from + other.startedAfter : to;
  };
  const toCome = (one: PathNode): NodeTimes => {
    const needed = one.after.flatMap((id) => byId.get(id) ?? []).map((other) => freeAt(other, one));
    const turns = nodes
      .filter((other) => placed.has(other.runbook) || other.begun !== null)
      .filter(({ services = [] }) => services.some((service) => one.services?.includes(service)))
      .map((other) => freeAt(other, one));
    const isKnown = !needed.includes(null);
    const from = Math.max(now, ...[...needed, ...turns].map((at) => at ?? now));
    return { from, to: isKnown && one.expected !== null ? from + one.expected : null, measured: false };
  };
  for (const one of nodes) place(one);
  return placed;
}

/** Delays shorter than this are not reported as idle time. */
const IDLE_THRESHOLD_MS = 60_000;

/**
 * Returns the dependency chain from the incident start to the last recovered system, or an empty list if the end time
 * is unknown.
 */
export function findCriticalPath(
  nodes: readonly PathNode[],
  placed: ReadonlyMap<string, NodeTimes>,
  outage: number,
): CriticalPathPart[] {
  const ends = nodes.flatMap((one) => {
    const to = placed.get(one.runbook)?.to;
    return to === null || to === undefined ? [] : [{ one, to }];
  });
  if (ends.length === 0 || ends.length < nodes.length) return [];
  const last = ends.reduce((latest, next) => (next.to > latest.to ? next : latest));
  const path: CriticalPathPart[] = [];
  for (let at: PathNode | null = last.one; at !== null;) {
    const before = waitedFor(at, nodes, placed);
    path.unshift(partOf(at, before, placed, { outage, isLast: at === last.one }));
    at = before;
  }
  return path;
}

/** Returns the last dependency to recover before this node started, or null if there is none. */
function waitedFor(one: PathNode, nodes: readonly PathNode[], placed: ReadonlyMap<string, NodeTimes>): PathNode | null {
  const from = placed.get(one.runbook)?.from ?? 0;
  const before = nodes
    .filter(({ runbook }) => one.after.includes(runbook))
    .flatMap((other) => {
      const to = placed.get(other.runbook)?.to;
      return to === null || to === undefined || to > from ? [] : [{ other, to }];
    });
  return before.length === 0 ? null : before.reduce((latest, next) => (next.to > latest.to ? next : latest)).other;
}

function describeWait({ begun, after }: PathNode, before: PathNode | null): string {
  if (before !== null) {
    const name = systemName(before.system);
    return begun === null ? `it cannot start until ${name} is recovered` : `it waited for ${name}`;
  }
  if (begun === null) return 'it does not wait for another system';
  // A system can start as soon as the services that it needs are running.
  if (after.length > 0) return 'it overlapped with the recovery of its dependencies';
  return 'it did not wait for another system';
}

function partOf(
  one: PathNode,
  before: PathNode | null,
  placed: ReadonlyMap<string, NodeTimes>,
  { outage, isLast }: { outage: number; isLast: boolean },
): CriticalPathPart {
  const { from, to, measured } = placed.get(one.runbook) ?? { from: outage, to: outage, measured: false };
  const ready = before === null ? outage : (placed.get(before.runbook)?.to ?? outage);
  const idle = Math.max(0, from - ready);
  const begun = one.begun !== null;
  const idleWords =
    idle < IDLE_THRESHOLD_MS
      ? ''
      : begun
        ? `, and started ${formatDuration(idle / 1000)} after ${before === null ? 'the incident start' : 'that system was recovered'}`
        : `, and has not started`;
  const role = isLast ? `Last system to recover${measured ? '' : ' (forecast)'}` : 'Blocks other systems';
  return {
    runbook: one.runbook,
    system: one.system,
    from: iso(from),
    to: iso(to ?? from),
    measured,
    idle_s: Math.round(idle / 1000),
    why: `${role}: ${describeWait(one, before)}${idleWords}.`,
  };
}
