/**
 * Tests answers files written for a release's runbooks: every step they refer to must still exist, and no new input may
 * be required.
 */
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { checkAnswers } from '../../electron/engine/recovery/run/manager/answers.ts';
import { currentStepPath } from '../../electron/engine/recovery/run/manager/former-ids.ts';
import { SHIPPED } from '../support/shipped-runbooks.ts';
import { plansIn, questionsOf } from './questions.ts';

/**
 * Steps where a run with answers for f91b718 now waits for input, because continuing was unsafe or could not work. They
 * are listed in CHANGELOG.md.
 */
const NEWLY_ASKED: Readonly<Record<string, readonly string[]>> = {
  // promote-aurora is only reached through a new option, which old answers never select.
  'kredete-database-failover': ['promote-aurora: typed'],
  'kredete-region-failover': ['promote-aurora: approvals=1'],
  'kredete-full-recovery': ['protect-mongo-backups: confirmation', 'restore-other-stores: confirmation evidence=note'],
};

/** The same list for answers written for f91b718 or 85f2703. */
const ASKED_SINCE: Readonly<Record<string, readonly string[]>> = {
  // Only asked when the primary's node is down, in which case the run could not continue before.
  'veza-database-failover': ['node-is-off: confirmation'],
};

const plans = plansIn(SHIPPED);
const Questions = z.record(z.string(), z.record(z.string(), z.string()));
const released = globSync(join(import.meta.dirname, '*/questions.json')).flatMap((file) =>
  Object.entries(Questions.parse(JSON.parse(readFileSync(file, 'utf8')))).map(
    ([id, steps]) => [basename(dirname(file)), id, steps] as const,
  ),
);

it('has the runbooks of a release to compare with', () => {
  expect(released.length).toBeGreaterThanOrEqual(26);
});

describe.each(released)('answers of %s for %s', (release, id, steps) => {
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
    const known = { f91b718: [NEWLY_ASKED, ASKED_SINCE], '85f2703': [ASKED_SINCE] }[release] ?? [];
    expect(open).toEqual(known.flatMap((asked) => asked[id] ?? []));
  });
});
