/**
 * Terminates a run's programs if Blackstart is killed. SIGKILL cannot be caught, so a watchdog shell waits for EOF on a
 * pipe.
 */
import { spawn } from 'node:child_process';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { scriptFile } from '../shell/script-file.ts';
import { MARKER_NAME } from './processes-without-proc.ts';
import type { RunTool } from './tool.ts';

const WAIT_AND_END = scriptFile(new URL('./end-when-killed.sh', import.meta.url));

/**
 * Background services and interactive terminals are not killed, because they may outlive a run. On Windows, Node's job
 * object already terminates the programs.
 * @param shellPid PID of the Electron main process. If it is still alive, only the engine has crashed and the programs
 * keep running.
 */
export function endingWhenKilled(runTool: RunTool, shellPid?: number): RunTool {
  if (process.platform === 'win32') return runTool;
  const running = new Set<string[]>();
  let watcher: Writable | undefined;
  const report = (): void => {
    watcher ??= startWatcher(shellPid);
    watcher.write(`${[...running].flat().join('\t')}\n`);
  };
  return async (request) => {
    if (request.letGo !== undefined || request.tty?.hangsUp === true) return runTool(request);
    const targets = [`${MARKER_NAME}=${request.marker.replace(/[\t\n]/gu, ' ')}`];
    running.add(targets);
    report();
    try {
      return await runTool({
        ...request,
        onSpawn(started) {
          // Kill the last stage of a pipeline first. Otherwise it could mistake truncated input for complete input.
          targets.unshift(`-${started.pid}`);
          report();
          request.onSpawn?.(started);
        },
      });
    } finally {
      running.delete(targets);
      report();
    }
  };
}

function startWatcher(shellPid: number | undefined): Writable {
  const shell = spawn('/bin/sh', ['-c', WAIT_AND_END, String(shellPid ?? 'none')], {
    detached: true,
    cwd: '/',
    env: { PATH: '/usr/bin:/bin' },
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  shell.on('error', () => {}).unref();
  shell.stdin.on('error', () => {});
  if (shell.stdin instanceof Socket) shell.stdin.unref();
  return shell.stdin;
}
