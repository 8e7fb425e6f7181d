/**
 * Settings as files for shells and programs hold them: `NAME=value` (.env), `export NAME="value"`, `$env:NAME = 'value'` (PowerShell),
 * `set NAME=value` (Windows), `name: value`. A line that begins with # or ; is a comment, also one that once was a setting.
 */
import { toPlainUtf8 } from './typed-secret.ts';

const SETTING = /^\s*(?:export\s+|set\s+|\$env:)?["']?([\p{L}\d_. -]+?)["']?\s*[=:]\s*(.*?)\s*[;,]?\s*$/iu;

/** By name as it is written; of several with one name the last counts, as in a shell. */
export function parseSettings(text: string): Map<string, string> {
  const found = new Map<string, string>();
  for (const line of text.split('\n')) {
    if (/^\s*(?:[#;]|\/\/|rem\s)/iu.test(line)) continue;
    const [, name, value = ''] = SETTING.exec(line) ?? [];
    if (name !== undefined) found.set(name, unquoted(value));
  }
  return found;
}

/** What stands in quotes, whole; without quotes, what stands before a comment. */
function unquoted(value: string): string {
  const quoted = /^(["'])(.*?)\1(?:\s+#.*)?$/u.exec(value);
  return quoted?.[2] ?? value.replace(/\s+#.*$/u, '').trim();
}

const VARIABLE = /^[ \t]*(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\.)*)"|(.*))/gmu;

/**
 * The variables of a `.env` with their exact values, as Compose reads them: a key may end in any sign, and between quotes it may have
 * several lines. Nothing is expanded.
 */
export function parseEnvFile(bytes: Uint8Array): Map<string, string> {
  const text = toPlainUtf8(bytes).toString('utf8').replaceAll('\r\n', '\n');
  const unescape = (quoted: string): string =>
    quoted.replace(/\\([n"\\$])/gu, (_, sign: string) => (sign === 'n' ? '\n' : sign));
  return new Map(
    [...text.matchAll(VARIABLE)].map(([, name = '', single, double, bare = '']) => [
      name,
      single ?? (double === undefined ? bare.replace(/[ \t]+#.*$/u, '').trim() : unescape(double)),
    ]),
  );
}
