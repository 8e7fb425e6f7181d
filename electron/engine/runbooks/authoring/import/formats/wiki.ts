/**
 * Converts MediaWiki, DokuWiki and Confluence headings, lists and code blocks to Markdown. Other markup is left as is.
 */
import { formatFence } from '../../runbook-text.ts';
import { type Source, withoutLines } from '../source.ts';
import { readMarkdown } from './markdown.ts';

const CODE =
  /(\{(?:code|noformat)\b[^}]*\}[^]*?\{(?:code|noformat)\}|(?:<(?:pre|syntaxhighlight|source|file)\b[^>]*>|<code \w[^>]*>|<code>(?=\n))[^]*?<\/(?:pre|syntaxhighlight|source|file|code)>)/u;

export function isWikiMarkup(text: string): boolean {
  return /^(?:h[1-6]\. \S|={2,6} *[^=\s].*={2,6} *$|\{(?:code|noformat)\b)/mu.test(text) && !/^ *```/mu.test(text);
}

function convertCode(block: string): string {
  const [, opening = '', body = ''] = /^(.*?[>}])\n?([^]*?)\n?(?:<\/\w+>|\{\w+\})$/u.exec(block) ?? [];
  const language = /(?:lang(?:uage)?=["']?|code[: ](?!\w+=))(\w+)/u.exec(opening)?.[1] ?? '';
  return `\n${formatFence(language, body)}\n`;
}

function convertText(text: string): string {
  return text
    .replace(/^(?:#+| {2,}- ) */gmu, '1. ')
    .replace(/^ *\*+ /gmu, '- ')
    .replace(/(?:^ +\S.*\n)+/gmu, (lines) => `${formatFence('', lines.replace(/^ /gmu, '').trimEnd())}\n`)
    .replace(/^h([1-6])\. /gmu, (_all, depth: string) => `${'#'.repeat(Number(depth))} `)
    .replace(/^=+ *(.+?) *=+ *$/gmu, '## $1')
    .replace(/<(?:code|tt)>(.*?)<\/(?:code|tt)>|\{\{(.+?)\}\}/gu, '`$1$2`')
    .replaceAll("'''", '**');
}

export function readWiki(text: string): Source {
  const markdown = `${text}\n`
    .split(CODE)
    .map((part, index) => (index % 2 === 1 ? convertCode(part) : convertText(part)));
  return withoutLines(readMarkdown(markdown.join(''), 'wiki page'));
}
