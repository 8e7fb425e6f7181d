/** A small PostgreSQL server that archives its WAL. Its folder outlives it, for restoring the backups. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, chmodSync, chownSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runAsAccount, serverAccount } from '../../electron/engine/backups/contents/account.ts';
import { requirePostgres } from '../../electron/engine/databases/postgres/server/temp-postgres.ts';

export class ArchivingServer {
  readonly home = mkdtempSync(join(tmpdir(), 'wal-'));
  readonly #account = serverAccount();
  readonly #programs: string;

  /** @param programs The folder of PostgreSQL's programs. Defaults to the installed version. */
  constructor(programs = requirePostgres({ PATH: process.env['PATH'] ?? '' }).folder) {
    this.#programs = programs;
    chmodSync(this.home, 0o755);
    if (this.#account !== null) chownSync(this.home, this.#account.uid, this.#account.gid);
  }

  at(name: string): string {
    return join(this.home, name);
  }

  /** Runs a program as the PostgreSQL account, in `home`. */
  run(...argv: string[]): string {
    const [file = '', ...rest] = runAsAccount(this.#account, argv);
    const { home } = this;
    const env = { PATH: `${this.#programs}:/usr/bin:/bin`, PGHOST: home, PGUSER: 'postgres', HOME: home, LC_ALL: 'C' };
    return execFileSync(file, rest, { cwd: home, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], env }).trim();
  }

  sql(database: string, ...texts: string[]): string {
    return this.run('psql', '-XAtqd', database, ...texts.flatMap((text) => ['-c', text]));
  }

  /** Returns a time that is more than a second after the last commit. */
  mark(): string {
    this.sql('postgres', 'SELECT pg_sleep(1.1)');
    return new Date().toISOString();
  }

  /** Creates the cluster and runs it while `work` does. Stopping it archives the remaining WAL. */
  serve(archiveCommand: string, work: () => void): void {
    this.run('initdb', '-D', 'live', '-U', 'postgres', '-A', 'trust', '--no-sync', '--wal-segsize=1');
    appendFileSync(
      this.at('live/postgresql.conf'),
      `listen_addresses=''\nunix_socket_directories='${this.home}'\nfsync=off\nautovacuum=off\narchive_mode=on\narchive_command='${archiveCommand}'\n`,
    );
    this.run('pg_ctl', '-D', 'live', '-w', '-l', 'log', 'start');
    try {
      work();
    } finally {
      this.run('pg_ctl', '-D', 'live', '-w', '-t', '300', '-m', 'fast', 'stop');
    }
  }

  /** Runs printed commands that start a server, and queries it once its recovery has ended. */
  queryPrinted(script: string, database: string, query: string): string {
    this.run('sh', '-ec', script.replace(/ start$/u, ' -l printed.log -t 300 start'));
    try {
      while (this.sql('postgres', 'SELECT pg_is_in_recovery()') === 't') this.sql('postgres', 'SELECT pg_sleep(0.1)');
      return this.sql(database, query);
    } finally {
      this.run('pg_ctl', '-D', this.sql('postgres', 'SHOW data_directory'), '-m', 'immediate', 'stop');
    }
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}
