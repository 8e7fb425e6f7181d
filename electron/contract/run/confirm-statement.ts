/** The statement of a manual step and the reason of a failure can end with a list: one item a line, after a dash. */

export const asListItems = (items: readonly string[]): string =>
  items.map((item) => `\n- ${item.replace(/\s+/gu, ' ')}`).join('');

export function splitStatement(text: string): { statement: string; items: string[] } {
  const [statement = '', ...items] = text.split('\n- ').map((part) => part.trim());
  return { statement, items };
}

export const statementLines = (text: string): string[] => text.split(/\n(?=- )/u);

/** The statements of the editor's manual steps. They add nothing to a step's text. */
export const PLAIN_STATEMENTS = { step: 'This step is done.', check: 'The check has passed.' } as const;
