/**
 * Finds the programs in a command line, including nested ones: `kubectl exec … -- psql …`, `sudo`, `env X=… cmd`, `sh
 * -c`.
 */
import { type StepAction, stageRequestOf, type StepBlock } from '../../../contract/step.ts';
import { programBaseName, skipFolderPrefix } from '../../base/shell/placed-command.ts';
import { rowsOf } from './table-rows.ts';
import type { FieldPath } from '../../base/files/lint-finding.ts';
import { guessCommands, readShell, type ShellCommand } from '../../base/shell/read-shell.ts';

export interface StartedProgram {
  /** Base name, without directory or `.exe`. */
  program: string;
  args: readonly string[];
  /** Index of the program in the original argv. */
  index: number;
  /** Enclosing wrappers such as `kubectl exec`, outermost first. */
  inside: readonly string[];
  /** Stdin supplied by a script, such as a here-document. */
  input?: string | undefined;
}

/**
 * `valued` lists the wrapper's options that take a value. `operands` is the number of operands before the inner
 * command.
 */
interface Wrapper {
  valued: readonly string[];
  operands?: number;
}

const WRAPPERS: Readonly<Record<string, Wrapper>> = {
  sudo: { valued: ['-u', '-g', '-h', '-p', '-C', '-T', '-U', '-D', '-R'] },
  doas: { valued: ['-u', '-C'] },
  env: { valued: ['-u', '-C', '--unset', '--chdir'] },
  nice: { valued: ['-n'] },
  ionice: { valued: ['-c', '-n', '-p'] },
  nohup: { valued: [] },
  setsid: { valued: [] },
  time: { valued: ['-f', '-o'] },
  stdbuf: { valued: ['-i', '-o', '-e'] },
  timeout: { valued: ['-s', '-k', '--signal', '--kill-after'], operands: 1 },
  setpriv: { valued: [] },
  runuser: { valued: ['-u', '-g', '-G', '--user', '--group'] },
  gosu: { valued: [], operands: 1 },
  chroot: { valued: [], operands: 1 },
  flock: { valued: ['-w', '-E'], operands: 1 },
  xargs: { valued: ['-n', '-P', '-I', '-L', '-d', '-a', '-s'] },
  strace: { valued: ['-e', '-o', '-p', '-s'] },
  'systemd-run': { valued: ['-p', '-u', '--unit'] },
  'systemd-inhibit': { valued: ['--what', '--who', '--why', '--mode'] },
  'systemd-cat': { valued: ['-t', '-p'] },
  chronic: { valued: [] },
  command: { valued: [] },
  exec: { valued: ['-a'] },
};
const SSH_VALUED: readonly string[] = [
  '-i',
  '-l',
  '-p',
  '-o',
  '-F',
  '-J',
  '-L',
  '-R',
  '-D',
  '-b',
  '-c',
  '-e',
  '-m',
  '-S',
  '-W',
  '-w',
];
/** Returns true if the wrapper runs its command on the same host and in the same directory. */
export function isLocalWrapper(wrapper: string): boolean {
  return Object.hasOwn(WRAPPERS, wrapper) && wrapper !== 'chroot';
}

const OTHER_LANGUAGES: ReadonlySet<string> = new Set(['fish', 'pwsh', 'powershell', 'cmd']);
const SHELLS: ReadonlySet<string> = new Set(['sh', 'bash', 'dash', 'zsh', 'ksh', 'ash', 'busybox', ...OTHER_LANGUAGES]);

export function isShell(program: string): boolean {
  return SHELLS.has(program);
}

/** Matches a shell-style `NAME=value` prefix. */
export const ASSIGNMENT = /^[A-Za-z_]\w*=/u;

/** Returns every program that a command line starts, outermost first. Leading assignments are skipped. */
export function programsStartedBy(argv: readonly string[]): StartedProgram[] {
  return collect(argv, programIndex(argv), []);
}

/** Like `programsStartedBy`, but only follows local wrappers. It parses no script, which is the slow part. */
export function localProgramsOf(argv: readonly string[]): StartedProgram[] {
  return collect(argv, programIndex(argv), [], { skipsScripts: true }).filter(({ inside }) =>
    inside.every(isLocalWrapper),
  );
}

const programIndex = (argv: readonly string[]): number =>
  Math.max(
    0,
    argv.findIndex((word) => !ASSIGNMENT.test(word)),
  );

/** Generated steps repeat the same few scripts, and each step is examined several times. */
const parsedScripts = new Map<string, readonly ShellCommand[]>();
const MAX_PARSED_SCRIPTS = 256;

