/** Real servers of Debian 13's PostgreSQL with TimescaleDB and pg_cron, in a private root and network. It needs `hosts`. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { supportFile } from './hosts/cache.ts';
import { debianRoot } from './hosts/roots.ts';

const BIN = '/usr/lib/postgresql/17/bin';

export interface RootServer {
  port: number;
  /** The variables of its container, if it had one. */
  env: Record<string, string>;
  run(argv: readonly string[], input?: string): Buffer;
  /** Runs in the data directory, as the server's account. */
  shell(script: string): string;
  sql(text: string, database?: string): string;
  restart(): void;
}

export async function startPostgresRoot() {
  const layers = await debianRoot(13, ['postgresql-17-timescaledb', 'postgresql-17-cron', 'postgresql-17']);
  const folder = mkdtempSync(join(tmpdir(), 'pg-root-'));
  const script = supportFile('hold-root.sh');
  const holder = spawn('unshare', ['-mnipf', 'bash', script, folder, layers], { stdio: ['pipe', 'pipe', 'inherit'] });
  const enter = ['-t', String(await once(holder.stdout, 'data')).trim(), '-m', '-n', '-i', '-p', '-r', '-w'];
  const clients = join(folder, 'clients');
  mkdirSync(clients);
  for (const name of ['psql', 'pg_restore'])
    writeFileSync(join(clients, name), `#!/bin/sh\nexec nsenter ${enter.join(' ')} ${BIN}/${name} "$@"\n`, {
      mode: 0o755,
    });
  let lastPort = 6000;

  function startServer(): RootServer {
    const port = ++lastPort;
    const env = { PATH: `${BIN}:/usr/bin:/usr/sbin`, PGPORT: String(port), PGDATA: `/tmp/${port}` };
    const run = (argv: readonly string[], input = ''): Buffer =>
      execFileSync('nsenter', [...enter, ...argv], { env, input, stdio: 'pipe' });
    const asServer = (argv: readonly string[], input?: string): string =>
      run(['runuser', '-u', 'postgres', '--', ...argv], input)
        .toString()
        .trim();
    const shell = (text: string): string => asServer(['sh', '-ec', `cd "$PGDATA"; ${text}`]);
    run(['install', '-d', '-o', 'postgres', '-m', '700', '/run/postgresql', env.PGDATA]);
    shell('[ -d /tmp/new ] || initdb -N -E UTF8 --locale=C /tmp/new; cp -a /tmp/new/. .; pg_ctl start -l log');
    return {
      port,
      env,
      run,
      shell,
      sql: (text, database = 'postgres') => asServer(['psql', '-XqAtw', '-v', 'ON_ERROR_STOP=1', database], text),
      restart: () => void shell('pg_ctl restart -l log'),
    };
  }

  async function stop(): Promise<void> {
    holder.stdin.end();
    await once(holder, 'exit');
    rmSync(folder, { recursive: true });
  }
  return { clients, startServer, stop };
}
