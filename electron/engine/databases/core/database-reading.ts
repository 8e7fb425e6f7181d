import type { DataItem, DatabaseServer } from '../../../contract/snapshot.ts';

/** What is known about a server without asking it. */
export interface ExpectedServer {
  id: string;
  engine: DatabaseServer['engine'];
  administrator?: string | undefined;
  databases: readonly string[];
  facts?: Partial<Pick<DatabaseServer, 'port' | 'persistence' | 'data_directory' | 'is_unread' | 'load_obstacle'>>;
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
  /** Set if it streams from another server. Only the engine understands `settings`, which may have a password. */
  standby?: { primary: { host: string; port: number }; settings: string } | undefined;
}

export function databaseItem(server: string, name: string, size: number | null): DataItem {
  const id = `database:${server}/${name}`;
  return { id, kind: 'database', name, path: null, workloads: [server], owner: null, size, files_of: null };
}

export function wholeServerItem(server: string): DataItem {
  const name = server.replace(/^.*\/|\.service$/gu, '');
  return { ...databaseItem(server, name, null), is_whole_server: true };
}

/** Returns the last value of a long option in a command, which may be a shell line. */
export function optionIn(command: readonly string[], name: string): string | undefined {
  const line = command.map((argument) => argument || '""').join(' ');
  const values = line.matchAll(new RegExp(String.raw`(?:^|\s)--${name}[ =]+["']?([^\s"';]*)`, 'gu'));
  return [...values].at(-1)?.[1];
}

/** Returns what a server's options say about its port and its data directory. */
export function factsIn(command: readonly string[], directoryOption: string): NonNullable<ExpectedServer['facts']> {
  const port = optionIn(command, 'port') ?? '';
  const directory = optionIn(command, directoryOption) ?? '';
  return {
    ...(/^\d{1,5}$/u.test(port) ? { port: Number(port) } : {}),
    ...(directory.startsWith('/') ? { data_directory: directory } : {}),
  };
}
