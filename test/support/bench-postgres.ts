/**
 * A running PostgreSQL server with default settings for the dump benchmarks. It creates the dumps and is the restore
 * target for the baseline commands.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { runAsAccount, serverAccount } from '../../electron/engine/backups/contents/account.ts';
import { findPostgres } from '../../electron/engine/databases/postgres/server/find-postgres.ts';
import { makeTempServerFolder } from '../../electron/engine/backups/contents/temp-folder.ts';
import { startPostgresServer } from '../../electron/engine/databases/postgres/server/server.ts';
import { benchSize, makeBenchFolder, say } from './bench-figures.ts';
import { timeAgainstBaseline, measureProof, runShell, sayAtMost } from './bench-proof.ts';
import { makeBench } from './probe.ts';

const DEFAULTS = { fsync: 'on', synchronous_commit: 'on', full_page_writes: 'on' };

export interface PeerServer {
  major: number;
  /**
   * Runs a shell command in which the PostgreSQL tools connect to this server. Extra arguments become `$1`, `$2` and so
   * on.
   */
  shell: (line: string, ...words: string[]) => void;
}

export async function withPeerServer(cwd: string, work: (server: PeerServer) => Promise<void>): Promise<void> {
  const bench = makeBench();
  const context = bench.context();
  const programs = findPostgres(context.env);
  const account = serverAccount();
  const folder = makeTempServerFolder(account);
  try {
    if (programs === null)
      return say('PostgreSQL is missing, so nothing is measured. Install it: sudo apt install postgresql');
    const options = ['-D', folder.dataDir, '-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--locale=C'];
    const [program = '', ...words] = runAsAccount(account, [join(programs.folder, 'initdb'), ...options]);
    execFileSync(program, words, { cwd: folder.base, env: context.env, stdio: 'pipe' });
    const server = await startPostgresServer(
      context,
      { programs, account, folder },
      { withinMs: 60_000, settings: DEFAULTS },
    );
    const env = { PATH: `${programs.folder}:${process.env['PATH']}`, PGHOST: folder.socketDir, PGUSER: 'postgres' };
    try {
      await work({ major: programs.major, shell: (line, ...given) => runShell(cwd, line, given, env) });
    } finally {
      await server.stop();
    }
  } finally {
    folder.remove();
    bench.remove();
  }
}

const CUSTOMERS_A_MEGABYTE = 1_180;

/** No single table dominates, so both pg_restore jobs stay busy. */
function shopSql(customers: number): string {
  const rows = (each: number): string =>
    `now() - n * interval '1 s' AS created_at FROM generate_series(1, ${each * customers}) n`;
  const oneOf = (each: number): string => `1 + floor(random() * ${each * customers})::int`;
  return `
  CREATE TABLE customers AS SELECT n AS id, md5(n::text) || '@example.org' AS email, 'Customer ' || n AS name, ${rows(1)};
  CREATE TABLE orders AS SELECT n AS id, ${oneOf(1)} AS customer, gen_random_uuid() AS token, (random() * 900)::numeric(8, 2) AS total, ${rows(4)};
  CREATE TABLE events AS SELECT n AS id, ${oneOf(4)} AS of_order, jsonb_build_object('kind', n % 9, 'trace', md5(n::text), 'session', md5((-n)::text)) AS detail, ${rows(6)};
  CREATE TABLE messages AS SELECT n AS id, ${oneOf(1)} AS customer, concat('Thank you for your order. ', sha512(int4send(n)), ' It is on its way. ', sha512(int4send(-n))) AS body, ${rows(2)};
  ALTER TABLE customers ADD PRIMARY KEY (id), ADD UNIQUE (email);
  ALTER TABLE orders ADD PRIMARY KEY (id), ADD FOREIGN KEY (customer) REFERENCES customers;
  ALTER TABLE events ADD PRIMARY KEY (id), ADD FOREIGN KEY (of_order) REFERENCES orders;
  ALTER TABLE messages ADD PRIMARY KEY (id), ADD FOREIGN KEY (customer) REFERENCES customers;
  CREATE INDEX ON orders (customer);
  CREATE INDEX ON events (created_at);`;
}

/** Writes shop.dump with about this compressed size. Returns the total row count. */
export function dumpShop({ shell }: PeerServer, megabytes: number): number {
  const customers = Math.round(megabytes * CUSTOMERS_A_MEGABYTE);
  shell('createdb shop && psql -X -c "$1" shop && pg_dump -Fc -f shop.dump shop && dropdb shop', shopSql(customers));
  return 13 * customers;
}

/**
 * Writes shop.sql.gz with six tables of `rowsEach` rows, each with a primary key and two more indexes. Returns the
 * total row count.
 */
export function dumpSixTables({ shell }: PeerServer, rowsEach: number): number {
  const tables = ['customers', 'events', 'invoices', 'messages', 'orders', 'payments'].map(
    (name) => `
    CREATE UNLOGGED TABLE ${name} AS SELECT n AS id, md5(n || '${name}') || '@example.org' AS email, 'Entry ' || n AS title,
      (random() * 900)::numeric(8, 2) AS total, now() - random() * interval '900 days' AS created_at FROM generate_series(1, ${rowsEach}) n;
    ALTER TABLE ${name} ADD PRIMARY KEY (id);
    CREATE INDEX ON ${name} (email);
    CREATE INDEX ON ${name} (created_at);`,
  );
  // Unlogged tables are faster to create. The dump is rewritten to use regular tables.
  shell(
    `createdb shop && psql -Xq -c "$1" shop && pg_dump shop | sed 's/^CREATE UNLOGGED/CREATE/' | gzip -1 > shop.sql.gz && dropdb shop`,
    tables.join(''),
  );
  return 6 * rowsEach;
}

/** Times `prove` on the dump from `dumpSixTables`, against `zcat | psql` into a running server. */
export async function compareSixTables(
  name: string,
  { rowsEach, mark }: { rowsEach: number; mark: number },
): Promise<void> {
  const folder = makeBenchFolder(name);
  await withPeerServer(folder, async (server) => {
    const rows = `${dumpSixTables(server, benchSize(rowsEach)).toLocaleString('en')} rows`;
    const peer = {
      name: 'zcat | psql',
      run: () => server.shell('createdb copy && zcat shop.sql.gz | psql -Xq -v ON_ERROR_STOP=1 copy'),
      tidy: () => server.shell('dropdb copy'),
    };
    sayAtMost(mark, await timeAgainstBaseline(peer, () => measureProof(folder, 'shop.sql.gz', rows)));
  });
}
