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
 * may span several lines.
 * @param expand Expands variables in the values that are not single-quoted. It gets the earlier variables, and an
 * escaped dollar sign as `$$`.
 */
export function parseEnvFile(
  bytes: Uint8Array,
  expand?: (value: string, earlier: ReadonlyMap<string, string>) => string,
): Map<string, string> {
  const text = toPlainUtf8(bytes).toString('utf8').replaceAll('\r\n', '\n');
  const escapes: Record<string, string> = { n: '\n', $: expand === undefined ? '$' : '$$' };
  const variables = new Map<string, string>();
  for (const [, name = '', single, double, bare = ''] of text.matchAll(VARIABLE)) {
    const value =
      double?.replace(/\\([n"\\$])/gu, (_, sign: string) => escapes[sign] ?? sign) ??
      bare.replace(/[ \t]+#.*$/u, '').trim();
    variables.set(name, single ?? expand?.(value, variables) ?? value);
  }
  return variables;
}
