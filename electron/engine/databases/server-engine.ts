/** The part of `DatabaseEngine` that finds, reads and rebuilds a server. The rules in `engine.ts` apply. */
import type { DatabaseTarget, DatabaseLogin, ServerProduct } from '../../contract/databases.ts';
import type { DataItem, DatabaseServer } from '../../contract/snapshot.ts';
import type { ExpectedServer, DatabaseReading } from './core/database-reading.ts';
import type { SettingsFile } from './core/settings-files.ts';

export interface ServerEngine<T = DatabaseTarget> {
  detect: Detection;
  /** The superuser of a new server, or empty if it has none. */
  administrator: string;
  /** True if each database belongs to an account. */
  hasOwners?: true;
  /** Set if a server that is one data item has named databases. These hold no application's data. */
  systemDatabases?: readonly string[];

  /** Returns the product that an image, a unit, a host name or a version string mentions, or else the engine's default. */
  productOf(text: string): ServerProduct;

  /** Returns what a container's settings say about its server. It stands in when the server cannot be asked. */
  expect(container: ContainerSettings): Pick<ExpectedServer, 'administrator' | 'databases' | 'facts'>;

  /**
   * A POSIX shell script that runs next to the server with `sh -c`, and describes it without changing it. It finds the
   * login itself, and exits with an error if none works. Outside a container, `$BLACKSTART_PORT` is set.
   */
  readScript: string;
  /** True if the script needs the container's arguments, one a line, in `$BLACKSTART_COMMAND`. */
  needsCommand?: true;

  /**
   * Parses the output of `readScript`. An unchanged server must give an equal result, apart from sizes, or it would
   * count as drift.
   * @returns null if the output is not valid.
   */
  parse(id: string, output: string): DatabaseReading | null;

  /** Returns the target that `system add` writes for a data item. Its texts are literal, and the caller escapes them. */
  targetFor(server: DatabaseServer, item: DataItem, login: DatabaseLogin): T;

  /**
   * Returns a command that prints `t` once the server can be prepared. It fails or prints something else until then,
   * also while an image runs its temporary first server. With `archiving`, two more values follow, each after a `|`: the
   * archive mode, and `t` if an archive is configured.
   */
  stateCommand(target: T, isInContainer: boolean): string[];

  /** Returns a client that runs the result of `prepare` from stdin, and fails if the accounts could not be applied. */
  prepareCommand(target: T): string[];

  /**
   * Returns the statements that give a new server production's accounts and access rules, or an empty string. They run before
   * the restores and again after them, so they must be repeatable.
   * @param accounts `DatabaseReading.accounts.sql`, or empty if the snapshot has none.
   * @param settings `DatabaseReading.accounts.settings`.
   */
  prepare(server: DatabaseServer, accounts: string, settings?: string): string;

  /**
   * Set if a restored server is locked until it gets a key. Returns the secret with that key, and a repeatable command
   * that reads it from stdin. Returns null if the server unlocks itself.
   */
  unlock?(target: T): { secret: string; command: string[] } | null;
  /** Missing if the data directory holds no settings. */
  configuration?: Configuration<T>;

  versions: Versions;
  /** Set if a copy of the data directory is a usual backup too. Restoring or excluding it then covers the databases. */
  directory?: DataDirectory;
  copy: DirectoryCopy;
  /** Missing if an application's password is not compared with the server's accounts. */
  logins?: Logins;
  /** Missing if its systemd unit is stored and rebuilt like any other service. */
  packaged?: PackagedServer;
  /** Missing if a server outside a cluster, or an operator's, cannot be restored. */
  remote?: RemoteServer<T>;
  /** Set if a rebuilt server could write into production's backups. */
  archiving?: Archiving;
}

/** Puts back the settings that a dump lacks. This follows `prepare`, and precedes the restores. */
export interface Configuration<T> {
  /** Returns a client that runs the result of `configure` from stdin. It continues after a statement that fails. */
  command(target: T): string[];
  /**
   * Returns repeatable statements, or an empty string. They run again after a restart. They must leave a server that
   * starts and admits the rebuild, and print a line that starts with `WARNING` for whatever they do not put back.
   */
  configure(server: DatabaseServer, settings: string | undefined): string;
  /** Returns a command that prints `t` if a setting only takes effect after a restart, and otherwise `f`. */
  needsRestartCommand(target: T): string[];
}

/** `off` are the arguments of the server's `program` that prevent it. The last setting wins. */
export interface Archiving {
  program: string;
  off: readonly string[];
}

interface Detection {
  /** Matches the last part of an image's repository. */
  images: RegExp;
  /** Matches the mount point of the data directory in those images. */
  dataPaths: RegExp;
  /** True if other software uses that path too, so that it does not identify a custom image. */
  hasCommonPath?: true;
  /** True if it usually runs beside an application's main database, as a cache or a queue. */
  isAuxiliary?: true;
  /** The variable that moves the data directory. */
  dataVariable?: string;
  /** The variable that names the application's database, if the image does not create it. */
  databaseVariable?: string;
  /** Each matches the whole name of a program. */
  serverPrograms: RegExp;
  clientPrograms: RegExp;
  /** Matches the name of a systemd unit without its instance and its suffix. */
  units: RegExp;
  /** Matches those and the units that clients may need with them, such as a proxy. These are stored like any service. */
  relatedUnits?: RegExp;
  /** Matches the settings of a service that uses such a server. */
  clientSettings: RegExp;
  /** The prefixes of the images' variables, such as PREFIX_USER and PREFIX_PASSWORD. */
  variablePrefixes: readonly string[];
}

interface DataDirectory {
  /** Matches its usual paths, in a container or on a host. */
  paths: RegExp;
}