function commandsOf(script: string): readonly ShellCommand[] {
  const commands = parsedScripts.get(script) ?? [...readShell(script)];
  if (parsedScripts.size >= MAX_PARSED_SCRIPTS) parsedScripts.clear();
  parsedScripts.set(script, commands);
  return commands;
}

function collect(
  argv: readonly string[],
  index: number,
  inside: readonly string[],
  options: { input?: string | undefined; skipsScripts?: boolean } = {},
): StartedProgram[] {
  const { input, skipsScripts } = options;
  const word = argv[index];
  if (word === undefined || inside.length > 8) return [];
  const program = programBaseName(word);
  const args = argv.slice(index + 1);
  const here: StartedProgram = { program, args, index, inside, ...(input === undefined ? {} : { input }) };
  const given =
    program === 'eval' ? args.join(' ') : (inlineShellScript(program, args) ?? remoteScript(program, argv, index));
  const script = given ?? (isShell(program) || program === 'ssh' ? (input ?? null) : null);
  if (script !== null) {
    const parse = OTHER_LANGUAGES.has(program) ? guessCommands : commandsOf;
    const commands = skipsScripts === true ? [] : parse(script);
    const started = commands.flatMap(({ words, input: own }) =>
      collect(words, programIndex(words), [...inside, program], { input: own ?? (given === null ? undefined : input) }),
    );
    // `sh -c '… exec "$@"' NAME PROGRAM …` executes its remaining arguments.
    const shifted = Number(/\bshift (\d+); exec "\$@"$/u.exec(script)?.[1] ?? 0);
    const handedOn = script.endsWith('exec "$@"')
      ? collect(argv, argv.indexOf(script, index) + 2 + shifted, [...inside, 'exec'], options)
      : [];
    return [here, ...started.map((inner) => ({ ...inner, index })), ...handedOn];
  }
  // The shell of the folder prefix interprets none of the author's words.
  const inner = skipFolderPrefix(argv, index) ?? innerIndex(program, argv, index);
  if (inner === null) return [here];
  const name =
    program === 'kubectl' || program === 'docker' || program === 'podman' ? `${program} ${firstWord(args)}` : program;
  return [here, ...collect(argv, inner, [...inside, name], options)];
}

function firstWord(args: readonly string[]): string {
  return args.find((arg) => ['exec', 'run', 'debug'].includes(arg)) ?? '';
}

/** Returns the index of the wrapped command, or null if the program is not a wrapper. */
function innerIndex(program: string, argv: readonly string[], index: number): number | null {
  const container = ['kubectl', 'oc', 'docker', 'podman', 'nsenter', 'nerdctl'].includes(program);
  if (container) {
    if (program !== 'nsenter' && firstWord(argv.slice(index + 1)) === '') return null;
    const dashes = argv.indexOf('--', index);
    if (dashes >= 0) return dashes + 1;
    if (program === 'nsenter') return null;
    // kubectl still accepts `exec POD COMMAND` without `--`. For `run`, the image's own command is used.
    if (program === 'kubectl' || program === 'oc')
      return firstWord(argv.slice(index + 1)) === 'exec' ? afterExec(argv, index) : null;
    return afterContainer(argv, index);
  }
  const wrapper = Object.hasOwn(WRAPPERS, program) ? WRAPPERS[program] : undefined;
  return wrapper === undefined ? null : afterOptions(argv, index + 1, wrapper.valued, wrapper.operands ?? 0);
}

const CONTAINER_VALUED = [
  '-u',
  '--user',
  '-e',
  '--env',
  '-w',
  '--workdir',
  '--env-file',
  '-v',
  '--volume',
  '--name',
  '--network',
  '-p',
  '--mount',
];

function afterContainer(argv: readonly string[], index: number): number {
  const verb = argv.findIndex((word, at) => at > index && (word === 'exec' || word === 'run'));
  return afterOptions(argv, verb + 1, CONTAINER_VALUED, 1);
}

function afterExec(argv: readonly string[], index: number): number | null {
  const verb = argv.indexOf('exec', index);
  const inner = afterOptions(argv, verb + 1, [...KUBECTL_VALUED, '-c', '--container'], 1);
  return inner < argv.length ? inner : null;
}

