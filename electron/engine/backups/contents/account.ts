/** Database servers refuse to run as root, so a root process starts them under an unprivileged account. */
import { existsSync, readFileSync, mkdirSync, chownSync } from 'node:fs';
import { dirname } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';

export interface SystemAccount {
  name: string;
  uid: number;
  gid: number;
}

/**
 * Returns the first of these accounts that exists, or null if this process is not root and has no privileges to drop.
 */
export function serverAccount(
  server = 'PostgreSQL',
  names: readonly string[] = ['postgres', 'nobody'],
): SystemAccount | null {
  if (process.getuid?.() !== 0) return null;
  if (findSetpriv() === null)
    throw new EngineError(
      'not-found',
      `${server} cannot run as root, and setpriv (package util-linux) is required to switch users.`,
      { hint: 'Run Blackstart as a non-root user.' },
    );
  const accounts = new Map(
    readFileSync('/etc/passwd', 'utf8')
      .split('\n')
      .map((line) => line.split(':'))
      .map((fields) => [fields[0] ?? '', fields]),
  );
  for (const name of names) {
    const fields = accounts.get(name);
    if (fields !== undefined) return { name, uid: Number(fields[2]), gid: Number(fields[3]) };
  }
  throw new EngineError(
    'not-found',
    `${server} cannot run as root, and the user ${names.map((name) => `"${name}"`).join(' or ')} was not found.`,
    {
      hint: 'Run Blackstart as a non-root user.',
    },
  );
}

/** setpriv is part of util-linux. Without it, an orphaned server is only detected on the next start. */
function findSetpriv(): string | null {
  return process.platform === 'linux'
    ? (['/usr/bin/setpriv', '/bin/setpriv'].find((path) => existsSync(path)) ?? null)
    : null;
}

/** Wraps `argv` to run under the account, without root capabilities. setpriv calls exec, so the PID does not change. */
export function runAsAccount(
  account: SystemAccount | null,
  argv: readonly string[],
  options: { dieWithParent?: boolean } = {},
): string[] {
  const setpriv = findSetpriv();
  if (setpriv === null) return [...argv];
  const dying = options.dieWithParent === true ? ['--pdeathsig', 'QUIT'] : [];
  const dropping =
    account === null ? [] : [`--reuid=${account.uid}`, `--regid=${account.gid}`, '--clear-groups', '--inh-caps=-all'];
  return dying.length + dropping.length === 0 ? [...argv] : [setpriv, ...dropping, ...dying, ...argv];
}

/** Creates a folder that only the account can access, and returns its path. */
export function makeFolderFor(account: SystemAccount | null, path: string): string {
  mkdirSync(path, { mode: 0o700 });
  if (account !== null) chownSync(path, account.uid, account.gid);
  return path;
}

/** Also creates the missing parents for the account. */
export function ensureFolderFor(account: SystemAccount | null, path: string): void {
  if (existsSync(path)) return;
  ensureFolderFor(account, dirname(path));
  makeFolderFor(account, path);
}