/** A copy of the data directory, as a backup. */
interface DirectoryCopy {
  /**
   * Runs like the measuring script, but only on a rebuilt site, and reads all data. It prints `ok` or `corrupt NAME` for
   * each table or index, and last `done`. Missing if the server reads all its data when it starts.
   */
  checkScript?: string;
  /** Names the files without which the server starts empty. */
  mainFiles: string;
  /**
   * Rates a copy with these file names against a dump in the same backup.
   * @returns null if the server would start from it without its data.
   */
  rate(server: DatabaseServer, files: readonly string[]): 'better' | 'worse' | null;
}

export interface ContainerSettings {
  environment: ReadonlyMap<string, string>;
  command: readonly string[];
  /** A pod does not pass its arguments to the commands that run in it. */
  isPod?: true;
}

interface Versions {
  /** The variables of an image that state the server's version. */
  variables: readonly string[];
  /** Matches the last part of a repository whose tag is the server's version. */
  taggedImages: RegExp;
  packages: RegExp;
  /** Returns how many leading numbers of a version with this first number name a release series. */
  seriesLength(major: number): number;
  /** True if a server always rejects a dump from a later series. Otherwise that is only a warning. */
  rejectsNewerDumps: boolean;
}

export interface KnownAccount {
  user: string;
  password: string;
  databases: readonly string[];
}

export interface Logins {
  /** Returns the user name in an entry of `DatabaseServer.accounts`. */
  userOf(account: string): string;
  /** Compares a password with a stored hash. Resolves to null if the method is unknown or would take too long. */
  fits(hash: string, user: string, password: string): Promise<boolean | null>;
  /**
   * Returns repeatable statements that create an account which is only known from a client's settings.
   * @param seed Differs between sites. Equal arguments give equal statements.
   */
  create(account: KnownAccount, seed: string): string[];
  /** Returns the same for a person to run, with a placeholder for the password. */
  describe(account: Omit<KnownAccount, 'password'>): string;
  /** Removes what sets the password of an existing account from `DatabaseReading.accounts.sql`. */
  withoutPasswords(accounts: string): string;
}

/** A server that the operator installs from a package before a rebuild. */
export interface PackagedServer {
  /** Returns the files and folders that may hold the settings of a unit. They need not exist. */
  settingsPaths(unit: string, environment: Readonly<Record<string, string>>): string[];
  /** Matches the loaded libraries without which the server does not start. */
  modules?: RegExp;
  /** Captures the port in the path of the server's socket. */
  socketPort?: RegExp;
  /** Returns the files whose packages provide the extensions that the databases use. */
  extensionFiles?(server: DatabaseServer): string[];
  /** Returns the file that must include the generated settings, or null. If it is absent, the server is not initialised. */
  mainConfig?(files: readonly { path: string }[], unit: string): string | null;
  /** Returns the shell command with which an operator initialises the server. */
  initCommand?(unit: string): string;
  /** Returns a shell command for root that prints one database a line, and fails if the server does not answer. */
  listCommand(server: DatabaseServer): string;
  /** What `listCommand` prints on a newly installed server. */
  initialDatabases: readonly string[];
  /** Returns the files to install: production's settings are set aside, and those that clients depend on are generated. */
  withSettings(server: DatabaseServer, files: readonly SettingsFile[]): SettingsFile[];
  /** Returns the files of a whole server. Production's settings stay, but nothing is archived. */
  withoutArchiving?(server: DatabaseServer, files: readonly SettingsFile[]): SettingsFile[];
  /** The formats that `fromDumps` loads. */
  dumpFormats: readonly string[];
  /** A repeatable script that creates an empty data directory. Its arguments are the folder, product and major version. */
  initialise: string;
  /**
   * Returns a repeatable script that copies a standby's data from its primary, and starts it. It contains the password.
   * @param settings Those of `DatabaseReading.standby`.
   * @param adapt Replaces the site's old addresses in a text.
   */
  seedStandby?(server: DatabaseServer, settings: string, adapt: (text: string) => string): string;
  /**
   * Shell functions for the copy of a lost server. They can call `unpack FILE`.
   * - `list_absent` prints the product, major version and folder of each enabled server without a data directory.
   * - `outline_dump FILE NAME` prints the SQL for the dump's accounts and empty databases, for `run_definitions`. For each
   *   database, descriptor 3 gets the number of tables, 1 or 0 for whether data was dumped, and the name or else NAME.
   * - `run_client COMMAND…` runs a client as the superuser, and `run_sql` runs its input.
   * - `list_databases` and `list_accounts` leave out the server's own.
   * - `admit_local_accounts` goes through the accounts that only a dump names, and lets those with a Unix account log in.
   *   For each, it prints the name, `admitted` or `locked`, the SQL that admits it and its databases, separated by tabs.
   */
  fromDumps: string;
  /**
   * A script that starts an empty server on a throwaway host. `sandbox/stand-in.sh` precedes it and documents its
   * variables. Its last line is `started`, `lacks server`, `lacks WHAT` or an error.
   */
  standIn: string;
  /** Returns true if the stand-in does without this one of production's packages. */
  replacesPackage(name: string, all: readonly string[]): boolean;
}

interface RemoteServer<T> {
  /** Matches the images that can replace the server in a sandbox cluster. */
  images: RegExp;
  exampleImage: string;
  /** The variables that set the administrator's password in those images. */
  passwordVariables: readonly string[];
  /** Returns the target of the same database in such a pod, without its parent. */
  inPod(live: T, image: string): T;
  /** Says how to make the server accept connections from pods. */
  listenAdvice: string;
  /** The database that a backup job connects to, although it holds no data. */
  systemDatabase: string;
}
