/**
 * Settings as files for shells and programs hold them: `NAME=value` (.env), `export NAME="value"`, `$env:NAME = 'value'` (PowerShell),
 * `set NAME=value` (Windows), `name: value`. A line that begins with # or ; is a comment, also one that once was a setting.
 */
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
