// @needs mariadb, conda, root
/** Reads a real server, resets it to the state of a new one, and rebuilds it. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { mysql } from '../../../../electron/engine/databases/mysql/engine.ts';
import { MYSQL_LOGINS } from '../../../../electron/engine/databases/mysql/logins.ts';
import { DOWNLOAD_MS } from '../../../support/conda-programs.ts';
import { folderWithServer } from '../../../support/kit-server.ts';
import { startMariaDbSource } from '../../../support/mariadb.ts';
import { type LocalServer, prepareServer, readServer, runClient } from '../../../support/prepare-server.ts';
import { RestoreBench } from '../../../support/restore-step.ts';

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'my-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** As in a container, a client without options reaches this server, whichever name it is called by. */
function besideServer(client: string, socket: string, variables = {}): LocalServer['run'] {
  const folder = temporaryFolder();
  const script = `#!/bin/sh\nPATH=\${PATH#*:} exec ${client} --no-defaults --socket=${socket} "$@"\n`;
  for (const name of ['mariadb', 'mysql']) writeFileSync(join(folder, name), script, { mode: 0o755 });
  const env = { ...variables, PATH: `${folder}:${process.env['PATH']}` };
  return (argv, input = '') => execFileSync('env', argv, { env, input, stdio: 'pipe' });
}

it(
  'restores all databases with their collations, although root has no local password',
  { timeout: 120_000 },
  async () => {
    const server = await startMariaDbSource();
    onTestFinished(() => server.stop());
    server.sql(`CREATE DATABASE shop COLLATE utf8mb4_danish_ci; CREATE TABLE shop.a SELECT 1 AS id;
    CREATE DATABASE blog COLLATE latin2_czech_cs; CREATE TABLE blog.b SELECT 2 AS id; CREATE DATABASE \`it's empty\` COLLATE ascii_bin`);
    const run = besideServer('mariadb', server.socket, { MYSQL_ROOT_PASSWORD: 'only for remote logins' });
    const local = { run, restart: () => expect.fail('no restart is needed') };
    const reading = readServer(mysql, local);
    expect(reading.server.databases.map((database) => database.is_empty)).toEqual([false, true, false]);
    const bench = new RestoreBench();
    onTestFinished(() => bench.cli.remove());
    writeFileSync(bench.at('all.sql'), server.dump(['--all-databases']));
    server.sql("DROP DATABASE blog; DROP DATABASE `it's empty`; CREATE OR REPLACE DATABASE shop");

    const { target, warnings } = await prepareServer(reading, local);
    expect(warnings).toEqual([]);
    expect(runClient(local, target, mysql.server.stateCommand({ mysql: 'shop' }, true))).toBe('f');
    const options = bench.at('client.cnf');
    writeFileSync(options, `[client]\nuser=root\nsocket=${server.socket}\n`);
    const places = { shop: { mysql: 'shop', options }, blog: { mysql: 'blog', options } };
    const steps = Object.keys(places).map((on) => ({ id: `restore-${on}`, backup: 'all', on }));
    bench.write({ places, backups: { all: { at: bench.at('all.sql') } } }, steps);
    const restored = await bench.run('live');
    expect(restored.status, restored.why).toBe(0);
    const rebuilt = readServer(mysql, local).server.databases.filter(({ name }) => !name.includes('_before_'));
    expect(rebuilt).toEqual(reading.server.databases);
    expect(server.sql('SELECT * FROM shop.a, blog.b')).toBe('1\t2\n');

    const databases = [{ name: 'odd', owner: '', encoding: 'utf8mb4', collation: 'absent_ci', extensions: [] }];
    const odd = await prepareServer({ ...reading, server: { ...reading.server, databases } }, local);
    expect(odd.warnings).toEqual([expect.stringContaining('absent_ci')]);

    server.sql("CREATE USER clerk IDENTIFIED BY 'stored'; GRANT SELECT ON shop.a TO clerk");
    const { sql } = readServer(mysql, local).accounts;
    server.sql("ALTER USER clerk IDENTIFIED BY 'corrected'");
    const corrected = server.sql('SHOW GRANTS FOR clerk');
    server.sql('REVOKE SELECT ON shop.a FROM clerk');
    server.sql(MYSQL_LOGINS.withoutPasswords(sql));
    expect(server.sql('SHOW GRANTS FOR clerk')).toBe(corrected);
  },
);

