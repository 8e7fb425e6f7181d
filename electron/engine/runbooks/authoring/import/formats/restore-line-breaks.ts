/** Puts the line breaks back into Markdown that has lost them, as it does when it is copied from a rendered page. */
import { isProgramName } from './recognise-code.ts';

const BLOCK_START = / (?=#{1,6} |- |\d{1,2}\. |\*\*[^*]{1,60}\*\*:)/gu;
/** After one of these words, the name of a program continues the command. */
const CONTINUES = /^(?:\||&&|\|\||--|\\|sudo|xargs|exec|=)$/u;

export const lacksLineBreaks = (text: string): boolean =>
  !text.trim().includes('\n') && (text.match(/(?:^| )#{2,3} \S/gu)?.length ?? 0) >= 3;

/** A heading is in title case, so it ends before an article, or before the capitalised word that a lower-case one follows. */
const HEADING =
  /^#+ (?:(?:[\p{Lu}\d(&]\S*|for|of|and|or|from|to|in) )+?(?=(?:The|This|An?) |\p{Lu}\S* (?!(?:for|of|and|or|from|to|in) )\p{Ll}|\|)/u;

const endHeading = (line: string): string => line.replace(HEADING, '$&\n\n');

function breakText(text: string): string {
  return text
    .replace(/(?<!^|\*\*:|- |#+ \w+) (?=\*\*[^*]{1,60}\*\*:)|(?<=\|) (?=[|#])/gu, '\n')
    .split('\n')
    .flatMap((line) => (line.startsWith('|') ? line : breakLine(line)))
    .map((line) => (line.startsWith('|') ? `${line}\n` : `\n${endHeading(line)}\n`))
    .join('');
}

/** A dash after a label's value is no item of a list. */
function breakLine(line: string): string[] {
  const parts = line.split(BLOCK_START);
  return parts.flatMap((part, index) => {
    const isGlued = /^-$/u.test(parts[index - 1] ?? '');
    return part === '-' ? [] : `${isGlued ? '- ' : ''}${part}`;
  });
}

function breakCode(code: string): string {
  let text = '';
  let quote = '';
  let previous = '';
  for (const word of code.trim().split(' ')) {
    const startsLine = word === '#' || previous === '\\' || (isProgramName(word) && !CONTINUES.test(previous));
    if (quote === '' && startsLine && text !== '') text += '\n';
    else if (text !== '') text += ' ';
    text += word;
    previous = word;
    if (text.slice(text.lastIndexOf('\n') + 1).startsWith('#')) continue;
    for (const sign of word.match(/["']/gu) ?? []) quote = quote === '' ? sign : quote.replace(sign, '');
  }
  return text;
}

export function restoreLineBreaks(text: string): string {
  const parts = text.split('```').map((part, index) => {
    if (index % 2 === 0) return breakText(part.trim());
    const [, language = '', code = ''] = /^(\w*)([^]*)$/u.exec(part) ?? [];
    return `\n\`\`\`${language}\n${language === '' ? code.trim() : breakCode(code)}\n\`\`\`\n`;
  });
  return parts.join('');
}
