/** Parses a scenario's Markdown. The format is described in docs/dev/spec/tabletop.md. */
import type { InjectExpectation } from '../../../../contract/runbook.ts';
import { Id } from '../../../../contract/scalars.ts';
import { fillText, PLACEHOLDER, listPlaceholders } from '../../../../contract/scenario/fill-text.ts';
import { type Scenario, USUAL_MINUTES } from '../../../../contract/scenario/scenario.ts';
import {
  type ExerciseInject,
  toStoredExerciseTime,
  parseTypedExerciseTime,
} from '../../../../contract/tabletop/plan.ts';
import { parseTypedDuration } from '../../../../contract/typed-duration.ts';
import { describeCharacter, findBadCharacter } from '../../../base/files/characters.ts';
import { FactName } from '../../../../contract/scenario/facts.ts';
import { closestWord } from '../../../base/files/lint-finding.ts';
import {
  type Line,
  readList,
  readParagraphs,
  refuseLine,
  type Section,
  splitSections,
  takeField,
} from './markdown-sections.ts';
import { findFreeName } from '../../../base/platform/free-name.ts';

export const HEADINGS = {
  story: 'Story',
  objectives: 'Objectives',
  note: 'Note for the facilitator',
  questions: 'Questions',
  expect: 'Expected actions',
  hints: 'Hints',
} as const;
type PartName = keyof typeof HEADINGS;

export const FIELDS = { length: 'Length', for: 'For', see: 'Shown as' } as const;
export const MANUAL = 'By hand';
const MINUTE_MS = 60_000;
const MAX_MINUTES = 24 * 60;
const MAX_INJECTS = 50;
/** Character limits before placeholders are expanded. The plan's own limits are higher. */
const MAX_LENGTH = { title: 150, text: 3000, item: 500, who: 100 };

/** Turns a title into a slug such as `the-backups-are-gone`, adding a number if it is taken. */
export function createFreeId(title: string, fallback: string, taken: readonly string[]): string {
  const words = title.replace(PLACEHOLDER, ' ').normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  const slug = (words.match(/[a-z0-9]+/gu) ?? []).join('-').replace(/^[\d-]+/u, '');
  const base = Id.safeParse(slug.slice(0, 48).replace(/-$/u, '')).data ?? fallback;
  return findFreeName(base, (id) => taken.includes(id));
}

function limit(line: Line, what: string, most: number): string {
  if (line.text.length <= most) return line.text;
  throw refuseLine(line, `${what} is too long (${line.text.length} characters).`, `Shorten it to ${most} characters.`);
}

function readText(section: Section | undefined): string {
  if (section === undefined) return '';
  const { heading, lines } = section;
  return limit({ ...heading, text: readParagraphs(lines) }, `The text of "${heading.text}"`, MAX_LENGTH.text);
}

function readItems(section: Section | undefined, most: number): Line[] {
  const items = section === undefined ? [] : readList(section, most);
  for (const item of items) limit(item, 'A list item', MAX_LENGTH.item);
  return items;
}

/** Only the first word is compared, so "Note" and "Expected" also match. */
function findPartName<Name extends PartName>({ heading }: Section, names: readonly Name[]): Name | undefined {
  const firstWord = (text: string) => /^\p{L}*/u.exec(text.toLowerCase())?.[0].replace(/s$/u, '');
  return names.find((name) => firstWord(HEADINGS[name]) === firstWord(heading.text));
}

function collectParts<Name extends PartName>(sections: readonly Section[], names: readonly Name[], hint: string) {
  const parts = new Map<Name, Section>();
  for (const section of sections) {
    const { heading } = section;
    const name = findPartName(section, names);
    if (name === undefined) throw refuseLine(heading, `Unexpected heading "${heading.text}".`, hint);
    if (parts.has(name)) throw refuseLine(heading, `Duplicate heading "${heading.text}".`, 'Merge the two sections.');
    parts.set(name, section);
  }
  return parts;
}

/**
 * Parses an item such as `Call the insurer (within 10 min, 20 points)`. Any other text in parentheses is part of the
 * action.
 */
function readExpectation(item: Line): InjectExpectation {
  const [, action, time, points] =
    /^(.+?) \((?=within |\d)(?:within ([^,()]+))?(?:(?:, )?(\d+) points?)?\)$/u.exec(item.text) ?? [];
  const within = time === undefined ? undefined : parseTypedDuration(time);
  if (action === undefined || within === null) return { action: item.text };
  if (Number(points) > 1000)
    throw refuseLine(item, 'An action can be worth at most 1000 points.', 'Reduce the number of points.');
  return {
    action,
    ...(within === undefined ? {} : { within }),
    ...(points === undefined ? {} : { score: Number(points) }),
  };
}

/** Returns null if this is not an inject heading. */
function readInjectHeading({ heading }: Section): { at_ms: number | null; title: string } | null {
  const [, time = '', title = ''] = /^(.+?):(?:\s+(.*))?$/u.exec(heading.text) ?? [];
  if (time.toLowerCase() === MANUAL.toLowerCase()) return { at_ms: null, title };
  const at_ms = parseTypedExerciseTime(time);
  return at_ms === null ? null : { at_ms, title };
}

function readWho(line: Line | undefined): string[] {
  const who = (line?.text ?? '').split(',').flatMap((one) => one.trim() || []);
  if (line !== undefined && (who.length > 10 || who.some(({ length }) => length > MAX_LENGTH.who)))
    throw refuseLine(line, 'The "For" list is too long.', 'List at most ten roles, as in "For: IT, legal".');
  return who;
}

