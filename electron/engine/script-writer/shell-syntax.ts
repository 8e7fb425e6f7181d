/** Words of a command that refer to shell variables. Everything else in a word is quoted. */
import { shellWord } from '../../contract/quoting.ts';

/** It is random, so that no name from a snapshot or a backup can pose as a variable. */
const MARK = `\uFDD0${crypto.randomUUID()}`;

/** @param name What follows the dollar sign, such as a variable name or `@`. */
export const variable = (name: string): string => `${MARK}${name}${MARK}`;

export const hasVariable = (text: string): boolean => text.includes(MARK);

export const KIT = variable('KIT');
export const KEY = variable('KEY');
export const RAM = variable('RAM');
export const PWD = variable('PWD');
export const ARGUMENTS = variable('@');

/** The kit's folder for the current runbook. */
export const FILES = variable('R');

export function mapParts(word: string, literal: (text: string) => string, named: (name: string) => string): string {
  return word
    .split(MARK)
    .map((part, index) => (index % 2 === 1 ? named(part) : part === '' ? '' : literal(part)))
    .join('');
}

export const quote = (word: string): string => mapParts(word, shellWord, (name) => `"$${name}"`) || "''";

export const quoteAll = (argv: readonly string[]): string => argv.map(quote).join(' ');

/** Leaves `*` and `?` for the shell to expand. */
export const quotePattern = (pattern: string): string =>
  pattern
    .split(/([*?]+|\[[\w-]+\])/u)
    .map((part, index) => (index % 2 === 1 || part === '' ? part : quote(part)))
    .join('');

export const isPattern = (text: string): boolean => /[*?[]/u.test(text);

/** For a sentence. */
export const showWord = (word: string): string =>
  mapParts(
    word,
    (text) => text,
    (name) => `$${name}`,
  );

export const toIdentifier = (name: string): string => name.replace(/\W/gu, '_');

/** Returns a line that prints the message and ends a script. */
export const failWith = (message: string): string => `{ printf '%s\\n' ${quote(message)} >&2; exit 1; }`;

/** Commands for another shell or for awk are in single quotes on purpose. */
export const scriptHeader = (shell: 'sh' | 'bash'): string => `#!/bin/${shell}\n# shellcheck disable=SC2016`;

/** The braces make the shell read the whole script before any command can consume its input. */
export const shellScript = (lines: readonly string[]): string =>
  [scriptHeader('sh'), '{', 'set -e', ...lines, '} </dev/null\n'].join('\n');

/** Control characters from a snapshot must not reach the terminal, or end a comment. */
export const toOneLine = (text: string): string => text.replace(/\p{C}+/gu, ' ');
