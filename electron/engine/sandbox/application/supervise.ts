/** Runs an application on a throwaway host until it is stopped, or the process that owns its folder exits. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ISOLATED } from '../../../contract/application.ts';
import { EngineError } from '../../../contract/errors.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { MARKER_NAME } from '../../base/tool/process-table.ts';
import { askProgram, startHeld } from '../../base/tool/start-attached.ts';
import { isLeftover } from '../../base/tool/temporary-folder.ts';
import { type AppRuntime, hostsFile, writeInHost } from './app-runtime.ts';
import { createCommandRuntime } from './command-runtime.ts';
import { ComposeRuntime } from './compose-runtime.ts';
import { SOCKET_FOLDERS } from './database-bridge.ts';
import { type IsolationSpec, requireProgram } from './isolation-spec.ts';
import { STOP_FILE, stopApplication, UP_FILE } from './running-application.ts';
import {
  enterHost,
  enterNetwork,
  type HostMount,
  MissingPrerequisiteError,
  startLocalHost,
  type ThrowawayHost,
} from '../throwaway-host.ts';

/**
 * @param args The arguments that `spec` was parsed from.
 * @throws MissingPrerequisiteError, or EngineError `bad` if the application exits on its own.
 */
export async function supervise(spec: IsolationSpec, verb: 'start' | 'check', args: readonly string[]): Promise<void> {
  if (spec.mysql.length > 1)
    throw new MissingPrerequisiteError(
      'An application with at most one MySQL database. Specify it in application.data.',
    );
  if (spec.address !== null) requireProgram(spec, 'curl', 'curl');
  const { folder, compose } = spec;
  const box = compose === undefined ? createCommandRuntime(spec, verb === 'start') : new ComposeRuntime(spec, compose);
  const scratch = dirname(folder);
  const { kind, mounts } = box.plan();
  // Without the step's marker, the host is not killed together with the step, and can remove itself.
  const startHost = (all: readonly HostMount[]): Promise<ThrowawayHost> =>
    startLocalHost({ kind, mounts: all }, dirname(scratch), { ...spec.tools, [MARKER_NAME]: undefined });
  if (verb === 'check') {
    const host = await startHost(mounts.filter(([how]) => how !== 'disk'));
    return box.check(host).finally(host.stop);
  }
  // An instance from an earlier step uses the same data.
  for (const name of namesInFolder(scratch))
    if (existsSync(join(scratch, name, UP_FILE))) await stopApplication(join(scratch, name));
  rmSync(folder, { recursive: true, force: true });
  for (const name of SOCKET_FOLDERS) mkdirSync(join(folder, name), { recursive: true });
  const asked = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => asked.abort());
  let host: ThrowawayHost | undefined;
  try {
    host = await startHost([
      ...mounts,
      ...SOCKET_FOLDERS.map((name): HostMount => ['rw', join(folder, name), `/run/${name}`]),
    ]);
    const fault = await Promise.race([runApplication(spec, box, host, args), untilStopped(folder, asked.signal)]);
    if (fault !== null && !asked.signal.aborted)
      throw new EngineError('bad', `The application is not running. ${fault}`, { hint: 'Check its output above.' });
  } finally {
    await host?.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns a message that describes how the application exited. */
async function runApplication(
  spec: IsolationSpec,
  box: AppRuntime,
  host: ThrowawayHost,
  args: readonly string[],
): Promise<string> {
  const inside = (...argv: string[]) => askProgram([...enterHost(host), ...argv], spec.tools);
  await writeInHost(host, '/etc/hosts', hostsFile(['sandbox', ...spec.hosts, ...box.names]));
  for (const address of spec.hosts.filter((one) => isIPv4(one)))
    await inside('ip', 'address', 'add', address, 'dev', 'lo');
  const fault = spec.postgres.length + spec.mysql.length === 0 ? null : await startBridge(host, args);
  if (fault !== null) return fault;
  const { ended } = await box.start(host);
  const listening = new RegExp(String.raw`:${(box.port ?? 0).toString(16).padStart(4, '0')} \S+ 0A `, 'iu');
  do {
    const early = await Promise.race([ended, sleep(box.port === null ? 1_000 : 200, null)]);
    if (early !== null) return early;
  } while (box.port !== null && !listening.test((await inside('cat', '/proc/net/tcp', '/proc/net/tcp6')).stdout));
  writeFileSync(join(spec.folder, UP_FILE), `${box.port ?? 0} ${host.path}`);
  return ended;
}

/** The bridge exits with this process. Returns its error, or null once it listens. */
function startBridge(host: ThrowawayHost, args: readonly string[]): Promise<string | null> {
  const blackstart = [process.execPath, ...process.execArgv, ...process.argv.slice(1, 2)];
  return new Promise((resolve) => {
    let output = '';
    const { ended } = startHeld(
      [...enterNetwork(host), ...blackstart, ISOLATED, 'bridge', ...args],
      process.env,
      (text) => {
        output += text;
        if (/^ready$/mu.test(output)) resolve(null);
      },
    );
    void ended.then(() => resolve(output.trim()));
  });
}

async function untilStopped(folder: string, signal: AbortSignal): Promise<null> {
  while (!signal.aborted && existsSync(folder) && !existsSync(join(folder, STOP_FILE)) && !isLeftover(dirname(folder)))
    await sleep(200, null, { signal }).catch(() => null);
  return null;
}
