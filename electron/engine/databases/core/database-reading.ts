import type { DataItem, DatabaseServer } from '../../../contract/snapshot.ts';

/** What is known about a server without asking it. */
export interface ExpectedServer {
  id: string;
  engine: DatabaseServer['engine'];
  administrator?: string | undefined;
  databases: readonly string[];
}

/** Everything that a snapshot holds about one database server. */
export interface DatabaseReading {
  server: DatabaseServer;
  /**
   * The encrypted part. The hashes are keyed as in `server.accounts`: by role for PostgreSQL, and by USER@HOST for MySQL
   * and MariaDB. Only the engine understands `settings`. They are missing if they could not be read.
   */
  accounts: { sql: string; hashes: Record<string, string>; settings?: string | undefined };
  /** One item for each database that needs a backup. */
  data: DataItem[];
}

export function databaseItem(server: string, name: string, size: number | null): DataItem {
  const id = `database:${server}/${name}`;
  return { id, kind: 'database', name, path: null, workloads: [server], owner: null, size, files_of: null };
}
