/** The statement of a manual step can end with a list: each item is on its own line, after a dash. */

export const asListItems = (items: readonly string[]): string =>
  items.map((item) => `\n- ${item.replace(/\s+/gu, ' ')}`).join('');

export function splitStatement(text: string): { statement: string; items: string[] } {
  const [statement = '', ...items] = text.split('\n- ').map((part) => part.trim());
  return { statement, items };
}