function readInject(section: Section, below: readonly Section[], minutes: number, taken: readonly string[]) {
  const { heading } = section;
  const { at_ms = null, title = '' } = readInjectHeading(section) ?? {};
  if (title === '') throw refuseLine(heading, 'This inject has no title.', 'Add a title after the colon.');
  if (at_ms !== null && at_ms > minutes * MINUTE_MS)
    throw refuseLine(
      heading,
      `Inject "${title}" is scheduled after the exercise ends at ${minutes} min.`,
      'Schedule it earlier, or make the exercise longer.',
    );
  const parts = collectParts(
    below,
    ['questions', 'expect', 'hints', 'note'],
    'Valid headings in an inject are "Questions", "Expected actions", "Hints" and "Note for the facilitator". Start a new inject with "##".',
  );
  const inject: ExerciseInject = {
    id: createFreeId(title, 'inject', taken),
    at: at_ms === null ? 'manual' : toStoredExerciseTime(at_ms, 'never'),
    title: limit({ ...heading, text: title }, 'The title', MAX_LENGTH.title),
  };
  const who = readWho(takeField(section, FIELDS.for));
  const see = takeField(section, FIELDS.see)?.text ?? '';
  const text = readText(section);
  const note = readText(parts.get('note'));
  const expect = readItems(parts.get('expect'), 10).map(readExpectation);
  if (who.length > 0) inject.for = who;
  if (see !== '') inject.see = see;
  if (text !== '') inject.text = text;
  if (note !== '') inject.note = note;
  if (expect.length > 0) inject.expect = expect;
  for (const name of ['questions', 'hints'] as const) {
    const items = readItems(parts.get(name), 10).map((item) => item.text);
    if (items.length > 0) inject[name] = items;
  }
  return inject;
}

function readMinutes(line: Line | undefined): number {
  if (line === undefined) return USUAL_MINUTES;
  const minutes = (parseTypedExerciseTime(line.text) ?? 0) / MINUTE_MS;
  if (Number.isInteger(minutes) && minutes >= 1 && minutes <= MAX_MINUTES) return minutes;
  throw refuseLine(line, `Invalid length "${line.text}".`, 'Enter a duration of up to 24 hours, such as "60 min".');
}

function refuseBadCharacters(text: string): void {
  const bad = findBadCharacter(text, ['control', 'bidi']);
  if (bad === null) return;
  const line = { number: text.slice(0, bad.offset).split('\n').length, text };
  throw refuseLine(line, `The text contains ${describeCharacter(bad)}.`, 'Delete the character.');
}

/** Groups each inject with its `###` subsections and returns the other sections separately. */
function groupSections(sections: readonly Section[]) {
  const injects: { section: Section; below: Section[] }[] = [];
  const others: Section[] = [];
  let below: Section[] | null = null;
  for (const section of sections) {
    if (below !== null && section.level > 2) below.push(section);
    else if (readInjectHeading(section) === null) {
      others.push(section);
      below = null;
    } else {
      below = [];
      injects.push({ section, below });
    }
  }
  const excess = injects[MAX_INJECTS]?.section.heading;
  if (excess !== undefined)
    throw refuseLine(excess, `A scenario can have at most ${MAX_INJECTS} injects.`, 'Split it into two scenarios.');
  return { injects, others };
}

/** @throws EngineError `refused`, with the line number and a fix. */
export function parseScenario(text: string): Scenario {
  refuseBadCharacters(text);
  const sections = splitSections(text);
  const [head, ...rest] = sections;
  const first = head?.heading ?? { number: 1, text: '' };
  if (head?.level !== 1 || first.text === '')
    throw refuseLine(first, 'The scenario has no title.', 'Add a first line such as "# The office is flooded".');
  sections.forEach(checkPlaceholders);
  const minutes = readMinutes(takeField(head, FIELDS.length));
  const grouped = groupSections(rest);
  const parts = collectParts(
    grouped.others,
    ['story', 'objectives', 'note'],
    'Use "## Story", "## Objectives" or "## Note for the facilitator". An inject heading starts with its time, as in "## 10 min: A reporter calls", and its subsections use "###".',
  );
  const story = readText(parts.get('story'));
  if (fillText(story, {}) === '')
    throw refuseLine(
      parts.get('story')?.heading ?? first,
      'The scenario requires a story with at least one sentence that does not depend on a placeholder.',
      'Describe the situation under "## Story".',
    );
  const objectives = readItems(parts.get('objectives'), 20).map((item) => item.text);
  if (objectives.every((objective) => fillText(objective, {}) === ''))
    throw refuseLine(
      parts.get('objectives')?.heading ?? first,
      'The scenario requires at least one objective that does not depend on a placeholder.',
      'List the goals of the exercise under "## Objectives".',
    );
  const injects: ExerciseInject[] = [];
  for (const { section, below } of grouped.injects) {
    const taken = injects.map(({ id }) => id);
    injects.push(readInject(section, below, minutes, taken));
  }
  const title = limit(first, 'The title', MAX_LENGTH.title);
  return { title, summary: readText(head), minutes, story, objectives, note: readText(parts.get('note')), injects };
}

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

/**
 * Validates the placeholders in a scenario.
 * @throws EngineError `refused`, with the line number.
 */
function checkPlaceholders({ heading, lines }: Section): void {
  checkLines([heading, ...lines]);
  const bare = listPlaceholders(heading.text).find(({ otherwise }) => otherwise === undefined);
  if (bare !== undefined)
    throw refuseLine(
      heading,
      'A placeholder in a title requires a fallback in case its value is unknown.',
      `Add fallback text, as in "{{${bare.name}|fallback text}}".`,
    );
}
