/** Ends the programs of a run when Blackstart is killed. SIGKILL cannot be handled, so a shell waits for the end of a pipe. */
import { spawn } from 'node:child_process';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { MARKER_NAME } from './processes-without-proc.ts';
import type { RunTool } from './tool.ts';

/**
 * Each line lists what is running, separated by tabs: `-GROUP` for a process group, and `NAME=MARKER` for processes that have
 * left their group, which only Linux can find. `$0` is a process whose survival cancels the clean-up, or `none`.
 */
const WAIT_AND_END = `while IFS= read -r line; do running=$line; done
[ -n "$running" ] || exit
[ "$0" = none ] || { sleep 1; kill -s 0 "$0" && exit; }
IFS='\t\n'
signal() {
  found=
  for one in $running; do
    case $one in
      -*) kill -s "$1" -- "$one" && found=yes ;;
      *) for pid in $(grep -lzxF -- "$one" /proc/[0-9]*/environ | cut -d / -f 3); do kill -s "$1" "$pid" && found=yes; done ;;
    esac
  done
  [ -n "$found" ]
}
for name in TERM CONT 0 0 0 0 KILL; do
  signal $name || exit
  [ $name = TERM ] || sleep 1
done`;

/**
 * Background services and interactive terminals are left alone, since they may outlive a run. On Windows, the job object of
 * Node already ends the programs.
 * @param shellPid the window's main process. While it is alive, only the engine has crashed, and the programs continue.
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
          // The last stage of a pipeline is ended first. Otherwise it could take a truncated input for a complete one.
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
