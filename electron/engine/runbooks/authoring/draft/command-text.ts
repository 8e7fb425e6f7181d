/** Converts between the shell text that the editor shows and the arguments of a step. A value always stays one word. */
import { forEachChild, parse, type SyntaxNode, type Word, type WordPart } from 'unbash';
import { shellCommand, shellWord } from '../../../../contract/quoting.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { parseTemplate, escapeTemplate } from '../../../base/shell/template.ts';
import { BLANK_PATTERN, isBlankIn } from '../../../../contract/editor/blanks.ts';

const STOP_AT_ERRORS = 'set -eo pipefail\n';
const REFERENCE = new RegExp(String.raw`${BLANK_PATTERN}|\{\{([a-z][\w.:-]*)((?:\|[a-z]+)*)\}\}`, 'gu');
/** Stands for a reference while the text is parsed or quoted. It is a plain word for a shell. */
const MARK = /@@ref(\d+)@@/gu;
const SHELL_ONLY =
  /^(?:[.:]|alias|builtin|cd|command|declare|eval|exec|exit|export|hash|history|local|read|readonly|return|set|source|type|ulimit|umask|unset)$/u;

export interface CommandNames {
  isKnown(name: string): boolean;
  /**
   * Returns the parameter of a blank.
   * @param isUnquoted Its value cannot be quoted, so it must not have a character that a shell interprets.
   */
  addBlank(label: string, isUnquoted: boolean): string;
}

type Quotes = 'none' | 'single' | 'double' | 'here-document';

function quotesAt(node: SyntaxNode, offset: number, outer: Quotes = 'none'): Quotes {
  if (node.type === 'HereDocBody' && offset >= node.pos && offset < node.end) return 'here-document';
  const isInside = offset >= node.pos && offset < node.end;
  let own = outer;
  if (isInside && node.type === 'SingleQuoted') own = 'single';
  if (isInside && node.type === 'DoubleQuoted') own = 'double';
  if (isInside && node.type === 'CommandExpansion') own = 'none';
  // A here-document is outside the range of its command, so all children are searched.
  let found = own;
  forEachChild(node, (child) => {
    const inner = quotesAt(child, offset, own);
    if (inner !== own) found = inner;
  });
  return found;
}

function isLiteral(part: Word | WordPart): boolean {
  if (part.type === 'Word') return !/(?:^|[=:])~/u.test(part.text) && (part.parts ?? []).every(isLiteral);
  if (part.type === 'DoubleQuoted') return part.parts.every(isLiteral);
  return part.type === 'Literal' || part.type === 'SingleQuoted';
}

/** Returns null unless the program gets the same arguments without a shell. */
function readPlainCommand(script: ReturnType<typeof parse>, length: number): string[] | null {
  const [statement, ...others] = script.commands;
  const command = statement?.command;
  if (command?.type !== 'Command' || others.length > 0 || (script.errors ?? []).length > 0) return null;
  const isAll = command.pos === 0 && command.end === length;
  if (!isAll || command.name === undefined || command.prefix.length + command.redirects.length > 0) return null;
  const words = [command.name, ...command.args].flatMap((word) =>
    word.type === 'Word' && isLiteral(word) ? word : [],
  );
  if (words.length <= command.args.length || SHELL_ONLY.test(command.name.value)) return null;
  return words.map(({ value }) => value);
}

interface Reference {
  /** Set for a blank. */
  label: string | undefined;
  name: string;
  marks: string;
}

function markReferences(text: string, names: CommandNames): { marked: string; references: Reference[] } {
  const references: Reference[] = [];
  // Beside another template language, such as Go's, {{end}} is no placeholder.
  const hasOtherTemplates = text.replace(REFERENCE, '').includes('{{');
  const marked = text.replace(REFERENCE, (whole, label: string | undefined, name: string = '', marks: string = '') => {
    const isKnown = label === undefined && names.isKnown(name);
    if (label === undefined ? !isKnown && hasOtherTemplates : !isBlankIn(text, label)) return whole;
    references.push({ label: isKnown ? undefined : (label ?? name), name, marks });
    return `@@ref${references.length - 1}@@`;
  });
  return { marked, references };
}