function afterOptions(argv: readonly string[], from: number, valued: readonly string[], operands: number): number {
  let at = from;
  let left = operands;
  for (; at < argv.length; at += 1) {
    const word = argv[at] ?? '';
    if (word === '--') return at + 1 + left;
    if (valued.includes(word)) at += 1;
    else if (word.startsWith('-') || ASSIGNMENT.test(word)) continue;
    else if (left > 0) left -= 1;
    else return at;
  }
  return at;
}

/** ssh joins its remaining arguments and passes them to the remote shell as one script. */
export function remoteScript(program: string, argv: readonly string[], index: number): string | null {
  if (program !== 'ssh') return null;
  const words = argv.slice(afterOptions(argv, index + 1, SSH_VALUED, 1));
  return words.length === 0 ? null : words.join(' ');
}

/** Returns the script passed to a shell with `-c`, or null. */
export function inlineShellScript(program: string, args: readonly string[]): string | null {
  if (program === 'su' || OTHER_LANGUAGES.has(program)) {
    const at = args.findIndex((arg) => /^-[a-z]*c$/u.test(arg) || arg === '-Command' || arg === '/c');
    return at < 0 ? null : (args[at + 1] ?? '');
  }
  const at = isShell(program) ? args.findIndex((arg) => /^-[A-Za-z]*c[A-Za-z]*$/u.test(arg)) : -1;
  if (at < 0) return null;
  // The script is the first non-option argument, as in `bash -ceo pipefail TEXT`.
  const isOption = (index: number): boolean =>
    /^(?:[-+][A-Za-z]+|--)$/u.test(args[index] ?? '') || /^[-+][A-Za-z]*[oO][A-Za-z]*$/u.test(args[index - 1] ?? '');
  return args.find((_, index) => index > at && !isOption(index)) ?? '';
}

/** Returns true if a shell interprets the arguments before the program receives them, as with `sh -c` or ssh. */
export function isReadByShell({ program, args, inside }: StartedProgram): boolean {
  return (
    inlineShellScript(program, args) !== null ||
    inside.some((wrapper) => isShell(wrapper) || wrapper === 'su' || wrapper === 'ssh')
  );
}

/** The role of a command line within a step. */
export type CommandUse = 'run' | 'pipe' | 'undo' | 'alternate' | 'rehearsal' | 'stop' | 'poll' | 'verify';

export interface StepCommandLine {
  argv: readonly string[];
  path: FieldPath;
  use: CommandUse;
}

const samplesOf = (action?: StepAction): StepCommandLine[] =>
  (action?.work?.samples ?? []).map((argv) => ({ argv, path: ['run'], use: 'run' }));

export function commandLinesOf(block: StepBlock): StepCommandLine[] {
  const rows = rowsOf(block);
  if (rows.length > 0) return rows.flatMap((row) => [...commandLinesOf(row.block), ...samplesOf(row.action)]);
  const found: StepCommandLine[] = [];
  const add = (argv: readonly string[] | undefined, path: FieldPath, use: CommandUse): void => {
    if (argv !== undefined) found.push({ argv, path, use });
  };
  if (block.kind === 'run' || block.kind === 'secret') add(block.run, ['run'], 'run');
  if (block.kind === 'run') {
    block.pipe?.forEach((argv, index) => {
      add(argv, ['pipe', index], 'pipe');
    });
    add(block.background?.stop, ['background', 'stop'], 'stop');
  }
  if (block.kind === 'run' || block.kind === 'wait') add(block.wait_until?.run, ['wait_until', 'run'], 'poll');
  if (block.kind === 'check' && typeof block.check !== 'string' && block.check.kind === 'command')
    add(block.check.run, ['check', 'run'], 'run');
  add(block.undo?.run, ['undo', 'run'], 'undo');
  add(block.alternate?.run, ['alternate', 'run'], 'alternate');
  const rehearsal = block.modes?.rehearsal;
  if (typeof rehearsal === 'object' && 'run' in rehearsal)
    add(rehearsal.run, ['modes', 'rehearsal', 'run'], 'rehearsal');
  if (typeof rehearsal === 'object' && 'pipe' in rehearsal)
    rehearsal.pipe.forEach((argv, index) => {
      add(argv, ['modes', 'rehearsal', 'pipe', index], 'rehearsal');
    });
  block.verify?.forEach((item, index) => {
    if ('run' in item) add(item.run, ['verify', index, 'run'], 'verify');
  });
  return found;
}

