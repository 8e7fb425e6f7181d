/** Database servers refuse to run as root: then they run under an account of their own. */
import { existsSync, readFileSync, mkdirSync, chownSync } from 'node:fs';
import { EngineError } from '../../../../contract/errors.ts';

export interface SystemAccount {
  name: string;
  uid: number;
  gid: number;
}

/** The first of these accounts, to drop to; null when this process is not root and needs none. */
export function serverAccount(
  server = 'PostgreSQL',
  names: readonly string[] = ['postgres', 'nobody'],
): SystemAccount | null {
  if (process.getuid?.() !== 0) return null;
  if (findSetpriv() === null)
    throw new EngineError(
      'not-found',
      `${server} does not run as root, and setpriv (package util-linux) is missing to change the account.`,
      { hint: 'Run Blackstart as an ordinary user.' },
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
    `${server} does not run as root, and there is no account ${names.map((name) => `"${name}"`).join(' or ')} for it.`,
    {
      hint: 'Run Blackstart as an ordinary user.',
    },
  );
}

/** Part of util-linux; where it is missing, a server that outlives us is found by the next start. */
function findSetpriv(): string | null {
  return process.platform === 'linux'
    ? (['/usr/bin/setpriv', '/bin/setpriv'].find((path) => existsSync(path)) ?? null)
    : null;
}

/** `argv` under the account, without root's capabilities. setpriv replaces itself, so the process id stays the same. */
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

/** For the account alone. @returns the path */
export function makeFolderFor(account: SystemAccount | null, path: string): string {
  mkdirSync(path, { mode: 0o700 });
  if (account !== null) chownSync(path, account.uid, account.gid);
  return path;
}
