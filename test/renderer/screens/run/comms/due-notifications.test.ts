import { describe, expect, it } from 'vitest';
import type { AudienceView } from '../../../../../electron/contract/run.ts';
import { secondsUntilDue, dueNotifications } from '../../../../../renderer/src/screens/run/comms/due-notifications.ts';
import {
  describeDoneSteps,
  describeLastNotification,
  describeRunningSteps,
  formatDueIn,
} from '../../../../../renderer/src/screens/run/comms/texts.ts';
import { runView, stepView } from '../../../../support/run-view.ts';

function audience(id: string, due_in_s: number | null, more: Partial<AudienceView> = {}): AudienceView {
  return {
    id,
    title: id,
    cadence: 'every 30 min',
    condition: null,
    wanted: true,
    due_at: due_in_s === null ? null : '2026-09-15T02:00:00.000Z',
    due_in_s,
    told: [],
    channels: [],
    draft: '',
    unknown: [],
    ...more,
  };
}

describe('the notification countdown', () => {
  it('runs between view updates, sorts by due time, and omits audiences without one', () => {
    const view = { audiences: [audience('board', 300), audience('team', null), audience('partners', -60)] };
    expect(dueNotifications(view, 0, 30_000).map((due) => [due.audience.id, due.in_s])).toEqual([
      ['partners', -90],
      ['board', 270],
    ]);
  });

  it('pauses and speeds up with the exercise clock', () => {
    const board = audience('board', 300);
    const at = (speed: number): number | null =>
      secondsUntilDue({ audiences: [board], exercise: { clock: { h_ms: 0, speed } } }, board, 0, 10_000);
    expect([at(0), at(1000), at(6000)]).toEqual([300, 290, 240]);
  });

  it('has a text label, also when overdue', () => {
    expect([600, 30, -10, -400].map(formatDueIn)).toEqual([
      'in 10 min',
      'in under a minute',
      'due now',
      'overdue by 6 minutes',
    ]);
  });

  it('shows who was notified last, and by which clock', () => {
    expect(describeLastNotification(audience('board', 1))).toBe('not notified yet');
    const told = { at: '2026-09-15T01:40:00.000Z', channel: 'phone', reached: 'Kim', late_s: 0 };
    expect(describeLastNotification(audience('board', 1, { told: [told] }))).toBe('notified 01:40 by phone');
    expect(describeLastNotification(audience('board', 1, { told: [{ ...told, h_ms: 720_000 }] }))).toMatch(
      /^notified at 0:12 elapsed by phone$/u,
    );
  });
});

describe('the prefilled handover note', () => {
  it('lists done, skipped, running and halted steps, and pending notifications', () => {
    const view = runView({
      steps: [
        stepView({ id: 'a', number: 1, title: 'Open the vault' }),
        stepView({ id: 'b', number: 2, title: 'Restore', state: 'running', finished_at: null }),
        stepView({ id: 'c', number: 3, title: 'DNS', state: 'skipped', reason: 'no zone' }),
        stepView({ id: 'd', number: 4, title: 'Prove', state: 'failed', reason: 'exit code 1' }),
      ],
      audiences: [audience('board', -5, { title: 'The board' })],
    });
    expect(describeDoneSteps(view)).toBe(
      '1 of 4 steps completed. Last: Step 1 “Open the vault”\nStep 3 “DNS”: skipped, no zone',
    );
    expect(describeRunningSteps(view)).toBe(
      'Step 2 “Restore” is running, started at 01:14 UTC.\nStep 4 “Prove” failed: exit code 1.\nThe notification to “The board” is overdue.',
    );
  });

  it('says so if there is nothing to list', () => {
    const view = runView({
      steps: [
        stepView({
          id: 'a',
          number: 1,
          title: 'Open the vault',
          state: 'pending',
          started_at: null,
          finished_at: null,
        }),
      ],
      current: 'a',
    });
    expect([describeDoneSteps(view), describeRunningSteps(view)]).toEqual([
      'No steps completed yet.',
      'No steps are running. Next: Step 1 “Open the vault”',
    ]);
  });
});
