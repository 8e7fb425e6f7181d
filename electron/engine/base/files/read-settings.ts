/**
 * Parses settings in common shell and config syntaxes: `NAME=value` (.env), `export NAME="value"`, `$env:NAME =
 * 'value'` (PowerShell), `set NAME=value` (Windows) and `name: value`. Lines that start with # or ; are ignored,
 * including commented-out settings.
 */

const SETTING = /^(?:export\s+|set\s+|\$env:)?["']?([\p{L}\d_.-]+(?: +[\p{L}\d_.-]+)*)["']?\s*[=:](.*)$/iu;

/** Returns the settings by name, as written. If a name is repeated, the last value wins, as in a shell. */
export function parseSettings(text: string): Map<string, string> {
  const found = new Map<string, string>();
  for (const line of text.split('\n')) {
    if (/^\s*(?:[#;]|\/\/|rem\s)/iu.test(line)) continue;
    const [, name, value = ''] = SETTING.exec(line.trim()) ?? [];
    if (name !== undefined) found.set(name, unquoted(value.replace(/[;,]$/u, '').trim()));
  }
  return found;
}

/** Returns the content of a quoted value, or an unquoted value without its trailing comment. */
function unquoted(value: string): string {
  const quoted = /^(["'])(.*?)\1(?:\s+#.*)?$/u.exec(value);
  return quoted?.[2] ?? value.replace(/\s#.*$/u, '').trim();
}
