import { describe, expect, it } from 'vitest';
import {
  describeCadence,
  viewChannels,
  skippedChannels,
  viewAudiences,
} from '../../../../../electron/engine/recovery/run/state/audiences.ts';
import type { AudienceView } from '../../../../../electron/contract/run.ts';
import { AudienceBlock } from '../../../../../electron/contract/runbook.ts';
import { type SimulatedRunOptions, simulatedRun, type SimulatedRun } from '../../../../support/paper-run.ts';
import { TEXTS } from '../../../../support/texts.ts';
import { describeLateness } from '../../../../../electron/contract/run/message-wording.ts';

const BEGUN = Date.parse('2026-11-21T10:00:00.000Z');
const TEXT = { sha256: 'a'.repeat(64), size: 3 };
const EXECUTIVES = {
  id: 'executives',
  title: 'The board',
  channels: ['phone', { kind: 'chat', address: 'Slack #incidents' }, 'email'],
  every: '30m',
  template: '{{title}}: {{progress}}. {{operator}}, {{crane}}',
};

function paper(audiences: readonly unknown[], options: SimulatedRunOptions = {}): SimulatedRun {
  return simulatedRun(
    [
      { kind: 'manual', id: 'a', confirm: 'Done?' },
      { kind: 'manual', id: 'b', confirm: 'Done?', restores_service: true },
      { kind: 'manual', id: 'c', confirm: 'Done?' },
    ],
    { mode: 'live', ...options, audiences },
  );
}

function at(run: SimulatedRun, minutes: number): void {
  run.wall = BEGUN + minutes * 60_000 - 1000; // The next event adds one second.
}

function seen(run: SimulatedRun, minutes: number, wanted: boolean | null = null): AudienceView[] {
  const wall = BEGUN + minutes * 60_000;
  return viewAudiences(run.runState, {
    now: { wall, boot: 'b', up: wall - Date.parse('2026-11-21T00:00:00Z') },
    forecast: { finish: null, restored: null },
    wanted: () => wanted,
    fill: (text) => text,
  });
}

const told = (audience = 'executives', channel = 'phone') =>
  ({
    type: 'comms.told',
    data: { audience, channel, reached: 'Kim', text: TEXT, by: 'Olga', unattended: false },
  }) as const;
const tried = (channel: string) =>
  ({ type: 'comms.tried', data: { audience: 'executives', channel, whom: 'Kim', by: 'Olga' } }) as const;

describe("an audience's due time", () => {
  it('counts from the start, then from the last message, and reports the delay', () => {
    const run = paper([EXECUTIVES]);
    expect(seen(run, 20)[0]).toMatchObject({ due_at: '2026-11-21T10:30:00.000Z', due_in_s: 600, told: [] });
    expect(seen(run, 37)[0]?.due_in_s).toBe(-420);
    at(run, 37);
    run.take(told());
    expect(seen(run, 37)[0]).toMatchObject({
      due_at: '2026-11-21T11:07:00.000Z',
      due_in_s: 1800,
      told: [{ channel: 'phone', reached: 'Kim', late_s: 420 }],
    });
  });

  it('occurs once for a one-time notification, and never for continuous updates', () => {
    const run = paper([
      { id: 'regulators', channels: ['phone'], within: '4h' },
      { id: 'team', channels: ['chat'], every: 'continuous' },
    ]);
    expect(seen(run, 0).map(({ due_in_s }) => due_in_s)).toEqual([4 * 3600, null]);
    run.take(told('regulators'));
    expect(seen(run, 1)[0]?.due_in_s).toBeNull();
  });

  it('is unset if the condition is false, and stays open while it is undecided', () => {
    const run = paper([{ id: 'regulators', channels: ['phone'], within: '4h', when: 'duty == "yes"' }]);
    expect(seen(run, 0, false)[0]).toMatchObject({ due_in_s: null, wanted: false });
    expect(seen(run, 0, null)[0]).toMatchObject({ due_in_s: 4 * 3600, wanted: null, condition: 'duty == "yes"' });
  });

  it('ends with the recovery announcement, and is unset if the outage is below the threshold', () => {
    const run = paper([EXECUTIVES, { id: 'customers', channels: ['email'], after: '1h' }]);
    at(run, 20);
    run.take({ type: 'run.restored', data: { step: 'b' } });
    expect(seen(run, 21).map(({ due_in_s }) => due_in_s)).toEqual([540, null]);
    at(run, 22);
    run.take(told());
    expect(seen(run, 23)[0]?.due_in_s).toBeNull();
  });

  it('follows the exercise clock when paused or at 6x speed, and is unset before the start', () => {
    const run = paper([EXECUTIVES], { mode: 'tabletop' });
    expect(seen(run, 5)[0]?.due_in_s).toBeNull();
    at(run, 10);
    const clock = (why: 'start' | 'speed' | 'hold', speed: number, h_ms: number) =>
      ({ type: 'exercise.clock', data: { h_ms, by: 'Ruth', speed, why } }) as const;
    run.take(clock('start', 1000, 0), clock('speed', 6000, 1000));
    const dueAfter = (minutes: number): number => seen(run, minutes)[0]?.due_in_s ?? Number.NaN;
    expect(dueAfter(11) - dueAfter(12)).toBe(360);
    at(run, 12);
    run.take(clock('hold', 0, run.runState.exercise === null ? 0 : 1000 + 6 * 119_000));
    expect(dueAfter(13)).toBe(dueAfter(500));
    run.take(told());
    expect(seen(run, 12)[0]?.told[0]).toMatchObject({ late_s: 0, h_ms: expect.any(Number) });
    expect(seen(run, 12)[0]?.draft).toMatch(/^EXERCISE EXERCISE EXERCISE/u);
  });
});

