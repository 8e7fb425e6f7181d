/** Follows a job's command through its scripts without running them, and notes how each path is used. */
import { posix } from 'node:path';
import { readShell, type ShellCommand } from '../../../base/shell/read-shell.ts';
import { isLocalWrapper, isShell, type StartedProgram } from '../../../runbooks/format/commands.ts';
import { VOLATILE } from '../../systemd/read/operating-system.ts';
import { pathsIn } from '../../systemd/read/references.ts';
import { type BackupCommand, borgAccess, readBackupCommand } from './backup-commands.ts';
import { conventionalSettingsOf, dataOf, defaultSettingsOf, SSH_SETTINGS, writtenBy } from './command-paths.ts';
import { CONTENT_OF, expandWord, HOST_NAME, UNKNOWN, withNames } from './expand-word.ts';
import { entryOf, type JobHost } from './job-host.ts';
import type { ListedJob } from './listed-job.ts';
import type { Need } from '../../../../contract/links.ts';
import { findContainerNeeds } from './container-commands.ts';
import { withoutLocalScheme } from '../../../../contract/repository-address.ts';
import { readBorgmatic } from './borgmatic.ts';
import type { JobShell } from './job-shell.ts';
import { readRepository, type RepositoryAccess } from './read-repository.ts';
import { INTERPRETER, isFolderChange, operandsOf, type Shell, ShellWalk, subshell } from './shell-walk.ts';

/**
 * - `program` is executed, and `settings` are certainly read.
 * - `argument` is passed to a command on the host. A `mention` is anywhere else in a text.
 * - `output` is written, `source` is backed up, and `repository` receives the backups.
 */
export type PathUse = 'program' | 'settings' | 'argument' | 'mention' | 'output' | 'source' | 'repository';

