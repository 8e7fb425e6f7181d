/**
 * Translates shell commands into steps. A shell keeps its working directory, variables and SSH session between
 * commands, but steps do not. Each step is therefore given the state left by earlier commands. If that state cannot be
 * determined, the commands are kept together.
 */
import {
  forEachChild,
  parse,
  type ParsedScript,
  type Assignment,
  type Command,
  type Statement,
  type SyntaxNode,
} from 'unbash';
import { canInjectCode } from '../../../base/tool/environment.ts';
import { isSecretName, REMOVED_SECRET } from '../find-secrets.ts';
import { escapeTemplate, shorten } from '../runbook-text.ts';
import { lineAt, type CommandPiece, type SourceInput } from '../source.ts';
import { assignedValue, toDirectCommand, type ProgramFields } from './direct-command.ts';
import { DECLARATIONS, effectsOf, hasSession, argvOf, type Effects } from './effects.ts';
import { Sessions } from './sessions.ts';
import { readSshLogin } from './ssh-login.ts';
import { BLANK, expandAfter, markPlaceholders, removePrompts, unmarkPlaceholders } from './typed-commands.ts';
import { SHELL_VARIABLES, TOOL_VARIABLE, Variables, type Value } from './variables.ts';

type Node = Statement['command'];

/**
 * `context` is the directory and variables needed to run the command manually. A `setting` is folded into the fields of
 * later steps.
 */
type Outcome =
  | { kind: 'program'; fields: ProgramFields; context: string[]; change?: string }
  | { kind: 'by-hand'; reason: string; context: string[] }
  | { kind: 'comment' | 'setting' };
export type Translated = Outcome & { text: string; line: number | null };

/** Indicates that a statement and all later ones must run in the same shell. */
interface Inseparable {
  kind: 'inseparable';
  reason: string;
}

const inseparable = (word: string): Inseparable => ({
  kind: 'inseparable',
  reason: `Later commands depend on "${word}".`,
});
const nameOf = (node: Node | undefined): string => (node?.type === 'Command' ? (node.name?.value ?? '') : '?');
const mentions = (text: string, name: string): boolean =>
  new RegExp(String.raw`(?:\$\{?[#!]?|\(\(.*\b|export .*\b)${name}\b`, 'u').test(text);

function endOf(node: SyntaxNode): number {
  let end = node.type === 'HereDoc' ? (node.closing ?? node.body).end : node.end;
  if (node.type !== 'Word') forEachChild(node, (child) => (end = Math.max(end, endOf(child))));
  return end;
}

