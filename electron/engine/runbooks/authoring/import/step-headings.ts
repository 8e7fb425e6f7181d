/** Makes steps of a run of numbered headings, such as "Step 3: Restore the database". */
import { ANNOUNCES_STEPS, REFERENCE_HEADING } from './cues.ts';
import { passageOf, type Proposed, type ProposedStep } from './propose-items.ts';
import type { HeadingPiece } from './source.ts';

interface Section {
  heading: HeadingPiece;
  /** What follows the heading, up to the next one. */
  body: Proposed[];
  parent: Section | undefined;
}

const NAMED_STEP = /^\W*step \d/iu;
const NUMBERED = /^\d+(?:\.\d+)*[.)]? /u;

const stepsOf = ({ body }: Section): ProposedStep[] => body.filter((one) => one.kind === 'step');

function listSections(proposed: readonly Proposed[]): Section[] {
  const sections: Section[] = [];
  for (const one of proposed) {
    let parent = sections.at(-1);
    if (one.kind !== 'heading') parent?.body.push(one);
    else {
      while (parent !== undefined && parent.heading.depth >= one.depth) parent = parent.parent;
      sections.push({ heading: one, body: [], parent });
    }
  }
  return sections;
}

/** The chapters of a formal plan have numbers too, so a bare number needs a further sign. */
function findRun(siblings: readonly Section[]): Section[] {
  const named = siblings.filter(({ heading }) => NAMED_STEP.test(heading.text));
  if (named.length > 0) return named;
  const numbered = siblings.filter(
    ({ heading }) => NUMBERED.test(heading.text) && !REFERENCE_HEADING.test(heading.text),
  );
  const withCommands = numbered.filter((section) => stepsOf(section).some(({ command }) => command !== undefined));
  const isAnnounced = ANNOUNCES_STEPS.test(siblings[0]?.parent?.heading.text ?? '');
  return numbered.length > 1 && (isAnnounced || withCommands.length * 2 >= numbered.length) ? numbered : [];
}

function toStep(section: Section): ProposedStep {
  const passages = section.body.flatMap((one) => {
    if (one.kind === 'heading') return [];
    return one.kind === 'step' ? one.passages : [passageOf(one)];
  });
  return { ...stepsOf(section)[0], kind: 'step', title: section.heading.text, passages };
}

export function withStepHeadings(proposed: readonly Proposed[]): Proposed[] {
  const sections = listSections(proposed);
  const families = Map.groupBy(sections, ({ parent }) => parent);
  const replaced = new Map<Section, Proposed[]>();
  for (const siblings of families.values()) {
    const run = findRun(siblings);
    const isOneStep = (section: Section): boolean => !families.has(section) && stepsOf(section).length <= 1;
    // If one of them stays a heading, the others must too, or they would become part of its section.
    const staysHeading = !run.every(isOneStep);
    for (const section of run.filter(isOneStep))
      replaced.set(section, staysHeading ? [section.heading, toStep(section)] : [toStep(section)]);
  }
  const first = proposed.findIndex(({ kind }) => kind === 'heading');
  const rest = sections.flatMap((section) => replaced.get(section) ?? [section.heading, ...section.body]);
  return first < 0 ? [...proposed] : [...proposed.slice(0, first), ...rest];
}
