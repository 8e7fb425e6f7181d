import { describe, expect, it } from 'vitest';
import { allowedActions } from '../../../../renderer/src/screens/run/allowed-actions.ts';
import { waitingLabel } from '../../../../renderer/src/screens/run/waiting-label.ts';
import { stepView } from '../../../support/run-view.ts';

/** Returns the names of the allowed actions. */
function offered(step: Partial<Parameters<typeof stepView>[0]>): string[] {
  return Object.entries(allowedActions(stepView({ id: 'a', number: 1, ...step })))
    .flatMap(([name, is]) => (is ? [name] : []))
    .sort();
}

describe('the list of secondary actions', () => {
  it('includes every way to resolve a failure', () => {
    expect(offered({ state: 'failed', waiting_for: 'answer', gotos: ['later'] })).toEqual([
      'byHand',
      'defer',
      'elsewhere',
      'override',
      'skip',
    ]);
  });

  it('never bypasses an approval', () => {
    expect(offered({ kind: 'approve', state: 'waiting', waiting_for: 'approval' })).toEqual(['block', 'defer']);
    expect(offered({ kind: 'approve', state: 'failed', waiting_for: 'answer' })).toEqual(['defer']);
  });

  it('leaves a step of unknown outcome to the outcome prompt', () => {
    expect(offered({ state: 'unknown', waiting_for: 'outcome' })).toEqual(['defer']);
  });

  it('does not defer a step twice, or treat a deferred step as failed', () => {
    const due = { kind: 'manual', state: 'waiting', waiting_for: 'answer' } as const;
    expect(offered(due)).toEqual(['block', 'byHand', 'override', 'skip']);
    expect(waitingLabel(stepView({ id: 'a', number: 1, ...due }))).toBe('deferred, now due');
    expect(waitingLabel(stepView({ id: 'a', number: 1, state: 'failed', waiting_for: 'answer' }))).toContain('failed');
  });
});

it('asks for manual work at a cutover only if no DNS script follows it', () => {
  const cutover = stepView({ id: 'cutover', number: 1, kind: 'manual', state: 'waiting', waiting_for: 'confirmation' });
  expect(waitingLabel({ ...cutover, restores_service: true })).toContain('perform manually');
  expect(waitingLabel(cutover)).toBe('needs your confirmation');
});