/** Splits `cd x || exit` and, on a page, `a && b`. This is safe because a failed step already stops the run. */
function splitStatement(statement: Statement, isScript: boolean): (Node | Statement)[] {
  const { command } = statement;
  if (statement.background === true) return [statement];
  if (command.type !== 'AndOr' || endOf(command) > command.end) return [command];
  const [first, second] = command.commands;
  if (
    first?.type === 'Command' &&
    nameOf(first) === 'cd' &&
    nameOf(second) === 'exit' &&
    command.operators.join() === '||'
  )
    return [first];
  const isCondition = command.commands
    .slice(0, -1)
    .some((one) => (isScript ? nameOf(one) !== 'cd' : /^(?:test|\[|grep|\?)$/u.test(nameOf(one))));
  return isCondition || command.operators.includes('||') ? [command] : [...command.commands];
}

export class ShellTranslator {
  readonly variables: Variables;
  /** Name of the parameter for the original's starting directory. Set once a command depends on it. */
  startFolder: string | undefined;
  #cwd: string | undefined;
  #options: string[] = [];
  readonly #functions = new Map<string, { body: SyntaxNode; text: string }>();
  readonly sessions = new Sessions();
  readonly #withPlaces: boolean;
  /** Restores the local shell state when an SSH session ends. */
  #returnHome: (() => void) | null = null;

  /**
   * @param withPlaces If true, commands after `ssh HOST` become steps on a target. Otherwise they become manual steps.
   */
  constructor(inputs: ReadonlyMap<string, SourceInput>, withPlaces: boolean) {
    this.variables = new Variables(inputs);
    this.#withPlaces = withPlaces;
  }

  /** @param later The commands in all subsequent code blocks. */
  translate(piece: CommandPiece, later: string): Translated[] {
    this.#enter(piece);
    const isScript = piece.runsIn === 'script';
    const typed = isScript ? { text: piece.text, doubt: null, host: undefined } : removePrompts(piece.text);
    const text = isScript ? typed.text : markPlaceholders(typed.text);
    const script = parse(text);
    const doubt = piece.byHand ?? typed.doubt ?? findDoubt(text, script);
    if (doubt === null) {
      const flags = / -[eux]+$/u.exec(script.shebang ?? '');
      if (flags !== null) this.#options.push(`set${flags[0]}`);
      const nodes = script.commands.flatMap((one) => splitStatement(one, isScript));
      return this.#translateNodes(nodes, { ...piece, text }, isScript ? '' : later);
    }
    const result = {
      ...this.#byHand(this.sessions.innermost?.reason ?? doubt, text),
      text: piece.text,
      line: piece.line,
    };
    const quits = /(?:^|\s)(?:\\q|quit;?)\s*$/u.test(text);
    const mayLogOut = this.sessions.login !== null && /\b(?:exit|logout)\b/u.test(text);
    if (quits && this.sessions.innermost?.by === 'command') this.sessions.closeInnermost();
    else if (mayLogOut)
      this.sessions.moveTo(
        'The SSH session may have ended here. Check the page for the correct host, and run this command there.',
      );
    else if (typed.host !== undefined)
      this.sessions.moveTo(
        `The last prompt shown was ${typed.host.trim()}. Check the page for the correct host, and run this command there.`,
      );
    else if (carriesOver(piece, script, quits))
      this.sessions.leaveToPerson('This command depends on earlier manual commands. Use the same terminal.');
    return [result];
  }

  #enter({ runsIn, cwd }: CommandPiece): void {
    if (runsIn === 'terminal') return;
    if (this.sessions.login !== null) this.#logOut();
    this.#cwd = undefined;
    if (cwd !== undefined) this.#cwd = this.#toPath(escapeTemplate(cwd)) ?? undefined;
    this.#options = [];
    this.#functions.clear();
    this.sessions.reset(runsIn === 'cell');
    for (const [name, { isExported }] of this.variables.assigned)
      if (runsIn === 'script' || !isExported) this.variables.assigned.delete(name);
  }

  #translateNodes(nodes: readonly (Node | Statement)[], piece: CommandPiece, later: string): Translated[] {
    const { text } = piece;
    const results: Translated[] = [];
    const add = (outcome: Outcome, from: number, to?: number): void => {
      const own = unmarkPlaceholders(text.slice(from, to)).trim();
      const last = results.at(-1);
      if (outcome.kind === 'by-hand' && last?.kind === 'by-hand' && last.reason === outcome.reason) {
        last.text += `${/^\s*&&/u.test(text.slice(end, from)) ? ' && ' : '\n'}${own}`;
        last.context = [...new Set([...last.context, ...outcome.context])];
      } else if (outcome.kind !== 'comment' || /\p{L}/u.test(own))
        results.push({ ...outcome, text: own, line: lineAt(piece, from) });
    };
    let end = /^#!.*/u.exec(text)?.[0].length ?? 0;
    for (const [index, node] of nodes.entries()) {
      add({ kind: 'comment' }, end, node.pos);
      // A trailing comment belongs to this command, not to the next one.
      const stop =
        endOf(node) + (/^(?: *\|\| *exit\b *\d*)?(?:[ \t]+#.*)?/u.exec(text.slice(endOf(node)))?.[0].length ?? 0);
      const own = text.slice(node.pos, endOf(node));
      const next = nodes[index + 1];
      const following = next === undefined ? later.slice(0, 200) : text.slice(next.pos, next.end);
      const outcome =
        this.#changeMachine(node, own, piece) ??
        this.#inSession(node, own, piece) ??
        (node.type === 'Statement'
          ? inseparable('&')
          : /\$\{?(?:\?|_\b|PIPESTATUS)/u.test(following)
            ? inseparable(shorten(own, 40))
            : this.#translateNode(node, own, `${text.slice(stop)}\n${later}`));
      const result =
        outcome.kind === 'inseparable'
          ? this.#keepTogether(nodes.slice(index), text.slice(node.pos), outcome.reason, piece)
          : outcome;
      const takesRest = result !== outcome && this.sessions.depth === 0;
      add(result, node.pos, takesRest ? undefined : stop);
      if (takesRest) return results;
      end = stop;
    }
    add({ kind: 'comment' }, end);
    return results;
  }

  /**
   * Handles `ssh HOST` and the matching `exit`, and returns null for anything else. The directory and variables do not
   * carry over between hosts.
   */
  #changeMachine(node: Node | Statement, text: string, { runsIn }: CommandPiece): Outcome | null {
    const { sessions, variables } = this;
    if (sessions.login !== null && sessions.innermost?.by !== 'command' && /^(?:exit|logout)$/u.test(text)) {
      this.#logOut();
      return { kind: 'setting' };
    }
    const place = this.#withPlaces && runsIn === 'terminal' && sessions.canLogIn ? readSshLogin(node) : null;
    if (place === null) return null;
    const cwd = this.#cwd;
    const options = this.#options;
    const assigned = [...variables.assigned];
    const functions = [...this.#functions];
    this.#returnHome = () => {
      this.#clearShell();
      this.#cwd = cwd;
      this.#options = options;
      for (const [name, one] of assigned) variables.assigned.set(name, one);
      for (const [name, one] of functions) this.#functions.set(name, one);
    };
    this.#clearShell();
    sessions.logIn(place);
    return { kind: 'setting' };
  }

  #logOut(): void {
    this.sessions.logOut();
    this.#returnHome?.();
    this.#returnHome = null;
  }

  #clearShell(): void {
    this.#cwd = undefined;
    this.#options = [];
    this.#functions.clear();
    this.variables.assigned.clear();
  }

  #inSession(node: Node | Statement, text: string, { runsIn }: CommandPiece): Outcome | null {
    const { sessions } = this;
    const opens = hasSession(node);
    // In a script, later lines are not sent to the session. They run after it ends.
    if (opens && runsIn !== 'terminal')
      return this.#byHand('This command opens an interactive session. Close it before the next step.', text);
    const host = sessions.login?.place.ssh.replace(/^.*@/u, '');
    if (host !== undefined && /^(?:scp|rsync|sftp|ssh) /u.test(text) && text.includes(host))
      sessions.moveTo(
        `This command refers to ${host}, so it may be meant for a different host. Check the page for the correct host, and run it there.`,
      );
    if (opens)
      sessions.open(`It needs a terminal, because "${shorten(unmarkPlaceholders(text), 80)}" opens a session.`);
    const session = sessions.innermost;
    if (session === undefined) return null;
    if (/^(?:exit|logout|\.?quit|\\q)$/u.test(text)) sessions.closeInnermost();
    // A session does not inherit the local directory and variables.
    const isLocal = session.by !== 'command' || (opens && sessions.depth === 1);
    return { kind: 'by-hand', reason: sessions.withHost(session.reason), context: isLocal ? this.#context(text) : [] };
  }

  #keepTogether(nodes: readonly SyntaxNode[], text: string, reason: string, { runsIn }: CommandPiece): Outcome {
    const effects = effectsOf(nodes, this.#functions);
    // A sourced file can define variables and functions that are not visible to this analysis.
    const isOpaque = /(?:^|[;&|]|then)\s*(?:source|\.|eval) |\b(?:getopts|shift)\b/mu.test(text);
    if (runsIn === 'script' && effects.needsPerson === null && !isOpaque && !text.includes(REMOVED_SECRET)) {
      // A trap refers to functions and variables inside a string, so include all of them.
      const whole = effectsOf(
        [...nodes, ...[...this.#functions.values()].map((one) => parse(one.text))],
        this.#functions,
      );
      for (const name of this.#functions.keys()) whole.functions.add(name);
      for (const name of this.variables.assigned.keys()) whole.reads.set(name, false);
      return this.#throughShell(text, whole, `${reason} The rest of the script runs as a single step.`);
    }
    const outcome = this.#byHand(`${reason} Run them all in the same terminal.`, null);
    this.sessions.leaveToPerson(`${reason} Run them all in the same terminal.`);
    this.#cwd = undefined;
    this.variables.assigned.clear();
    return outcome;
  }

  #translateNode(node: Node, text: string, later: string): Outcome | Inseparable {
    if (node.type === 'Function') {
      this.#functions.set(node.name.value, { body: node.body, text });
      return { kind: 'setting' };
    }
    this.variables.statement = unmarkPlaceholders(text);
    const effects = effectsOf([node], this.#functions);
    const setting =
      node.type === 'Command' && effects.needsPerson === null ? this.#applySetting(node, text, effects) : null;
    if (setting !== null)
      return setting.kind === 'by-hand' ? inseparable(shorten(unmarkPlaceholders(text), 40)) : setting;
    const around = [
      later,
      ...[...this.#functions].flatMap(([name, one]) => (effects.functions.has(name) ? [] : one.text)),
    ].join('\n');
    const kept = [...effects.writes].find(
      (name) =>
        mentions(around, name) ||
        this.variables.find(name) !== undefined ||
        SHELL_VARIABLES.has(name) ||
        DECLARATIONS.has(nameOf(node)),
    );
    const isLastExit = effects.changesShell === 'exit' && later.trim() === '';
    const cause = (isLastExit ? null : effects.changesShell) ?? (kept === undefined ? null : `$${kept}`);
    if (cause !== null) return inseparable(cause);
    if (effects.needsPerson !== null)
      return this.#byHand(`"${effects.needsPerson}" requires a terminal or the original file.`, text);
    // A false test must not fail the step.
    if (
      node.type === 'AndOr' &&
      node.operators.join() === '&&' &&
      /^(?:test|\[\[?) /u.test(text) &&
      endOf(node) === node.end
    ) {
      const [test, action] = node.commands.map(({ pos, end }) => text.slice(pos - node.pos, end - node.pos));
      return this.#throughShell(`if ${test}; then ${action}; fi`, effects);
    }
    // A step's `stdin` is always a local file.
    const toInputFile = (file: string): string | null => (this.sessions.login === null ? this.#toPath(file) : null);
    const fields = effects.functions.size > 0 ? null : toDirectCommand(node, this.variables, toInputFile);
    return fields === null ? this.#throughShell(text, effects) : this.#program(fields, text, effects);
  }

  /** Handles `cd`, `set -e`, assignments and `echo` messages. Returns null for anything else. */
  #applySetting(command: Command, text: string, effects: Effects): Outcome | null {
    const [name, ...args] = argvOf(command);
    if (command.redirects.length > 0 || (name !== undefined && command.prefix.length > 0)) return null;
    if (name === 'echo' && /^echo(?: +(?:"[^"$`]*"|'[^']*'))?$/u.test(text)) return { kind: 'comment' };
    if (name === 'set' && args.every((arg) => /^(?:[-+][efuxvEo]+|pipefail|errexit|nounset|xtrace)$/u.test(arg))) {
      this.#options.push(text);
      return { kind: 'setting' };
    }
    if (name === 'cd') return args[0] === '-' ? null : this.#changeFolder(command, text, effects);
    if (name !== undefined && !DECLARATIONS.has(name)) return null;
    const items = [...command.prefix, ...command.args];
    if (name === 'export' && args.every((arg) => /^\w+$/u.test(arg))) {
      for (const arg of args)
        if (!SHELL_VARIABLES.has(arg))
          this.variables.assigned.set(arg, { ...this.variables.read(arg), isExported: true });
      return { kind: 'setting' };
    }
    if (!items.every(isPlainAssignment) || (items.length > 1 && /[$`~*?[{+]/u.test(text))) return null;
    return items.map((one) => this.#assign(one, name === 'export', effects)).at(-1) ?? null;
  }

  #changeFolder({ args }: Command, text: string, effects: Effects): Outcome {
    const template = args.length === 1 && args[0]?.type === 'Word' ? this.variables.toTemplate(args[0]) : null;
    const path = template === null || template.includes('..') ? null : this.#toPath(template);
    if (path !== null) {
      this.#cwd = path;
      return { kind: 'setting' };
    }
    const { outcome, value } = this.#compute('folder', `${text} && pwd`, effects);
    if (outcome.kind === 'program') this.#cwd = value;
    return outcome;
  }

  #assign(assignment: Assignment, exports: boolean, effects: Effects): Outcome | null {
    const { name, text } = assignment;
    const { variables } = this;
    const isExported = exports || variables.find(name)?.isExported === true || SHELL_VARIABLES.has(name);
    const set = (value: Value, maySplit: boolean): Outcome => {
      variables.assigned.set(name, { value, maySplit, isExported });
      return { kind: 'setting' };
    };
    const [, from, fallback] = /^\w+="?\$\{(\w+):?-([\w./:@-]+)\}"?$/u.exec(text) ?? [];
    if (from !== undefined && variables.find(from) === undefined && !SHELL_VARIABLES.has(from))
      return set(isSecretName(name) ? variables.addSecret(name) : variables.addSetting(name, fallback), false);
    const value = assignedValue(assignment, variables);
    if (typeof value === 'string' && /^[\w./][\w./:@,=+-]*$/u.test(value))
      return set(variables.addSetting(name, value), false);
    if (value !== null)
      return set(
        value,
        typeof value !== 'string' ||
          /^$|[\s*?[]/u.test(value) ||
          [...effects.reads.keys()].some((one) => variables.find(one)?.maySplit),
      );
    // Captured values are written to the audit log, so never capture a secret.
    if (
      isSecretName(name) ||
      /secret|vault|passw/iu.test(text) ||
      [...effects.reads.keys()].some((one) => isSecretName(one) || typeof variables.find(one)?.value === 'object')
    )
      return null;
    const computed = this.#compute(name, `${text} && printf %s "$${name}"`, { ...effects, writes: new Set() });
    if (computed.outcome.kind === 'program') set(computed.value, true);
    return computed.outcome;
  }

  /** Evaluates the value once, so `$(date)` is the same in every later step. */
  #compute(wanted: string, script: string, effects: Effects): { outcome: Outcome; value: string } {
    const outcome = this.#throughShell(script, effects);
    const name = this.variables.freeName(wanted);
    if (outcome.kind === 'program') outcome.fields.capture = { [name]: { stdout: true, type: 'string' } };
    return { outcome, value: `{{${name}}}` };
  }

  /** Values are passed to the shell as variables and arguments, never interpolated into the script. */
  #throughShell(text: string, effects: Effects, change?: string): Outcome {
    const env: Record<string, Value> = {};
    const code = text.replace(BLANK, (blank: string, words: string, at: number) => {
      const value = text.includes('<<') ? undefined : this.variables.addBlank(words);
      if (typeof value !== 'string') return blank;
      const name = `VALUE_${value.slice(2, -2).toUpperCase()}`;
      env[name] = value;
      return expandAfter(text.slice(0, at), name);
    });
    if (code.includes('‹')) return this.#byHand('Replace the placeholders between < and >.', text);
    const unexported: string[] = [];
    let argumentCount = 0;
    for (const [name, isOptional] of effects.reads) {
      if (/^\d/u.test(name)) argumentCount = Math.max(argumentCount, Math.min(99, Number(name)));
      else if (
        this.variables.find(name) !== undefined ||
        !(SHELL_VARIABLES.has(name) || (effects.writes.has(name) && !isOptional))
      ) {
        const { value, isExported } = this.variables.read(name, isOptional ? '' : undefined);
        env[name] = value;
        if (!isExported && TOOL_VARIABLE.test(name)) unexported.push(name);
      }
    }
    const values = Array.from(
      { length: argumentCount },
      (_, at) =>
        this.variables.read(String(at + 1), effects.reads.get(String(at + 1)) === false ? undefined : '').value,
    );
    if (!values.every((value) => typeof value === 'string'))
      return this.#byHand('This command takes a password as an argument.', text);
    const functions = [...this.#functions].flatMap(([name, one]) => (effects.functions.has(name) ? one.text : []));
    const script = [...this.#options, ...unexported.map((name) => `export -n ${name}`), ...functions, code.trim()].join(
      '\n',
    );
    const run = ['bash', '-c', escapeTemplate(script), ...(values.length === 0 ? [] : ['bash', ...values])];
    const showsSecret = Object.values(env).some((value) => typeof value === 'object');
    return this.#program(
      { run, env },
      text,
      effects,
      change ??
        (showsSecret
          ? 'The shell may pass a secret as an argument, where it is visible to other processes.'
          : undefined),
    );
  }

  #program({ env: own, ...fields }: ProgramFields, text: string, effects: Effects, change?: string): Outcome {
    const env = { ...this.variables.exported(), ...own };
    if (JSON.stringify([fields, env]).includes(REMOVED_SECRET))
      return this.#byHand(`Replace ${REMOVED_SECRET} with the password.`, text);
    const on = this.sessions.login?.name;
    const cwd = effects.usesRelativePath && on === undefined ? this.#folder() : this.#cwd;
    return {
      kind: 'program',
      fields: { on, ...fields, cwd, env: Object.keys(env).length === 0 ? undefined : env },
      context: this.#context(text),
      ...(change === undefined ? {} : { change }),
    };
  }

  #byHand(reason: string, text: string | null): Outcome {
    return {
      kind: 'by-hand',
      reason: this.sessions.withHost(reason),
      context: this.sessions.innermost?.by === 'command' ? [] : this.#context(text),
    };
  }

  /** @param text The command, or null to list everything that any command might need. */
  #context(text: string | null): string[] {
    const all = [...new Map([...this.variables.asked, ...this.variables.assigned])].filter(([name]) =>
      /^\w+$/u.test(name),
    );
    return [
      ...(this.#cwd === undefined ? [] : [`The working directory is ${this.#cwd}`]),
      ...all
        .filter(
          ([name, { isExported }]) => text === null || (isExported && !name.startsWith('RD_')) || mentions(text, name),
        )
        .map(
          ([name, { value, isExported }]) =>
            `$${name} is ${isExported ? 'exported' : 'set'}${typeof value === 'string' ? `: ${value}` : ''}`,
        ),
      ...[...this.#functions.keys()]
        .filter((name) => text?.includes(name) ?? true)
        .map((name) => `The function ${name} is defined`),
    ].slice(0, 100);
  }

  #folder(): string {
    return (
      this.#cwd ??
      (this.startFolder ??= this.variables.addParam('start folder', 'Absolute path of the initial working directory'))
    );
  }

  /** Returns null if it cannot be determined until run time whether the path is relative. */
  #toPath(template: string): string | null {
    if (this.variables.isAbsolute(template)) return template;
    if (template.startsWith('{{')) return null;
    // An SSH login and a step on an SSH target both start in the home directory.
    return this.sessions.login !== null && this.#cwd === undefined ? template : `${this.#folder()}/${template}`;
  }
}

/** Returns true if a manual block may change shell state. The block may not parse, so its raw text is searched too. */
function carriesOver({ language, text }: CommandPiece, { commands, shebang }: ParsedScript, quits: boolean): boolean {
  if (!/^(?:sh|text)$/u.test(language) || shebang !== undefined) return false;
  return (
    /(?:^|[#$;&>])\s*(?:(?:sudo )?(?:cd|pushd|export|source|ssh|su|-i|-s)\b|\w+=(?![#>]))/mu.test(text) ||
    (!quits && commands.some(({ command }) => hasSession(command))) ||
    effectsOf(commands, new Map()).changesShell !== null
  );
}

function isPlainAssignment(node: SyntaxNode): node is Assignment {
  return (
    node.type === 'Assignment' &&
    node.value.type === 'Word' &&
    node.index === undefined &&
    node.append !== true &&
    node.name !== 'PATH' &&
    // Many pages name their environment ENV. The linter rejects a step that would pass it on.
    (node.name === 'ENV' || !canInjectCode(node.name))
  );
}

function findDoubt(text: string, { errors = [], shebang = 'sh' }: ParsedScript): string | null {
  if (!/\b(?:ba|da|a|k|z)?sh\b/u.test(shebang)) return 'This is not a shell script.';
  if (errors.length > 0) return 'This is not valid shell syntax.';
  const code = text.replace(/(?:^|\s)#.*|"[^"\n]*"|'[^'\n]*'/gu, '');
  if (/[“”‘’„]|\s[–—−]/u.test(code))
    return 'This command contains typographic quotes or dashes. Replace them with ASCII characters.';
  if (/\\[ \t]+$|\\\n\n/mu.test(code))
    return 'Whitespace after a backslash would split this command in two. Remove the whitespace.';
  return null;
}
