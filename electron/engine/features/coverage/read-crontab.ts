/**
 * Finds what crontab jobs back up and what they depend on. Commands are never quoted, because they may contain
 * passwords.
 */
import { posix } from 'node:path';
import { isLocalWrapper, isShell, type StartedProgram } from '../../runbooks/format/commands.ts';
import { readDump, readFileCopy, type Dump } from '../../snapshots/inventory/copy-commands.ts';
import { tryReadDeploymentFile } from '../../base/files/foreign-yaml.ts';
import type { Inventory, ListedAsset } from '../../snapshots/inventory/inventory.ts';
import { familyOf, expandVariables } from '../../snapshots/inventory/recognise.ts';
import { readArguments } from '../../snapshots/inventory/read-arguments.ts';
import type { ShellCommand } from '../../base/shell/read-shell.ts';
import { listCronLines } from '../../base/shell/cron-line.ts';
import { parseCrontabLine, withoutInput } from '../../platforms/jobs/crontab.ts';
import { sqliteCopyIn } from '../../platforms/jobs/read/command-paths.ts';
import { expandWord, UNKNOWN } from '../../platforms/jobs/read/expand-word.ts';
import { INTERPRETER, operandsOf, type Shell, ShellWalk } from '../../platforms/jobs/read/shell-walk.ts';
import { isSecretVariable } from '../../../contract/secret-names.ts';

