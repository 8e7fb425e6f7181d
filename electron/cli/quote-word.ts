/** A word of a command that people type: for cmd.exe on Windows, else for a POSIX shell. */

export function quoteWord(text: string, platform: NodeJS.Platform): string {
  if (platform !== 'win32') return /^[\w@%+=:,./-]+$/u.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  if (/^[\w+=:./\\-]+$/u.test(text)) return text;
  // cmd.exe replaces %NAME% also between quotes, so a percent sign stands outside them.
  return text === '' ? '""' : text.replace(/%|[^%]+/gu, (part) => (part === '%' ? '^%' : inDoubleQuotes(part)));
}

/** A Windows program reads backslashes as escapes only before a quote. A doubled quote keeps cmd.exe inside the quotes. */
function inDoubleQuotes(text: string): string {
  return `"${text.replace(/\\+(?="|$)/gu, '$&$&').replaceAll('"', '""')}"`;
}
