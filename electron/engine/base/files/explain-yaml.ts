/** Translates YAML parser errors into user-friendly messages with a corrected line. */
import { type Document, type YAMLError, visit } from 'yaml';
import { splitCommandLine } from './suggest-value.ts';

export interface Explanation {
  rule: string;
  message: string;
  fix: string;
  /** Offset in the text where the error starts. */
  at: number;
}

/** Each explanation scans the text, and a large non-YAML file has an error on every line. */
const MAX_EXPLAINED = 200;

/**
 * Suppresses follow-on errors from the parser. Only the first error on each line is reported, and spurious unclosed
 * brackets are dropped.
 */
export function explainYaml(document: Document, text: string): Explanation[] {
  const errors = [...document.errors, ...document.warnings].slice(0, MAX_EXPLAINED);
  const lineOf = (error: YAMLError): number => text.lastIndexOf('\n', error.pos[0] - 1);
  return errors
    .filter((error, at) => !errors.slice(0, at).some((earlier) => lineOf(earlier) === lineOf(error)))
    .filter((error, at) => at === 0 || !isUnclosed(error))
    .map((error) => ({ at: error.pos[0], ...explain(error, document, text) }));
}

function isUnclosed({ code, message }: YAMLError): boolean {
  return code === 'BAD_INDENT' && message.startsWith('Flow');
}

function explain(error: YAMLError, document: Document, text: string): Omit<Explanation, 'at'> & { at?: number } {
  const place = errorContextAt(text, error.pos[0]);
  const quoteIt = `Quote the entire value: ${quotedField(place)}`;
  switch (error.code) {
    case 'DUPLICATE_KEY':
      return {
        rule: 'duplicate-key',
        message: `Duplicate field: ${wordAt(text, error.pos[0])}.`,
        fix: 'Remove one of the two.',
      };
    case 'MULTIPLE_DOCS':
      return {
        rule: 'yaml-documents',
        message: 'The --- line starts a second YAML document.',
        fix: 'Remove the --- line.',
      };
    case 'TAG_RESOLVE_FAILED':
      return {
        rule: 'yaml-tag',
        message: `${wordAt(text, error.pos[0])} is parsed as a YAML tag.`,
        fix: 'Remove the tag, or quote the value if it is a string.',
      };
    case 'NON_STRING_KEY':
      return place.value.includes('{{')
        ? { rule: 'quote-it', message: 'A {{name}} placeholder must be quoted.', fix: quoteIt }
        : { rule: 'quote-it', message: 'This name must be quoted.', fix: 'Put the name in quotes.' };
    case 'TAB_AS_INDENT':
      return { rule: 'yaml', message: 'This line is indented with a tab.', fix: 'Use spaces for indentation.' };
    case 'BLOCK_AS_IMPLICIT_KEY':
      if (/:\s/u.test(place.value))
        return {
          rule: 'yaml',
          message: 'The value contains ": ", so part of it is parsed as another field.',
          fix: quoteIt,
        };
      return misplaced(text.indexOf('\n', error.pos[0]) + 1);
    case 'BAD_SCALAR_START':
    case 'BAD_ALIAS':
      return cannotBegin(place.value, quoteIt);
    case 'BAD_DQ_ESCAPE':
      return {
        rule: 'yaml',
        message: 'Invalid escape sequence: a backslash is an escape character inside double quotes.',
        fix: `Use single quotes: ${quotedField(place)}`,
      };
    case 'BLOCK_IN_FLOW':
      return {
        rule: 'yaml',
        message: 'The value contains ": ", so part of it is parsed as another field.',
        fix: `${quoteIt}. Separate fields with a comma.`,
      };
    case 'MULTILINE_IMPLICIT_KEY':
      return explainBareLine(text, error.pos[0]);
    default:
      return explainStructure(error, document, text, place);
  }
}

