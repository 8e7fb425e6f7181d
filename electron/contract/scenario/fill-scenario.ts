/** Substitutes an organisation's facts throughout a scenario. */
import { expectationsOf } from '../runbook.ts';
import { type ExerciseInject, parseExerciseTime } from '../tabletop/plan.ts';
import { FactName, type Facts } from './facts.ts';
import { fillText, listPlaceholders } from './fill-text.ts';
import type { Scenario } from './scenario.ts';

const USUAL_POINTS = 10;

function fillList(texts: readonly string[], facts: Facts): string[] {
  return texts.map((text) => fillText(text, facts)).filter((text) => text !== '');
}

/** Returns the injects in firing order. Injects whose text is empty after substitution are dropped. */
export function listComingInjects({ injects }: Scenario, facts: Facts): ExerciseInject[] {
  const time = ({ at }: ExerciseInject): number => parseExerciseTime(at) ?? Number.MAX_SAFE_INTEGER;
  return injects
    .filter(({ text }) => text === undefined || fillText(text, facts) !== '')
    .sort((a, b) => time(a) - time(b));
}

function fillInject(inject: ExerciseInject, facts: Facts): ExerciseInject {
  const filled: ExerciseInject = { id: inject.id, at: inject.at, title: fillText(inject.title, facts) };
  for (const field of ['text', 'see', 'note'] as const) {
    const text = fillText(inject[field] ?? '', facts);
    if (text !== '') filled[field] = text;
  }
  for (const field of ['for', 'questions', 'hints'] as const) {
    const texts = fillList(inject[field] ?? [], facts);
    if (texts.length > 0) filled[field] = texts;
  }
  const expect = expectationsOf(inject)
    .map((expectation) => ({ score: USUAL_POINTS, ...expectation, action: fillText(expectation.action, facts) }))
    .filter(({ action }) => action !== '');
  return expect.length === 0 ? filled : { ...filled, expect };
}

export function fillScenario(scenario: Scenario, facts: Facts): Scenario {
  return {
    title: fillText(scenario.title, facts),
    summary: fillText(scenario.summary, facts),
    minutes: scenario.minutes,
    story: fillText(scenario.story, facts),
    objectives: fillList(scenario.objectives, facts),
    note: fillText(scenario.note, facts),
    injects: listComingInjects(scenario, facts).map((inject) => fillInject(inject, facts)),
  };
}

export function listUsedFacts({ title, summary, story, objectives, note, injects }: Scenario): FactName[] {
  const ofInjects = injects.flatMap((inject) => [
    ...[inject.title, inject.text, inject.see, inject.note].filter((text) => text !== undefined),
    ...[inject.for, inject.questions, inject.hints].flatMap((list) => list ?? []),
    ...expectationsOf(inject).map(({ action }) => action),
  ]);
  const texts = [title, summary, story, ...objectives, note, ...ofInjects];
  const used = new Set(texts.flatMap(listPlaceholders).map(({ name }) => name));
  return FactName.options.filter((name) => used.has(name));
}
