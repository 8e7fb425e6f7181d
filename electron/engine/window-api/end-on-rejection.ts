/**
 * An unhandled rejection leaves the engine in an undefined state. Node exits in that case, but utility processes in
 * Electron 37 and later only log a warning. Exit explicitly in both, so the shell restarts the engine.
 */
export function endOnUnhandledRejection(): void {
  process.on('unhandledRejection', (reason) => {
    process.stderr.write(`${reason instanceof Error ? (reason.stack ?? reason.message) : String(reason)}\n`);
    process.exit(1);
  });
}
