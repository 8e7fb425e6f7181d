/** Findings about document structure: unrecognised blocks, missing steps and malformed lists. */
import { DEPTH_LIMITS } from '../../../contract/limits.ts';
import type { LintFinding } from '../../../contract/runbook.ts';
import { type FieldPath, errorAt } from '../../base/files/lint-finding.ts';
import type { Fence, Outline, Section } from './outline.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { assertionSubjectsIn } from '../../base/files/validate.ts';
import type { ParsedBlock } from '../../base/files/yaml-block.ts';

export function judgeLost({ word, line, column, inside }: Outline['lost'][number]): LintFinding {
  if (inside !== null)
    return errorAt(
      { line: inside, column: 1 },
      'fence-open',
      `This block is not closed before the next one starts on line ${line}.`,
      'Add a closing ``` line after its last field.',
    );
  return errorAt(
    { line, column },
    'block-lost',
    `This line looks like the start of a ${word} block, but is plain text because it is indented or its backticks were replaced.`,
    `Put \`\`\`yaml ${word} at the left margin and \`\`\` below the block. For an example, wrap it in \`\`\`\`text.`,
  );
}

/** This is an error because a run with no steps would report success. */
export function noSteps({ sections }: Outline): LintFinding {
  const heading = sections.find(({ level }) => level === 3);
  return errorAt(
    { line: heading?.line ?? 1, column: 1 },
    'no-steps',
    'The runbook has no steps.',
    'Add a ```yaml step block under the ### heading of each step.',
  );
}

/** Finds assertions with more than one subject, at any depth in a block. */
export function crowdedAssertions(block: ParsedBlock): LintFinding[] {
  const findings: LintFinding[] = [];
  const search = (value: unknown, path: FieldPath): void => {
    if (path.length > DEPTH_LIMITS.written) return;
    if (Array.isArray(value))
      value.forEach((item, index) => {
        search(item, [...path, index]);
      });
    if (!isRecord(value)) return;
    const field = path.findLast((part) => typeof part === 'string');
    const subjects = field === 'verify' || field === 'expect' ? assertionSubjectsIn(value) : [];
    if (subjects.length > 1)
      findings.push(
        errorAt(
          block.locate(path),
          'assertion-subject',
          `A verify item can only check one thing, but this one checks ${subjects.join(' and ')}.`,
          'Use a separate item for each.',
        ),
      );
    for (const [key, item] of Object.entries(value)) search(item, [...path, key]);
  };
  search(block.data, []);
  return findings;
}

/**
 * Matches intended headings that Markdown renders as plain text, because they are indented or lack a regular space
 * after the marks.
 */
const LOST_HEADING = /^(?:\s*\\?#(?:\\?#){2,}[^#\\ \t]|\s*\\#\\?#\\?#|(?: {4}|\t|\s*[^\S \t])\s*###| {0,3}####+[ \t])/u;

/** Reports a malformed heading between a step's block and the previous block. Returns null if there is none. */
export function judgeLostHeading(lines: readonly string[], section: Section, step: Fence): LintFinding | null {
  const from = section.fences.findLast(({ info, line }) => line < step.line && info.startsWith('yaml '))?.endLine;
  for (let line = step.line - 1; line > (from ?? section.bodyLine - 1); line -= 1)
    if (
      LOST_HEADING.test(lines[line - 1] ?? '') &&
      !section.fences.some((one) => one.line < line && line < one.endLine)
    )
      return errorAt(
        { line, column: 1 },
        'step-heading',
        `This line is not a valid step heading, so the step on line ${step.line} has no heading.`,
        'Start the line at the left margin with ###, one regular space and the title.',
      );
  return null;
}
