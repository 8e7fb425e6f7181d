/**
 * Tests answers files written for the latest release's runbooks: every step they refer to must still exist, and no new input may
 * be required.
 */
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { checkAnswers } from '../../electron/engine/recovery/run/manager/answers.ts';
import { currentStepPath } from '../../electron/engine/recovery/run/manager/former-ids.ts';
import { SHIPPED } from '../support/shipped-runbooks.ts';
import { readRecorded, releasesWith } from './archives.ts';
import { plansIn, questionsOf } from './questions.ts';
import { REWRITTEN } from './shipped.ts';

const plans = plansIn(SHIPPED);
const Questions = z.record(z.string(), z.record(z.string(), z.string()));
const released = releasesWith('questions.json')
  .flatMap((release) => Object.entries(Questions.parse(readRecorded(release, 'questions.json'))))
  .filter(([id]) => !REWRITTEN.includes(id));

it('has the runbooks of a release to compare with', () => {
  expect(released.length).toBeGreaterThanOrEqual(26);
});

describe.each(released)('answers for %s', (id, steps) => {
  const then = Object.entries(steps).map(([path, words]) => ({ path, words: words.split(' ') }));
  const planOf = () => plans.get(id) ?? expect.fail(`${id} is gone`);

  it('are accepted, for every step and every option', () => {
    const answers = then.flatMap(({ path, words }) => [
      { notes: { [path]: 'Seen' } },
      ...words.filter((word) => word.startsWith('option=')).map((word) => ({ decisions: { [path]: word.slice(7) } })),
    ]);
    for (const one of answers) expect.soft(() => checkAnswers(one, planOf())).not.toThrow();
  });

  it('cover every current prompt', () => {
    const plan = planOf();
    const answered = then.map(({ path, words }) => ({ path: currentStepPath(plan, path), words }));
    const open = plan.steps.flatMap((step) => {
      const call = plan.byPath.get(step.parent ?? '')?.block;
      // A step never prompts if its only condition is a parameter that the calling step sets to false.
      if (call?.kind === 'call' && call.params?.[step.block.when ?? ''] === 'false') return [];
      const given = answered.flatMap(({ path, words }) => (path === step.path ? words : []));
      const asked = questionsOf(plan, step).filter((word) => !word.startsWith('option=') && !given.includes(word));
      return asked.length === 0 ? [] : [`${step.path}: ${asked.join(' ')}`];
    });
    expect(open).toEqual([]);
  });
});
