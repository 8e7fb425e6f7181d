/** Removes secrets from an imported document before further processing, and records their locations. */
import { findSecrets, isSecretName, REMOVED_SECRET } from './find-secrets.ts';
import { lineAt, type Source } from './source.ts';

export const SECRET_NOTE = 'A password or key was removed. It is still in the original, so consider rotating it.';

/** A password such as "postgres" is also a user name, so it must not be replaced everywhere. */
const isDistinctive = (value: string): boolean =>
  value.length >= 6 && !/^(?:[a-z_-]{0,15}|[A-Z_]+|[A-Z][a-z]+)$/u.test(value);

/** Finds secrets in a Markdown table, in the column below a "Password" cell or in the cell next to it. */
function findInTable(text: string): string[] {
  const rows = text
    .split('\n')
    .filter((row) => /^\s*\|.*\w/u.test(row))
    .map((row) => row.split(/(?<!\\)\|/u).map((cell) => cell.replace(/^[\s*`]+|[\s*`:]+$/gu, '')));
  return rows.flatMap((row, index) =>
    row.filter(
      (cell, column) =>
        /^\S{4,}$/u.test(cell) &&
        ((index > 0 && isSecretName(rows[0]?.[column] ?? '')) ||
          (column === 2 && (index > 0 || isDistinctive(cell)) && isSecretName(row[1] ?? ''))),
    ),
  );
}

/** Allows for Markdown backslash escapes before any punctuation. */
function patternOf(value: string): RegExp {
  const signs = value
    .replace(/\\(?=[\W_])/gu, '')
    .replace(/[\W_]/gu, (sign) => `\\\\?\\u{${(sign.codePointAt(0) ?? 0).toString(16)}}`);
  return new RegExp(signs, 'gu');
}

export function removeSecrets(source: Source): Source {
  const values = source.pieces.flatMap(({ text }) => [
    ...findSecrets(text).map(({ start, end }) => text.slice(start, end)),
    ...findInTable(text),
  ]);
  const everywhere = [...new Set(values)]
    .filter(isDistinctive)
    .sort((a, b) => b.length - a.length)
    .map(patternOf);
  const clean = (text: string): string =>
    [...everywhere, ...findInTable(text).map(patternOf)].reduce(
      (rest, pattern) => rest.replace(pattern, REMOVED_SECRET),
      findSecrets(text).reduceRight(
        (rest, { start, end }) => rest.slice(0, start) + REMOVED_SECRET + rest.slice(end),
        text,
      ),
    );
  const notes = source.notes.map((note) => ({ ...note, message: clean(note.message) }));
  const pieces = source.pieces.map((piece) => {
    const cleaned = { ...piece, text: clean(piece.text) };
    if (cleaned.kind === 'commands' && cleaned.title !== undefined) cleaned.title = clean(cleaned.title);
    for (const { index } of cleaned.text.matchAll(new RegExp(REMOVED_SECRET, 'gu')))
      notes.push({ kind: 'secret', line: lineAt(cleaned, index), message: SECRET_NOTE });
    return cleaned;
  });
  const inputs = new Map(
    [...(source.inputs ?? [])].map(([name, input]) => [name, { ...input, prompt: clean(input.prompt) }]),
  );
  return { ...source, title: source.title === null ? null : clean(source.title), pieces, notes, inputs };
}