const SECRET_FILE_OPTIONS = '--password-file --passphrase-file --defaults-file --defaults-extra-file';
const SYSTEM_PROGRAM = /^\/(?:usr\/|snap\/)?(?:s?bin|lib|libexec|share)\//u;
const DATE = /^(?:\$\(|`)\s*(?:[\w/]*\/)?date\b/u;
const CONTAINER_ENGINES = ['docker', 'docker-compose', 'podman'];
const LOCAL_HOSTS = ['localhost', '127.0.0.1'];
/** The variables that set the database name in the official images. */
const OWN_DATABASE = /^\$\{?(?:POSTGRES_DB|MYSQL_DATABASE|MARIADB_DATABASE|MONGO_INITDB_DATABASE)\}?$/u;

export function isCrontab(text: string): boolean {
  return listCronLines(text).length > 0;
}

export async function readCrontab(inventory: Inventory, file: string, text: string): Promise<void> {
  inventory.addPath(file, undefined, { kind: 'file' });
  const shell: Shell = { file, folder: '~', variables: new Map([['HOME', '~']]), depth: 0 };
  // A copy of a crontab may have any name.
  const hasUsers =
    /^\/etc\/crontab$|\/cron\.d\//u.test(file) ||
    listCronLines(text).some(({ rest }) => /^(?:root|postgres|www-data|backup)\s/u.test(rest));
  for (const [index, written] of text.split(/\r?\n/u).entries()) {
    const where = `${inventory.nameOf(file)}:${index + 1}`;
    const walk = new LineWalk(inventory, where);
    const line = parseCrontabLine(written.trimStart(), hasUsers ? null : 'owner');
    if (line.kind === 'variable') walk.assign(shell, line.name, line.value, false);
    if (line.kind === 'job') await walk.readJob({ ...shell, variables: new Map(shell.variables) }, line.command);
    if (line.kind === 'invalid') inventory.unread.add(`${where} is not a cron job or a variable assignment.`);
  }
}

/** Both mistakes work in an interactive shell, so a successful manual backup can mask them. */
function jobFault(job: string): string | null {
  if (withoutInput(job) !== job) return String.raw`cron truncates the command at the first %. Escape it as \%.`;
  return job.endsWith('\\') ? 'cron does not support line continuation. Put the command on one line.' : null;
}

/** The names of items are printed, so `~` and unknown variables stay in a path. */
function pathIn({ folder }: Shell, written: string): string {
  return (/^[/~$]/u.test(written) ? written : posix.join(folder, written)).replace(/(?<=.)\/+\*?$/u, '');
}

/** Only local paths are kept, because a remote URL can contain a password. */
function localPath(shell: Shell, written: string | undefined): string | null {
  return written === undefined || /^$|[:@]|^\/dev\//u.test(written) ? null : pathIn(shell, written);
}

/** Adds the items and backup jobs of one line to the inventory. Its scripts are read from this laptop. */
class LineWalk extends ShellWalk {
  readonly #inventory: Inventory;
  /** File and line number, for example `./crontab:3`. */
  readonly #where: string;

  constructor(inventory: Inventory, where: string) {
    super();
    this.#inventory = inventory;
    this.#where = where;
  }

  async readJob(shell: Shell, command: string): Promise<void> {
    const { jobs, notes, unread } = this.#inventory;
    const before = jobs.length;
    await this.readScript(shell, command);
    if (this.isTruncated) unread.add(`${this.#where} runs too many commands to follow.`);
    const fault = jobFault(command.replace(/\s#.*/u, ''));
    if (fault === null) return;
    notes.add(`${this.#where} was ignored: ${fault}`);
    jobs.splice(before);
  }

  assign(shell: Shell, name: string, value: string, isArgument: boolean): void {
    if (isArgument) return;
    const inventory = this.#inventory;
    shell.variables.set(name, value);
    if (/(?:PASS|KEY|CREDENTIAL)\w*FILE$/u.test(name)) this.#addSecretFile(shell, value);
    else if (value !== '' && isSecretVariable(name, value)) {
      const path = value.startsWith('$') ? undefined : shell.file;
      inventory.add({ kind: 'secret', name: `${inventory.nameOf(shell.file)}/${name}`, path }, this.#where);
    }
  }

  /** Secrets stay unexpanded. The output of `date` becomes `*`, which turns a dated file name into a pattern. */
  protected expand({ variables }: Shell, text: string): string {
    if (DATE.test(text)) return '*';
    if (!/^(?:\$\(|`)/u.test(text)) return expandVariables(text, variables);
    const ownPath = [...variables].filter(([name]) => name === '0' || name === 'BASH_SOURCE');
    const output = expandWord(text, new Map(ownPath));
    return output.includes(UNKNOWN) ? `$${UNKNOWN}` : output;
  }

  protected readonly pathOf = pathIn;

  /** A command that could not be parsed reliably must not count as a backup job. */
  protected override async readCommand(shell: Shell, command: ShellCommand): Promise<void> {
    if (command.found === 'guessed')
      this.#inventory.notes.add(`${this.#where} contains invalid shell syntax. Cannot determine what it backs up.`);
    if (command.found === 'written') await super.readCommand(shell, command);
  }

  protected async readProgram(shell: Shell, started: StartedProgram, all: readonly StartedProgram[]): Promise<void> {
    const dump = readDump(started);
    if (dump !== null) this.#addDump(shell, started, dump, containerOf(shell, all));
    if (!started.inside.every(isLocalWrapper)) return;
    const { program, args } = started;
    if (program.startsWith('certbot')) this.#inventory.addPath('/etc/letsencrypt', this.#where);
    const secretFile = readArguments(args, SECRET_FILE_OPTIONS).option(...SECRET_FILE_OPTIONS.split(' '));
    if (secretFile !== undefined) this.#addSecretFile(shell, secretFile);
    if (CONTAINER_ENGINES.includes(program) && args.includes('cp'))
      this.#followFetch(shell, args.slice(args.indexOf('cp') + 1));
    if (program === 'sqlite3') this.#addSqlite(shell, args);
    this.#addCopy(shell, started);
  }

  protected async readLocalProgram(shell: Shell, word: string, started: StartedProgram): Promise<void> {
    const { program, args } = started;
    if (CONTAINER_ENGINES.includes(program) || (readDump(started) ?? readFileCopy(started)) !== null) return;
    const isSourced = program === '.' || program === 'source';
    const isShellText = isSourced || isShell(program);
    const isOperand = isShellText || INTERPRETER.test(program);
    const written = isOperand ? (operandsOf(args)[0] ?? '') : word;
    if (!isOperand && !word.includes('/')) return;
    if (!/^[\w./~${}…-]+$/u.test(written) || SYSTEM_PROGRAM.test(written)) return;
    const inventory = this.#inventory;
    const file = pathIn(shell, written);
    inventory.addPath(file, this.#where, { kind: isSourced ? 'env-file' : 'file' });
    if (isOperand && !isShellText) return;
    const text = tryReadDeploymentFile(file);
    if (text === null)
      inventory.notes.add(
        `${this.#where} runs ${inventory.nameOf(file)}, which cannot be read on this laptop. Cannot determine what it backs up.`,
      );
    else if (isSourced) await this.readSourced(shell, file, text);
    else if (isShellText || /^#!.*sh\b/u.test(text)) await this.readExecuted(shell, file, text, []);
  }

  #addSecretFile(shell: Shell, written: string): void {
    this.#inventory.addPath(pathIn(shell, written), this.#where, { kind: 'secret' });
  }

  #addCopy(shell: Shell, started: StartedProgram): void {
    const { program, args } = started;
    const copy = readFileCopy(started);
    if (copy === null) return;
    const inventory = this.#inventory;
    const byDefault = program === 'restic' ? shell.variables.get('RESTIC_REPOSITORY') : shell.output;
    // The argument after an unrecognised option may be that option's value rather than a path.
    const sources = copy.sources.filter(
      (word) => !/^--[\w-]*(?:pass|secret|token|key)[\w-]*$/u.test(args[args.indexOf(word) - 1] ?? ''),
    );
    for (const path of sources.flatMap((word) => localPath(shell, word) ?? [])) {
      const assets = [...inventory.assets.values()];
      if (!assets.some((one) => one.path !== undefined && inventory.pathOnServer(one.path) === path))
        inventory.addPath(path, this.#where);
      inventory.jobs.push({ where: this.#where, source: { path }, target: localPath(shell, copy.target ?? byDefault) });
    }
  }

  /** Follows a `docker cp` that copies a dump from the same job out of its container. */
  #followFetch(shell: Shell, args: readonly string[]): void {
    const [from = '', to = ''] = args.filter((word) => !word.startsWith('-'));
    const file = from.slice(from.indexOf(':') + 1);
    const job = this.#inventory.jobs.findLast(
      ({ where, inContainer }) => where === this.#where && inContainer === file,
    );
    const isFolder = /(?:\/|^\.)$/u.test(to) || !posix.basename(to).includes('.');
    if (job !== undefined) job.target = localPath(shell, isFolder ? posix.join(to, posix.basename(file)) : to);
  }

  #addSqlite(shell: Shell, args: readonly string[]): void {
    const inventory = this.#inventory;
    const where = this.#where;
    const written = args.find((word) => !word.startsWith('-'));
    const path = localPath(shell, written);
    if (path === null) return;
    const name = inventory.nameOf(path);
    const database = inventory.add({ kind: 'database', name, database: { family: 'SQLite' } }, where);
    const target = sqliteCopyIn(args);
    if (target !== undefined)
      inventory.jobs.push({ where, source: { database, isPartial: false }, target: localPath(shell, target) });
  }

  #addDump(shell: Shell, { program, inside }: StartedProgram, dump: Dump, container: string | undefined): void {
    const inventory = this.#inventory;
    const where = this.#where;
    const isLocal = inside.every(isLocalWrapper);
    // A path inside a container is not the same path on the host.
    const inContainer = isLocal ? undefined : dump.target;
    const target = inContainer === undefined ? localPath(shell, dump.target ?? shell.output) : null;
    const family = familyOf(program) ?? '';
    const server = otherHost(dump) ?? container ?? (isLocal ? family : where);
    const running = findServer(inventory, dump, container, isLocal);
    for (const name of dump.databases ?? [null]) {
      const isPlain = /^[\w.-]+$/u.test(name ?? 'all');
      // Each additional database on the server is a separate item, unless its name cannot be resolved.
      const known = !isPlain || name === null || name === running?.database?.name ? running : undefined;
      const database =
        known?.id ??
        inventory.add(
          {
            kind: 'database',
            name: isPlain && !server.includes('@') ? `${server}/${name ?? 'all'}` : where,
            database: { family },
          },
          where,
        );
      const isUnsure = known !== undefined && !isPlain && !OWN_DATABASE.test(name ?? '');
      const source = { database, isPartial: dump.isPartial || isUnsure };
      inventory.jobs.push({ where, target, inContainer, source });
    }
  }
}

/** Returns the container name in the format of `Asset.database.containers`. */
function containerOf(shell: Shell, programs: readonly StartedProgram[]): string | undefined {
  const docker = programs.find(
    ({ program, args, inside }) =>
      CONTAINER_ENGINES.includes(program) && args.includes('exec') && inside.every(isLocalWrapper),
  );
  if (docker === undefined) return undefined;
  const before = docker.args.slice(0, docker.args.indexOf('exec'));
  const [name = ''] = readArguments(
    docker.args.slice(before.length + 1),
    '-u -e -w --user --env --env-file --workdir',
  ).operands;
  const { option } = readArguments(before, '-f --file');
  if (option('-H', '--host', '--context', '-c', '-p', '--project-name') !== undefined) return undefined;
  if (docker.program !== 'docker-compose' && !before.includes('compose')) return name;
  return `${posix.dirname(pathIn(shell, option('-f', '--file') ?? 'compose.yaml'))}#${name}`;
}

const otherHost = ({ host }: Dump): string | undefined =>
  host === undefined || LOCAL_HOSTS.includes(host) ? undefined : host;

/** Finds the service that a dump reads from, by the container it runs in, the host name or the port. */
function findServer(
  { assets }: Inventory,
  { host, port }: Dump,
  container: string | undefined,
  isLocal: boolean,
): ListedAsset | undefined {
  const isOwnHost = host === undefined || LOCAL_HOSTS.includes(host);
  const reaches = (name: string): boolean => {
    if (isLocal) return host !== undefined && name === (isOwnHost ? `localhost:${port}` : host);
    return isOwnHost ? name === container : name === host || (container !== undefined && name.endsWith(`#${host}`));
  };
  const [only, second] = [...assets.values()].filter(({ database }) => database?.containers?.some(reaches) === true);
  return second === undefined ? only : undefined;
}
