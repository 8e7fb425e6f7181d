/** Limits that are enforced before parsing. Real runbooks are short, whereas input that attacks a parser is not. */
import { COUNT_LIMITS, SIZE_LIMITS } from '../../../contract/limits.ts';
import { findDeepMarkdown } from '../../../contract/nesting.ts';
import type { LintFinding } from '../../../contract/runbook.ts';
import { describeCharacter, findBadCharacter } from '../../base/files/characters.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { errorAt } from '../../base/files/lint-finding.ts';
import { detectForeignContent } from '../../base/files/foreign-content.ts';

const FENCE_OF_STEP = /^ {0,3}(?:`{3,}|~{3,})[^\n`]*\bstep\b/gimu;

export type DecodedRunbook = { text: string } | { finding: LintFinding };

const AT_START = { line: 1, column: 1 };

/** Decodes a runbook, and validates its size, encoding and characters. */
export function decodeRunbook(bytes: Uint8Array): DecodedRunbook {
  const foreign = detectForeignContent(bytes);
  if (foreign !== null)
    return { finding: errorAt(AT_START, 'encoding', `This is ${foreign.what}, not a runbook.`, foreign.fix) };
  if (bytes.length > SIZE_LIMITS.runbook) {
    return {
      finding: errorAt(
        AT_START,
        'limit-file',
        `The file is ${bytes.length} bytes. The limit for a runbook is ${SIZE_LIMITS.runbook} bytes.`,
        'Split it into several runbooks and link them with steps of kind call.',
      ),
    };
  }
  const decoded = decodeText(bytes);
  if (!decoded.ok) return { finding: errorAt(decoded.fault, 'encoding', decoded.fault.message, decoded.fault.fix) };
  // Text copied from a web page can have a non-breaking space after the `#` marks, which Markdown does not treat as a
  // heading.
  const text = decoded.text.replace(/^(#{1,6})[\u00a0\u202f]/gmu, '$1 ');
  const finding = checkText(text);
  return finding === null ? { text } : { finding };
}

function checkText(text: string): LintFinding | null {
  const bad = findBadCharacter(text, ['control', 'bidi']);
  if (bad !== null)
    return errorAt(
      positionAt(text, bad.offset),
      bad.kind === 'bidi' ? 'bidi' : 'control-character',
      `The file contains ${describeCharacter(bad)}.`,
      'Delete the character.',
    );
  const steps = [...text.matchAll(FENCE_OF_STEP)];
  const excess = steps[COUNT_LIMITS.steps];
  if (excess !== undefined)
    return errorAt(
      positionAt(text, excess.index),
      'limit-steps',
      `The file has ${steps.length} steps. The limit for a runbook is ${COUNT_LIMITS.steps}.`,
      'Split it into several runbooks and link them with steps of kind call.',
    );
  const long = findLongText(text);
  if (long !== null) return long;
  const nested = findDeepMarkdown(text);
  return nested === null
    ? null
    : errorAt(positionAt(text, nested.offset), 'limit-depth', nested.message, 'Reduce the nesting.');
}

function findLongText(text: string): LintFinding | null {
  const lines = text.split('\n');
  if (lines.length > COUNT_LIMITS.lines)
    return errorAt(
      AT_START,
      'limit-lines',
      `The file has ${lines.length} lines. The limit for a runbook is ${COUNT_LIMITS.lines}.`,
      'Split it into several runbooks.',
    );
  let length = 0;
  for (const [index, line] of lines.entries()) {
    length = line.trim() === '' ? 0 : length + 1;
    if (length > COUNT_LIMITS.paragraphLines)
      return errorAt(
        { line: index + 1, column: 1 },
        'limit-lines',
        `The file has more than ${COUNT_LIMITS.paragraphLines} consecutive lines without a blank line.`,
        'Add blank lines between paragraphs, or move the text to a separate file.',
      );
  }
  return null;
}

export function positionAt(text: string, offset: number): { line: number; column: number } {
  const before = text.slice(0, offset);
  return { line: before.split('\n').length, column: offset - before.lastIndexOf('\n') };
}
