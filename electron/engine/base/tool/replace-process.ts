/** Lets another program run in place of this one, with its terminal, its signals and its exit status. */
import { spawnSync } from 'node:child_process';

/** Windows cannot replace a process; there this one waits for the other. */
export function replaceProcess(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): never {
  if (process.platform !== 'win32') process.execve?.(program, [program, ...args], { ...env });
  process.on('SIGINT', () => undefined); // the console sends it to both
  const { status, error } = spawnSync(program, args, { env, stdio: 'inherit' });
  if (error !== undefined) throw error;
  process.exit(status ?? 1);
}
