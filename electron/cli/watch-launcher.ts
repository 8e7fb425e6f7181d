/** A launcher cannot forward a SIGKILL. That concerns `npm run`, and our own launcher under a Node without `process.execve`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { attempt } from '../engine/base/platform/attempt.ts';
import { isLiving, type ProcessEntry, readProcess } from '../engine/base/tool/process-table.ts';

const VARIABLE = 'BLACKSTART_LAUNCHER_PID';
const POLL_MS = 25;
/** Between npm and the command line, there can be a shell and our launcher. */
const MOST_ANCESTORS = 3;

/** Treats the end of a launcher as a SIGTERM, so that a run stops its programs and records the result. */
export function stopWithLauncher(): void {
  const launcher = process.env[VARIABLE];
  // A command line that this process starts has another parent.
  Reflect.deleteProperty(process.env, VARIABLE);
  const npm = findNpm();
  if (launcher === undefined && npm === null) return;
  const timer = setInterval(() => {
    if ((launcher === undefined || String(process.ppid) === launcher) && (npm === null || isLiving(npm))) return;
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, POLL_MS).unref();
}

/** Node 24 names its process `MainThread`, under which an operator would not look for it in `top` or with `pkill`. */
export function restoreProcessName(): void {
  if (nameOf('self') === 'MainThread') attempt(() => writeFileSync('/proc/self/comm', 'node'));
}

/** Linux only. */
const nameOf = (pid: number | 'self'): string => attempt(() => readFileSync(`/proc/${pid}/comm`, 'utf8').trim()) ?? '';

function findNpm(): ProcessEntry | null {
  if (process.platform !== 'linux' || !['blackstart', 'start'].includes(process.env['npm_lifecycle_event'] ?? ''))
    return null;
  let ancestor = readProcess(process.ppid);
  for (let level = 0; ancestor !== null && level < MOST_ANCESTORS; level += 1) {
    if (nameOf(ancestor.pid).startsWith('npm')) return ancestor;
    ancestor = readProcess(ancestor.parent);
  }
  return null;
}
