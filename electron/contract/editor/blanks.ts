/** A blank is a label in angle brackets, which the operator fills in at its step. */

export const BLANK_PATTERN = String.raw`(?<!<)<([A-Za-z](?:[\w .,:'’/()-]{0,100}[\w)])?)>`;

/** With a closing tag in the text, it is markup. */
export const isBlankIn = (text: string, label: string): boolean => !text.includes(`</${label.split(' ')[0]}>`);

export function listBlanks(text: string): string[] {
  const labels = [...text.matchAll(new RegExp(BLANK_PATTERN, 'gu'))].map(([, label = '']) => label);
  return [...new Set(labels)].filter((label) => isBlankIn(text, label));
}
