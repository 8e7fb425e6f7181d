/** What is wrong with the form of a page: blocks that were not recognised, no steps, lists without blanks. */
import { DEPTH_LIMITS } from '../../../contract/limits.ts';
import type { LintFinding } from '../../../contract/runbook.ts';
import { type FieldPath, errorAt } from '../../base/files/lint-finding.ts';
import type { Outline } from './outline.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { assertionSubjectsIn } from '../../base/files/validate.ts';
import type { ParsedBlock } from '../../base/files/yaml-block.ts';

export function judgeLost({ word, line, column, inside }: Outline['lost'][number]): LintFinding {
  if (inside !== null)
    return errorAt(
      { line: inside, column: 1 },
      'fence-open',
      `This block is not closed before the next one begins in line ${line}.`,
      'Write a line of ``` below its last field.',
    );
  return errorAt(
    { line, column },
    'block-lost',
    `This line should open a ${word} block, and is plain text: its marks were rewritten, or it is indented.`,
    `Write \`\`\`yaml ${word} at the left margin, and \`\`\` below the block. Around an example, write \`\`\`\`text.`,
  );
}

/** A run of nothing would end well. */
export function noSteps({ sections }: Outline): LintFinding {
  const heading = sections.find(({ level }) => level === 3);
  return errorAt(
    { line: heading?.line ?? 1, column: 1 },
    'no-steps',
    'The runbook has no steps.',
    'Under the ### heading of each step, write a block that begins with ```yaml step.',
  );
}

/** Assertions with two subjects, wherever they stand in a block. */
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
          `Each item of verify checks one thing, and this one checks ${subjects.join(' and ')}.`,
          'Write a separate item for each.',
        ),
      );
    for (const [key, item] of Object.entries(value)) search(item, [...path, key]);
  };
  search(block.data, []);
  return findings;
}