it("puts back MySQL's persisted variables, and names those that it leaves out", { timeout: DOWNLOAD_MS }, async () => {
  const kit = await folderWithServer('mysql@9.6');
  onTestFinished(() => kit.remove());
  const bin = join(kit.data, 'servers/mysql-9.6/bin');
  const folder = temporaryFolder();
  const socket = join(folder, 'socket');
  const options = [
    '--user=root',
    `--datadir=${folder}`,
    `--tmpdir=${temporaryFolder()}`,
    '--innodb-redo-log-capacity=8M',
  ];
  execFileSync(`${bin}/mysqld`, ['--no-defaults', ...options, '--initialize-insecure'], { stdio: 'pipe' });
  // With --no-defaults, the server would not read its persisted variables.
  const args = ['--defaults-file=/dev/null', ...options, `--socket=${socket}`, '--skip-networking', '--mysqlx=0'];
  const start = () => spawn(`${bin}/mysqld`, args, { stdio: 'ignore' });
  let child = start();
  onTestFinished(() => void child.kill('SIGKILL'));
  const run = besideServer(`${bin}/mysql`, socket);
  const sql = (text: string): string => run(['mysql', '-uroot', '-BN'], text).toString().trim();
  const wait = () => vi.waitFor(() => sql('DO 0'), { timeout: 60_000, interval: 300 });
  const restart = async (): Promise<void> => {
    child.kill();
    await once(child, 'exit');
    child = start();
    await wait();
  };
  await wait();
  sql(`CREATE DATABASE shop; SET PERSIST_ONLY time_zone = '+05:30'; SET PERSIST_ONLY max_connections = 77;
    SET PERSIST_ONLY sql_mode = 'ANSI_QUOTES'; SET PERSIST_ONLY slow_query_log = ON; SET PERSIST_ONLY long_query_time = 1.5;
    SET PERSIST_ONLY innodb_ft_min_token_size = 2; SET PERSIST_ONLY super_read_only = ON; SET PERSIST_ONLY thread_stack = 2097152`);
  const reading = readServer(mysql, { run, restart });
  sql('RESET PERSIST');
  const { warnings } = await prepareServer(reading, { run, restart });
  expect(warnings).toEqual([expect.stringContaining('super_read_only'), expect.stringContaining('thread_stack')]);
  const values = sql(
    'SELECT @@time_zone, @@max_connections, @@sql_mode, @@innodb_ft_min_token_size, @@super_read_only',
  );
  expect(values.split('\t')).toEqual(['+05:30', '77', 'ANSI_QUOTES', '2', '0']);
});

it("creates the package's maintenance account in a new MySQL server", { timeout: DOWNLOAD_MS }, async () => {
  const kit = await folderWithServer('mysql@9.6');
  onTestFinished(() => kit.remove());
  // The machine may lack the server's account, which must reach its plugins. The machine's settings stay as they are.
  const script = `mount -t tmpfs none /etc/mysql; mount -t tmpfs none /run; mkdir /run/server
    for file in passwd group; do
      sed -n 'p; s/^\\(nobody\\|nogroup\\):/mysql:/p' /etc/$file >/run/$file; mount --bind /run/$file /etc/$file
    done
    mount --bind "$0" /run/server; PATH=/run/server/bin:$PATH
    printf '%s\\n' '[mysqld]' socket=/run/mysqld/socket skip-networking mysqlx=0 >/etc/mysql/my.cnf
    printf '%s\\n' '[client]' 'user     = debian-sys-maint' 'password = MadeUp7' socket=/run/mysqld/socket >/etc/mysql/debian.cnf
    sh -ec "$1" sh /run/data mysql
    mysqld --user=mysql --datadir=/run/data --daemonize >&2
    mysql --defaults-file=/etc/mysql/debian.cnf -Ne 'FLUSH LOGS; SELECT CURRENT_USER()'`;
  const args = [join(kit.data, 'servers/mysql-9.6'), mysql.server.packaged?.initialise ?? ''];
  const shown = execFileSync('unshare', ['--mount', '--pid', '--fork', 'sh', '-ec', script, ...args], {
    stdio: 'pipe',
  });
  expect(shown.toString()).toBe('debian-sys-maint@localhost\n');
});