export const SEARCH_PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/snap/bin'];
const BUILT_IN = /^(?:[.:[]|source|cd|set|unset|exit|return|echo|printf|test|true|false|read|shift|trap|eval|exec)$/u;
const OVER_SSH = /^(?:ssh:|sftp:|(?!(?:rest|s3|b2|gs|azure|swift|rclone):)[\w.@-]+:(?!\/\/))/u;
const CREDENTIALS = '/run/credentials/';
const LIMITS = { backups: 200, paths: 3_000 };

export class ScriptWalk extends ShellWalk {
  readonly paths = new Map<string, Set<PathUse>>();
  readonly backups: (BackupCommand & { passwordIn: string; access: RepositoryAccess | undefined })[] = [];
  readonly assignments: { name: string; value: string; file: string }[] = [];
  /** The scripts that are not shell code, with their interpreter and working directory. */
  readonly foreignScripts = new Map<string, { language: string; folder: string }>();
  /** Its images and Compose files. */
  readonly needs: Need[] = [];
  /** The Python modules that it starts by name. */
  readonly modules = new Set<string>();
  readonly users = new Set<string>();
  readonly homes = new Set<string>();
  /** The files that load something from a path that is only known at run time. */
  readonly unresolved = new Set<string>();
  readonly #on: JobHost;
  readonly #isExcluded: (path: string) => boolean;
  readonly #followed = new Set<string>();
  #credentials: ListedJob['credentials'];
  #hostName = UNKNOWN;

  constructor(on: JobHost, isExcluded: (path: string) => boolean) {
    super();
    this.#on = on;
    this.#isExcluded = isExcluded;
  }

  async run(job: ListedJob, hostName = UNKNOWN): Promise<void> {
    const shell: Shell = { file: job.file, folder: '/', variables: new Map(), depth: 0 };
    this.#credentials = job.credentials;
    this.#hostName = hostName;
    await this.logIn(shell, job.user);
    if (job.unit !== undefined) shell.variables.set('CREDENTIALS_DIRECTORY', CREDENTIALS + job.unit);
    for (const [name, value] of Object.entries(job.variables)) this.assign(shell, name, value);
    shell.folder = job.folder ?? shell.variables.get('HOME') ?? '/';
    this.#note(shell, 'argument', [shell.folder]);
    this.#note(shell, 'settings', job.settings);
    for (const command of job.commands) await this.readScript(shell, command);
  }

  pathsUsedAs(use: PathUse): string[] {
    return [...this.paths].flatMap(([path, uses]) => (uses.has(use) ? [path] : []));
  }

  add(path: string, use: PathUse): void {
    if (VOLATILE.test(path) || this.#isExcluded(path)) return;
    if (this.paths.size >= LIMITS.paths) this.isTruncated = true;
    else this.paths.set(path, (this.paths.get(path) ?? new Set<PathUse>()).add(use));
  }

  /** A name with a pattern or an unknown part stands for its folder. */
  #note(shell: Shell, use: PathUse, words: readonly string[]): void {
    for (const path of words.flatMap((word) => pathOf(shell, word) ?? [])) {
      const known = path.replace(/\/[^/]*[…*?{].*/su, '') || '/';
      this.add(known, known !== path && (use === 'program' || use === 'settings') ? 'argument' : use);
    }
  }

  protected expand({ variables }: Shell, text: string): string {
    return expandWord(text, variables);
  }

  protected readonly pathOf = pathOf;

  protected override async logIn(shell: Shell, user: string): Promise<void> {
    const { stdout } = await this.#on.host.ask('accounts', [user]);
    this.users.add(user);
    shell.variables.set('HOME', stdout.toString().split(':')[3] ?? '/');
    shell.variables.set('USER', user);
  }

  protected assign(shell: Shell, name: string, value: string): void {
    shell.variables.set(name, value);
    if (!value.includes(UNKNOWN)) this.assignments.push({ name, value, file: shell.file });
    if (name !== 'PATH') this.#note(shell, 'mention', [...pathsIn(value), ...(value.match(/~\/\S+/gu) ?? [])]);
  }

  protected override async beforeScript(shell: Shell, script: string): Promise<void> {
    this.#note(shell, 'mention', pathsIn(script));
    // Looking up all commands at once saves a search of the package database for each.
    const named = [...readShell(script)].flatMap(({ words }) =>
      /^[\w/.-]+$/u.test(words[0] ?? '') ? words.slice(0, 1) : [],
    );
    await this.#on.tracer.trace([...new Set(named)].slice(0, 200).flatMap((word) => locationsOf(shell, word)));
  }

  protected override async readCommand(shell: Shell, command: ShellCommand): Promise<void> {
    for (const { path, isWritten } of command.files ?? []) this.#note(shell, isWritten ? 'output' : 'argument', [path]);
    await super.readCommand(shell, { ...command, words: await this.#loadEnvironment(shell, command.words) });
  }

  /** Reads the file in `export $(cat FILE)` or `env $(cat FILE) COMMAND`, and returns the other words. */
  async #loadEnvironment(shell: Shell, words: string[]): Promise<string[]> {
    const [program = '', first = ''] = words;
    if (!['export', 'env'].includes(program) || !first.startsWith(CONTENT_OF)) return words;
    await this.#source(shell, first.slice(CONTENT_OF.length));
    return words.toSpliced(1, 1);
  }

  protected async readProgram(shell: Shell, started: StartedProgram): Promise<void> {
    await this.#readBackup(shell, started);
    if (!started.inside.every(isLocalWrapper)) return;
    const needs = await findContainerNeeds(this.#on, started, { ...shell, pathOf: (word) => pathOf(shell, word) });
    if (needs === null) this.unresolved.add(shell.file);
    else this.needs.push(...needs);
  }

  async #readBackup(shell: Shell, started: StartedProgram): Promise<void> {
    const backup = readBackupCommand(started, shell.variables, shell.output);
    if (backup === null) return;
    // In a container or on another host, the addresses and files are not this server's.
    const isHere = started.inside.every(isLocalWrapper) && this.backups.length < LIMITS.backups;
    const isBorgmatic = isHere && started.program === 'borgmatic';
    const configured = isBorgmatic ? await readBorgmatic(this.#viewOf(shell), started.args) : [];
    if (configured.length === 0) await this.#addBackup(shell, started, backup, isHere);
    for (const { file, variables } of configured)
      await this.#addBackup({ ...shell, file, variables }, started, { ...backup, ...borgAccess([], variables) }, true);
  }

  async #addBackup(shell: Shell, started: StartedProgram, backup: BackupCommand, isHere: boolean): Promise<void> {
    const { value: written = '' } = await this.#valueOf(shell, backup.destination);
    const { value: password, file: passwordIn } = await this.#valueOf(shell, backup.password);
    const address = withoutLocalScheme(written);
    const local = address.includes(':') ? null : pathOf(shell, address);
    const destination = local ?? address;
    const filled = withNames(destination, this.#hostName, shell.variables.get('USER'));
    const access = isHere
      ? backup.client && (await readRepository(this.#viewOf(shell), backup.client, filled))
      : undefined;
    this.backups.push({
      ...backup,
      destination: destination.replaceAll(HOST_NAME, UNKNOWN),
      password,
      passwordIn,
      access,
    });
    if (local !== null && backup.kind === 'repository') this.#note(shell, 'repository', [local]);
    if (OVER_SSH.test(address) && started.program !== 'rclone') this.#note(shell, 'settings', SSH_SETTINGS);
    this.#note(shell, 'settings', defaultSettingsOf(address.split(':')[0] ?? ''));
    if (address.startsWith('rclone:')) await this.#execute(shell, 'rclone', []);
  }

  async #valueOf(shell: Shell, written: string | undefined): Promise<{ value: string | undefined; file: string }> {
    const path =
      written?.startsWith(CONTENT_OF) === true ? this.#fileOf(shell, written.slice(CONTENT_OF.length)) : null;
    if (path === null)
      return { value: written, file: this.assignments.findLast(({ value }) => value === written)?.file ?? shell.file };
    this.add(path, 'settings');
    return { value: (await this.#text(path))?.trim(), file: path };
  }

  /** A systemd credential only exists while the job runs, so this returns the file that it is loaded from. */
  #fileOf(shell: Shell, word: string): string | null {
    if (!word.startsWith(CREDENTIALS)) return pathOf(shell, word);
    return this.#credentials?.find(({ name }) => name === posix.basename(word))?.path ?? null;
  }

  #viewOf(shell: Shell): JobShell {
    return {
      variables: shell.variables,
      read: async (word) => {
        const path = this.#fileOf(shell, word);
        if (path === null || entryOf(await this.#on.trace(path))?.kind === 'folder') return null;
        this.add(path, 'settings');
        return this.#text(path);
      },
      list: async (word) => {
        const path = this.#fileOf(shell, word);
        if (path === null || this.#isExcluded(path)) return [];
        const entry = entryOf(await this.#on.trace(path));
        if (entry?.kind !== 'folder') return [path];
        const { entries } = await this.#on.files.list(entry.path, 1);
        return entries.flatMap((one) => (one.kind === 'folder' ? [] : posix.join(path, posix.basename(one.path))));
      },
    };
  }

  protected async readLocalProgram(shell: Shell, word: string, started: StartedProgram): Promise<void> {
    const { program, args } = started;
    if (program === 'echo' || program === 'printf') return;
    const sources = dataOf(started);
    const outputs = writtenBy(started);
    const others = args.filter((arg) => !sources.includes(arg) && !outputs.includes(arg));
    this.#note(
      shell,
      'source',
      sources.map((source) => source.replace(/^--exclude=/u, '')),
    );
    this.#note(shell, 'output', outputs);
    this.#note(shell, 'argument', others.flatMap(pathsInArgument));
    const [first = ''] = operandsOf(args);
    if (isFolderChange(started)) this.#note(shell, 'argument', [first]);
    if (word === '.' || word === 'source') return this.#source(shell, first);
    if (BUILT_IN.test(word)) return;
    this.#note(shell, 'settings', defaultSettingsOf(program));
    const isFound = await this.#execute(shell, word, args);
    if (isFound || shell.depth <= 1) this.#note(shell, 'mention', conventionalSettingsOf(program));
    if (others.includes(first)) await this.#followOperand(shell, started);
  }

  async #followOperand(shell: Shell, { program, args }: StartedProgram): Promise<void> {
    const [first = '', ...rest] = operandsOf(args);
    const path = pathOf(shell, first);
    if (path === null) return;
    if (isShell(program) || INTERPRETER.test(program)) {
      const module = args.includes('-m') ? posix.join(shell.folder, first.replaceAll('.', '/')) : null;
      if (module !== null) this.modules.add(first);
      for (const script of module === null ? [path] : [`${module}.py`, `${module}/__main__.py`])
        await this.#follow(shell, script, rest, program);
    }
    // A wrapper that is not known by name, such as cronic, takes its command as an argument.
    const shebang = first.includes('/') ? await this.#on.host.ask('interpreter', [path]) : null;
    if (shebang !== null && shebang.stdout.length > 0) await this.#follow(shell, path, rest);
    if (program === 'run-parts')
      for (const entry of (await this.#on.files.list(path, 1)).entries) await this.#follow(shell, entry.path, []);
  }

  async #source(shell: Shell, word: string): Promise<void> {
    const path = pathOf(shell, word);
    if (path === null || path.includes(UNKNOWN)) return void this.unresolved.add(shell.file);
    const isPackaged = (await this.#on.trace(path)).package !== null;
    // The login scripts of the distribution and of a virtual environment only set up the search path.
    if (path.endsWith('/bin/activate')) return void shell.variables.set('PATH', posix.dirname(path));
    if (path === '/etc/profile' || (isPackaged && !path.startsWith('/etc/'))) return;
    this.add(path, 'settings');
    await this.readSourced(shell, path, (await this.#text(path)) ?? '');
  }

  /** Returns false for a function, or a program that the host does not have. */
  async #execute(shell: Shell, word: string, args: readonly string[]): Promise<boolean> {
    if (word.includes(UNKNOWN) && word.includes('/')) this.unresolved.add(shell.file);
    const locations = locationsOf(shell, word);
    const traceOf = await this.#on.tracer.trace(locations);
    const path = locations.find((location) => {
      const { target } = traceOf(location);
      return 'fault' in target ? target.fault === 'denied' : target.kind === 'file' && (target.mode & 0o111) !== 0;
    });
    if (path === undefined) return false;
    this.homes.add(shell.variables.get('HOME') ?? '/');
    this.add(path, 'program');
    await this.#follow(shell, path, args);
    return true;
  }

  /** @param interpreter Overrides the script's first line. */
  async #follow(outer: Shell, path: string, args: readonly string[], interpreter?: string): Promise<void> {
    const trace = await this.#on.trace(path);
    const entry = entryOf(trace);
    const call = JSON.stringify([path, args]);
    if (entry?.kind !== 'file' || this.#followed.has(call)) return;
    this.#followed.add(call);
    this.add(path, 'program');
    const text = trace.package === null && !isContainerEngine(path) ? await this.#text(path) : null;
    if (text === null) return;
    const shell = { ...subshell(outer), file: entry.path };
    const shebang = /^#!(.*)/u.exec(text)?.[1]?.trim().split(/\s+/u) ?? [];
    const runner = interpreter ?? shebang.find((word) => !/^-|\/env$/u.test(word)) ?? 'sh';
    if (interpreter === undefined) await this.#execute(shell, runner, []);
    if (!isShell(posix.basename(runner))) {
      this.foreignScripts.set(entry.path, { language: posix.basename(runner), folder: shell.folder });
      return this.#note(shell, 'argument', pathsIn(text));
    }
    await this.readExecuted(outer, entry.path, text, args);
  }

  async #text(path: string): Promise<string | null> {
    return this.#isExcluded(path) || VOLATILE.test(path) ? null : this.#on.text(path);
  }
}

/** A new server brings its own engine, however the old one got it. */
export const isContainerEngine = (path: string): boolean => /\/(?:docker|podman)$/u.test(path);

function pathOf({ folder, variables }: Shell, word: string): string | null {
  if (!/^[\p{L}\w/.~][^\n\0]{0,1000}$/u.test(word) || /^[^/]*:/u.test(word)) return null;
  return posix.resolve(
    '/',
    folder,
    word.replace(/^~(?=\/|$)/u, () => variables.get('HOME') ?? '/'),
  );
}

function locationsOf(shell: Shell, word: string): string[] {
  if (word.includes('/')) return [pathOf(shell, word)].filter((path) => path !== null);
  if (!/^\w[\w.+-]*$/u.test(word) || BUILT_IN.test(word)) return [];
  const own = (shell.variables.get('PATH') ?? '').split(':').filter((folder) => folder.startsWith('/'));
  return [...new Set([...own.slice(0, 20), ...SEARCH_PATH])].map((folder) => posix.join(folder, word));
}

/** A bare word is more often a subcommand than a file. */
function pathsInArgument(argument: string): string[] {
  const value = argument.replace(/^-[\w-]*=|^@/u, '');
  return [...(/[./]/u.test(value) ? [value] : []), ...(value.includes(UNKNOWN) ? [] : pathsIn(value))];
}
