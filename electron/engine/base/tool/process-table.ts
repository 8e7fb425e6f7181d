/**
 * Reads the process table from /proc on Linux and from `ps` on macOS. On Windows, the table is empty.
 *
 * See proc(5). `kill -0` is not a reliable liveness check, because it also succeeds for zombies.
 */
import { openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { withFile } from '../files/file-access.ts';
import { attempt } from '../platform/attempt.ts';
import { listWithPs, MARKER_NAME, type ProcessEntry } from './processes-without-proc.ts';

export { MARKER_NAME, type ProcessEntry };

/** If false, an empty process list means unknown. */
export const HAS_PROCESS_TABLE = process.platform === 'linux' || process.platform === 'darwin';

/** 1-based field number, as in proc(5). */
const START_TIME = 22;
/** Read limit for a process environment. Real environments are only a few pages long. */
const MAX_ENVIRONMENT = 4 * 1024 * 1024;

/** Lists all live processes, excluding zombies. */
export function livingProcesses(): ProcessEntry[] {
  if (process.platform === 'darwin') return listWithPs();
  return pids().flatMap((pid) => readProcess(pid) ?? []);
}

/** Returns null if the process does not exist or is a zombie. */
export function readProcess(pid: number): ProcessEntry | null {
  if (process.platform === 'darwin') return listWithPs(pid)[0] ?? null;
  const [state, parent, group, session, ...rest] = statFields(pid);
  const startTime = rest[START_TIME - 7];
  if (state === undefined || startTime === undefined || state === 'Z' || state === 'X') return null;
  return { pid, parent: Number(parent), group: Number(group), session: Number(session), startTime };
}

/**
 * Returns true if the process with this PID and start time is still running. Without /proc, PID reuse cannot be
 * detected.
 */
export function isLiving({ pid, startTime }: { pid: number; startTime: string | null }): boolean {
  if (process.platform === 'linux') return startTime !== null && readProcess(pid)?.startTime === startTime;
  return attempt(() => process.kill(pid, 0)) !== null;
}

/** Also works for zombies. Returns null if the start time is unavailable. */
export function startTimeOf(pid: number): string | null {
  if (process.platform === 'darwin') return readProcess(pid)?.startTime ?? null;
  return statFields(pid)[START_TIME - 3] ?? null;
}

/**
 * Returns fields 3 and up of the main thread's `stat`. Field 2 is the program name in parentheses and can contain any
 * character. QEMU emulates a process's own /proc/PID/stat with a wrong start time, so others would consider it dead.
 */
function statFields(pid: number): string[] {
  const stat = readProc(`/proc/${pid}/task/${pid}/stat`)?.toString('latin1');
  return stat === undefined ? [] : stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** Counts what a process has read from files, pipes and sockets. Returns 0 without /proc. */
export function bytesReadBy(pid: number): number {
  return Number(/^rchar: (\d+)$/mu.exec(readProc(`/proc/${pid}/io`)?.toString() ?? '')?.[1] ?? 0);
}

/** Returns `BLACKSTART_STEP` from a process's initial environment, or null if it is unset or unreadable. */
export function readMarker(pid: number): string | null {
  const environment = readProc(`/proc/${pid}/environ`);
  if (environment === null) return null;
  const name = Buffer.from(`${MARKER_NAME}=`);
  for (let at = environment.indexOf(name); at !== -1; at = environment.indexOf(name, at + 1)) {
    if (at !== 0 && environment[at - 1] !== 0) continue;
    const end = environment.indexOf(0, at);
    return environment.toString('utf8', at + name.length, end === -1 ? undefined : end);
  }
  return null;
}

function pids(): number[] {
  if (process.platform !== 'linux') return [];
  return readdirSync('/proc')
    .filter((name) => /^\d+$/u.test(name))
    .map(Number);
}

/** A process can exit at any time, so every read error is treated as "not found". */
function readProc(path: string): Buffer | null {
  if (process.platform !== 'linux') return null;
  return attempt(() => (path.endsWith('/environ') ? readPrefix(path) : readFileSync(path)));
}

function readPrefix(path: string): Buffer {
  return withFile(openSync(path, 'r'), (file) => {
    const chunks: Buffer[] = [];
    for (let size = 0; size < MAX_ENVIRONMENT;) {
      const chunk = Buffer.alloc(64 * 1024);
      const read = readSync(file, chunk);
      if (read === 0) break;
      chunks.push(chunk.subarray(0, read));
      size += read;
    }
    return Buffer.concat(chunks);
  });
}
