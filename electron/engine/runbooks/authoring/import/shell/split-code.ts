/** Splits a block of code where it plainly has independent commands, and separates them from prompts and output. */
import { parse } from 'unbash';
import { isExampleValue } from '../../../format/drafts/example-values.ts';
import { PROMPT, readsAsCommand, startsWithProgram } from '../formats/recognise-code.ts';
import type { CodePiece } from '../source.ts';
import { effectsOf, findSession } from './effects.ts';
import { markPlaceholders } from './placeholders.ts';

export interface CodePart {
  /** As the document has it, with comments, prompts and output. */
  text: string;
  /** Only its commands, with their placeholders marked. */
  code: string;
  line: number | null;
  /** The comment that introduces it. */
  title?: string | undefined;
  /** The host in its prompt. */
  promptHost?: string | undefined;
}

const LONGEST_COMMAND_LINES = 200;
const NUMBERED_COMMENT = /^\s*# *(?:step )?\d+[.):]/iu;
/** A table, a status line, JSON or a sentence. The name of a program or variable starts none of them. */
const OUTPUT =
  /^\s*(?:[\d{}[\]|+=*>."'…✓✔-](?![/.\w-]*\/)|\p{Lu}\w*(?:[ :,.!]|$)|\S+:(?: |$))|^\s*\S+(?: {2,}|\t+)[^\s#\\|-]/u;

const isComment = (line: string): boolean => /^\s*#/u.test(line);
const programOf = (line: string): string => line.trim().split(' ')[0] ?? '';
const withoutPrompts = (lines: readonly string[]): string =>
  lines.map((line, index) => line.replace(index === 0 ? PROMPT : /^> /u, '')).join('\n');
export const isExit = (code: string): boolean => /^(?:exit|logout|\.?quit|\\q);?(?:\s+#.*)?$/u.test(code);

function isComplete(lines: readonly string[]): boolean {
  const text = withoutPrompts(lines);
  const end = /<<-? *["']?(\w+)/u.exec(text)?.[1];
  if (end !== undefined && !lines.some((line) => line.trim() === end)) return false;
  return !/(?:\\|\||&&)\s*$/u.test(text) && (parse(markPlaceholders(text)).errors ?? []).length === 0;
}

/** Returns the number of lines of the command that starts the list. One that never ends is a line of its own. */
function lengthOfCommand(lines: readonly string[]): number {
  for (let count = 1; count <= Math.min(lines.length, LONGEST_COMMAND_LINES); count += 1)
    if (isComplete(lines.slice(0, count))) return count;
  const last = lines.findIndex((line) => !/\\\s*$/u.test(line));
  return last < 0 ? lines.length : last + 1;
}

const changesSession = (code: string): boolean =>
  isExit(code) || parse(code).commands.some(({ command }) => findSession(command) !== null);

/** A value is asked for before its step runs, and the commands before it often show the choices. */
function asksForValue(code: string): boolean {
  const [, name, value = ''] = /^(?:export +)?(\w+)=["']?([^"'\s]*)/u.exec(code) ?? [];
  return code.includes('‹') || (name !== undefined && isExampleValue(name, value));
}

/** Returns each command with the comments before it and the output after it. */
function listCommands({ text, line }: CodePiece): (CodePart & { isApart: boolean })[] {
  const lines = text.split('\n');
  const hasPrompts = lines.some((one) => PROMPT.test(one));
  const commands: (CodePart & { isApart: boolean })[] = [];
  const programs = new Set<string>();
  let start = 0;
  let isInOutput = false;
  const isOutput = (one: string): boolean => {
    if (hasPrompts) return !PROMPT.test(one) && !(commands.length === 0 && startsWithProgram(one));
    if (startsWithProgram(one) || programs.has(programOf(one)) || /^\s*(?:\w+=|\[\[? |\. \S|\w+ ?\(\))/u.test(one))
      return false;
    return (isInOutput && !/ --?[a-z]/u.test(one)) || (programs.size > 0 && OUTPUT.test(one));
  };
  const add = (first: number, end: number, code: string): void => {
    const before = lines.slice(start, first);
    const blanks = Math.max(
      0,
      [...before, code].findIndex((one) => one.trim() !== ''),
    );
    const comment = before.find((one) => isComment(one) && /\p{L}/u.test(one));
    const isIntroduced = comment !== undefined && (NUMBERED_COMMENT.test(comment) || before.some((one) => one === ''));
    commands.push({
      text: lines.slice(start, end).join('\n'),
      code,
      line: line === null ? null : line + start + blanks,
      title: comment?.replace(/^[\s#=*─-]+|[\s#=*─-]+$/gu, ''),
      promptHost: PROMPT.exec(lines[first] ?? '')?.groups?.['host']?.trim(),
      isApart: hasPrompts || isInOutput || isIntroduced,
    });
    start = end;
  };
  for (let index = 0; index < lines.length;) {
    const one = lines[index] ?? '';
    const last = commands.at(-1);
    let end = index + 1;
    if (isComment(one) || one.trim() === '') {
      // A numbered comment without a command is a step that the author left to a person.
      const isNumbered = (other: string): boolean => NUMBERED_COMMENT.test(other);
      if (isNumbered(one) && lines.slice(start, index).some(isNumbered)) add(index, index, '');
    } else if (!isOutput(one)) {
      end = index + lengthOfCommand(lines.slice(index));
      add(index, end, markPlaceholders(withoutPrompts(lines.slice(index, end))).trim());
      programs.add(programOf(one));
      isInOutput = false;
    } else if (last !== undefined) {
      last.text += `\n${lines.slice(start, end).join('\n')}`;
      start = end;
      isInOutput = true;
    }
    index = end;
  }
  if (lines.slice(start).some((one) => one.trim() !== '')) add(lines.length, lines.length, '');
  return commands;
}

export function mayHaveRootPrompt(text: string): boolean {
  const lines = text.split('\n');
  const hasOtherCommands = lines.some((line) => !isComment(line) && readsAsCommand(line));
  return !hasOtherCommands && lines.some((line) => line.startsWith('# ') && startsWithProgram(line.slice(2)));
}

export const isNumberedComment = ({ text }: CodePart): boolean => NUMBERED_COMMENT.test(text);

/** Returns the variables whose values only exist in the shell that runs the code. */
const computedBy = (code: string): string[] =>
  /\$\(|`|^(?:if|case|read) /mu.test(code) ? [...effectsOf(code).writes] : [];

function join(part: CodePart, next: CodePart): void {
  part.text += `\n${next.text}`;
  part.code = `${part.code}\n${next.code}`.trim();
}

/** A script, a cell of a notebook and a block that is not plainly shell are not split. */
export function splitCode(block: CodePiece): CodePart[] {
  const { text, line, title, runsIn, byHand } = block;
  if (runsIn === 'script' || byHand !== undefined || text.startsWith('#!')) return [{ text, code: text, line, title }];
  if (runsIn === 'cell') return [{ text, code: markPlaceholders(text.replace(/^\$ /gmu, '')), line, title }];
  if (mayHaveRootPrompt(text)) return [{ text, code: '', line }];
  const parts: CodePart[] = [];
  /** The index of the part that computes each variable, since the last change of session. */
  const computed = new Map<string, number>();
  let isAfterSession = false;
  for (const command of listCommands(block)) {
    const { code } = command;
    const isSession = changesSession(code);
    const last = parts.at(-1);
    const isAsking = asksForValue(code) && last?.code.includes('‹') === false;
    const isRemark = code === '' && !isNumberedComment(command);
    const startsPart = isSession || isAfterSession || command.isApart || isAsking;
    if (last === undefined || (startsPart && !isRemark)) parts.push(command);
    else join(last, command);
    if (isSession) computed.clear();
    const needed = [...effectsOf(code).inputs.keys()].flatMap((name) => computed.get(name) ?? []);
    const first = Math.min(
      parts.length - 1,
      ...needed,
      /\$\?/u.test(code) && !isAfterSession ? parts.length - 2 : Infinity,
    );
    const whole = parts[first];
    if (whole !== undefined) for (const part of parts.splice(first + 1)) join(whole, part);
    for (const [name, index] of computed) computed.set(name, Math.min(index, parts.length - 1));
    for (const name of computedBy(code)) computed.set(name, parts.length - 1);
    isAfterSession = isSession;
  }
  return parts.map((part) => ({ ...part, text: part.text.replace(/^\s*\n/u, '').trimEnd() }));
}
