/** PostgreSQL refuses to run as root, so when the caller is root the entire lab runs as "postgres". */
import { execFileSync, type ExecFileSyncOptions } from 'node:child_process';

const IS_ROOT = process.getuid?.() === 0;

/** Wraps `argv` so that it runs under the lab account. */
export function asLabAccount(argv: readonly string[]): [string, ...string[]] {
  const [program = '', ...rest] = argv;
  if (!IS_ROOT) return [program, ...rest];
  return ['setpriv', '--reuid=postgres', '--regid=postgres', '--init-groups', '--inh-caps=-all', program, ...rest];
}

/** Runs a program synchronously and returns its stdout. Throws with its stderr on failure. */
export function runInLab(
  argv: readonly string[],
  options: { env: Readonly<Record<string, string>>; cwd: string; input?: string },
): string {
  const [program, ...rest] = asLabAccount(argv);
  const settings: ExecFileSyncOptions = {
    env: options.env,
    cwd: options.cwd,
    stdio: ['pipe', 'pipe', 'pipe'],
    ...(options.input === undefined ? {} : { input: options.input }),
  };
  return execFileSync(program, rest, settings).toString();
}

/** Makes the lab account the owner of the folder and its contents. */
export function giveToLab(folder: string): void {
  if (IS_ROOT) execFileSync('chown', ['--recursive', 'postgres:postgres', folder]);
}
