/**
 * A promise that fails with nobody to hear it leaves the engine in a state that nobody knows. Node ends then; a utility process
 * of Electron 37 and newer only warns. So the engine ends itself in both, and the shell starts it again.
 */
export function endOnUnhandledRejection(): void {
  process.on('unhandledRejection', (reason) => {
    process.stderr.write(`${reason instanceof Error ? (reason.stack ?? reason.message) : String(reason)}\n`);
    process.exit(1);
  });
}
