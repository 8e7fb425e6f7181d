/**
 * Renders the printouts for a tabletop exercise: the facilitator guide and the handout. The handout contains only
 * what the projector view shows.
 */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { EngineError } from '../../../contract/errors.ts';
import type { RunView } from '../../../contract/run.ts';
import { expectationsOf, type InjectExpectation } from '../../../contract/runbook.ts';
import { durationSeconds } from '../../../contract/scalars.ts';
import { maskContacts } from '../../../contract/tabletop/mask-contacts.ts';
import type { ExercisePaper } from '../../../contract/tabletop/handouts.ts';
import {
  type ExerciseInject,
  type ExercisePlan,
  parseExerciseTime,
  RATING_OF_VERDICT,
  RATING_WORDS,
} from '../../../contract/tabletop/plan.ts';
import { toWrittenInject } from '../../../contract/tabletop/written-inject.ts';
import { formatDuration } from '../../../contract/wording.ts';
import type { Paper } from '../../base/document/paper.ts';
import { renderTable } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';

export interface PaperSource {
  plan: ExercisePlan;
  story: string;
  injects: readonly ExerciseInject[];
  people: readonly { name: string; role: string }[];
  /** The runbook's stages. Empty for a scenario. */
  stages: readonly { title: string; steps: readonly { id: string; title: string }[] }[];
}

const CSS = `
main{overflow-wrap:anywhere} ul,ol{margin:.25rem 0;padding-left:1.3rem} .said{font-size:14px;white-space:pre-line}
.inject,.card{break-inside:avoid} .private{white-space:pre-line;border-left:3px solid var(--violet);padding-left:.6rem;margin:.5rem 0}
.line{height:1.6rem;border-bottom:1px solid var(--line)} .form{table-layout:fixed} .form td{height:1.8rem}
.marks :is(td,th):not(:first-child){width:4.6rem;text-align:center;white-space:normal}
.card{border:1.5px dashed var(--t3);border-radius:8px;padding:.8rem 1.1rem;margin:0 0 1rem} .card h2{font-size:18px;border:0;margin:.3rem 0}
.as-handout li,.as-handout .said{font-size:15px}
`;
const BOX = '☐';

/** @throws EngineError `refused` if the run is not a tabletop exercise. */
export function paperSourceOf({ id, exercise, phases, steps }: RunView): PaperSource {
  if (exercise === undefined)
    throw new EngineError(
      'refused',
      `Run ${id} is not a tabletop exercise, so it has no facilitator guide or handout.`,
      {
        hint: 'To see the mode of each run, run: blackstart runs',
      },
    );
  const stages = phases.map((phase) => ({
    title: phase.title,
    steps: steps.filter((step) => step.phase === phase.id && step.off_path !== true),
  }));
  return {
    plan: exercise.plan,
    story: exercise.scenario,
    injects: exercise.injects.filter(({ state }) => state !== 'withdrawn').map(toWrittenInject),
    people: exercise.people,
    stages: stages.filter((stage) => stage.steps.length > 0),
  };
}

export function exercisePaper(paper: ExercisePaper, given: PaperSource): Paper {
  const dueAt = ({ at }: ExerciseInject): number => parseExerciseTime(at) ?? Number.MAX_SAFE_INTEGER;
  const source = { ...given, injects: given.injects.toSorted((a, b) => dueAt(a) - dueAt(b)) };
  const content = h('div', { class: `as-${paper}` }, paper === 'sheet' ? sheet(source) : handout(source));
  hideContacts(content);
  const logTitle = paper === 'sheet' ? 'Facilitator guide' : 'Handout';
  return { title: `${logTitle}: ${maskContacts(source.plan.title)}`, logTitle, css: CSS, body: [content] };
}

function hideContacts({ children }: Element): void {
  for (const child of children) {
    if (child.type === 'text') child.value = maskContacts(child.value);
    if (child.type === 'element') hideContacts(child);
  }
}

function list(tag: 'ul' | 'ol', heading: Element, items: readonly string[] = []): Element[] {
  const rows = items.map((item) => h('li', item));
  return items.length === 0 ? [] : [heading, h(tag, rows)];
}

function paragraph(className: string, text: string | undefined): Element[] {
  return text === undefined || text === '' ? [] : [h('p', { class: className }, text)];
}

function blankLines(count: number): Element[] {
  return Array.from({ length: count }, () => h('div.line'));
}

const SCALE = Object.values(RATING_OF_VERDICT).map((rating) => RATING_WORDS[rating]);

function blankTable(head: readonly string[], count: number): Element {
  const rows = Array.from({ length: count }, () => head.map(() => ''));
  return renderTable(head, rows, 'form');
}

