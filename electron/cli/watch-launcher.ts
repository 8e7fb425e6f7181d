/** Detects when `npm run` dies, because it cannot forward SIGKILL. */
import { readFileSync, writeFileSync } from 'node:fs';
import { attempt } from '../engine/base/platform/attempt.ts';
import { isLiving, type ProcessEntry, readProcess } from '../engine/base/tool/process-table.ts';

const POLL_MS = 25;
/** A shell and our launcher may sit between npm and this process. */
const MAX_ANCESTORS = 3;

/** Treats npm's exit as SIGTERM, so a run stops its programs and records the result. */
export function stopWithLauncher(): void {
  const npm = findNpm();
  if (npm === null) return;
  const timer = setInterval(() => {
    if (isLiving(npm)) return;
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, POLL_MS).unref();
}

/** Node names its process `node-MainThread`, which `pkill -x node` does not find. */
export function restoreProcessName(): void {
  if (nameOf('self') === 'node-MainThread') attempt(() => writeFileSync('/proc/self/comm', 'node'));
}

/** Returns the process name. Only works on Linux. */
const nameOf = (pid: number | 'self'): string => attempt(() => readFileSync(`/proc/${pid}/comm`, 'utf8').trim()) ?? '';

function findNpm(): ProcessEntry | null {
  if (process.platform !== 'linux' || !['blackstart', 'start'].includes(process.env['npm_lifecycle_event'] ?? ''))
    return null;
  let ancestor = readProcess(process.ppid);
  for (let level = 0; ancestor !== null && level < MAX_ANCESTORS; level += 1) {
    if (nameOf(ancestor.pid).startsWith('npm')) return ancestor;
    ancestor = readProcess(ancestor.parent);
  }
  return null;
}
