/** Creates dumps of a real PostgreSQL server with the real pg_dump. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { startTempPostgres, type TempPostgres } from '../../electron/engine/databases/postgres/server/temp-postgres.ts';
import type { Bench } from './probe.ts';

export interface Source {
  server: TempPostgres;
  /** Runs pg_dump on the source with these options and returns its output. */
  dump(options: readonly string[]): Buffer;
}

/** Starts a server and populates it with `sql`. The caller must stop `server`. */
export async function startSource(bench: Bench, sql: string): Promise<Source> {
  const server = await startTempPostgres(bench.context(), { database: 'ampora' });
  await server.query(sql);
  const dump = (options: readonly string[]): Buffer =>
    execFileSync(
      join(server.programs.folder, 'pg_dump'),
      ['-h', server.host, '-p', String(server.port), '-U', server.user, ...options, server.database],
      { maxBuffer: 2 ** 28 },
    );
  return { server, dump };
}
