import { describe, expect, it } from 'vitest';
import { hasEnded, type IncidentMember, type IncidentView } from '../../../../electron/contract/incident-view.ts';
import { chooseShown, listHeld } from '../../../../renderer/src/screens/incident/members.ts';

const OUTAGE = '2026-09-15T01:12:00.000Z';
const RUN = {
  id: 'r',
  begun_at: OUTAGE,
  finished_at: null,
  operator: null,
  current: null,
  over: 0,
  steps: 2,
  from: null,
};
const RUNNING = { state: 'open', run: { ...RUN, state: 'running' } } as const;
const ASKING = { ...RUNNING, needs_operator: { kind: 'confirmation', run: 'r', step: 's', text: 'Cut over' } } as const;
const RECOVERED = { state: 'recovered', run: { ...RUN, state: 'succeeded', finished_at: OUTAGE } } as const;
const ABORTED = { state: 'ended', run: { ...RUN, state: 'aborted', finished_at: OUTAGE } } as const;

function member(system: string, fields: Partial<IncidentMember> = {}): IncidentMember {
  return {
    runbook: system,
    title: system,
    system,
    after: [],
    lacking: [],
    run: null,
    earlier: [],
    target_s: null,
    achieved_s: null,
    met: null,
    slack_s: null,
    despite: null,
    recovered_at: null,
    forecast_at: null,
    begins_at: null,
    state: 'blocked',
    ...fields,
  };
}

function incident(...members: IncidentMember[]): IncidentView {
  const total = { target_s: null, achieved_s: null, forecast_s: null, forecast_at: null, met: null };
  return {
    id: 'i',
    title: 'Fire',
    outage_at: OUTAGE,
    declared_at: OUTAGE,
    closed: null,
    members,
    critical: [],
    mode: 'live',
    state: 'open',
    opened: { by: 'Nina', at: OUTAGE },
    total: { ...total, recovered: 0, of: members.length },
  };
}

describe('the shown system', () => {
  const shown = (login: Partial<IncidentMember>, shop: Partial<IncidentMember>, state = {}, isAtKeys = false) =>
    chooseShown(
      incident(member('login', login), member('shop', shop)),
      { runbook: 'login', isPinned: false, wasOffered: false, ...state },
      isAtKeys,
    )?.system;

  it('is at first the one that needs the operator', () => {
    expect(shown(RUNNING, ASKING, { runbook: null }, true)).toBe('shop');
  });

  it('changes to a new question only while the operator is idle and Enter has no meaning', () => {
    expect(shown(RUNNING, ASKING)).toBe('shop');
    expect(shown(RUNNING, ASKING, {}, true)).toBe('login');
    expect(shown(RUNNING, ASKING, { wasOffered: true })).toBe('login');
    expect(shown(ASKING, ASKING)).toBe('login');
  });

  it('follows the work, unless the operator selected it', () => {
    expect(shown(RECOVERED, RUNNING)).toBe('shop');
    expect(shown(RECOVERED, RUNNING, { isPinned: true })).toBe('login');
  });
});

describe('a failure', () => {
  const login = member('login', ABORTED);
  const blocked = [member('mail', { lacking: ['shop'] }), member('shop', { lacking: ['login'] })];

  it('blocks its indirect dependents, but not one that was started anyway', () => {
    const all = incident(login, ...blocked, member('wiki', { ...RUNNING, lacking: ['login'] }));
    expect(listHeld(all, login).map(({ system }) => system)).toEqual(['mail', 'shop']);
  });

  it('ends the incident only when nothing else runs or can start', () => {
    expect(hasEnded(incident(login, ...blocked))).toBe(true);
    expect(hasEnded(incident(login, member('wiki', RUNNING)))).toBe(false);
    expect(hasEnded(incident(login, member('wiki', { state: 'ready' })))).toBe(false);
    expect(hasEnded(incident())).toBe(false);
  });
});
