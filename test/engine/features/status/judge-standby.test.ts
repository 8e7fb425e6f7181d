import { describe, expect, it } from 'vitest';
import type { RecoveryTime } from '../../../../electron/contract/recovery-time.ts';
import { DAY_MS, iso } from '../../../../electron/contract/wording.ts';
import { judgeStandby, type StandbyFacts } from '../../../../electron/engine/features/status/judge-standby.ts';
import type { DatedStandbyEvent } from '../../../../electron/engine/rebuild/standby-events.ts';

const NOW = Date.parse('2027-03-10T08:00:00Z');
const ABOUT = { system: 'app1', address: 'root@spare' };
const REHEARSED: RecoveryTime = {
  scope: 'full',
  untested_steps: 0,
  is_rebuild: true,
  snapshot: 'a',
  is_content_verified: true,
  failed_step: null,
  seconds: 90,
  rto_s: 900,
};

function refreshed(days: number, restore_seconds: number, not_held: string[] = []): DatedStandbyEvent {
  const at = iso(NOW - days * DAY_MS);
  return { type: 'standby.refreshed', at, data: { ...ABOUT, data_at: at, seconds: 40, restore_seconds, not_held } };
}

const FILLED = refreshed(9, 3000);
const HELD: DatedStandbyEvent = {
  type: 'standby.held',
  at: iso(NOW),
  data: { ...ABOUT, reason: 'It did not answer.' },
};
const REMOVED: DatedStandbyEvent = { type: 'standby.removed', at: iso(NOW), data: { ...ABOUT, by: 'Kim' } };

describe('the recovery time of a system with a standby', () => {
  it.each<[string, Partial<StandbyFacts>, string, number, string[]]>([
    ['a recent refresh', { events: [FILLED, refreshed(1, 50)] }, 'current', 40, []],
    ['a slow dependency', { events: [refreshed(1, 50)], waitSeconds: 600 }, 'current', 640, []],
    ['an old refresh', { events: [FILLED, refreshed(3, 50)] }, 'stale', 3040, ['at-risk']],
    ['a refresh that did not pass', { events: [FILLED, refreshed(1, 50), HELD] }, 'held', 3040, ['at-risk']],
    ['signs of an attack', { events: [FILLED, refreshed(1, 50)], isSuspect: true }, 'held', 3040, ['at-risk']],
    ['data that it does not keep', { events: [refreshed(1, 3000, ['mongo'])] }, 'current', 3040, ['note']],
    ['its removal', { events: [refreshed(1, 50), REMOVED] }, 'empty', 90, ['at-risk']],
    ['a move to another server', { events: [refreshed(1, 50)], address: 'root@other' }, 'empty', 90, ['at-risk']],
  ])('after %s', (_, facts, state, seconds, levels) => {
    const judged = judgeStandby({
      ...ABOUT,
      events: [],
      isSuspect: false,
      waitSeconds: 0,
      time: REHEARSED,
      now: NOW,
      ...facts,
    });
    expect(judged.status.state).toBe(state);
    expect(judged.time?.seconds).toBe(seconds);
    expect(judged.findings.map(({ level }) => level)).toEqual(levels);
  });
});
