/**
 * Parses a YAML block in the supported subset: YAML 1.2 core schema, one document, and no anchors, aliases, merge keys,
 * tags or directives.
 */
import type { LintFinding } from '../../../contract/runbook.ts';
import { FORBIDDEN_KEYS } from '../../../contract/scalars.ts';
import {
  type Document,
  type Node,
  type Scalar,
  LineCounter,
  isAlias,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  parseDocument,
  visit,
  YAMLParseError,
} from 'yaml';
import { DEPTH_LIMITS } from '../../../contract/limits.ts';
import { describeCharacter, findBadCharacter, mixesScripts } from './characters.ts';
import { explainYaml, quoted } from './explain-yaml.ts';
import { type FieldPath, type TextPosition, errorAt, warningAt } from './lint-finding.ts';
import { findWordProcessorCharacter } from './word-characters.ts';
import { type BlockFault, checkBlockLimits, depthFault } from './yaml-limits.ts';
import { nullIfTooDeep } from './nesting.ts';

/** Position of a block's content in its file. */
export interface BlockPosition {
  contentLine: number;
  indent: number;
}

/** A malformed block can produce thousands of findings, so only the first few are reported. */
const MAX_SHOWN = 100;

export type BlockPart = 'key' | 'value' | 'content';

export interface ParsedBlock {
  /** Plain data, or undefined if the block could not be parsed. */
  data: unknown;
  findings: LintFinding[];
  /**
   * Returns the position of the value at `path`, its key, or its first character after a quote. Falls back to the
   * nearest parent.
   */
  locate(path: FieldPath, part?: BlockPart): TextPosition;
  /** Returns the source text of the value at `path`. */
  sourceOf(path: FieldPath): string | null;
}

/**
 * Runbook blocks are limited to a YAML subset and are linted before use. A standalone file is read only once, so a
 * warning would go unnoticed.
 */
export type YamlUse = { kind: 'block' } | { kind: 'file'; largest: number };

/** Unused anchors and tags such as `!!str` are harmless in files that are not signed or shared. */
const ONLY_IN_BLOCKS: ReadonlySet<string> = new Set(['yaml-anchor', 'yaml-tag']);

const OPTIONS = {
  version: '1.2',
  schema: 'core',
  merge: false,
  uniqueKeys: false, // See `addDuplicateKeys`.
  strict: true,
  stringKeys: true,
  prettyErrors: false,
  logLevel: 'error',
  keepSourceTokens: false,
} as const;
/** Keys whose lists are command lines. An unquoted argument must parse the same way in every YAML version. */
const ARGV_KEYS: ReadonlySet<string> = new Set(['run', 'pipe', 'stop', 'version_run', 'env']);
/** Keys whose values are program input or output, where typographic quotes and dashes are mistakes. */
const CODE_KEYS: ReadonlySet<string> = new Set([
  ...ARGV_KEYS,
  'stdin',
  'path',
  'file',
  'at',
  'url',
  'glob',
  'cwd',
  'query',
  'sums',
  'endpoint',
]);
const PRINTED_KEYS: ReadonlySet<string> = new Set([
  'verify',
  'expect',
  'assert',
  'stdout',
  'stderr',
  'equals',
  'contains',
]);
/** YAML 1.1 booleans. This parser treats them as strings, but most others do not. */
const OLD_BOOLEAN = /^(?:yes|no|on|off)$/iu;

export function parseBlock(written: string, place: BlockPosition, use: YamlUse = { kind: 'block' }): ParsedBlock {
  const text = straightenSpaces(written);
  const lines = new LineCounter();
  const spot = (offset: number): TextPosition => {
    const { line, col } = lines.linePos(offset);
    return { line: place.contentLine + Math.max(line, 1) - 1, column: Math.max(col, 1) + place.indent };
  };
  const document =
    checkBlockLimits(text, use.kind === 'file' ? use.largest : undefined) ?? parseWithinDepth(text, lines);
  if ('rule' in document) {
    lines.lineStarts = [];
    text.split('\n').reduce((start, line) => (lines.addNewLine(start), start + line.length + 1), 0);
    return unreadable([errorAt(spot(document.offset), document.rule, document.message, document.fix)], {
      line: place.contentLine,
      column: 1,
    });
  }
  const asWritten = (node: Scalar): LintFinding[] => [
    ...judgeComment(node, text, use.kind === 'file', spot),
    ...judgeBackslash(node, text, use.kind === 'file', spot),
  ];
  const nodes = judgeNodes(document, spot, asWritten);
  const findings = [
    ...explainYaml(document, text).map(({ at, rule, message, fix }) => errorAt(spot(at), rule, message, fix)),
    ...directives(text, spot),
    ...(use.kind === 'block' ? nodes : nodes.filter(({ rule }) => !ONLY_IN_BLOCKS.has(rule))),
  ].slice(0, MAX_SHOWN);
  return { ...reader(document, spot), data: dataOf(document, findings), findings };
}

