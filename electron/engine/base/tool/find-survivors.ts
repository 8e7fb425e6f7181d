/** Finds and kills a step's leftover processes, even if they have been reparented. */
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { livingProcesses, readMarker, readProcess, type ProcessEntry } from './process-table.ts';
import { attempt } from '../platform/attempt.ts';

/**
 * Identifies a step's processes. The data comes from memory while the step runs, and from the journal after a crash.
 */
export interface StepTrace {
  /** Processes that the step started since the last boot. The start time is used to detect PID reuse. */
  processes: readonly { pid: number; startTime: string | null }[];
  /** `RUN/STEP/ATTEMPT`, or a prefix of it that ends in `/`. */
  marker: string;
}

export interface Survivor {
  pid: number;
  startTime: string;
  marker: string | null;
}

/**
 * Returns a step's live processes: the recorded ones, their descendants, the members of their sessions and process
 * groups, and any process with the marker. A child that left its session and was started with an empty environment
 * cannot be found after its parent exits. On Windows, the list is always empty.
 */
export function findSurvivors(trace: StepTrace): Survivor[] {
  const living = livingProcesses();
  const roots = new Set(trace.processes.filter((known) => isSame(known, living)).map((known) => known.pid));
  const groups = new Set(trace.processes.filter((known) => !isReused(known, living)).map((known) => known.pid));
  const markers = new Map(living.map((entry) => [entry.pid, entry.marker ?? readMarker(entry.pid)]));
  const found = new Set<number>();
  for (const entry of living) {
    const marker = markers.get(entry.pid) ?? null;
    if (
      roots.has(entry.pid) ||
      groups.has(entry.group) ||
      groups.has(entry.session) ||
      (marker !== null && carries(marker, trace.marker))
    )
      found.add(entry.pid);
  }
  addDescendants(found, living);
  found.delete(process.pid);
  return parentsFirst(living.filter((entry) => found.has(entry.pid))).map(({ pid, startTime }) => ({
    pid,
    startTime,
    marker: markers.get(pid) ?? null,
  }));
}

/**
 * A shell whose child is killed first can run its next command, or exit with 0, before its own signal arrives. PID order
 * does not prevent this, because PIDs wrap around.
 */
export function parentsFirst<Entry extends Pick<ProcessEntry, 'pid' | 'parent'>>(entries: readonly Entry[]): Entry[] {
  const children = Map.groupBy(entries, ({ parent }) => parent);
  const pids = new Set(entries.map(({ pid }) => pid));
  const ordered = new Set(entries.filter(({ parent }) => !pids.has(parent)));
  for (const { pid } of ordered) for (const child of children.get(pid) ?? []) ordered.add(child);
  // PID reuse during a scan can produce a cycle, which has no root.
  return [...new Set([...ordered, ...entries])];
}

/**
 * Sends SIGTERM to all processes, then SIGKILL to any that remain after `graceMs`, until none is left.
 * @param find called repeatedly, because a terminating process tree can still fork
 * @returns the PIDs that survived, for example in an uninterruptible read from a failed disk
 */
export async function killSurvivors(find: () => Survivor[], graceMs = 5_000, lastMs = 3_000): Promise<number[]> {
  let start: number | undefined;
  const warned = new Set<number>();
  let pause = 5;
  for (;;) {
    const left = find();
    // On a busy machine, the first scan can take longer than the grace period.
    start ??= performance.now();
    const elapsed = performance.now() - start;
    if (left.length === 0 || elapsed > graceMs + lastMs) return left.map((survivor) => survivor.pid);
    for (const survivor of left) {
      if (elapsed >= graceMs) signal(survivor, 'SIGKILL');
      else if (!warned.has(survivor.pid)) terminate(survivor);
      warned.add(survivor.pid);
    }
    await delay(pause);
    pause = Math.min(pause * 1.5, 100);
  }
}

/** A stopped process handles SIGTERM only after SIGCONT. */
function terminate(survivor: Survivor): void {
  signal(survivor, 'SIGTERM');
  signal(survivor, 'SIGCONT');
}

function signal(survivor: Survivor, name: NodeJS.Signals): void {
  if (readProcess(survivor.pid)?.startTime !== survivor.startTime) return;
  try {
    process.kill(survivor.pid, name);
  } catch {
    // The process has already exited or belongs to another user. The next scan shows which.
  }
}

function carries(marker: string, wanted: string): boolean {
  return wanted.endsWith('/') ? marker.startsWith(wanted) : marker === wanted;
}

function isSame(known: StepTrace['processes'][number], living: readonly ProcessEntry[]): boolean {
  return living.some(
    (entry) => entry.pid === known.pid && known.startTime !== null && entry.startTime === known.startTime,
  );
}

/**
 * A process group keeps its ID after the leader exits, so only a different process with the leader's PID indicates
 * reuse.
 */
function isReused(known: StepTrace['processes'][number], living: readonly ProcessEntry[]): boolean {
  return living.some((entry) => entry.pid === known.pid) && !isSame(known, living);
}

function addDescendants(found: Set<number>, living: readonly ProcessEntry[]): void {
  let grown = true;
  while (grown) {
    grown = false;
    for (const entry of living) {
      if (!found.has(entry.parent) || found.has(entry.pid)) continue;
      found.add(entry.pid);
      grown = true;
    }
  }
}

/**
 * Returns the kernel's name for a process (at most 15 bytes). Arguments are omitted, because they may contain secrets.
 * Returns null if the process has exited or the platform does not provide the name.
 */
export function programNameOfProcess(pid: number): string | null {
  return attempt(() => readFileSync(`/proc/${pid}/comm`, 'utf8').trim());
}
