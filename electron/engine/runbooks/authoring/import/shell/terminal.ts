/** Follows the terminal in which a person would type a document's commands, to tell where each one runs. */
import { parse } from 'unbash';
import { shellWord } from '../../../../../contract/quoting.ts';
import { listCronLines } from '../../../../base/shell/cron-line.ts';
import { isProgramName } from '../formats/recognise-code.ts';
import type { CodePiece, SourceInput } from '../source.ts';
import { argvOf, effectsOf, findSession, type SessionKind } from './effects.ts';
import { Parameters } from './parameters.ts';
import { type Lines, ShellState } from './shell-state.ts';
import { type CodePart, isExit } from './split-code.ts';

export interface TypedCommand {
  lines: Lines;
  host: string;
  /** The reason that this must be a manual step. */
  byHand: string | null;
}

const IN_SESSION = 'This command opens an interactive session, or is typed into one.';
const ELSEWHERE = 'The document may mean another host or account for this command.';
/** The output of a step is recorded. */
const PRINTS_SECRET =
  /^(?:aws [^|>]*get-secret-value|gcloud secrets versions access|vault (?:kv get|read)|op read|az keyvault secret show|kubectl [^|>]*get secrets? [^|>]*-o)[^|>\n]*(?:\| *base64[^|>\n]*)?$/mu;

/** Returns [USER@]HOST[:PORT] for a login without a remote command, a variable, a placeholder or other options. */
function readLogin(code: string): string | null {
  const [first, second] = parse(code).commands;
  if (first?.command.type !== 'Command' || second !== undefined || first.command.prefix.length > 0) return null;
  const words = argvOf(first.command).join(' ');
  const port = / -p ?([1-9]\d{0,4})\b/u.exec(words);
  const host = /^ssh ((?:\w[\w.-]*@)?\w[\w.-]*)$/u.exec(
    words.replace(port?.[0] ?? '', '').replace(/ -tt?\b/u, ''),
  )?.[1];
  if (host === undefined || first.command.redirects.length > 0 || /your[-_]|[A-Z]{2}/u.test(host)) return null;
  return port === null ? host : `${host}:${port[1]}`;
}

/** In a batch file or a Makefile, a command can start with @ too. */
const isSchedule = (times: string): boolean => !times.startsWith('@') || /^@(?:reboot|midnight|[a-z]+ly)$/u.test(times);

