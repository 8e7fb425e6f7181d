/**
 * Finds what crontab jobs back up and what they depend on. Commands are never quoted, because they may contain
 * passwords.
 */
import { posix } from 'node:path';
import {
  ASSIGNMENT,
  inlineShellScript,
  isLocalWrapper,
  isShell,
  programsStartedBy,
  type StartedProgram,
} from '../../runbooks/format/commands.ts';
import { readDump, readFileCopy, type Dump } from '../../snapshots/inventory/copy-commands.ts';
import { tryReadDeploymentFile } from '../../base/files/foreign-yaml.ts';
import type { Inventory, ListedAsset } from '../../snapshots/inventory/inventory.ts';
import { familyOf, isSecretVariable, expandVariables } from '../../snapshots/inventory/recognise.ts';
import { readArguments } from '../../snapshots/inventory/read-arguments.ts';
import { type Expand, readShell } from '../../base/shell/read-shell.ts';
import { listCronLines, parseCronLine } from '../../base/shell/cron-line.ts';

const SECRET_FILE_OPTIONS = '--password-file --passphrase-file --defaults-file --defaults-extra-file';
const SYSTEM_PROGRAM = /^\/(?:usr\/|snap\/)?(?:s?bin|lib|libexec|share)\//u;
const DATE = /^(?:\$\(|`)\s*(?:[\w/]*\/)?date\b/u;
const DECLARES = /^(?:export|local|readonly)$/u;
const LOCAL_HOSTS = ['localhost', '127.0.0.1'];
/** The variables that set the database name in the official images. */
const OWN_DATABASE = /^\$\{?(?:POSTGRES_DB|MYSQL_DATABASE|MARIADB_DATABASE|MONGO_INITDB_DATABASE)\}?$/u;
const MAX_NESTING = 4;

interface Shell {
  inventory: Inventory;
  file: string;
  /** File and line number, for example `./crontab:3`. */
  where: string;
  variables: Map<string, string>;
  folder: string;
  depth: number;
}

export function isCrontab(text: string): boolean {
  return listCronLines(text).length > 0;
}

export function readCrontab(inventory: Inventory, file: string, text: string): void {
  inventory.addPath(file, undefined, { kind: 'file' });
  const variables = new Map([['HOME', '~']]);
  const lines = text.split(/\r?\n/u);
  const hasUsers =
    /^\/etc\/crontab$|\/cron\.d\//u.test(file) ||
    listCronLines(text).some(({ rest }) => /^(?:root|postgres|www-data|backup)\s/u.test(rest));
  for (const [index, line] of lines.entries()) {
    const where = `${inventory.nameOf(file)}:${index + 1}`;
    const shell = { inventory, file, where, variables, folder: '~', depth: 0 };
    const [, name, value = ''] = /^\s*(\w+)\s*=\s*["']?(.*?)["']?\s*$/u.exec(line) ?? [];
    const job = parseCronLine(line)?.rest;
    if (name !== undefined) assign(shell, name, value);
    else if (job !== undefined) {
      const before = inventory.jobs.length;
      readScript({ ...shell, variables: new Map(variables) }, hasUsers ? job.replace(/^\S+\s+/u, '') : job, null);
      const fault = jobFault(job.replace(/\s#.*/u, ''));
      if (fault === null) continue;
      inventory.notes.add(`${where} was ignored: ${fault}`);
      inventory.jobs.splice(before);
    } else if (!/^\s*(?:#|$)/u.test(line)) inventory.unread.add(`${where} is not a cron job or a variable assignment.`);
  }
}

/** Both mistakes work in an interactive shell, so a successful manual backup can mask them. */
function jobFault(job: string): string | null {
  if (/(?<!\\)%/u.test(job)) return String.raw`cron truncates the command at the first %. Escape it as \%.`;
  return job.endsWith('\\') ? 'cron does not support line continuation. Put the command on one line.' : null;
}

function assign(shell: Shell, name: string, value: string): void {
  const { inventory, file, where } = shell;
  shell.variables.set(name, value);
  if (/(?:PASS|KEY|CREDENTIAL)\w*FILE$/u.test(name)) inventory.addPath(pathIn(shell, value), where, { kind: 'secret' });
  else if (value !== '' && isSecretVariable(name, value)) {
    const isHere = !value.startsWith('$');
    inventory.add(
      { kind: 'secret', name: `${inventory.nameOf(file)}/${name}`, path: isHere ? file : undefined },
      where,
    );
  }
}

function pathIn({ folder }: Shell, written: string): string {
  return (/^[/~$]/u.test(written) ? written : posix.join(folder, written)).replace(/(?<=.)\/+\*?$/u, '');
}

/** Only local paths are kept, because a remote URL can contain a password. */
function localPath(shell: Shell, written: string | null | undefined): string | null {
  return written === undefined || written === null || /^$|[:@]|^\/dev\//u.test(written) ? null : pathIn(shell, written);
}

function readScript(shell: Shell, script: string, outerOutput: string | null): void {
  // Replace `date` output with `*`, which turns a dated file name into a pattern.
  const expand: Expand = ({ type, text }) =>
    type !== 'CommandExpansion' ? expandVariables(text, shell.variables) : DATE.test(text) ? '*' : '$…';
  for (const command of readShell(script, expand)) {
    // A command that could not be parsed reliably must not count as a backup job.
    if (command.found === 'guessed')
      shell.inventory.notes.add(`${shell.where} contains invalid shell syntax. Cannot determine what it backs up.`);
    if (command.found !== 'written') continue;
    const words = command.words.slice(DECLARES.test(command.words[0] ?? '') ? 1 : 0);
    const first = words.findIndex((word) => !ASSIGNMENT.test(word));
    for (const word of first < 0 ? words : words.slice(0, first))
      assign(shell, word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1));
    if (first >= 0) readCommand(shell, words, command.output ?? outerOutput);
  }
}

function readCommand(shell: Shell, words: readonly string[], output: string | null): void {
  const programs = programsStartedBy(
    words.flatMap((word) => (posix.basename(word) === 'docker-compose' ? ['docker', 'compose'] : word)),
  );
  for (const started of programs) {
    const dump = readDump(started);
    if (dump !== null) addDump(shell, started, dump, { output, container: containerOf(shell, programs) });
    if (!started.inside.every(isLocalWrapper)) continue;
    const inline = inlineShellScript(started.program, started.args);
    if (inline !== null && shell.depth < MAX_NESTING) {
      readScript({ ...shell, depth: shell.depth + 1 }, inline, output);
      return;
    }
    readLocalProgram(shell, started, output);
    if (dump === null && started.program !== 'docker' && readFileCopy(started) === null)
      followScript(shell, started, words[started.index] ?? '');
  }
}

function readLocalProgram(shell: Shell, started: StartedProgram, output: string | null): void {
  const { inventory, where } = shell;
  const { program, args } = started;
  if (program === 'cd') shell.folder = pathIn(shell, args[0] ?? '~');
  if (program.startsWith('certbot')) inventory.addPath('/etc/letsencrypt', where);
  const secretFile = readArguments(args, SECRET_FILE_OPTIONS).option(...SECRET_FILE_OPTIONS.split(' '));
  if (secretFile !== undefined) inventory.addPath(pathIn(shell, secretFile), where, { kind: 'secret' });
  if (['docker', 'podman'].includes(program) && args.includes('cp'))
    followFetch(shell, args.slice(args.indexOf('cp') + 1));
  if (program === 'sqlite3') addSqlite(shell, args);
  const copy = readFileCopy(started);
  if (copy === null) return;
  const byDefault = program === 'restic' ? shell.variables.get('RESTIC_REPOSITORY') : output;
  // The argument after an unrecognised option may be that option's value rather than a path.
  const sources = copy.sources.filter(
    (word) => !/^--[\w-]*(?:pass|secret|token|key)[\w-]*$/u.test(args[args.indexOf(word) - 1] ?? ''),
  );
  for (const path of sources.flatMap((word) => localPath(shell, word) ?? [])) {
    if (
      ![...inventory.assets.values()].some((one) => one.path !== undefined && inventory.pathOnServer(one.path) === path)
    )
      inventory.addPath(path, where);
    inventory.jobs.push({ where, source: { path }, target: localPath(shell, copy.target ?? byDefault) });
  }
}

/** Follows a `docker cp` that copies a dump from the same job out of its container. */
function followFetch(shell: Shell, args: readonly string[]): void {
  const [from = '', to = ''] = args.filter((word) => !word.startsWith('-'));
  const file = from.slice(from.indexOf(':') + 1);
  const job = shell.inventory.jobs.findLast(({ where, inContainer }) => where === shell.where && inContainer === file);
  const isFolder = /(?:\/|^\.)$/u.test(to) || !posix.basename(to).includes('.');
  if (job !== undefined) job.target = localPath(shell, isFolder ? posix.join(to, posix.basename(file)) : to);
}

function addSqlite(shell: Shell, args: readonly string[]): void {
  const { inventory, where } = shell;
  const path = localPath(
    shell,
    args.find((word) => !word.startsWith('-')),
  );
  if (path === null) return;
  const database = inventory.add(
    { kind: 'database', name: inventory.nameOf(path), database: { family: 'SQLite' } },
    where,
  );
  const target = /(?:\.backup|vacuum into)\s+['"]?([^'";\s]+)/iu.exec(args.join(' '))?.[1];
  if (target !== undefined)
    inventory.jobs.push({ where, source: { database, isPartial: false }, target: localPath(shell, target) });
}

function followScript(shell: Shell, { program, args }: StartedProgram, word: string): void {
  const { inventory, where, depth } = shell;
  const isSourced = program === '.' || program === 'source';
  const isShellText = isSourced || isShell(program);
  const written =
    isShellText || /^(?:python|php|perl|ruby|node)[\d.]*$/u.test(program)
      ? args.find((arg) => !arg.startsWith('-'))
      : word.includes('/')
        ? word
        : undefined;
  if (written === undefined || !/^[\w./~${}…-]+$/u.test(written) || SYSTEM_PROGRAM.test(written)) return;
  const file = pathIn(shell, written);
  inventory.addPath(file, where, { kind: isSourced ? 'env-file' : 'file' });
  const text = tryReadDeploymentFile(file);
  if (text === null && (isShellText || written === word))
    inventory.notes.add(
      `${where} runs ${inventory.nameOf(file)}, which cannot be read on this laptop. Cannot determine what it backs up.`,
    );
  else if (text !== null && depth < MAX_NESTING && (isShellText || /^#!.*sh\b/u.test(text)))
    readScript({ ...shell, file, depth: depth + 1 }, text, null);
}

/** Returns the container name in the format of `Asset.database.containers`. */
function containerOf(shell: Shell, programs: readonly StartedProgram[]): string | undefined {
  const docker = programs.find(
    ({ program, args, inside }) =>
      ['docker', 'podman'].includes(program) && args.includes('exec') && inside.every(isLocalWrapper),
  );
  if (docker === undefined) return undefined;
  const before = docker.args.slice(0, docker.args.indexOf('exec'));
  const [name = ''] = readArguments(
    docker.args.slice(before.length + 1),
    '-u -e -w --user --env --env-file --workdir',
  ).operands;
  const { option } = readArguments(before, '-f --file');
  if (option('-H', '--host', '--context', '-c', '-p', '--project-name') !== undefined) return undefined;
  if (!before.includes('compose')) return name;
  return `${posix.dirname(pathIn(shell, option('-f', '--file') ?? 'compose.yaml'))}#${name}`;
}

const otherHost = ({ host }: Dump): string | undefined =>
  host === undefined || LOCAL_HOSTS.includes(host) ? undefined : host;

function addDump(
  shell: Shell,
  { program, inside }: StartedProgram,
  dump: Dump,
  { output, container }: { output: string | null; container: string | undefined },
): void {
  const { inventory, where } = shell;
  const isLocal = inside.every(isLocalWrapper);
  // A path inside a container is not the same path on the host.
  const target = localPath(shell, dump.target === undefined ? output : isLocal ? dump.target : null);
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
    inventory.jobs.push({ where, target, inContainer: isLocal ? undefined : dump.target, source });
  }
}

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
