/**
 * Runs temporary Redis and etcd servers while a test takes snapshots. They only listen on Unix sockets in their folder.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

/** Written by Vault 2.0.1, which Debian does not package. Its keys were discarded. */
export const VAULT_SNAPSHOT = fileURLToPath(new URL('../fixtures/vault.snap', import.meta.url));

const env = { PATH: process.env['PATH'], ETCDCTL_API: '3' };

export function withRedis(cwd: string, work: (ask: (...commands: string[]) => Buffer) => void): Promise<void> {
  const server = ['redis-server', '--port', '0', '--unixsocket', 'r.sock', '--databases', '32', '--save', ''];
  return withServer(cwd, [...server, '--repl-diskless-sync-delay', '0'], /ready to accept/iu, () =>
    work((...commands) => execFileSync('redis-cli', ['-s', 'r.sock'], { cwd, env, input: `${commands.join('\n')}\n` })),
  );
}

/** The server's data folder is `live`. */
export function withEtcd(
  cwd: string,
  work: (ask: (args: string[], input?: string) => Buffer) => void,
  options: readonly string[] = [],
): Promise<void> {
  const clients = 'unix://localhost:1';
  const peers = 'unix://localhost:2';
  const server = ['etcd', '--data-dir=live', `--listen-client-urls=${clients}`, `--advertise-client-urls=${clients}`];
  return withServer(cwd, [...server, ...options, `--listen-peer-urls=${peers}`], /serving (?:insecure )?client/u, () =>
    work((args, input = '') =>
      execFileSync('etcdctl', [`--endpoints=${clients}`, ...args], { cwd, env, input, stdio: 'pipe' }),
    ),
  );
}

/** @param ready matches the output that shows the server is accepting connections */
async function withServer(
  cwd: string,
  [program = '', ...args]: string[],
  ready: RegExp,
  work: () => void,
): Promise<void> {
  const server = spawn(program, args, { cwd, env });
  const ended = once(server, 'exit');
  let log = '';
  const isReady = new Promise<boolean>((resolve) => {
    server.once('exit', () => resolve(false));
    for (const output of [server.stdout, server.stderr])
      output.on('data', (chunk: Buffer) => {
        log += chunk.toString();
        if (ready.test(log)) resolve(true);
      });
  });
  try {
    if (!(await isReady)) throw new Error(log);
    work();
  } finally {
    server.kill('SIGKILL');
    await ended;
  }
}
