/** Serialises a scenario to Markdown that `parseScenario` can read back. User text is escaped. */
import { expectationsOf, type InjectExpectation } from '../../../../contract/runbook.ts';
import type { Scenario } from '../../../../contract/scenario/scenario.ts';
import { type ExerciseInject, parseExerciseTime } from '../../../../contract/tabletop/plan.ts';
import { LIST_MARK, matchField } from './markdown-sections.ts';
import { MANUAL, FIELDS, HEADINGS } from './parse-scenario.ts';

const toOneLine = (text: string): string => text.replace(/\s+/gu, ' ').trim();

function escapeLine(line: string): string {
  const isField = Object.values(FIELDS).some((name) => matchField(line, name) !== undefined);
  return isField || /^(?:#|\\|<!--|---|\*\*\*)/u.test(line) ? `\\${line}` : line;
}

/** A manual line break becomes a paragraph break, because Markdown would otherwise join the lines. */
function writeText(text = ''): string[] {
  const lines = text.split('\n').map((line) => line.trim());
  const written = lines.map((line, index) => {
    if (line === '') return '';
    return `${LIST_MARK.test(line) && lines[index - 1] !== '' ? '\n' : '\n\n'}${escapeLine(line)}`;
  });
  return text.trim() === '' ? [] : [written.join('').trim()];
}

function writeList(items: readonly string[] = []): string[] {
  const lines = items.flatMap((item) => toOneLine(item) || []).map((item) => `- ${item}`);
  return lines.length === 0 ? [] : [lines.join('\n')];
}

const writeField = (name: string, value = ''): string[] =>
  value.trim() === '' ? [] : [`${name}: ${toOneLine(value)}`];

const writeSection = (heading: string, blocks: readonly string[]): string[] =>
  blocks.length === 0 ? [] : [heading, ...blocks];

function writeExpectation({ action, within, score }: InjectExpectation): string {
  const terms = [
    ...(within === undefined ? [] : [`within ${within}`]),
    ...(score === undefined ? [] : [`${score} points`]),
  ];
  return terms.length === 0 ? action : `${action} (${terms.join(', ')})`;
}

function writeInject(inject: ExerciseInject): string[] {
  const at_ms = parseExerciseTime(inject.at);
  return [
    `## ${at_ms === null ? MANUAL : `${at_ms / 60_000} min`}: ${toOneLine(inject.title)}`,
    ...writeField(FIELDS.for, inject.for?.join(', ')),
    ...writeField(FIELDS.see, inject.see),
    ...writeText(inject.text),
    ...writeSection(`### ${HEADINGS.questions}`, writeList(inject.questions)),
    ...writeSection(`### ${HEADINGS.expect}`, writeList(expectationsOf(inject).map(writeExpectation))),
    ...writeSection(`### ${HEADINGS.hints}`, writeList(inject.hints)),
    ...writeSection(`### ${HEADINGS.note}`, writeText(inject.note)),
  ];
}

export function writeScenario({ title, summary, minutes, story, objectives, note, injects }: Scenario): string {
  const blocks = [
    `# ${toOneLine(title)}`,
    ...writeText(summary),
    ...writeField(FIELDS.length, `${minutes} min`),
    ...writeSection(`## ${HEADINGS.story}`, writeText(story)),
    ...writeSection(`## ${HEADINGS.objectives}`, writeList(objectives)),
    ...writeSection(`## ${HEADINGS.note}`, writeText(note)),
    ...injects.flatMap(writeInject),
  ];
  return `${blocks.join('\n\n')}\n`;
}
