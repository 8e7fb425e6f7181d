/**
 * Manages the lab's background processes. Each has a PID file and a log in its unit's folder, so `lab:down` finds
 * exactly what `lab:up` started and never kills an unrelated process that reused the PID.
 */
import { spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { networkVariablesOf, proxyAddresses } from '../../electron/engine/base/platform/network-environment.ts';
import { KUBERNETES_PROGRAMS } from '../support/kubernetes-programs.ts';
import { asLabAccount } from './lab-account.ts';

export interface Daemon {
  /** The unit's folder, which holds `NAME.pid` and `log/NAME.log`. */
  folder: string;
  name: string;
  argv: readonly string[];
  env?: Readonly<Record<string, string>>;
  /** Set to `lab` for programs that refuse to run as root. Defaults to the caller's account. */
  account?: 'lab';
}

/**
 * Starts the daemon in its own session, unless it is already running. It may exit immediately, so use `until` to wait
 * for readiness.
 */
export function startDaemon(daemon: Daemon): void {
  if (daemonRuns(daemon.folder, daemon.name)) return;
  mkdirSync(join(daemon.folder, 'log'), { recursive: true });
  const log = openSync(logOf(daemon.folder, daemon.name), 'a');
  const [program = '', ...rest] = daemon.account === 'lab' ? asLabAccount(daemon.argv) : daemon.argv;
  const child = spawn(program, rest, {
    cwd: daemon.folder,
    env: { ...labEnv(), ...daemon.env },
    stdio: ['ignore', log, log],
    detached: true,
  });
  closeSync(log);
  child.once('error', (error) => {
    writeFileSync(logOf(daemon.folder, daemon.name), `${error.message}\n`, { flag: 'a' });
  });
  child.unref();
  if (child.pid !== undefined) rememberDaemon(daemon.folder, daemon.name, child.pid);
}

function rememberDaemon(folder: string, name: string, pid: number): void {
  writeFileSync(join(folder, `${name}.pid`), `${pid} ${startOf(pid) ?? ''}\n`);
}

/** Sends SIGTERM, then SIGKILL if the daemon is still running after `patienceMs`, and removes its PID file. */
export async function stopDaemon(folder: string, name: string, patienceMs = 10_000): Promise<void> {
  const pid = daemonPid(folder, name);
  if (pid !== null) {
    process.kill(pid, 'SIGTERM');
    if (!(await holds(() => daemonPid(folder, name) === null, patienceMs))) process.kill(pid, 'SIGKILL');
    await until(`${name} has ended`, () => daemonPid(folder, name) === null, 10_000);
  }
  rmSync(join(folder, `${name}.pid`), { force: true });
}

export function daemonRuns(folder: string, name: string): boolean {
  return daemonPid(folder, name) !== null;
}

/** Returns the PID of the process that the lab started, or null if it has exited or is a zombie. */
export function daemonPid(folder: string, name: string): number | null {
  const file = join(folder, `${name}.pid`);
  if (!existsSync(file)) return null;
  const [pid = '', start = ''] = readFileSync(file, 'utf8').trim().split(' ');
  return startOf(Number(pid)) === start && start !== '' ? Number(pid) : null;
}

/**
 * Returns a running process's start time in clock ticks since boot (field 22 of `stat` in proc(5)). The PID and start
 * time together identify a process.
 */
function startOf(pid: number): string | null {
  const fields = readStat(pid)?.split(') ').pop()?.split(' ') ?? [];
  return fields.length === 0 || fields[0] === 'Z' ? null : (fields[19] ?? null);
}

function readStat(pid: number): string | null {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return null;
  }
}

export function logOf(folder: string, name: string): string {
  return join(folder, 'log', `${name}.log`);
}

/** Returns the tail of a daemon's log, for use in startup error messages. */
export function lastLines(folder: string, name: string, count = 8): string {
  const file = logOf(folder, name);
  return existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n').slice(-count).join('\n') : '(no log)';
}

/** Hosts that must bypass the proxy, because curl uses it even for localhost. */
const OWN_HOSTS = 'localhost,127.0.0.0/8,::1,.local';

/**
 * Returns the environment for lab programs. It passes on the caller's network settings, but no other settings or
 * credentials.
 */
export function labEnv(env: Readonly<Record<string, string | undefined>> = process.env): Record<string, string> {
  const network = networkVariablesOf(env);
  const direct = [env['NO_PROXY'] ?? env['no_proxy'] ?? '', OWN_HOSTS].filter((hosts) => hosts !== '').join(',');
  return {
    ...network,
    ...(proxyAddresses(network).length === 0 ? {} : { NO_PROXY: direct, no_proxy: direct }),
    PATH: `${KUBERNETES_PROGRAMS}:${env['PATH'] ?? '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'}`,
    HOME: env['HOME'] ?? '/',
    LANG: 'C.UTF-8',
  };
}

/** Polls until the condition is true, and rejects with `what` on timeout. A condition that throws counts as false. */
export async function until(what: string, question: () => boolean | Promise<boolean>, withinMs: number): Promise<void> {
  if (!(await holds(question, withinMs))) throw new Error(`not within ${Math.round(withinMs / 1000)} s: ${what}`);
}

async function holds(question: () => boolean | Promise<boolean>, withinMs: number): Promise<boolean> {
  const end = Date.now() + withinMs;
  for (;;) {
    if (
      await Promise.resolve()
        .then(question)
        .catch(() => false)
    )
      return true;
    if (Date.now() >= end) return false;
    await pause(100);
  }
}
