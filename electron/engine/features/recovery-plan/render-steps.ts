/** Renders recovery steps for an operator who retypes them from paper. */
import type { Element, ElementContent } from 'hast';
import { h } from 'hastscript';
import { inertTree } from '../../../contract/inert-markdown.ts';
import type { PrintedProcedure, PrintedStep, PrintedVariable } from '../printed-steps/printed-step.ts';
import { wrapCommand } from './wrap-command.ts';

/** Fits the width of A4 and Letter at the font size of the plan's style. */
const COLUMNS = 94;

export const HOW_TO_TYPE =
  'Each box is one command. Type it exactly as printed: if a line ends with a backslash, type that too, press Enter and continue. Where several spaces follow each other, each is shown as a grey block. Lines that start with # are advice.';

/** Repeated spaces cannot be counted on paper unless each is marked. */
function markSpaces(line: string): (string | Element)[] {
  return line
    .split(/(?<=\S)( {2,})/u)
    .flatMap((part, index): (string | Element)[] =>
      index % 2 === 0 ? [part] : Array.from(part, (space) => h('span.space', space)),
    );
}

function renderCommand(command: string): Element {
  const lines = wrapCommand(command, COLUMNS).flatMap((line, index) => [index === 0 ? '' : '\n', ...markSpaces(line)]);
  return h(command.startsWith('#') ? 'pre.advice' : 'pre.command', lines);
}

function renderVariable({ name, meaning, example }: PrintedVariable): Element {
  const how =
    example === null
      ? [`. Type `, h('code', `${name}=`), ' and the value.']
      : [', for example: ', h('code', `${name}=${example}`)];
  return h('p.set', [h('b', 'Set '), h('code', name), ` to ${meaning}`, ...how]);
}

function renderProse(markdown: string): ElementContent[] {
  if (markdown.trim() === '') return [];
  const tree = inertTree(markdown);
  const nodes = tree.type === 'root' ? tree.children : [tree];
  return [
    h(
      'div.prose',
      nodes.filter((node) => node.type === 'element' || node.type === 'text'),
    ),
  ];
}

function renderStep({ title, where, prose, text, commands, expect, variables }: PrintedStep, number: string): Element {
  return h('div.step', [
    h('h5', [h('span.tick'), `${number}  ${title}`, ...(where === null ? [] : [h('span.where', ` · ${where}`)])]),
    ...renderProse(prose),
    ...text.map((paragraph) => h('p', paragraph)),
    ...commands.map(renderCommand),
    ...(expect === null ? [] : [h('p', [h('b', 'Expect: '), expect])]),
    ...variables.map(renderVariable),
  ]);
}

export const renderSteps = (steps: readonly PrintedStep[], section: number): Element[] =>
  steps.map((step, index) => renderStep(step, `${section}.${index + 1}`));

/** Steps are numbered through all procedures of a section, so that a number names one step of the plan. */
export function renderProcedures(procedures: readonly PrintedProcedure[], section: number): Element[] {
  let count = 0;
  return procedures.flatMap(({ title, scenario, stages }) => [
    h('h3.procedure', title),
    h('p.lead', [h('b', 'When to use: '), scenario]),
    ...stages
      .filter(({ steps }) => steps.length > 0)
      .flatMap((stage) => [
        h('h4', stage.title),
        ...stage.steps.map((step) => renderStep(step, `${section}.${(count += 1)}`)),
      ]),
  ]);
}
