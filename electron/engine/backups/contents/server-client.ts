/** Describes how to drive a database's standard client against a real (non-temporary) server. */

/** Never contains a password. */
export interface ServerAddress {
  user: string | null;
  host: string | null;
  port: string | null;
  database: string;
  /** The subset of `ServerClient.settings` that the address specifies. */
  settings: Readonly<Record<string, string>>;
}

export interface ServerClient {
  kind: 'postgres' | 'mysql';
  title: string;
  /** Parameters allowed in the query string of an address. */
  settings: readonly string[];
  /** Matches the user's environment variables that the client reads. */
  ownVariables: RegExp;
  passwordVariable: string;
  passwordFile: string;
  /** Matches an authentication failure in the client's output. */
  passwordRefused: RegExp;
  connect(address: ServerAddress): { options: string[]; variables: Record<string, string> };
  /** Returns the path of a program used by these commands, or null if it is not installed. */
  find(program: string, env: Readonly<Record<string, string>>): string | null;
  installAdvice(): string;
  /**
   * Returns a command that reads queries from stdin and prints one line per row.
   * @param database null to connect without selecting a user database
   */
  ask(options: string[], database: string | null): string[];
  /** SQL that is prepended to row count queries. */
  beforeCounting: string;
  /** Makes the session read-only, with the time zone and the date format of a temporary server. */
  beforeQuerying: string;
  /** Converts the output of such a session to the form that `RestoredContent.query` returns. */
  readAnswer(printed: string): string;
  countDatabases(name: string): string;
  /** Query that lists tables and any other objects that a restore could overwrite. */
  names: string;
  /** Returns the script line that switches to another database. */
  useDatabase(name: string): string;
  /** Returns a command that dumps a database or a single table as SQL to stdout. */
  dump(database: string, table: string | null, options?: { keepsOwners: boolean }): string[];
  /** Extracts the server error from the client's output, with row values removed. */
  complaint(printed: string): string;
}
