import { expect, it } from 'vitest';
import type { ClosingAnswers } from '../../electron/contract/closing.ts';
import { findImpossibleRecoveryTime } from '../../electron/contract/impossible-times.ts';
import type { RunView } from '../../electron/contract/run.ts';
import { runView, stepView } from '../support/run-view.ts';

const at = (time: string): string => `2026-09-15T${time}:00.000Z`;
const restore = stepView({ id: 'load', number: 1, is_restore: true, finished_at: at('01:25') });
const cutover = stepView({ id: 'cutover', number: 2, finished_at: at('01:35') });
const YES = { ampora: 'yes' } as const;

it.each<[string, Partial<RunView>, ClosingAnswers['works'], boolean]>([
  ['01:11', { state: 'aborted', restored_at: null }, YES, false],
  ['01:15', { state: 'aborted', restored_at: null }, YES, true],
  ['01:15', { steps: [] }, YES, false],
  ['01:24', { steps: [restore] }, YES, false],
  ['01:26', { steps: [restore] }, YES, true],
  ['01:34', { steps: [restore, cutover] }, { ampora: 'partly' }, false],
  ['01:35', { steps: [restore, cutover] }, YES, true],
  ['01:34', { steps: [restore, cutover] }, { ampora: 'no', wiki: 'yes' }, true],
  ['01:40', {}, { ampora: 'no' }, false],
])('judges %s as a time of recovery: %#', (time, changes, works, isPossible) => {
  const run = runView({ mode: 'live', begun_at: at('01:20'), ...changes });
  expect(findImpossibleRecoveryTime({ works, works_at: at(time) }, at('01:12'), [run]) === null).toBe(isPossible);
});