const SQL_CLIENTS = [
  'psql',
  'mysql',
  'mariadb',
  'sqlite3',
  'mongosh',
  'mongo',
  'sqlcmd',
  'clickhouse-client',
  'cqlsh',
  'redis-cli',
];
const SQL_DESTRUCTIVE =
  /\b(?:drop|truncate)\s+(?:table|database|schema|role|user|owned|index|view|collection)?|\bdelete\s+from\b|\bdropdatabase\b|\.drop\(|\bflush(?:all|db)\b|\bpg_promote\s*\(/iu;
const DESTRUCTIVE_WORDS: ReadonlySet<string> = new Set([
  'delete',
  'drop',
  'destroy',
  'failover',
  'switchover',
  'purge',
  'wipe',
  'uninstall',
  'promote',
  'format',
]);
const AWS_DESTRUCTIVE =
  /^(?:delete|failover|terminate|remove|purge|reboot|promote|switchover|change-resource-record-sets|deregister|disable)(?:-|$)/u;

/** Returns true for a dry run or a help request. */
function isDryRun(program: string, args: readonly string[]): boolean {
  const end = args.indexOf('--');
  const own = end < 0 ? args : args.slice(0, end);
  if (
    own.some((arg) => /^--(?:help|version|dry-?run(?:=(?!none$).*)?|no-act|no-action|simulate|just-print)$/u.test(arg))
  )
    return true;
  if (program === 'zfs' || /^mkfs(?:\.|$)/u.test(program) || program === 'wipefs')
    return (
      own.some((arg) => /^-[a-zA-Z]*n[a-zA-Z]*$/u.test(arg)) ||
      (program === 'wipefs' && !own.some((arg) => /^(?:-[a-z]*[ao]|--all|--offset)/u.test(arg)))
    );
  if (program === 'fdisk' || program === 'sgdisk')
    return own.some((arg) => /^(?:-l|--list|-p|--print|-i|--info|-v|--verify)/u.test(arg));
  return false;
}

/** Strips string literals from SQL, unless they may be executed as dynamic SQL. */
function withoutStrings(sql: string): string {
  return /exec|\bprepare\b|\$\$/iu.test(sql) ? sql : sql.replace(/'(?:[^'\\]|\\.|'')*'/gu, "''");
}

const AWS_VALUED =
  /^--(?:region|profile|endpoint-url|output|query|ca-bundle|color|cli-read-timeout|cli-connect-timeout)$/u;
const READING_WORDS: ReadonlySet<string> = new Set([
  'get',
  'list',
  'ls',
  'show',
  'describe',
  'status',
  'info',
  'inspect',
  'history',
  'logs',
  'check',
  'help',
]);

/** Returns a short description of the command's destructive effect, or null if it has no known one. */
export function destructiveEffect(command: StartedProgram): string | null {
  const { program, args, input } = command;
  if (isDryRun(program, args)) return null;
  const words = args.filter((arg) => !arg.startsWith('-'));
  if (
    program === 'redis-cli' &&
    /^(?:(?:cluster|sentinel) )?failover\b/iu.test(
      args.filter((arg, at) => !arg.startsWith('-') && !/^-[hpaunsi]$/u.test(args[at - 1] ?? '')).join(' '),
    )
  )
    return 'redis-cli failover cannot be undone';
  if (SQL_CLIENTS.includes(program))
    return [...args, input].some((sql = '') => SQL_DESTRUCTIVE.test(withoutStrings(sql)))
      ? 'it drops or deletes data'
      : null;
  if (changesDns(program, words)) return 'it changes DNS';
  if (program === 'aws') {
    const [service = '', operation = ''] = args.filter(
      (arg, at) => !arg.startsWith('-') && !AWS_VALUED.test(args[at - 1] ?? ''),
    );
    return AWS_DESTRUCTIVE.test(operation) || (service === 's3' && /^(?:rm|rb)$/u.test(operation))
      ? `aws ${service} ${operation} cannot be undone`
      : null;
  }
  if (program === 'terraform' || program === 'tofu') return terraformDestroys(args);
  if (program === 'kubectl' || program === 'oc') return kubectlDestroys(args);
  const files = fileToolDestroys(program, args);
  if (files !== undefined) return files;
  if (
    isShell(program) ||
    Object.hasOwn(WRAPPERS, program) ||
    ['echo', 'printf', 'git', 'test', 'grep', 'jq', 'cat', 'ls', 'date'].includes(program)
  )
    return null;
  if (['docker', 'podman'].includes(program))
    return words.slice(0, 2).some((word) => ['rm', 'rmi', 'prune'].includes(word))
      ? 'it removes containers, images or volumes'
      : null;
  const verb = words.slice(0, 3).find((word) => DESTRUCTIVE_WORDS.has(word) || READING_WORDS.has(word));
  return verb === undefined || READING_WORDS.has(verb) ? null : `"${program} … ${verb}" cannot be undone`;
}

/** Handles programs that are destructive by name or by a single option. Returns undefined for any other program. */
function fileToolDestroys(program: string, args: readonly string[]): string | null | undefined {
  if (/^(?:dropdb|dropuser|mkfs(?:\..*)?|wipefs|shred|nsupdate|knsupdate|blkdiscard|fdisk|sgdisk)$/u.test(program))
    return /nsupdate$/u.test(program) ? 'it changes DNS' : `${program} destroys existing data`;
  if (program === 'rm')
    return args.some((arg) => /^-[a-zA-Z]*[rR]/u.test(arg) || arg === '--recursive') ? 'it deletes a folder' : null;
  if (program === 'dd') return args.some((arg) => /^of=\/dev\//u.test(arg)) ? 'it overwrites a disk' : null;
  if (program === 'pg_restore')
    return args.some((arg) => arg === '--clean' || arg === '-c') &&
      !args.some((arg) => /^(?:-l|--list|-f|--file)(?:=|$)/u.test(arg))
      ? '--clean drops existing objects'
      : null;
  if (program === 'curl')
    return args.some(
      (arg, at) => arg === '-XDELETE' || (arg === 'DELETE' && /^(?:-X|--request)$/u.test(args[at - 1] ?? '')),
    )
      ? 'it sends a DELETE request'
      : null;
  return undefined;
}

function changesDns(program: string, words: readonly string[]): boolean {
  if (program === 'knotc') return words.some((word) => /^zone-(?:set|unset|commit|purge)$/u.test(word));
  if (program === 'pdnsutil') return words.some((word) => /^(?:add|replace|delete|edit|clear|load)-/u.test(word));
  if (program === 'gcloud')
    return (
      words[0] === 'dns' && words.some((word) => ['update', 'delete', 'execute', 'create', 'import'].includes(word))
    );
  if (program === 'az')
    return (
      words[0] === 'network' &&
      words[1] === 'dns' &&
      words.some((word) => /^(?:add-record|remove-record|delete|update|create)$/u.test(word))
    );
  return (
    /^(?:flarectl|cli53|rndc|dnscontrol)$/u.test(program) &&
    words.some((word) => /^(?:create|update|delete|push|rrcreate|rrdelete|import)$/u.test(word))
  );
}

function terraformDestroys(args: readonly string[]): string | null {
  if (args.includes('plan')) return null;
  if (args.includes('destroy') || args.includes('-destroy')) return 'it destroys infrastructure';
  return args.includes('apply') && args.some((arg) => /^--?auto-approve(?:=true)?$/u.test(arg))
    ? 'it changes infrastructure without showing the plan'
    : null;
}

/** Ignores arguments after `--`, because the command inside the pod is checked separately. */
function kubectlDestroys(args: readonly string[]): string | null {
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  const verb = kubectlVerb(own);
  return verb === 'delete' || verb === 'drain' || (verb === 'replace' && own.includes('--force'))
    ? `kubectl ${verb} cannot be undone`
    : null;
}

const KUBECTL_VALUED: ReadonlySet<string> = new Set([
  '-n',
  '--namespace',
  '--context',
  '--kubeconfig',
  '--cluster',
  '--user',
  '-s',
  '--server',
  '--as',
  '--token',
  '--request-timeout',
  '--certificate-authority',
  '--client-key',
  '--client-certificate',
]);

/** Returns the positional arguments of `kubectl`, starting with the verb. */
export function kubectlOperands(args: readonly string[]): string[] {
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  return own.filter((arg, at) => !arg.startsWith('-') && !KUBECTL_VALUED.has(own[at - 1] ?? ''));
}

export function kubectlVerb(args: readonly string[]): string {
  return kubectlOperands(args)[0] ?? '';
}

/** Returns the destructive effect implied by a step's kind, regardless of its commands, or null. */
export function destructiveEffectOfKind(block: StepBlock): string | null {
  return stageRequestOf(block) === undefined ? null : 'it overwrites existing data';
}

/** Returns the destructive effect of a command line or any nested command, or null if it has no known one. */
export function destructiveEffectOfLine(argv: readonly string[]): string | null {
  for (const command of programsStartedBy(argv)) {
    const why = destructiveEffect(command);
    if (why !== null) return why;
  }
  return null;
}
