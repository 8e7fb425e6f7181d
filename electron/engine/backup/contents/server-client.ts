/** How the stock client of a kind of server is used on a database that stays. */

/** It never holds a password. */
export interface ServerAddress {
  user: string | null;
  host: string | null;
  port: string | null;
  database: string;
  /** Those of `ServerClient.settings` that the address gives. */
  settings: Readonly<Record<string, string>>;
}

export interface ServerClient {
  kind: 'postgres' | 'mysql';
  title: string;
  /** What may follow the question mark of an address. */
  settings: readonly string[];
  /** The variables of the operator that the client reads. */
  ownVariables: RegExp;
  passwordVariable: string;
  passwordFile: string;
  /** In what the client prints. */
  passwordRefused: RegExp;
  connect(address: ServerAddress): { options: string[]; variables: Record<string, string> };
  /** @returns the path of one of the programs that the commands name, or null */
  find(program: string, env: Readonly<Record<string, string>>): string | null;
  installAdvice(): string;
  /** Reads queries from its input, and prints a line for each row. @param database null for none of the user's */
  ask(options: string[], database: string | null): string[];
  /** Stands before queries that count rows. */
  beforeCounting: string;
  countDatabases(name: string): string;
  /** Tables, and whatever else a restore could replace. */
  names: string;
  /** The line of a script that switches to another database. */
  useDatabase(name: string): string;
  /** Prints a database, or one of its tables, as SQL. */
  dump(database: string, table: string | null, options?: { keepsOwners: boolean }): string[];
  /** The server's complaint in what the client printed, without the values of a row. */
  complaint(printed: string): string;
}
