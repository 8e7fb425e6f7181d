/**
 * The system's processes as Linux shows them under /proc, and macOS with `ps`. On Windows the table is empty.
 *
 * Source: proc(5). `kill -0` is no test for life, since it succeeds for a process that has ended and was never reaped.
 */
import { openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { withFile } from '../files/file-access.ts';
import { attempt } from '../platform/attempt.ts';
import { listWithPs, MARKER_NAME, type ProcessEntry } from './processes-without-proc.ts';

export { MARKER_NAME, type ProcessEntry };

/** Without it, an empty list of processes means that nobody knows. */
export const HAS_PROCESS_TABLE = process.platform === 'linux' || process.platform === 'darwin';

/** Counted from 1, as in proc(5). */
const START_TIME = 22;
/** Environments are at most a few pages; what lies behind is not searched. */
const MAX_ENVIRONMENT = 4 * 1024 * 1024;

/** Every process that has not ended, zombies left out. */
export function livingProcesses(): ProcessEntry[] {
  if (process.platform === 'darwin') return listWithPs();
  return pids().flatMap((pid) => readProcess(pid) ?? []);
}

/** Null when there is no such process, or it has ended and only waits to be reaped. */
export function readProcess(pid: number): ProcessEntry | null {
  if (process.platform === 'darwin') return listWithPs(pid)[0] ?? null;
  const [state, parent, group, session, ...rest] = statFields(pid);
  const startTime = rest[START_TIME - 7];
  if (state === undefined || startTime === undefined || state === 'Z' || state === 'X') return null;
  return { pid, parent: Number(parent), group: Number(group), session: Number(session), startTime };
}

/** Whether the process that began then still runs. Without /proc a reused pid cannot be told from it. */
export function isLiving({ pid, startTime }: { pid: number; startTime: string | null }): boolean {
  if (process.platform === 'linux') return startTime !== null && readProcess(pid)?.startTime === startTime;
  return attempt(() => process.kill(pid, 0)) !== null;
}

/** Also of a process that has ended but was not yet reaped; null where it cannot be known. */
export function startTimeOf(pid: number): string | null {
  if (process.platform === 'darwin') return readProcess(pid)?.startTime ?? null;
  return statFields(pid)[START_TIME - 3] ?? null;
}

/** Fields 3 and up of /proc/PID/stat. The second is the program's name in parentheses, with any characters in it. */
function statFields(pid: number): string[] {
  const stat = readProc(`/proc/${pid}/stat`)?.toString('latin1');
  return stat === undefined ? [] : stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** The value of `BLACKSTART_STEP` with which a process was started; null without one, or when it may not be read. */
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

/** A process may end between any two calls, so every failure to read means "not there". */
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