describe('the draft', () => {
  it('formats a time parameter for readers', () => {
    const run = paper([{ ...EXECUTIVES, template: 'Up to {{newest}}, in {{place}}.' }], {
      params: { newest: '2026-11-21T08:10:08.231Z', place: 'Kiel' },
    });
    expect(seen(run, 0)[0]?.draft).toBe('Up to 2026-11-21 08:10:08 UTC, in {{place}}.');
  });

  it('marks unknown facts in the text and next to it, and invents nothing', () => {
    expect(seen(paper([EXECUTIVES]), 0)[0]).toMatchObject({
      draft: 'Paper: 0 of 3 steps finished. Olga, ‹crane: unknown›',
      unknown: ['crane'],
    });
  });

  it('has a default for an audience without a template', () => {
    expect(seen(paper([{ id: 'team', channels: ['chat'] }]), 0)[0]?.draft).toBe(
      `Paper: ${TEXTS.recoveryInProgress}. 0 of 3 steps finished. ETA: not yet available. Next update: when there is new information.`,
    );
  });

  it('lists the verified components as restored, and the service once it is restored', () => {
    const front = {
      components: [
        { id: 'db', title: 'The ledger', covered_by: 'a' },
        { id: 'web', title: 'The portal', covered_by: ['a', 'c'] },
      ],
      targets: { rto: '4h', rpo: '15m' },
    };
    const run = paper([{ id: 'team', channels: ['chat'], template: '{{back}}; {{rto_left}}; {{rpo}}' }], { front });
    expect(seen(run, 60)[0]?.draft).toBe('nothing yet; 3 h remaining; not measured yet, RPO 15 min');
    run.settle();
    run.does({ do: 'confirm', step: 'a', evidence: [] });
    run.settle();
    expect(seen(run, 60)[0]?.draft).toMatch(/^The ledger; /u);
    at(run, 90);
    run.take(
      { type: 'run.restored', data: { step: 'b' } },
      { type: 'rpo.measured', data: { step: 'b', newest_at: '2026-11-21T09:50:00Z', achieved_ms: 600_000 } },
    );
    expect(seen(run, 120)[0]?.draft).toBe(
      'the service, since 11:30 UTC; 2 h 30 min remaining; 10 min lost, RPO 15 min',
    );
  });

  it('is marked as an exercise only in a rehearsal or a tabletop', () => {
    expect(seen(paper([EXECUTIVES], { mode: 'rehearsal' }), 0)[0]?.draft).toMatch(
      /^EXERCISE EXERCISE EXERCISE\n\nPaper/u,
    );
    expect(seen(paper([EXECUTIVES]), 0)[0]?.draft).not.toContain('EXERCISE');
  });
});