function quoteReference(name: string, marks: string, quotes: Quotes): string {
  if (marks !== '' || quotes === 'here-document' || name.startsWith('secret_file:')) return `{{${name}${marks}}}`;
  if (quotes === 'single') return `{{${name}|sh}}`;
  return quotes === 'double' ? `"'{{${name}|sh}}'"` : `'{{${name}|sh}}'`;
}

/** A plain command needs no shell, and the linter can then check its arguments. */
export function compileCommand(given: string, names: CommandNames): string[] {
  const { marked, references } = markReferences(given.trim(), names);
  const script = attempt(() => parse(marked));
  const nameOf = ({ label, name }: Reference, quotes: Quotes): string =>
    label === undefined ? name : names.addBlank(label, quotes === 'here-document');
  const fill = (text: string, write: (reference: Reference, offset: number) => string): string =>
    text.replace(/\{\{|@@ref(\d+)@@/gu, (whole, index: string | undefined, offset: number) => {
      const reference = references[Number(index)];
      return reference === undefined ? escapeTemplate(whole) : write(reference, offset);
    });

  const argv = script === null ? null : readPlainCommand(script, marked.length);
  if (argv !== null) return argv.map((word) => fill(word, (one) => `{{${nameOf(one, 'none')}${one.marks}}}`));
  const code = fill(marked, (one, offset) => {
    const quotes = script === null ? 'none' : quotesAt(script, offset);
    return quoteReference(nameOf(one, quotes), one.marks, quotes);
  });
  // A script has its own idea of what an error means.
  return ['bash', '-c', /^(?:#!|set [-+])/u.test(code) ? code : `${STOP_AT_ERRORS}${code}`];
}

export const isValidShell = (text: string): boolean => {
  const script = attempt(() => parse(text.replace(REFERENCE, 'value')));
  return script !== null && (script.errors ?? []).length === 0;
};

/** What a stored step runs. */
export interface StoredCommand {
  stages: readonly (readonly string[])[];
  cwd?: string | undefined;
  env?: Readonly<Record<string, string>>;
  inputFile?: string | undefined;
}

/** @param labelOf Returns the label if the parameter is a blank. */
export function describeCommand(command: StoredCommand, labelOf: (name: string) => string | undefined): string {
  const references: string[] = [];
  const mark = (template: string): string => {
    const parsed = parseTemplate(template);
    if (!parsed.ok) return template;
    const parts = parsed.parts.map((part) => {
      if ('literal' in part) return part.literal;
      const { name, marks = '' } = part;
      const label = labelOf(name);
      references.push(label === undefined ? `{{${name}${marks}}}` : `<${label}>`);
      return `@@ref${references.length - 1}@@`;
    });
    return parts.join('');
  };
  const { stages, cwd, env = {}, inputFile } = command;
  const [first = [], ...later] = stages;
  const [program, option, script] = first;
  const isScript = program === 'bash' && option === '-c' && first.length === 3 && later.length === 0;
  const input = inputFile === undefined ? '' : ` < ${shellWord(mark(inputFile))}`;
  const lines = [
    ...(cwd === undefined ? [] : [`cd ${shellWord(mark(cwd))}`]),
    ...Object.entries(env).map(([name, value]) => `export ${name}=${shellWord(mark(value))}`),
    isScript && input === ''
      ? mark(withoutQuoting(script ?? ''))
      : [`${shellCommand(first.map(mark))}${input}`, ...later.map((argv) => shellCommand(argv.map(mark)))].join(' | '),
  ];
  return lines.join('\n').replace(MARK, (whole, index: string) => references[Number(index)] ?? whole);
}

/** Undoes what `compileCommand` has added to a script. */
function withoutQuoting(script: string): string {
  const own = script.startsWith(STOP_AT_ERRORS) ? script.slice(STOP_AT_ERRORS.length) : script;
  return own.replace(/"'\{\{(\w+)\|sh\}\}'"|'\{\{(\w+)\|sh\}\}'|\{\{(\w+)\|sh\}\}/gu, '{{$1$2$3}}');
}