function opening({ plan, story }: PaperSource, banner: string, storyHeading: string): Element[] {
  const end = plan.end.at === undefined ? null : parseExerciseTime(plan.end.at);
  const facts = [plan.organisation, end === null ? undefined : formatDuration(end / 1000)];
  const objectives = plan.objectives.map(({ text }) => text);
  return [
    h('p.exercise', banner),
    sheetHeader(plan.title, facts.filter((fact) => fact !== undefined).join(' · ')),
    h('h2', storyHeading),
    ...paragraph('said', story),
    ...list('ol', h('h2', 'Objectives'), objectives),
    ...list('ul', h('h2', 'Rules'), plan.rules),
  ];
}

function stagesOf({ stages }: PaperSource): Element[] {
  const lines = stages.map(({ title, steps }) => `${title}: ${steps.map((step) => step.title).join('; ')}`);
  return list('ul', h('h2', 'Runbook stages'), lines);
}

function questionsOf(inject: ExerciseInject): Element[] {
  const asked = inject.for === undefined ? '' : ` for ${inject.for.join(', ')}`;
  const questions = inject.questions ?? ['What do you do next, and who do you notify?'];
  return list('ol', h('h3', `Questions${asked}`), questions);
}

/** The cards start on a new page, so that the facilitator can withhold them. */
function handout(source: PaperSource): Element[] {
  const cards = source.injects.map((inject, index) =>
    h('section.card', [
      h('p.sim', `EXERCISE · Card ${index + 1}`),
      h('h2', inject.see ?? inject.title),
      ...paragraph('said', inject.text),
      ...questionsOf(inject),
    ]),
  );
  const keepBack = h('p.quiet', 'Facilitator: cut out these cards and hand out each one when you announce its inject.');
  return [
    ...opening(source, 'EXERCISE. All events in this handout are fictional.', 'Scenario'),
    ...stagesOf(source),
    h('h2', 'Notes'),
    ...blankLines(6),
    ...(cards.length === 0 ? [] : [h('div.page', [keepBack, ...cards])]),
  ];
}

function sheet(source: PaperSource): Element[] {
  const { plan, people, injects } = source;
  const invited = people.map(({ name, role }) => [name, role, BOX]);
  const blank = Array.from({ length: people.length === 0 ? 6 : 2 }, () => ['', '', BOX]);
  return [
    ...opening(source, 'EXERCISE. Facilitator guide: do not share with participants.', 'Scenario (read aloud)'),
    ...(plan.note === undefined ? [] : [h('h2', 'Facilitator notes'), ...paragraph('private', plan.note)]),
    ...stagesOf(source),
    h('section.inject', [
      h('h2', 'Attendance'),
      renderTable(['Name', 'Role', 'Present'], [...invited, ...blank], 'form'),
    ]),
    ...injects.map((inject, index) => injectOnSheet(source, inject, index + 1)),
    h('div.page', debrief(plan)),
  ];
}

function describeInjectTiming({ stages }: PaperSource, { at, after }: ExerciseInject): string {
  const ms = parseExerciseTime(at);
  const step = stages.flatMap(({ steps }) => steps).find(({ id }) => id.split('/').at(-1) === after);
  const moments = [
    ...(ms === null ? [] : [ms === 0 ? 'at the start' : `after ${formatDuration(ms / 1000)}`]),
    ...(after === undefined ? [] : [`after step “${step?.title ?? after}”`]),
  ];
  return moments.length === 0 ? 'at your discretion' : moments.join(', or earlier ');
}

function expectationRow({ action, within }: InjectExpectation): string[] {
  const limit = within === undefined ? '' : ` (within ${formatDuration(durationSeconds(within))})`;
  return [`${action}${limit}`, BOX, BOX, BOX];
}

function injectOnSheet(source: PaperSource, inject: ExerciseInject, card: number): Element {
  const expected = expectationsOf(inject).map(expectationRow);
  return h('section.inject', [
    h('h2', `Card ${card}, ${describeInjectTiming(source, inject)}: ${inject.title}`),
    ...paragraph('said', inject.see),
    ...paragraph('said', inject.text),
    ...questionsOf(inject),
    ...(expected.length === 0 ? [] : [renderTable(['Expected action', ...SCALE], expected, 'marks')]),
    ...list('ul', h('h3', 'Hints (if participants need help)'), inject.hints),
    ...paragraph('private', inject.note),
    h('h3', 'Responses and decisions'),
    ...blankLines(3),
  ]);
}

function debrief({ objectives }: ExercisePlan): Element[] {
  const head = ['Objective', ...SCALE];
  const rows = objectives.map(({ text }) => [text, ...SCALE.map(() => BOX)]);
  return [
    h('h1', 'Debrief'),
    ...(rows.length === 0 ? [] : [h('h2', 'Objective ratings'), renderTable(head, rows, 'marks')]),
    h('h2', 'Decisions'),
    blankTable(['Decision', 'Decided by', 'Time'], 5),
    h('h2', 'What went well'),
    ...blankLines(4),
    h('h2', 'Lessons learned'),
    blankTable(['Action item', 'Owner', 'Due'], 6),
  ];
}
