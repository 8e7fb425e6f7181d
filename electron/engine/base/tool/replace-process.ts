/** Replaces this process with another program, which takes over its terminal, signals and exit code. */
import { spawnSync } from 'node:child_process';

/** Windows has no exec, so there the program runs as a child and this process waits for it. */
export function replaceProcess(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): never {
  if (process.platform !== 'win32') process.execve?.(program, [program, ...args], { ...env });
  process.on('SIGINT', () => undefined); // The console sends it to both processes.
  const { status, error } = spawnSync(program, args, { env, stdio: 'inherit' });
  if (error !== undefined) throw error;
  process.exit(status ?? 1);
}
