/** Validates the placeholders in a scenario. */
import { FactName } from '../../../../contract/scenario/facts.ts';
import { listPlaceholders, PLACEHOLDER } from '../../../../contract/scenario/fill-text.ts';
import { closestWord } from '../../../base/files/lint-finding.ts';
import { type Line, refuseLine, type Section } from './markdown-sections.ts';

/** A placeholder may span two lines. */
function checkLines(lines: readonly Line[]): void {
  const text = lines.map((line) => line.text).join('\n');
  const lineAt = (offset: number): Line => ({
    number: (lines[0]?.number ?? 1) + text.slice(0, offset).split('\n').length - 1,
    text,
  });
  for (const { name, written } of listPlaceholders(text)) {
    if (FactName.safeParse(name).success) continue;
    const meant = closestWord(name.toLowerCase(), FactName.options);
    throw refuseLine(
      lineAt(text.indexOf(written)),
      `Unknown placeholder "${name}".`,
      meant === null
        ? `Use literal text, or one of these placeholders: ${FactName.options.join(', ')}.`
        : `Did you mean "${meant}"?`,
    );
  }
  const stray = text.replace(PLACEHOLDER, (written) => ' '.repeat(written.length)).search(/\{\{|\}\}/u);
  if (stray !== -1)
    throw refuseLine(lineAt(stray), 'A placeholder has unmatched braces.', 'Write placeholders as "{{system}}".');
}

/** @throws EngineError `refused`, with the line number. */
export function checkPlaceholders({ heading, lines }: Section): void {
  checkLines([heading, ...lines]);
  const bare = listPlaceholders(heading.text).find(({ otherwise }) => otherwise === undefined);
  if (bare !== undefined)
    throw refuseLine(
      heading,
      'A placeholder in a title requires a fallback in case its value is unknown.',
      `Add fallback text, as in "{{${bare.name}|fallback text}}".`,
    );
}
