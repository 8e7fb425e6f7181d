/** Steps through shell code without running it: its variables, working folder, wrappers and inline scripts. */
import { posix } from 'node:path';
import { readShell, type ShellCommand } from '../../../base/shell/read-shell.ts';
import {
  ASSIGNMENT,
  inlineShellScript,
  isLocalWrapper,
  programsStartedBy,
  type StartedProgram,
} from '../../../runbooks/format/commands.ts';

export interface Shell {
  file: string;
  folder: string;
  variables: Map<string, string>;
  depth: number;
  /** The file that the output of the current command is redirected to. */
  output?: string | undefined;
}

export const INTERPRETER = /^(?:python|php|perl|ruby|node|java)(?=[\d.]*$)/u;
const DECLARES = /^(?:export|local|readonly|declare|typeset)$/u;
const LIMITS = { depth: 8, commands: 20_000 };

/** A subclass decides what it records, and which scripts it follows. */
export abstract class ShellWalk {
  isTruncated = false;
  #commands = 0;

  /** @param text One expansion, such as `$NAME` or `$(date)`. */
  protected abstract expand(shell: Shell, text: string): string;
  /** Returns null if the word is no path. */
  protected abstract pathOf(shell: Shell, word: string): string | null;
  /** @param isArgument It is passed to a program, as in `docker exec -e NAME=value`. */
  protected abstract assign(shell: Shell, name: string, value: string, isArgument: boolean): void;
  /** Receives every program of a command, also one in a container or on another host. */
  protected abstract readProgram(shell: Shell, started: StartedProgram, all: readonly StartedProgram[]): Promise<void>;
  /** @param word The program as it is written. */
  protected abstract readLocalProgram(shell: Shell, word: string, started: StartedProgram): Promise<void>;

  protected async logIn(_shell: Shell, _user: string): Promise<void> {}

  protected async beforeScript(_shell: Shell, _script: string): Promise<void> {}

  protected async readScript(shell: Shell, script: string): Promise<void> {
    if (shell.depth > LIMITS.depth) return;
    await this.beforeScript(shell, script);
    for (const command of readShell(script, ({ text }) => this.expand(shell, text))) {
      this.#commands += 1;
      this.isTruncated ||= this.#commands > LIMITS.commands;
      if (this.isTruncated) return;
      // A `cd` inside `$( )` does not move the script, and its output is captured.
      await this.readCommand(command.found === 'nested' ? { ...shell, output: undefined } : shell, command);
    }
  }

  protected async readCommand(outer: Shell, { words: given, output }: ShellCommand): Promise<void> {
    const values = new Set(outer.variables.values());
    // A variable may hold a command, or a list of options or paths.
    const words = given.flatMap((word, index) =>
      values.has(word) && (index === 0 || /^-|\s[-/]/u.test(word)) ? word.trim().split(/\s+/u) : word,
    );
    const start = DECLARES.test(words[0] ?? '') ? -1 : words.findIndex((word) => !ASSIGNMENT.test(word));
    for (const [index, word] of words.entries()) {
      const [name = '', value = ''] = word.split(/=(.*)/su);
      if (ASSIGNMENT.test(word)) this.assign(outer, name, value, start >= 0 && index > start);
    }
    if (start < 0) return;
    const all = programsOf(words);
    let shell: Shell = { ...outer, output: output ?? outer.output };
    for (const [index, started] of all.entries()) {
      await this.readProgram(shell, started, all);
      if (!started.inside.every(isLocalWrapper)) continue;
      const user = userOf(started);
      if (user !== undefined) {
        shell = subshell(shell);
        await this.logIn(shell, user);
      }
      const inline = inlineScriptOf(started);
      if (inline !== null) return this.readScript(subshell(shell), inline);
      // The arguments of a wrapper end where its command starts.
      const args = words.slice(started.index + 1, Math.max(started.index + 1, all[index + 1]?.index ?? Infinity));
      await this.readLocalProgram(shell, words[started.index] ?? '', { ...started, args });
      if (isFolderChange(started)) outer.folder = this.pathOf(shell, operandsOf(args)[0] || '~') ?? outer.folder;
    }
  }

  /** Reads a file that `.` or `source` loads. */
  protected readSourced(shell: Shell, file: string, text: string): Promise<void> {
    return this.readScript({ ...shell, file, depth: shell.depth + 1, output: undefined }, text);
  }

  /** Reads a script that runs in a shell of its own. What it prints is usually a log, and no backup. */
  protected readExecuted(outer: Shell, file: string, text: string, args: readonly string[]): Promise<void> {
    const shell = { ...subshell(outer), file, output: undefined };
    for (let index = 1; index <= 9; index += 1) shell.variables.delete(String(index));
    for (const [index, value] of [file, ...args].entries()) shell.variables.set(String(index), value);
    shell.variables.set('BASH_SOURCE', file);
    return this.readScript(shell, text);
  }
}

export const subshell = (shell: Shell): Shell => ({
  ...shell,
  variables: new Map(shell.variables),
  depth: shell.depth + 1,
});

export const operandsOf = (args: readonly string[]): string[] =>
  args.filter((arg) => !arg.startsWith('-') && !arg.includes('='));

export const isFolderChange = ({ program }: StartedProgram): boolean => program === 'cd' || program === 'pushd';

/** The standalone `docker-compose` starts a command in a container with the same arguments as `docker`. */
function programsOf(words: readonly string[]): StartedProgram[] {
  const all = programsStartedBy(words);
  const last = all.at(-1);
  const at = words.findIndex((word) => posix.basename(word) === 'docker-compose');
  if (last?.program !== 'docker-compose' || at < 0) return all;
  return [...all, ...programsStartedBy(words.with(at, 'docker')).slice(all.length)];
}

function userOf({ program, args }: StartedProgram): string | undefined {
  if (!['sudo', 'su', 'runuser'].includes(program)) return undefined;
  const at = args.slice(0, 3).findIndex((word) => /^(?:-[a-zA-Z]*u|--user)$/u.test(word));
  if (at >= 0) return args[at + 1];
  return program === 'sudo'
    ? 'root'
    : args.find((word, index) => /^\w[\w.-]*$/u.test(word) && args[index - 1] !== '-c');
}

function inlineScriptOf({ program, args }: StartedProgram): string | null {
  if (program === 'eval' || program === 'trap') return program === 'eval' ? args.join(' ') : (args[0] ?? null);
  const takesScript = program === 'flock' || (program === 'runuser' && !args.includes('-u'));
  const operands = args.slice(0, args.indexOf('-c')).filter((word) => !/^[-\d]/u.test(word));
  return inlineShellScript(takesScript && operands.length <= 1 ? 'su' : program, args);
}
