/** Analyses what shell code needs from earlier commands, and what it leaves for later ones. */
import { forEachChild, parse, type Command, type Statement, type SyntaxNode } from 'unbash';
import { inlineShellScript, programsStartedBy, remoteScript } from '../../../format/commands.ts';
import { wordSet } from '../source.ts';

export interface Effects {
  /** The variables that it reads before it sets them. The value is true if every use has a default. */
  inputs: Map<string, boolean>;
  /** How often it expands each variable, in any form. */
  reads: Map<string, number>;
  writes: Set<string>;
  /** The token that requires user interaction or the original file, such as `vi` or `$0`. */
  needsPerson: string | null;
  usesRelativePath: boolean;
  changesFolder: boolean;
}

/** A client reads its own language, and leaves the host and the folder as they are. A shell does not. */
export type SessionKind = 'client' | 'shell';

const INTERACTIVE = wordSet('vi vim nano emacs less more top htop watch passwd visudo sudoedit');
const FOLDER_TOOLS = wordSet('git make terraform tofu docker-compose npm yarn bundle tar unzip wget pwd');
const FILE_TOOLS = wordSet('rm mv cp ls mkdir rmdir touch cat ln find rsync chmod chown source .');
const CLIENT = /^(?:psql|gitlab-psql|mysql|mariadb|mongo|mongosh|sqlite3|redis-cli)$/u;

export function argvOf({ name, args }: Command): string[] {
  return name === undefined ? [] : [name.value, ...args.map((arg) => (arg.type === 'Word' ? arg.value : arg.text))];
}

/**
 * Returns true if the command opens an interactive session on another host, as another user, or in a container or
 * database.
 */
function opensSession(command: Command): boolean {
  // In combined options such as `sudo -iu postgres`, the last option takes the value.
  const words = argvOf(command).flatMap((word) =>
    /^-[AEHist]+[uipl]$/u.test(word) ? [word.slice(0, -1), `-${word.slice(-1)}`] : word,
  );
  const { program, args } = programsStartedBy(words).at(-1) ?? { program: '', args: words };
  if (command.redirects.some(({ operator }) => operator.startsWith('<')) || args.includes('--version')) return false;
  const script = scriptGivenBy(words);
  if (script !== null) return parse(script).commands.some((statement) => findSession(statement.command) !== null);
  if (program === 'sqlite3') return args.length < 2;
  if (program === 'redis-cli') return args.every((arg, at) => arg.startsWith('-') || args[at - 1]?.startsWith('-'));
  if (CLIENT.test(program))
    return !args.some((arg) => /^(?:-[A-Za-z1]{0,4}[cfel]$|-[cfe].|--(?:command|file|execute|eval|list))/u.test(arg));
  if (/^(?:(?:ba|z|a|da)?sh|python3?|irb)$/u.test(program)) return args.every((arg) => arg.startsWith('-'));
  if (
    args.some((arg) => arg === 'exec' || arg === 'run') &&
    (args.includes('-it') || /\b(?:ba)?sh$/u.test(args.join(' ')))
  )
    return true;
  if (/^(?:ssh|mosh|sftp|su|sudo|doas|runuser|chroot|nsenter|newgrp|tmux|screen)$/u.test(program)) return true;
  const endsWithCommand = args.at(-1)?.includes(' ') === true;
  return !endsWithCommand && /^(?:(?:compute )?ssh|ssm start-session|rsh|console)(?: |$)/u.test(args.join(' '));
}

/** Ignores pipelines, where a program reads from the previous one and exits at end of input. */
export function findSession(node: Statement | Statement['command']): SessionKind | null {
  const commands = (node.type === 'AndOr' ? node.commands : [node]).filter((one) => one.type === 'Command');
  const opening = commands.find(opensSession);
  if (opening === undefined) return null;
  const words = argvOf(opening).join(' ');
  const isProgram =
    /\b(?:exec|run|python3?|irb|console)\b/u.test(words) || argvOf(opening).some((word) => CLIENT.test(word));
  return isProgram && !/(?<![\w.-])(?:su|ssh|(?:ba|z|a|da)?sh)(?![\w.-])/u.test(words) ? 'client' : 'shell';
}

/** Returns the script that the command passes to a local or remote shell. */
function scriptGivenBy(words: readonly string[]): string | null {
  const scripts = programsStartedBy(words).map(
    ({ program, args, index }) => inlineShellScript(program, args) ?? remoteScript(program, words, index),
  );
  return scripts.find((script) => script !== null) ?? null;
}

const WORKLOAD = /^(?:deploy(?:ment)?|statefulset|sts|daemonset|ds|pod|svc|service|job|cronjob|secret|configmap)s?\//u;

