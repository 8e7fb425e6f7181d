/** Under a Node without `process.execve`, the command line is a child of its launcher, which cannot forward a SIGKILL. */

const VARIABLE = 'BLACKSTART_LAUNCHER_PID';
const POLL_MS = 25;

/** Treats the end of the launcher as a SIGTERM, so that a run stops its programs and records the result. */
export function stopWithLauncher(): void {
  const launcher = process.env[VARIABLE];
  if (launcher === undefined) return;
  // A command line that this process starts has another parent.
  Reflect.deleteProperty(process.env, VARIABLE);
  const timer = setInterval(() => {
    if (String(process.ppid) === launcher) return;
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, POLL_MS).unref();
}
