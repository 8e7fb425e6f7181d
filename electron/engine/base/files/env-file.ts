/** Parses `.env` files. A secret may end in any character, and a quoted one may span several lines. */
import { toPlainUtf8 } from './typed-secret.ts';

interface Assignment {
  name: string;
  /** Without expansion. Undefined for a line with only a name. */
  value: string | undefined;
  /** The value in Compose's variable syntax, where `$$` is a dollar sign. */
  template: string;
}

/** Only a line feed ends a line. A carriage return counts as a space. */
const SPACE = String.raw`[ \t\v\f\r\u0085\u00a0]`;
const IGNORED = /[\s\u0085]+|#[^\n]*/uy;
const NAME = new RegExp(String.raw`(?:export\s+)?([\p{L}\p{N}_.[\]-]+)${SPACE}*(?:([=:])${SPACE}*|\n|$)`, 'uy');
const VALUE = /'((?:[^'\\]|\\.)*)'|"((?:[^"\\]|\\.)*)"|(?!['"])([^\n]*)/suy;
const CONTROLS: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

const literal = (name: string, value: string): Assignment => ({
  name,
  value,
  template: value.replaceAll('$', () => '$$'),
});

function doubleQuoted(name: string, text: string, escapes: RegExp): Assignment {
  const decode = (dollar: string): string =>
    text.replace(escapes, (_, code: string) => {
      if (code === '$') return dollar;
      if (!code.startsWith('0')) return CONTROLS[code] ?? code;
      // Compose drops the zero of an invalid octal escape.
      return /^0[0-3][0-7]{2}$/u.test(code) ? String.fromCodePoint(Number.parseInt(code, 8)) : `\\${code.slice(1)}`;
    });
  return { name, value: decode('$'), template: decode('$$') };
}

function unquoted(name: string, line: string, comment: RegExp): Assignment {
  const value = (line.split(comment, 1)[0] ?? '').trimEnd();
  return { name, value, template: value };
}

/** Returns null if Compose would reject the file. */
function readAsCompose(text: string): Assignment[] | null {
  let position = 0;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = position;
    const match = pattern.exec(text);
    position += match?.[0].length ?? 0;
    return match;
  };
  const assignments: Assignment[] = [];
  while (position < text.length) {
    if (take(IGNORED) !== null) continue;
    const [, name, separator] = take(NAME) ?? [];
    if (name === undefined) return null;
    if (separator === undefined) {
      assignments.push({ name, value: undefined, template: '' });
      continue;
    }
    const [, single, double, bare] = take(VALUE) ?? [];
    if (single !== undefined) assignments.push(literal(name, single.replaceAll("\\'", "'")));
    else if (double !== undefined) assignments.push(doubleQuoted(name, double, /\\([abfnrtv$"\\]|0\d{0,3})/gu));
    else if (bare !== undefined) assignments.push(unquoted(name, bare, / #/u));
    else return null;
  }
  return assignments;
}

const DOTENV_LINE = /^[ \t]*(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\.)*)"|(.*))/gmu;

function readAsDotenv(text: string): Assignment[] {
  return [...text.replaceAll('\r\n', '\n').matchAll(DOTENV_LINE)].map(([, name = '', single, double, bare = '']) => {
    if (single !== undefined) return literal(name, single);
    return double === undefined ? unquoted(name, bare, /[ \t]#/u) : doubleQuoted(name, double, /\\([n"\\$])/gu);
  });
}

const valuesOf = (assignments: readonly Assignment[]): Map<string, string> =>
  new Map(assignments.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value] as const])));

/** A file that Compose would reject belongs to another program, such as a shell, and is read as by `parseDotenv`. */
export function listAssignments(bytes: Uint8Array): Assignment[] {
  const text = toPlainUtf8(bytes).toString('utf8');
  return readAsCompose(text) ?? readAsDotenv(text);
}

/** For a file that holds a secret: a shell's if it has `export` lines, otherwise Compose's. Expands no variables. */
export function parseSecretsFile(bytes: Uint8Array): Map<string, string> {
  const text = toPlainUtf8(bytes).toString('utf8');
  return /^[ \t]*export[ \t]/mu.test(text) ? parseDotenv(text) : parseEnvFile(bytes);
}

/** Follows Compose's syntax, but expands no variables. */
export const parseEnvFile = (bytes: Uint8Array): Map<string, string> => valuesOf(listAssignments(bytes));

/** For a file that an application or its start script reads. Single quotes have no escapes, and other lines are skipped. */
export const parseDotenv = (text: string): Map<string, string> => valuesOf(readAsDotenv(text.replace(/^\uFEFF/u, '')));
