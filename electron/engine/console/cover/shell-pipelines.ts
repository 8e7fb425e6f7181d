/** A rough reading of shell text: enough to see what a backup job reads and writes. Nothing is ever run. */
import { expandVariables } from './recognise.ts';

export interface Pipeline {
  commands: string[][];
  /** Where `>` sends its output. */
  output: string | null;
}

const TOKEN = /#[^\n]*|\d?>&[\d-]|[\d&]?>>?|&&|\|\||[;&|\n<()]|(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|[^\s"'\\;&|<>()])+/gsu;
const KEYWORDS: ReadonlySet<string> = new Set(['if', 'then', 'else', 'do', '!', '{', 'export', 'local', 'readonly']);

/** One by one, so that what the caller adds to `variables` counts for the next. The output of `date` becomes `*`. */
export function* readPipelines(script: string, variables: ReadonlyMap<string, string>): Generator<Pipeline> {
  const text = script
    .replaceAll('\\\n', ' ')
    .replace(/<<-?\s*['"]?(\w+)['"]?([^\n]*)\n.*?\n\s*\1$/gmsu, '$2')
    .replace(/\$\((?:[^()]|\([^()]*\))*\)|`[^`]*`/gu, (inner) =>
      /^(?:\$\(|`)\s*(?:[\w/]*\/)?date\b/u.test(inner) ? '*' : '$…',
    );
  let pipeline: Pipeline = { commands: [[]], output: null };
  let redirection: string | null = null;
  for (const [token] of `${text} \n`.matchAll(TOKEN)) {
    const words = pipeline.commands.at(-1) ?? [];
    if (/^(?:#|\d?>&)/u.test(token) || (words.length === 0 && KEYWORDS.has(token))) continue;
    if (/^(?:&&|\|\||[;&\n()])$/u.test(token)) {
      yield pipeline;
      pipeline = { commands: [[]], output: null };
    } else if (token === '|') pipeline.commands.push([]);
    else if (/^(?:[\d&]?>>?|<)$/u.test(token)) redirection = token;
    else if (redirection === null) words.push(unquote(token, variables));
    else {
      if (/^[1&]?>/u.test(redirection)) pipeline.output = unquote(token, variables);
      redirection = null;
    }
  }
}

function unquote(word: string, variables: ReadonlyMap<string, string>): string {
  return word.replace(
    /'([^']*)'|\\(.)|"((?:[^"\\]|\\.)*)"|[^"'\\]+/gsu,
    (bare, single?: string, escaped?: string, double?: string) =>
      single ?? escaped ?? expandVariables(double ?? bare, variables),
  );
}

export interface Arguments {
  operands: string[];
  option(...names: string[]): string | undefined;
}

/** @param valued the options that take a value, with blanks between them */
export function readArguments(args: readonly string[], valued: string): Arguments {
  const takesValue = new Set(valued.split(' '));
  const options = new Map<string, string>();
  const operands: string[] = [];
  const rest = [...args];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, long, value] = /^(--[^=]*)(?:=(.*))?$/su.exec(word) ?? [];
    if (long !== undefined) options.set(long, value ?? (takesValue.has(long) ? (rest.shift() ?? '') : ''));
    else if (!word.startsWith('-')) operands.push(word);
    else {
      const flags = Array.from(word.slice(1), (letter) => `-${letter}`);
      const last = flags.findIndex((flag) => takesValue.has(flag));
      for (const flag of last < 0 ? flags : flags.slice(0, last)) options.set(flag, '');
      if (last >= 0) options.set(flags[last] ?? '', word.slice(last + 2) || (rest.shift() ?? ''));
    }
  }
  return { operands, option: (...names) => names.flatMap((name) => options.get(name) ?? [])[0] };
}