/** Nesting by indentation is only visible to the parser, which overflows the stack at a few hundred levels. */
function parseWithinDepth(text: string, lineCounter: LineCounter): Document | BlockFault {
  const document = nullIfTooDeep(() => addDuplicateKeys(parseDocument(text, { ...OPTIONS, lineCounter })));
  const exhausted = document?.errors.find(({ code }) => code === 'RESOURCE_EXHAUSTION');
  return document === null || exhausted !== undefined ? depthFault(exhausted?.pos[0] ?? 0) : document;
}

/** The parser's own duplicate check is quadratic and takes minutes for a directory with one group per person. */
function addDuplicateKeys(document: Document): Document {
  visit(document, {
    Map: (_, { items }) => {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        const at = key.range?.[0] ?? 0;
        if (seen.has(key.value)) {
          const later = document.errors.findLastIndex(({ pos }) => pos[0] <= at) + 1;
          document.errors.splice(
            later,
            0,
            new YAMLParseError([at, at + 1], 'DUPLICATE_KEY', 'Map keys must be unique'),
          );
        }
        seen.add(key.value);
      }
    },
  });
  return document;
}

/**
 * Replaces no-break spaces where YAML requires a space: in indentation and after a field's colon. Column positions are
 * preserved.
 */
function straightenSpaces(text: string): string {
  if (!/[\u00a0\u202f\u2007]/u.test(text)) return text;
  return text
    .replace(/^[ \u00a0\u202f\u2007]+/gmu, (spaces) => ' '.repeat(spaces.length))
    .replace(/(^ *(?:- +)*[\w-]+:|[{,] *[\w-]+:|^ *-)[\u00a0\u202f\u2007]/gmu, '$1 ');
}

function unreadable(findings: LintFinding[], at: TextPosition): ParsedBlock {
  return { data: undefined, findings, locate: () => at, sourceOf: () => null };
}

/** Returns the document as plain data, or undefined if any finding is an error. */
function dataOf(document: Document, findings: readonly LintFinding[]): unknown {
  if (findings.some((finding) => finding.severity === 'error')) return undefined;
  return document.toJS({ maxAliasCount: 0 });
}

function reader(document: Document, spot: (offset: number) => TextPosition): Pick<ParsedBlock, 'locate' | 'sourceOf'> {
  return {
    locate(path, part = 'value') {
      const node = part === 'key' ? (keyNode(document, path) ?? nodeAt(document, path)) : nodeAt(document, path);
      const quoted =
        part === 'content' && isScalar(node) && (node.type === 'QUOTE_DOUBLE' || node.type === 'QUOTE_SINGLE');
      return spot((node?.range?.[0] ?? 0) + (quoted ? 1 : 0));
    },
    sourceOf(path) {
      const node = document.getIn(path, true);
      return isScalar(node) ? (node.source ?? null) : null;
    },
  };
}

function nodeAt(document: Document, path: FieldPath): Node | null {
  for (let length = path.length; length > 0; length -= 1) {
    const node = document.getIn(path.slice(0, length), true);
    if (isMap(node) || isSeq(node) || isScalar(node)) return node;
  }
  return document.contents;
}

function keyNode(document: Document, path: FieldPath): Node | null {
  const key = path.at(-1);
  const parent = path.length === 1 ? document.contents : document.getIn(path.slice(0, -1), true);
  if (!isMap(parent)) return null;
  const pair = parent.items.find((item) => isScalar(item.key) && String(item.key.value) === String(key));
  return pair !== undefined && isScalar(pair.key) ? pair.key : null;
}

function directives(text: string, spot: (offset: number) => TextPosition): LintFinding[] {
  const directive = /^%[A-Z]+/mu.exec(text);
  if (directive === null || !/^%|\n---/u.test(text)) return [];
  return [
    errorAt(
      spot(directive.index),
      'yaml-directive',
      `The YAML directive ${directive[0]} is not allowed.`,
      'Remove the directive.',
    ),
  ];
}

/**
 * How a value is used: as a command line, other program input, program output, or prose. Output pasted from another
 * machine may contain any character, because it is only evaluated and never executed.
 */
type Use = 'argv' | 'code' | 'printed' | 'text' | 'paste' | 'pasted-output';

function useOf(key: string, around: Use): Use {
  if (key === 'pasted' && around === 'text') return 'paste';
  if (key === 'output' && around === 'paste') return 'pasted-output';
  if (ARGV_KEYS.has(key)) return 'argv';
  if (PRINTED_KEYS.has(key)) return 'printed';
  return key === 'title' ? 'text' : CODE_KEYS.has(key) ? 'code' : around;
}

/** Walks the nodes. Only collections count towards the depth. */
function judgeNodes(
  document: Document,
  spot: (offset: number) => TextPosition,
  judgeWritten: (node: Scalar) => LintFinding[],
): LintFinding[] {
  const findings: LintFinding[] = [];
  const walk = (node: unknown, depth: number, use: Use): void => {
    if (!isNode(node)) return;
    findings.push(...judgeNode(node, spot));
    if (isScalar(node))
      findings.push(...judgeScalar(node, use, spot), ...judgeCharacters(node, use, spot), ...judgeWritten(node));
    if (!isMap(node) && !isSeq(node)) return;
    if (depth >= DEPTH_LIMITS.written) {
      const fault = depthFault(0);
      findings.push(errorAt(spot(node.range?.[0] ?? 0), fault.rule, fault.message, fault.fix));
      return;
    }
    for (const item of node.items) {
      if (!isPair(item)) walk(item, depth + 1, use);
      else {
        if (isScalar(item.key))
          findings.push(
            ...judgeNode(item.key, spot),
            ...judgeKey(item.key, spot),
            ...judgeCharacters(item.key, 'text', spot),
          );
        else walk(item.key, depth + 1, use);
        walk(item.value, depth + 1, isScalar(item.key) ? useOf(String(item.key.value), use) : use);
      }
    }
  };
  walk(document.contents, 0, 'text');
  return findings;
}

function judgeNode(node: Node, spot: (offset: number) => TextPosition): LintFinding[] {
  if (isAlias(node))
    return [
      errorAt(
        spot(node.range?.[0] ?? 0),
        'yaml-alias',
        `The alias *${node.source} is not allowed.`,
        `Replace the alias with its value. If it is a string, quote it: ${quoted(`*${node.source}`)}`,
      ),
    ];
  if (node.tag === undefined && !('anchor' in node && node.anchor !== undefined)) return [];
  const at = spot(node.range?.[0] ?? 0);
  const findings: LintFinding[] = [];
  if ('anchor' in node && node.anchor !== undefined)
    findings.push(
      errorAt(
        at,
        'yaml-anchor',
        `The anchor &${node.anchor} is not allowed.`,
        'Remove the anchor and repeat the value wherever it is needed.',
      ),
    );
  if (node.tag !== undefined)
    findings.push(
      errorAt(
        at,
        'yaml-tag',
        `The tag ${node.tag} is not allowed.`,
        'Remove the tag. Quote the value if it must be a string.',
      ),
    );
  return findings;
}

function judgeKey(node: Scalar, spot: (offset: number) => TextPosition): LintFinding[] {
  const key = String(node.value);
  if (key !== '<<' && !FORBIDDEN_KEYS.has(key)) return [];
  const at = spot(node.range?.[0] ?? 0);
  if (key === '<<') return [errorAt(at, 'yaml-merge', 'Merge keys are not allowed.', 'List the fields explicitly.')];
  return [errorAt(at, 'forbidden-key', `The key ${key} is not allowed.`, 'Remove the key.')];
}

function judgeScalar(node: Scalar, use: Use, spot: (offset: number) => TextPosition): LintFinding[] {
  const source = node.source ?? '';
  if (node.type !== 'PLAIN') return [];
  const at = spot(node.range?.[0] ?? 0);
  if (use === 'argv' && OLD_BOOLEAN.test(source))
    return [
      errorAt(
        at,
        'quote-it',
        `${source} may be parsed as a boolean instead of a string.`,
        `Quote the value: "${source}".`,
      ),
    ];
  if (typeof node.value !== 'number' || !ODD_NUMBER.test(source)) return [];
  return [
    warningAt(
      at,
      'number-form',
      `${source} is parsed as the number ${node.value}.`,
      /^[1-9]/u.test(source)
        ? `Use ${source.replace('.', '')} if the dot is a thousands separator. Otherwise use ${node.value}.`
        : `For a string, quote it: "${source}". For a number, use ${node.value}.`,
    ),
  ];
}

/**
 * " #" starts a comment and ends the value. `#4711` and `#ops` are probably part of the value, because real comments
 * have a space after the #. After a single word or a quantity, a comment is more likely unless it starts with a digit.
 */
function judgeComment(
  node: Scalar,
  text: string,
  refuse: boolean,
  spot: (offset: number) => TextPosition,
): LintFinding[] {
  const isEmpty = node.value === null && (node.source ?? '') === '';
  if (!isEmpty && (node.type !== 'PLAIN' || typeof node.value !== 'string')) return [];
  const start = node.range?.[0] ?? 0;
  const end = node.range?.[1] ?? 0;
  const cut = /^[ \t]*#[^\n]*/u.exec(text.slice(end))?.[0] ?? '';
  const isBare = !isEmpty && /^[a-z0-9_.:/-]+$/u.test(String(node.value));
  if (!(isBare ? /^\s+#\d/u : /^\s*#(?:[^\s#]|\s?\d)/u).test(cut)) return [];
  const whole = `${text.slice(start, end)}${cut}`.trimEnd();
  return [
    (refuse || isEmpty ? errorAt : warningAt)(
      spot(end + cut.indexOf('#')),
      'cut-by-comment',
      `"${cut.trim()}" is parsed as a comment and ignored.`,
      `Quote the entire value: ${quoted(whole)}. For a comment, add a space after "#".`,
    ),
  ];
}

/** Inside double quotes, a backslash starts an escape sequence, so `"C:\temp"` contains a tab. */
function judgeBackslash(
  node: Scalar,
  text: string,
  refuse: boolean,
  spot: (offset: number) => TextPosition,
): LintFinding[] {
  if (node.type !== 'QUOTE_DOUBLE') return [];
  const [start, end] = node.range ?? [0, 0];
  const written = text.slice(start + 1, end - 1);
  if (!/(?:^|[\s=])[a-z]:\\(?!\\)/iu.test(written)) return [];
  return [
    (refuse ? errorAt : warningAt)(
      spot(start),
      'backslash',
      'This path is parsed incorrectly, because a backslash is an escape character inside double quotes.',
      `Use single quotes: ${quoted(written)}`,
    ),
  ];
}

/**
 * Matches numbers that may not parse as intended: leading zeros, hexadecimal, octal, or a dot as a thousands separator.
 */
const ODD_NUMBER = /^[+-]?(?:0[\dxo]|[1-9]\d{0,2}\.\d{3}$)/iu;
/** Printable ASCII needs no further checks. */
const ORDINARY = /^[\n\t -~]*$/u;

function judgeCharacters(node: Scalar, use: Use, spot: (offset: number) => TextPosition): LintFinding[] {
  if (typeof node.value !== 'string' || use === 'pasted-output' || ORDINARY.test(node.value)) return [];
  const at = spot(node.range?.[0] ?? 0);
  // Soft hyphens only mark optional line breaks, so they can be dropped from prose.
  if (use === 'text' && /\s/u.test(node.value)) node.value = node.value.replaceAll('\u00ad', '');
  const bad = findBadCharacter(String(node.value), ['control', 'bidi', 'invisible']);
  if (bad !== null)
    return [
      errorAt(
        at,
        bad.kind === 'control' ? 'control-character' : bad.kind === 'bidi' ? 'bidi' : 'invisible-character',
        `The value contains ${describeCharacter(bad)}.`,
        'Remove the character.',
      ),
    ];
  const word =
    use === 'text' || use === 'paste' ? null : findWordProcessorCharacter(String(node.value), use === 'printed');
  if (word !== null)
    return [
      (word.certain ? errorAt : warningAt)(
        at,
        'word-character',
        `The value contains ${word.what}, probably from a word processor. Programs only recognise the ASCII character.`,
        `Use: ${shortened(word.meant)}`,
      ),
    ];
  return mixesScripts(String(node.value))
    ? [
        warningAt(
          at,
          'mixed-script',
          'A word contains letters from another alphabet that look like Latin letters.',
          'Retype the word.',
        ),
      ]
    : [];
}

function shortened(text: string): string {
  const [first = ''] = text.split('\n');
  return first.length === text.length && text.length <= 100 ? first : `${first.slice(0, 100)}…`;
}
