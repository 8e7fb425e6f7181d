import { expect, it } from 'vitest';
import { type ExerciseInject, parseTypedExerciseTime } from '../../../../electron/contract/tabletop/plan.ts';
import {
  applyInjectDraft,
  missingInInject,
  toInjectDraft,
} from '../../../../renderer/src/screens/tabletop/inject-draft.ts';
import { INJECT_FORM } from '../../../../renderer/src/screens/tabletop/texts.ts';

const INJECT: ExerciseInject = {
  id: 'own-1',
  at: 'H+1:10',
  title: 'The insurer calls',
  for: ['legal', 'finance'],
  questions: ['Who answers?'],
  dead: ['dns'],
  expect: [{ action: 'Report it', within: '10m', score: 5 }, { action: 'Write it down' }],
};

it.each([
  ['60 min', 60],
  ['60', 60],
  ['1 h 30 min', 90],
  ['1:30', 90],
  ['H+0:45', 45],
  ['', null],
  ['soon', null],
  ['-5', null],
  ['1000 h', null],
])('the exercise time "%s" is %s minutes', (typed, minutes) => {
  expect(parseTypedExerciseTime(typed)).toBe(minutes === null ? null : minutes * 60_000);
});

it('the inject form round-trips its input, and drops emptied fields', () => {
  const draft = toInjectDraft(INJECT);
  expect(applyInjectDraft(INJECT, draft)).toEqual(INJECT);
  expect(applyInjectDraft(INJECT, { ...draft, at: '', for: ' ', questions: '\n', expect: [] })).toEqual({
    id: 'own-1',
    at: 'manual',
    title: 'The insurer calls',
    dead: ['dns'],
  });
});

it.each([
  [{}, undefined],
  [{ title: ' ' }, INJECT_FORM.needTitle],
  [{ at: 'soon' }, INJECT_FORM.timeFormat],
  [{ expect: [{ action: 'Act', within: 'soon' }] }, INJECT_FORM.limitFormat],
  [{ questions: 'Why?\n'.repeat(11) }, INJECT_FORM.tooMany],
])('the inject form reports the error in %j', (change, missing) => {
  expect(missingInInject(applyInjectDraft(INJECT, { ...toInjectDraft(INJECT), ...change }))).toBe(missing);
});
