/** Sections of the files in which the AWS tools keep profiles. */

/**
 * Keys in lower case; null without the section. `[profile x]` and `[x]` are the same, as in the tools' two files. What stands indented below
 * `s3 =` gets the key `s3.NAME`.
 */
export function parseIniSection(text: string, name: string): Map<string, string> | null {
  let current: Map<string, string> | null = null;
  let above = '';
  const sections = new Map<string, Map<string, string>>();
  for (const line of text.split(/\r?\n/u)) {
    const section = /^\s*\[\s*(?:profile\s+)?([^\]]+?)\s*\]/u.exec(line)?.[1];
    if (section !== undefined) sections.set(section, (current = new Map<string, string>()));
    const [, indent, name, value] = /^(\s*)([A-Za-z0-9_]+)\s*=\s*(.*?)\s*$/u.exec(line) ?? [];
    if (section !== undefined || indent === '') above = '';
    if (name === undefined || value === undefined) continue;
    current?.set(`${above}${name.toLowerCase()}`, value);
    if (indent === '' && value === '') above = `${name.toLowerCase()}.`;
  }
  return sections.get(name) ?? null;
}
