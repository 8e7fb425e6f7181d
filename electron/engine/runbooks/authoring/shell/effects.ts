/** Analyses which shell state a statement reads, and which state it changes for later statements. */
import { forEachChild, parse, type Command, type Statement, type SyntaxNode } from 'unbash';
import { inlineShellScript, programsStartedBy, remoteScript } from '../../format/commands.ts';
import { wordSet } from '../source.ts';

export interface Effects {
  /** Variables read, by name. The value is true if every use has a default. */
  reads: Map<string, boolean>;
  writes: Set<string>;
  functions: Set<string>;
  /** The command or operator that changes shell state, such as `source`. */
  changesShell: string | null;
  /** The token that requires user interaction or the original file, such as `vi` or `$0`. */
  needsPerson: string | null;
  usesRelativePath: boolean;
}

export const DECLARATIONS = wordSet('export readonly declare typeset');
const CHANGES_SHELL =
  wordSet(`cd pushd popd source . eval exec trap alias umask ulimit shopt set shift unset getopts let mapfile readarray
  wait nvm conda workon export`);
const INTERACTIVE = wordSet('vi vim nano emacs less more top htop watch passwd visudo sudoedit');
const FOLDER_TOOLS = wordSet('git make terraform tofu docker-compose npm yarn bundle ls tar unzip wget pwd');
const FILE_TOOLS = wordSet('rm mv cp mkdir rmdir touch cat ln find rsync chmod chown');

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
  if (script !== null) return parse(script).commands.some((statement) => hasSession(statement.command));
  if (/^(?:psql|gitlab-psql|mysql|mariadb|mongo|mongosh)$/u.test(program))
    return !args.some((arg) => /^(?:-[A-Za-z1]{0,4}[cfel]$|-[cfe].|--(?:command|file|execute|eval|list))/u.test(arg));
  if (/^(?:(?:ba|z|a|da)?sh|python3?|irb)$/u.test(program)) return args.every((arg) => arg.startsWith('-'));
  if (
    args.some((arg) => arg === 'exec' || arg === 'run') &&
    (args.includes('-it') || /\b(?:ba)?sh$/u.test(args.join(' ')))
  )
    return true;
  if (program === 'sqlite3') return args.length < 2;
  if (program === 'redis-cli') return args.every((arg, at) => arg.startsWith('-') || args[at - 1]?.startsWith('-'));
  if (/^(?:ssh|mosh|sftp|su|sudo|doas|runuser|chroot|nsenter|newgrp|tmux|screen)$/u.test(program)) return true;
  const endsWithCommand = args.at(-1)?.includes(' ') === true;
  return !endsWithCommand && /^(?:(?:compute )?ssh|ssm start-session|rsh|console)(?: |$)/u.test(args.join(' '));
}

/** Ignores pipelines, where a program reads from the previous one and exits at end of input. */
export function hasSession(node: Statement | Statement['command']): boolean {
  return (node.type === 'AndOr' ? node.commands : [node]).some((one) => one.type === 'Command' && opensSession(one));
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
        (FILE_TOOLS.has(program) && args.some((arg) => /^[^-/~$]/u.test(arg))),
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
  hasInput: boolean;
}

function examineCommand(command: Command, { inSubshell, hasInput }: ShellContext, effects: Effects): void {
  const words = argvOf(command);
  const [name = '', ...args] = words;
  const endsWell = name === 'exit' && !/^[1-9]/u.test(args[0] ?? '');
  if (!inSubshell && (CHANGES_SHELL.has(name) || endsWell || (name === 'printf' && args[0] === '-v')))
    effects.changesShell ??= name;
  if (name === 'read') for (const arg of [...args, 'REPLY']) if (/^\w+$/u.test(arg)) effects.writes.add(arg);
  const program = programsStartedBy(words).at(-1)?.program ?? '';
  const asks = name === 'read' && !hasInput && command.redirects.length === 0;
  const asksPassword = /^(?:mysql|mariadb)/u.test(program) && args.includes('-p');
  if (asks || asksPassword || INTERACTIVE.has(program) || (program === 'crontab' && args.includes('-e')))
    effects.needsPerson ??= program;
  effects.usesRelativePath ||= hasRelativePath(words);
}

function variablesReadBy(node: SyntaxNode): string[] {
  if (node.type === 'SimpleExpansion') return [node.text.slice(1)];
  if (node.type === 'ParameterExpansion') return [node.parameter];
  return node.type === 'ArithmeticWord' ? (node.value.match(/\b[A-Za-z_]\w*/gu) ?? []) : [];
}

export function effectsOf(nodes: readonly SyntaxNode[], functions: ReadonlyMap<string, { body: SyntaxNode }>): Effects {
  const effects: Effects = {
    reads: new Map(),
    writes: new Set(),
    functions: new Set(),
    changesShell: null,
    needsPerson: null,
    usesRelativePath: false,
  };
  const noteReads = (node: SyntaxNode, inFunction: boolean): void => {
    for (const name of variablesReadBy(node)) {
      if (/^(?:0|BASH_SOURCE|__)$/u.test(name) || (!inFunction && /^[@*#]$/u.test(name)))
        effects.needsPerson ??= `$${name}`;
      else if (/^[$!]$/u.test(name)) effects.changesShell ??= `$${name}`;
      else if (/^[A-Za-z_]/u.test(name) || (!inFunction && /^\d/u.test(name))) {
        const operation =
          node.type === 'ParameterExpansion' && node.operation?.type === 'Default' ? node.operation.operator : '?';
        effects.reads.set(name, !operation.endsWith('?') && effects.reads.get(name) !== false);
        if (operation.endsWith('=')) effects.writes.add(name);
      }
    }
  };
  const visit = (node: SyntaxNode, place: ShellContext, inFunction: boolean): void => {
    noteReads(node, inFunction);
    if (node.type === 'For') effects.writes.add(node.name.value);
    if (node.type === 'Select') effects.needsPerson ??= 'select';
    if (node.type === 'Statement' && node.background === true) effects.changesShell ??= '&';
    if (/^(?:Function|ArithmeticCommand|ArithmeticFor|Coproc)$/u.test(node.type))
      effects.changesShell ??= node.type === 'Function' ? 'function' : '((';
    if (node.type === 'Redirect' && /^[A-Za-z.]/u.test(node.target?.value ?? '')) effects.usesRelativePath = true;
    if (node.type === 'Command') {
      examineCommand(node, place, effects);
      for (const one of node.name === undefined ? node.prefix : node.args)
        if (one.type === 'Assignment') effects.writes.add(one.name);
      visitFunction(node.name?.value ?? '', place);
    }
    const isPipe = node.type === 'Pipeline' && node.commands.length > 1;
    const inner = {
      inSubshell: place.inSubshell || isPipe || /^(?:Subshell|CommandExpansion|ProcessSubstitution)$/u.test(node.type),
      hasInput: place.hasInput || isPipe || node.type === 'Redirected',
    };
    forEachChild(node, (child) => visit(child, inner, inFunction || node.type === 'Function'));
  };
  const visitFunction = (name: string, place: ShellContext): void => {
    const called = functions.get(name);
    if (called === undefined || effects.functions.has(name)) return;
    effects.functions.add(name);
    visit(called.body, place, true);
  };
  for (const node of nodes) visit(node, { inSubshell: false, hasInput: false }, false);
  return effects;
}
