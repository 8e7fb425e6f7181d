/** Writes the steps of a runbook as bash functions, one for each phase. `dialogue.sh` has the functions that they call. */
import { hash } from 'node:crypto';
import {
  continuedTitle,
  type Phase,
  type PrintedProcedure,
  type PrintedStep,
  type PrintedVariable,
} from '../../../script-writer/printed-step.ts';
import { quote, quoteAll, toIdentifier, toOneLine } from '../../../script-writer/shell-syntax.ts';

/** A step with its continuations. They are finished and repeated together. */
type Unit = [PrintedStep, ...PrintedStep[]];

const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
const block = (condition: string, lines: readonly string[]): string[] => [
  `if ${condition}; then`,
  ...indent(lines.length === 0 ? [':'] : lines),
  'fi',
];
const shortHash = (text: string): string => hash('sha256', text).slice(0, 8);

/** Double quotes keep a sentence with apostrophes readable. */
export const quoteText = (text: string): string =>
  `"${toOneLine(text)
    .replace(/[“”]/gu, '"')
    .replaceAll('’', "'")
    .replace(/["$`\\]/gu, '\\$&')}"`;

const explain = (text: string): string => `explain ${quoteText(text)}`;
const checked = (command: string): string => (command.endsWith(' &') ? command : `${command}; must_succeed`);

function groupSteps(steps: readonly PrintedStep[]): Unit[] {
  const units: Unit[] = [];
  for (const step of steps) {
    const last = units.at(-1);
    if (last !== undefined && step.title === continuedTitle(last[0].title)) last.push(step);
    else units.push([step]);
  }
  return units;
}

function formatQuestion({ name, meaning, example, isOptional, scope }: PrintedVariable, usual: string): string {
  const shared = scope === 'step' ? '"step.$STEP"' : (scope ?? usual);
  const text = quoteText(example === null ? meaning : `${meaning}, such as ${example}`);
  return `ask_for ${shared} ${name} ${text}${isOptional === true ? ' optional' : ''}`;
}

function formatCommands({ commands, expect, unpacking = [] }: PrintedStep, isJudged: boolean): string[] {
  const isAdvice = (index: number): boolean => commands[index]?.startsWith('#') === true;
  const last = commands.findLastIndex((_, index) => !isAdvice(index) && !isAdvice(index - 1));
  const formatted = commands.map((command, index) => {
    if (isAdvice(index)) return [explain(command.slice(2))];
    const expected = index === last ? expect : null;
    if (!isJudged || (expected === null && !isAdvice(index - 1))) return [checked(command)];
    return ['for (( ; ; )); do', ...indent([command, `is_as_expected ${quoteText(expected ?? '')} && break`]), 'done'];
  });
  for (const { start, length } of unpacking.toReversed()) {
    const mark = `IS_UNPACKED[x${shortHash(commands.slice(start, start + length).join())}]`;
    const lines = formatted.slice(start, start + length).flat();
    formatted.splice(start, length, block(`[ -z "\${${mark}}" ]`, [...lines, `${mark}=yes`]));
  }
  const isShown = expect !== null && (!isJudged || last === -1);
  return [...(isShown ? [explain(`Expect: ${expect}`)] : []), ...formatted.flat()];
}

function formatBody(unit: Unit, runbook: string): string[] {
  const [{ phase, backup, prose }] = unit;
  const isManual = unit.some((step) => step.isManual === true || step.isGap);
  const isJudged = unit.some((step) => step.isJudged === true);
  const hasCommands = unit.some(({ commands }) => commands.length > 0);
  const scope = phase === 'select' ? shortHash(backup?.location ?? '') : runbook;
  const texts = [...(prose.match(/.+/gu) ?? []), ...unit.flatMap(({ text }) => text)].map(explain);
  const work = unit.flatMap((step) => [
    ...formatCommands(step, isJudged),
    ...step.variables.map((one) => formatQuestion(one, scope)),
  ]);
  if (isManual) {
    const question = hasCommands ? 'Run these commands?' : 'Have you done this?';
    return [...texts, ...block(`confirm_step ${quote(question)}`, [...work, 'end_step'])];
  }
  // The other phases change nothing, and a resumed recovery needs their variables and output again.
  const isFinal = phase === 'restore' || (backup !== undefined && phase !== 'select');
  return [...texts, ...work, ...(isFinal ? ['end_step'] : [])];
}

function formatUnit(unit: Unit, number: number, runbook: string, system: string): string[] {
  const [{ title, where, backup, phase }] = unit;
  const begin = `begin_step ${number} ${quoteText(where === null ? title : `${title} (${where})`)}`;
  const body = formatBody(unit, runbook);
  if (backup === undefined) return block(begin, body);
  const { name, location, variable, isCopy } = backup;
  const lines = block(`[ ${isCopy ? '-n' : '-z'} "$${variable}" ] && ${begin}`, body);
  if (phase !== 'select' || isCopy) return lines;
  const select = [
    explain(
      `Its usual location is ${location}. Prefer that unless it is lost or encrypted, because it may have later backups.`,
    ),
    checked(quoteAll(['select_location', shortHash(location), variable, `${system}/${name}`])),
  ];
  return [...block(`begin_step ${number} ${quoteText(`Locate the backup ${name}`)}`, select), ...lines];
}

export function formatProcedure({ runbook, title, stages }: PrintedProcedure, system: string): string[] {
  const phases = new Map<Phase, string[]>([['prepare', []]]);
  const restoring = new Set<Phase>();
  let number = 0;
  for (const unit of groupSteps(stages.flatMap(({ steps }) => steps))) {
    const [{ phase = 'restore', backup }] = unit;
    // The two ways to restore share a number, so that either finishes the step.
    if (backup?.isCopy !== true) number += 1;
    if (backup !== undefined && phase !== 'select') restoring.add(phase);
    phases.set(phase, [...(phases.get(phase) ?? []), ...formatUnit(unit, number, runbook, system)]);
  }
  const prefix = `${toIdentifier(runbook)}__`;
  const functions = [...phases].map(([phase, lines]) => {
    const body = restoring.has(phase) ? [`${prefix}select`, ...lines] : lines;
    return [`${prefix}${phase}() {`, ...indent(body.length === 0 ? [':'] : body), '}'].join('\n');
  });
  return [`# ---- ${toOneLine(title)} ----`, ...functions];
}