describe('the selected channel', () => {
  const kinds = (run: SimulatedRun): (string | null)[] => {
    const rows = viewChannels(run.runState, AudienceBlock.parse(EXECUTIVES));
    return [rows.find(({ next }) => next)?.kind ?? null, ...rows.map(({ dead }) => dead)];
  };

  it('is the first, falls back to the next after a failed attempt, and wraps around', () => {
    const run = paper([EXECUTIVES]);
    expect(kinds(run)[0]).toBe('phone');
    run.take(tried('phone'));
    expect(kinds(run)[0]).toBe('chat');
    run.take(tried('chat'), tried('email'));
    expect(kinds(run)[0]).toBe('phone');
  });

  it('resets after a successful contact', () => {
    const run = paper([EXECUTIVES]);
    run.take(tried('phone'), told('executives', 'chat'));
    expect(kinds(run)[0]).toBe('phone');
  });

  it('is never one that is down, matched by kind, synonym or the service in its address', () => {
    const run = paper([EXECUTIVES]);
    run.take({ type: 'outage.marked', data: { dead: ['phone', 'slack'], by: 'Olga' } });
    expect(kinds(run)).toEqual(['email', 'phone', 'slack', null]);
    run.take({ type: 'outage.marked', data: { dead: ['telephony', 'chat', 'mail'], by: 'Olga' } });
    expect(kinds(run)).toEqual([null, 'telephony', 'chat', 'mail']);
  });

  it('is logged with the channels that were skipped', () => {
    const run = paper([EXECUTIVES]);
    run.take({ type: 'outage.marked', data: { dead: ['phone', 'slack'], by: 'Olga' } });
    expect(skippedChannels(viewChannels(run.runState, AudienceBlock.parse(EXECUTIVES)), 'email')).toEqual([
      'phone is down',
      'chat is down (slack)',
    ]);
    expect(
      run.does({ do: 'tell', audience: 'executives', channel: 'email', reached: 'Kim', text: TEXT, unattended: false }),
    ).toMatchObject({
      ok: true,
      events: [{ type: 'comms.told', data: { passed_over: ['phone is down', 'chat is down (slack)'] } }],
    });
  });
});

describe('a notification action', () => {
  it('is rejected for an unknown audience or channel, or without a recipient who was reached', () => {
    const run = paper([EXECUTIVES]);
    expect(
      run.does({ do: 'tell', audience: 'crowd', channel: 'email', reached: 'Kim', text: TEXT, unattended: false }),
    ).toMatchObject({ ok: false, reason: 'Audience "crowd" not found in this run.' });
    expect(
      run.does({ do: 'tell', audience: 'executives', channel: 'email', reached: ' ', text: TEXT, unattended: false }),
    ).toMatchObject({ ok: false });
    expect(run.does({ do: 'not-reached', audience: 'crowd', channel: 'email', whom: '' })).toMatchObject({ ok: false });
    expect(run.does({ do: 'not-reached', audience: 'executives', channel: 'sms', whom: '' })).toMatchObject({
      ok: false,
      reason: 'Audience "executives" has no channel sms.',
    });
  });
});

describe('notification labels', () => {
  it('describe the update interval', () => {
    expect(
      [
        { every: '30m' },
        { within: '4h' },
        { after: '1h' },
        { every: 'continuous' as const },
        { within: '10m', every: '1h' },
        {},
      ].map(describeCadence),
    ).toEqual([
      'every 30 min',
      'once, within 4 h',
      'if the incident lasts longer than 1 h',
      'as updates are available',
      'first within 10 min, then every 1 h',
      'when there is an update',
    ]);
  });

  it('describe the delay', () => {
    expect([null, 5, -5, -60, -420, -7300].map(describeLateness)).toEqual([
      null,
      null,
      'due now',
      'overdue by 1 minute',
      'overdue by 7 minutes',
      'overdue by 2 h 1 min',
    ]);
  });
});
