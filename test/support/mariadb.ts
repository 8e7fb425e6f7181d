/** A real MariaDB server for creating dumps with the real mariadb-dump. */
import { execFileSync } from 'node:child_process';
import { chownSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { requireMariaDb } from '../../electron/engine/databases/mysql/server/find-mariadb.ts';
import { startTempServer, readServerLog } from '../../electron/engine/backups/contents/temp-server.ts';
import { serverAccount, runAsAccount } from '../../electron/engine/backups/contents/account.ts';

export interface MariaDbSource {
  socket: string;
  /** @param password the root password, if the test has set one */
  sql(text: string, password?: string): string;
  /** Runs mariadb-dump with these options and returns its output. */
  dump(options: readonly string[]): Buffer;
  stop(): Promise<void>;
}

/** Unlike the engine's temporary server, this one has the accounts, TCP access and options of a normal server. */
export async function startMariaDbSource(): Promise<MariaDbSource> {
  const folder = mkdtempSync(join(tmpdir(), 'my-'));
  const account = serverAccount('MariaDB', ['mysql', 'nobody']);
  const data = join(folder, 'data');
  const log = join(folder, 'log');
  const socket = join(folder, 'data', 's');
  mkdirSync(data);
  execFileSync('chmod', ['755', folder]);
  if (account !== null) chownSync(data, account.uid, account.gid);
  const { server, installer, client } = requireMariaDb({ PATH: process.env['PATH'] ?? '' });
  const run = (argv: readonly string[], input = ''): Buffer => {
    const [program = '', ...args] = runAsAccount(account, argv);
    return execFileSync(program, args, {
      input,
      maxBuffer: 2 ** 28,
      cwd: folder,
      env: { PATH: process.env['PATH'] ?? '', LC_ALL: 'C' },
    });
  };
  // A server that starts deletes the temporary tables of every other server in its temporary folder.
  const folders = [`--datadir=${data}`, `--tmpdir=${data}`];
  run([installer, '--no-defaults', ...folders, '--auth-root-authentication-method=normal', '--skip-test-db']);
  const running = await startTempServer({
    clock: systemClock(),
    name: 'MariaDB',
    argv: runAsAccount(
      account,
      [
        server,
        '--no-defaults',
        ...folders,
        `--socket=${socket}`,
        '--skip-networking',
        '--innodb-flush-log-at-trx-commit=0',
      ],
      { dieWithParent: true },
    ),
    env: { PATH: process.env['PATH'] ?? '', LC_ALL: 'C' },
    cwd: folder,
    log,
    isReady: () => readServerLog(log).includes('ready for connections'),
    withinMs: 60_000,
    stopWith: 'SIGKILL',
  });
  return {
    socket,
    sql: (text, password = '') =>
      run(
        [
          client,
          '--no-defaults',
          `--socket=${socket}`,
          '--user=root',
          `--password=${password}`,
          '--default-character-set=utf8mb4',
          '--batch',
          '--skip-column-names',
          '--database=mysql',
        ],
        text,
      ).toString('utf8'),
    dump: (options) =>
      run(['mariadb-dump', '--no-defaults', `--socket=${socket}`, '--user=root', '--single-transaction', ...options]),
    async stop() {
      await running.stop();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