function hasRelativePath(all: readonly string[]): boolean {
  const words = all.includes('kubectl') ? all.filter((word) => !WORKLOAD.test(word)) : all;
  return (
    programsStartedBy(words).some(
      ({ program, args }) =>
        FOLDER_TOOLS.has(program) ||
        args[0] === 'compose' ||
        (FILE_TOOLS.has(program) && args.some((arg) => /^(?![-/~$‹{]|\d+$|[\w.@-]+:)/u.test(arg))),
    ) ||
    words.some((word) =>
      /^(?:--[\w-]+=)?(?:\.{1,2}(?:\/|$)|\*|[\w.-]+\/|[\w*.-]+\.(?:sql|dump|gz|tgz|tar|zip|ya?ml|json|sh|py|txt|db|conf|env)$)/u.test(
        word,
      ),
    )
  );
}

interface ShellContext {
  inSubshell: boolean;
  inFunction: boolean;
  hasInput: boolean;
}

function examineCommand(command: Command, { inSubshell, hasInput }: ShellContext, effects: Effects): void {
  const words = argvOf(command);
  const [name = '', ...args] = words;
  const isMove = /^(?:cd|pushd|popd)$/u.test(name);
  effects.changesFolder ||= isMove && !inSubshell;
  for (const one of command.name === undefined ? command.prefix : command.args)
    if (one.type === 'Assignment') effects.writes.add(one.name);
  if (/^(?:read|local|mapfile|readarray)$/u.test(name))
    for (const arg of [...args, 'REPLY']) if (/^\w+$/u.test(arg)) effects.writes.add(arg);
  const program = programsStartedBy(words).at(-1)?.program ?? '';
  const asks = name === 'read' && !hasInput && command.redirects.length === 0;
  const asksPassword = /^(?:mysql|mariadb)/u.test(program) && args.includes('-p');
  const edits = INTERACTIVE.has(program) || (program === 'crontab' && args.includes('-e'));
  if (asks || asksPassword || edits || /^(?:getopts|shift)$/u.test(name)) effects.needsPerson ??= program;
  effects.usesRelativePath ||= isMove ? /^[\w.]/u.test(args[0] ?? '') : hasRelativePath(words);
}

function variablesReadBy(node: SyntaxNode): string[] {
  if (node.type === 'SimpleExpansion') return [node.text.slice(1)];
  if (node.type === 'ParameterExpansion') return [node.parameter];
  return node.type === 'ArithmeticWord' ? (node.value.match(/\b[A-Za-z_]\w*/gu) ?? []) : [];
}

export function effectsOf(code: string): Effects {
  const effects: Effects = {
    inputs: new Map(),
    reads: new Map(),
    writes: new Set(),
    needsPerson: null,
    usesRelativePath: false,
    changesFolder: false,
  };
  // A function reads its variables when it is called, which may be after they are set.
  const readByFunctions = new Set<string>();
  const noteRead = (name: string, node: SyntaxNode, { inFunction }: ShellContext): void => {
    if (/^(?:0|BASH_SOURCE)$/u.test(name) || (!inFunction && /^[@*#]$/u.test(name))) effects.needsPerson ??= `$${name}`;
    if (!/^[A-Za-z_]/u.test(name) && (inFunction || !/^[1-9]$/u.test(name))) return;
    effects.reads.set(name, (effects.reads.get(name) ?? 0) + 1);
    const operation = node.type === 'ParameterExpansion' ? node.operation : undefined;
    const hasDefault = operation?.type === 'Default' && !operation.operator.endsWith('?');
    if (inFunction && !effects.inputs.has(name)) readByFunctions.add(name);
    if (!effects.writes.has(name)) effects.inputs.set(name, hasDefault && effects.inputs.get(name) !== false);
    if (hasDefault && operation.operator.endsWith('=')) effects.writes.add(name);
  };
  const visit = (node: SyntaxNode, around: ShellContext): void => {
    for (const name of variablesReadBy(node)) noteRead(name, node, around);
    if (node.type === 'For') effects.writes.add(node.name.value);
    if (node.type === 'ArithmeticFor')
      for (const name of /\(\( *(\w+)/u.exec(code.slice(node.pos))?.slice(1) ?? []) effects.writes.add(name);
    if (node.type === 'Select') effects.needsPerson ??= 'select';
    if (node.type === 'Redirect' && /^[A-Za-z.]/u.test(node.target?.value ?? '')) effects.usesRelativePath = true;
    const isPipe = node.type === 'Pipeline' && node.commands.length > 1;
    const inner = {
      inSubshell: around.inSubshell || isPipe || /^(?:Subshell|CommandExpansion|ProcessSubstitution)$/u.test(node.type),
      inFunction: around.inFunction || node.type === 'Function',
      hasInput: around.hasInput || isPipe || node.type === 'Redirected',
    };
    forEachChild(node, (child) => visit(child, inner));
    if (node.type === 'Command') examineCommand(node, around, effects);
  };
  visit(parse(code), { inSubshell: false, inFunction: false, hasInput: false });
  for (const name of readByFunctions.intersection(effects.writes)) effects.inputs.delete(name);
  return effects;
}