function explainStructure(
  error: YAMLError,
  document: Document,
  text: string,
  place: ErrorContext,
): Omit<Explanation, 'at'> & { at?: number } {
  const { message } = error;
  if (message.startsWith('Missing closing'))
    return {
      rule: 'yaml',
      message: 'A closing quote is missing.',
      fix: 'Add the closing quote. To include a single quote inside single quotes, double it.',
      at: openQuote(document, error.pos[0]) ?? error.pos[0],
    };
  if (isUnclosed(error))
    return {
      rule: 'yaml',
      message: `Invalid YAML: a ${message.startsWith('Flow map') ? '{' : '['} is never closed.`,
      fix: 'Add the closing bracket. If a value inside it contains " #", which starts a comment, quote that value.',
    };
  if (message.startsWith('Implicit map keys')) return explainBareLine(text, error.pos[0]);
  if (/same column|without - indicator/u.test(message) || place.isLineStart) return misplaced();
  if (message.includes('on same line with key'))
    return cannotBegin(place.value, `Quote the entire value: ${quotedField(place)}`);
  if (/^(?:\*|\{\{)/u.test(place.value))
    return cannotBegin(place.value, `Quote the entire value: ${quotedField(place)}`);
  if (/^(?:run|stop)$/u.test(place.name) && place.isItem && /\s/u.test(place.value))
    return {
      rule: 'yaml',
      message: 'Command arguments must be separated by commas.',
      fix: `Use: ${splitCommandLine(withoutQuotes(place.value))
        .map((word) => (/^[\w./=-]+$/u.test(word) ? word : quoted(word)))
        .join(', ')}`,
    };
  if (/^["'“‘]/u.test(place.value))
    return {
      rule: 'yaml',
      message: 'Unexpected text follows the closing quote.',
      fix: `Quote the entire value: ${quotedField(place)}`,
    };
  return {
    rule: 'yaml',
    message: `Invalid YAML: ${message.replace(/\.?$/u, '.')}`,
    fix: 'Check this line and the previous one. Use the same indentation, close every [ and {, and quote any value that contains ": " or " #" or starts with one of {}[]&*!|>%@`.',
  };
}

function cannotBegin(value: string, fix: string): Omit<Explanation, 'at'> {
  const sign = /^(?:\{\{|- |.)/u.exec(`${value} `)?.[0] ?? '';
  return { rule: 'yaml', message: `A value that starts with ${sign.trim()} must be quoted.`, fix };
}

function misplaced(at?: number): Omit<Explanation, 'at'> & { at?: number } {
  return {
    rule: 'yaml',
    message: 'This line is indented differently from the other fields at its level.',
    fix: 'Indent it with the same number of spaces as those fields.',
    ...(at === undefined ? {} : { at }),
  };
}

/** Explains a line that is neither a field nor a continuation of the previous value. */
function explainBareLine(text: string, offset: number): Omit<Explanation, 'at'> {
  const line = lineAt(text, offset)
    .trim()
    .replace(/^(?:- +)+/u, '');
  const next = text.slice(text.indexOf('\n', offset) + 1).split('\n')[0] ?? '';
  const [, glued, rest = ''] = /^([\w-]+):(?!\/\/)(\S.*)$/u.exec(line) ?? [];
  if (glued !== undefined)
    return {
      rule: 'yaml',
      message: `A space is missing after "${glued}:".`,
      fix: `Use: ${glued}: ${rest}`,
    };
  const [, name, value = ''] = /^([\w-]+)\s*=\s*(.*)$/u.exec(line) ?? [];
  if (name !== undefined)
    return {
      rule: 'yaml',
      message: 'A field name must be followed by a colon, not "=".',
      fix: `Use: ${name}: ${value}`,
    };
  const isHeading = /^[\w-]+$/u.test(line) && (/^\s*- /u.test(next) || indentOf(next) > indentOf(lineAt(text, offset)));
  if (isHeading) return { rule: 'yaml', message: `A colon is missing after "${line}".`, fix: `Use: ${line}:` };
  return {
    rule: 'yaml',
    message: 'This line is not a field and is not indented as a continuation of the previous value.',
    fix: 'To continue the previous value, indent the line two spaces more than its field. For a new field, use: name: value',
  };
}

interface ErrorContext {
  /** Name of the field on this line. */
  name: string;
  /** The entire value at this position, or the current item inside a list or braces. */
  value: string;
  isItem: boolean;
  /** True if only spaces and hyphens precede it on the line. */
  isLineStart: boolean;
}

/** Matches item separators. Templates and quoted strings are matched as single tokens, so they can be skipped. */
const SEPARATORS = /\{\{[^{}]*\}\}|"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|[[\]{},]|:\s/gu;

function errorContextAt(text: string, offset: number): ErrorContext {
  const line = lineAt(text, offset);
  const column = offset - (text.lastIndexOf('\n', offset - 1) + 1);
  const [before = '', , name = ''] = /^(\s*(?:- +)*)(?:([\w-]+):\s+)?/u.exec(line) ?? [];
  const isItem = /^[[{](?!\{)/u.test(line.slice(before.length));
  let start = before.length;
  let end = line.length;
  for (const { 0: found, index } of isItem ? line.slice(start).matchAll(SEPARATORS) : []) {
    const from = before.length + index;
    if (found.length > 2 || found === '""' || found === "''") continue;
    if (from + found.length > column) {
      end = from;
      break;
    }
    start = from + found.length;
  }
  const isLineStart = /^[\s-]*$/u.test(line.slice(0, column));
  return { name, value: line.slice(start, end).trim(), isItem, isLineStart };
}

function lineAt(text: string, offset: number): string {
  const end = text.indexOf('\n', offset);
  return text.slice(text.lastIndexOf('\n', offset - 1) + 1, end < 0 ? undefined : end);
}

function indentOf(line: string): number {
  return line.search(/\S|$/u);
}

function wordAt(text: string, offset: number): string {
  return /^[^\s:,]*/u.exec(text.slice(offset))?.[0] ?? '';
}

export function quoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** Returns the field with its value in single quotes, ready to copy. Any existing quotes are replaced. */
function quotedField({ name, value, isItem }: ErrorContext): string {
  return `${isItem || name === '' ? '' : `${name}: `}${quoted(withoutQuotes(value))}`;
}

function withoutQuotes(value: string): string {
  return (
    /^(?:"(.*)"|'(.*)'|“(.*)”|‘(.*)’)$/u
      .exec(value)
      ?.slice(1)
      .find((inner) => inner !== undefined) ?? value
  );
}

/** Returns the start offset of the quoted string that ends at the error. */
function openQuote(document: Document, end: number): number | undefined {
  let start: number | undefined;
  visit(document, {
    Scalar: (_, node) => {
      const range = node.range;
      if (range != null && node.type !== 'PLAIN' && range[0] < end && range[2] >= end - 1) start = range[0];
    },
  });
  return start;
}
