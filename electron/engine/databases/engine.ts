/**
 * The interface that every database engine implements. Scanning, matching, checking, rebuilding and printing ask it,
 * and never branch on an engine's name. `test/engine/databases/` holds each engine to this contract.
 *
 * No method performs I/O. An engine only describes commands, so the same ones run over SSH, in a pod, in a sandbox and on
 * paper. Commands and the fields of a target are templates. No command may have a password in an argument. Unless a method
 * says otherwise, it never throws, whatever production or a snapshot contains.
 */
import type { BackupFormatId } from '../../contract/check.ts';
import type { Target } from '../../contract/system.ts';
import type { DatabaseId, DatabaseTarget } from '../../contract/databases.ts';
import type { StepAction } from '../../contract/step.ts';
import type { TargetBehaviour } from '../base/shell/target-behaviour.ts';
import type { Measuring } from './measuring.ts';
import type { ServerEngine } from './server-engine.ts';
import type { LoadTarget, ReplacedData } from './core/load-target.ts';

export interface DatabaseEngine<T = DatabaseTarget> {
  id: DatabaseId;
  /** The name that people see, and by which an inventory refers to the engine. */
  family: string;
  /** The backup formats that `load` accepts once they are staged. They all have the same content type. */
  formats: readonly [BackupFormatId, ...BackupFormatId[]];
  /** Matches the start of its URL schemes, its dump programs and the prefixes of its clients' variables, in lower case. */
  words: RegExp;

  /** Returns the wrapper that adds the target's address and login to a client's command. A wrong login fails that command. */
  connect(target: T, setting: ClientSetting): TargetBehaviour;

  /**
   * Returns the actions that load a staged backup. In the mode `replace`, they must not change existing data before the
   * backup has been read to its end, and they must keep that data under the name in the fact `kept`. A retry starts at
   * the first action. An action that can leave something incomplete has an `on_failure`.
   */
  load(target: LoadTarget): StepAction[];
  /** Tells the operator how to undo `load`. The text follows "For TARGET," and ends with any command. */
  describePutBack(replaced: ReplacedData): string;
  loading: Loading<T>;
  /** How production, a rebuilt system and a restored backup are measured, so that they can be compared. */
  measuring: Measuring;

  /** Missing if the engine has no SQL. Its data is then not searched for encrypted values or for a health check's text. */
  sql?: SqlEngine<T>;
  /** Missing if a database is only a file. */
  server?: ServerEngine<T>;
  /** Set if a database is a file among an application's other files. */
  file?: FileEngine<T>;
  /** Returns the database and the table in a name that a restore test counts. Missing if the name is only the table's. */
  splitTableName?(counted: string): { database: string; table: string };
}

interface FileEngine<T> {
  /** The endings of such a file's name. The file must also start with `header`. */
  endings: readonly string[];
  header: string;
  /** The suffixes of the files that belong to an open database. */
  companions: readonly string[];
  /** Returns the absolute path of the database that an application's variable names, or null. */
  namedBy(variable: string, value: string): string | null;
  targetFor(path: string, owner: string | undefined): T;
}

export interface ClientSetting {
  /** The target on which the client runs. */
  parent: Target | undefined;
  /** Resolves a path against that target's own, if it has one. */
  resolvePath(path: string): string;
}

interface Loading<T> {
  /** Returns true if the target only takes the mode `all-databases`, and so never replaces data. */
  onlyAdds?(target: T): boolean;
  /** It cannot rename a database, so a replacement is loaded as a test first. */
  loadsTwice?: boolean;
  /** The rules by which a target finds the rows of a dump. Without them, every dump is streamed. */
  outline?: 'postgres' | 'mysql';
  /** Returns `LoadTarget.program`, if the engine has several clients. */
  programOf?(target: T): string;
  /** Says what the staged file `data` is, and what a person does about the other staged files. */
  describeInput(isAllDatabases: boolean): { data: string; others: string[] };
  /** Reduces the error output of an action with `hides_rows` to a result and an error, which contain no data. */
  summarize?(stderr: string): { result: string; error: string };
  /** The consequence of restoring to a new host without an `owner`. Missing if the backup brings its own. */
  withoutOwner?: string;
  /** The file in the home folder from which the client takes its whole login, or else only its password. */
  optionFile?: string;
  passwordFile?: string;
}

interface SqlEngine<T> {
  /** The template filter for the text inside each kind of quote. */
  quotes: { "'": 'sql' | 'mysql' } & Readonly<Record<string, string>>;
  /** Missing if there is no server. */
  catalog?: SqlCatalog<T>;
  /** Like `SqlCatalog.rowsCommand`, for a database that is a file. */
  fileRowsCommand?(path: string): string[];
}

/** Queries about a server. Each returns one value, unless it says otherwise. */
export interface SqlCatalog<T> {
  /** A database that exists even if the target's is lost, and the client's option that selects it. */
  maintenance: { database: string; option: string };
  /** Returns a client that reads statements from stdin and prints tab-separated rows. It exits at the first error. */
  rowsCommand(target: T): string[];
  /** Returns a client that runs one statement in the maintenance database. */
  maintenanceCommand(target: T, statement: string): string[];
  version: string;
  currentDatabase: string;
  listenAddresses: string;
  /** These two take a template. The first runs in the maintenance database, and the second in the one that it counts. */
  countDatabases(name: string): string;
  countTables(name: string): string;
  /** Returns 0 on a new server. */
  countOnServer: string;
  /** Returns 0 if no table of the current database has a row. */
  countFilled: string;
  /** Returns the user and the password hash of each account, in hex. It fails for anyone but an administrator. */
  passwordHashes: string;
  /** Returns one row for each extension of the current database. */
  extensions?: string;
  /** The queries return the data folder and a token. Given both, the script runs `df` only if the folder is this server's. */
  disk?: { queries: readonly string[]; script: string };
}
