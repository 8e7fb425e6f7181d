// @needs postgres, mariadb
/** Asks real servers for their state, with the paths and addresses that Bitnami's images use. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { requireMariaDb } from '../../../electron/engine/databases/mysql/server/find-mariadb.ts';
import { runAsAccount, serverAccount } from '../../../electron/engine/backups/contents/account.ts';
import { requirePostgres } from '../../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { mysqlStateQuery } from '../../../electron/engine/databases/mysql/prepare.ts';
import { postgresStateQuery } from '../../../electron/engine/databases/postgres/prepare.ts';

const asServer = (argv: string[]): [string, string[]] => {
  const [program = '', ...args] = runAsAccount(serverAccount('The test', ['nobody']), argv, { dieWithParent: true });
  return [program, args];
};
const run = (argv: string[], input = ''): string =>
  execFileSync(...asServer(argv), { input, cwd: '/', encoding: 'utf8', stdio: 'pipe' });

function bitnamiFolder(): string {
  const parent = mkdtempSync(join(tmpdir(), 'first-start-'));
  onTestFinished(() => rmSync(parent, { recursive: true, force: true }));
  const folder = join(parent, 'bitnami');
  mkdirSync(folder);
  for (const one of [parent, folder]) chmodSync(one, 0o777);
  return folder;
}

it("Bitnami's PostgreSQL is still initialising while it only listens on localhost", () => {
  const { folder } = requirePostgres({ PATH: process.env['PATH'] ?? '' });
  const data = join(bitnamiFolder(), 'postgresql');
  run([`${folder}/initdb`, '--no-sync', data]);
  const stateWith = (addresses: string, isInContainer: boolean): string | undefined => {
    const argv = [`${folder}/postgres`, '--single', '-D', data, '-c', `listen_addresses=${addresses}`, 'postgres'];
    return / = "(\w+)"/u.exec(run(argv, `${postgresStateQuery(isInContainer)}\n`))?.[1];
  };
  const states = [
    stateWith('', true),
    stateWith('localhost', true),
    stateWith('*', true),
    stateWith('localhost', false),
  ];
  expect(states).toEqual(['f', 'f', 't', 't']);
});

it.each([
  ['127.0.0.1', 'f'],
  ['127.0.0.2', 't'],
])("Bitnami's MariaDB on %s has the state %s", async (address, state) => {
  const folder = bitnamiFolder();
  const { server, client } = requireMariaDb({ PATH: process.env['PATH'] ?? '' });
  const probe = createServer().listen(0, address);
  await once(probe, 'listening');
  const bound = probe.address();
  await once(probe.close(), 'close');
  const common = ['--no-defaults', `--socket=${folder}/socket`];
  const options = [
    `--basedir=${folder}/mariadb`,
    `--datadir=${folder}`,
    '--skip-grant-tables',
    '--skip-innodb',
    '--default-storage-engine=Aria',
    `--bind-address=${address}`,
    `--port=${typeof bound === 'object' ? bound?.port : 0}`,
  ];
  const child = spawn(...asServer([server, ...common, ...options]), { cwd: '/', stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
  const ask = (isInContainer: boolean): string =>
    run([client, ...common, '--batch', '--skip-column-names', `--execute=${mysqlStateQuery(isInContainer)}`]).trim();
  expect(await vi.waitFor(() => ask(true), { timeout: 30_000, interval: 300 })).toBe(state);
  expect(ask(false)).toBe('t');
});
