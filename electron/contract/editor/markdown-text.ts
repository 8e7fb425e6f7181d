/** Writes any text as Markdown. */
export function formatFence(info: string, text: string): string {
  const marks = '`'.repeat((text.match(/`+/gu) ?? []).reduce((most, run) => Math.max(most, run.length + 1), 3));
  return `${marks}${info}\n${text}\n${marks}`;
}

export function escapeMarkdown(text: string): string {
  return text.replace(/[\\`*[\]<~#]|&(?=\w+;)|(?<![A-Za-z\d])_|_(?![A-Za-z\d])/gu, '\\$&');
}
