/**
 * Parses settings in common shell and config syntaxes: `NAME=value` (.env), `export NAME="value"`, `$env:NAME =
 * 'value'` (PowerShell), `set NAME=value` (Windows) and `name: value`. Lines that start with # or ; are ignored,
 * including commented-out settings.
 */
import { toPlainUtf8 } from './typed-secret.ts';

const SETTING = /^\s*(?:export\s+|set\s+|\$env:)?["']?([\p{L}\d_. -]+?)["']?\s*[=:]\s*(.*?)\s*[;,]?\s*$/iu;

/** Returns the settings by name, as written. If a name is repeated, the last value wins, as in a shell. */
export function parseSettings(text: string): Map<string, string> {
  const found = new Map<string, string>();
  for (const line of text.split('\n')) {
    if (/^\s*(?:[#;]|\/\/|rem\s)/iu.test(line)) continue;
    const [, name, value = ''] = SETTING.exec(line) ?? [];
    if (name !== undefined) found.set(name, unquoted(value));
  }
  return found;
}

/** Returns the content of a quoted value, or an unquoted value without its trailing comment. */
function unquoted(value: string): string {
  const quoted = /^(["'])(.*?)\1(?:\s+#.*)?$/u.exec(value);
  return quoted?.[2] ?? value.replace(/\s+#.*$/u, '').trim();
}

const VARIABLE = /^[ \t]*(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\.)*)"|(.*))/gmu;

/**
 * Parses a `.env` file as Compose does and keeps the exact values. A secret may end in any character, and a quoted one
 * may span several lines. Variables are not expanded.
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
