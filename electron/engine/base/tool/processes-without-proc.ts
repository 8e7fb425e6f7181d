/** Process handling without /proc: `ps` lists processes on macOS, and `taskkill` kills process trees on Windows. */
import { spawnSync } from 'node:child_process';
import { win32 } from 'node:path';
import { attempt } from '../platform/attempt.ts';

export const MARKER_NAME = 'BLACKSTART_STEP';

export interface ProcessEntry {
  pid: number;
  parent: number;
  group: number;
  session: number;
  /** Clock ticks since boot on Linux, and Unix time in seconds on macOS. */
  startTime: string;
  /** Set only if the process listing includes it. */
  marker?: string | null;
}

const HELPER_MS = 10_000;
const PS_COLUMNS = ['pid', 'ppid', 'pgid', 'stat', 'lstart', 'command'].flatMap((name) => ['-o', `${name}=`]);
const PS_LINE = /^ *(\d+) +(\d+) +(\d+) +([^ZX\s]\S*) +\w{3} (\w{3} +\d+) ([\d:]{8}) (\d{4})(.*)$/gmu;
const PS_MARKER = new RegExp(`.* ${MARKER_NAME}=(\\S+)`, 'u');

/** Lists all live processes on macOS, or only `pid`. Returns an empty list if `ps` fails. */
export function listWithPs(pid?: number): ProcessEntry[] {
  const which = pid === undefined ? ['-A', '-E'] : ['-p', String(pid)]; // -E appends the environment to the command.
  const { stdout } = spawnSync('/bin/ps', [...which, '-ww', ...PS_COLUMNS], {
    env: { LC_ALL: 'C', TZ: 'UTC' },
    encoding: 'latin1',
    maxBuffer: 64 * 1024 * 1024,
    timeout: HELPER_MS,
  });
  return parsePsOutput(stdout ?? '');
}

/** Zombies are skipped. macOS does not report session IDs, but a step's session ID equals its process group ID. */
export function parsePsOutput(text: string): ProcessEntry[] {
  return [...text.matchAll(PS_LINE)].map(([, pid, parent, group, , day, time, year, command = '']) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    session: Number(group),
    startTime: String(Date.parse(`${day} ${year} ${time} UTC`) / 1000),
    marker: PS_MARKER.exec(command)?.[1] ?? null,
  }));
}

/**
 * Windows has no process groups or SIGTERM. The full path is used, because Windows searches the current folder first.
 */
export function taskkillCommand(pid: number, systemRoot = 'C:\\Windows'): [string, string[]] {
  return [win32.join(systemRoot, 'System32', 'taskkill.exe'), ['/PID', String(pid), '/T', '/F']];
}

/** Kills a running Windows process and its descendants. Children whose parent has already exited are not found. */
export function killWindowsTree(pid: number): void {
  if (pid <= 0) return; // PID 0 would mean this process.
  const [program, args] = taskkillCommand(pid, process.env['SystemRoot']);
  const { status } = spawnSync(program, args, { stdio: 'ignore', windowsHide: true, timeout: HELPER_MS });
  if (status !== 0) attempt(() => process.kill(pid, 'SIGKILL'));
}