const hostNameOf = (address: string): string => /^\[?(?:[\w.-]+@)?([\w.-]*)/u.exec(address)?.[1] ?? '';

/** Returns why the code cannot be used as it is written. */
export function findDoubt(code: string): string | null {
  const { errors = [], shebang = 'sh' } = parse(code);
  if (!/\b(?:ba|da|a|k|z)?sh\b/u.test(shebang)) return 'This is not a shell script.';
  if (/^(?:\w+(?: \[.*\])?>|\w+=[#>]) /u.test(code)) return 'This block contains a prompt from another program.';
  if (listCronLines(code).some(({ times }) => isSchedule(times)) && !code.includes('<<'))
    return 'This block contains a crontab entry, which must not be run directly.';
  if (errors.length > 0) return 'This is not valid shell syntax.';
  const bare = code.replace(/(?:^|\s)#.*|"[^"\n]*"|'[^'\n]*'/gu, '');
  if (/[“”‘’„]|\s[–—−]/u.test(bare))
    return 'This command contains typographic quotes or dashes. Replace them with ASCII characters.';
  if (/\\[ \t]+$|\\\n\n/mu.test(bare))
    return 'Whitespace after a backslash would split this command in two. Remove the whitespace.';
  return null;
}

export class Terminal {
  readonly parameters = new Parameters();
  readonly #local = new ShellState(this.parameters, true);
  readonly #inputs: ReadonlySet<string>;
  #login: { host: string; shell: ShellState } | null = null;
  /** Innermost last. */
  #sessions: SessionKind[] = [];
  /** The document has named a place, but no command has moved there. */
  #isElsewhere = false;
  /** The text since the last command has sent the reader to a folder. */
  #isFolderNamed = false;

  constructor(inputs: ReadonlyMap<string, SourceInput>) {
    this.#inputs = new Set(inputs.keys());
    for (const [name, { prompt, value, choices, isSecret }] of inputs) {
      const short = name.replace(/^RD_OPTION_/u, '');
      const given = { choices, ...(value !== undefined && { value }) };
      this.#local.export(name, isSecret ? this.parameters.addSecret(short) : this.parameters.add(short, prompt, given));
    }
  }

  get host(): string {
    return this.#login?.host ?? '';
  }

  get #shell(): ShellState {
    return this.#login?.shell ?? this.#local;
  }

  /** Returns a function that restores the present state. */
  save(): () => void {
    const restoreShells = [this.#local.save(), this.#shell.save()];
    const saved = [this.#login, [...this.#sessions], this.#isElsewhere] satisfies [unknown, unknown, unknown];
    return () => {
      for (const restore of restoreShells) restore();
      [this.#login, this.#sessions, this.#isElsewhere] = saved;
    };
  }

  /** Follows what the text between the commands says about their place. */
  follow(text: string, place: 'laptop' | 'host' | 'folder'): void {
    this.#isFolderNamed ||= place === 'folder';
    if (place === 'folder') return;
    const host = this.#login === null ? null : hostNameOf(this.#login.host);
    const isCurrent = host !== null && (text.includes(host) || /^on the (?:server|host)\b/iu.test(text));
    if (place === 'host') this.#isElsewhere ||= !isCurrent;
    else this.#isElsewhere = host !== null;
  }

  startBlock({ runsIn, cwd }: CodePiece): void {
    if (runsIn === 'terminal') return;
    this.#sessions = [];
    this.#local.restart((name) => runsIn === 'cell' || this.#inputs.has(name));
    if (cwd !== undefined) this.#local.run(`cd ${shellWord(cwd)}`, false);
  }

  /** Returns null for code that only has comments, settings, or a login or logout that later steps take over. */
  type(part: CodePart, block: CodePiece): TypedCommand | null {
    const { code } = part;
    const host = this.host;
    const byHand = (reason: string, lines = [code]): TypedCommand => ({ lines, host, byHand: reason });
    if (block.byHand !== undefined)
      return byHand(block.byHand, block.language === 'sh' || block.language === 'text' ? [code] : []);
    if (code === '') return null;
    const isTyped = block.runsIn === 'terminal' && !code.startsWith('#!');
    if (isTyped && isExit(code)) return this.#leave() ? null : byHand(IN_SESSION);
    // Documents rarely show how a client is left.
    const isShell = isProgramName(code.split(' ')[0] ?? '') || /^(?:\w+=|[a-z./][\w./ -]* --?[a-z])/u.test(code);
    if (isShell && this.#sessions.at(-1) === 'client') this.#sessions.pop();
    const login = isTyped ? readLogin(code) : null;
    if (login !== null && this.#sessions.length === 0 && (host === '' || host === login)) {
      this.#login = { host: login, shell: new ShellState(this.parameters, false) };
      this.#isElsewhere = false;
      return null;
    }
    const session = parse(code)
      .commands.map(({ command }) => findSession(command))
      .find((kind) => kind !== null);
    if (session !== undefined && isTyped) this.#sessions.push(session);
    if (session !== undefined || this.#sessions.length > 0) return byHand(IN_SESSION);
    return this.#run(part, block);
  }

  #run({ code, promptHost }: CodePart, block: CodePiece): TypedCommand | null {
    const host = this.host;
    const byHand = (reason: string, lines = [code]): TypedCommand => ({ lines, host, byHand: reason });
    if (this.#isFolderNamed && !/^cd /u.test(code)) this.#shell.loseFolder();
    this.#isFolderNamed = false;
    const doubt = findDoubt(code);
    if (doubt !== null) {
      if (/(?:^|[;&])\s*(?:cd|pushd) /mu.test(code)) this.#shell.loseFolder();
      this.#isElsewhere ||= /(?:^|[;&])\s*(?:ssh|su|sudo -[is]|export|source)\b/mu.test(code);
      return byHand(doubt);
    }
    // A copy to the host that we are logged in to, or a prompt of another host, shows a move that we have missed.
    const isFromOutside = host !== '' && /^(?:scp|rsync|sftp|ssh) /mu.test(code) && code.includes(hostNameOf(host));
    const shortNameOf = (address: string): string | undefined => hostNameOf(address).split('.')[0];
    this.#isElsewhere ||= isFromOutside || (promptHost !== undefined && shortNameOf(promptHost) !== shortNameOf(host));
    const isScript = block.runsIn === 'script' || code.startsWith('#!');
    const shell = isScript && block.runsIn !== 'script' ? new ShellState(this.parameters, host === '') : this.#shell;
    const lines = this.#complete(shell, code, isScript);
    if (lines.length === 0) return null;
    if (this.#isElsewhere) return byHand(ELSEWHERE, lines);
    const isInBackground = parse(code).commands.at(-1)?.background === true;
    const needsPerson = isInBackground ? '&' : effectsOf(code).needsPerson;
    if (needsPerson !== null) return byHand(`"${needsPerson}" requires a terminal or the original file.`, lines);
    if (!isScript && PRINTS_SECRET.test(code))
      return byHand('This command prints a secret, and output is recorded.', lines);
    return { lines, host, byHand: null };
  }

  /** A command that starts with a shebang or with `set` does not stop at an error by itself. */
  #complete(shell: ShellState, code: string, isScript: boolean): Lines {
    const [shebang = '', flags] = /^#!.*?( -[eux]+)?\n/u.exec(code) ?? [];
    const lines = shell.run(code.slice(shebang.length), isScript);
    if (shebang === '' && /^set [-+]a/u.test(lines[0] ?? '')) lines.unshift('set -eo pipefail');
    if (shebang === '' || lines.length === 0) return lines;
    const start = lines.splice(0, lines.length - 1).map((line) => line.replace(/^cd .*/u, '$& || exit'));
    lines.unshift('#!/bin/bash', ...start, ...(flags === undefined ? [] : [`set${flags}`]));
    return lines;
  }

  /** Returns false if it ends a session that a person has opened. */
  #leave(): boolean {
    if (this.#sessions.pop() !== undefined) return false;
    // After a move that only the text has made, it is unknown which host this returns to.
    if (this.#login === null) this.#isElsewhere = false;
    this.#login = null;
    return true;
  }
}
