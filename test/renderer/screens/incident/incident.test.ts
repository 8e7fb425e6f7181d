import { describe, expect, it } from 'vitest';
import { type Closing, NOTHING_SAID } from '../../../../electron/contract/closing.ts';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { summariseIncident } from '../../../../electron/contract/incident-summary.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { proposeStatuses } from '../../../../renderer/src/screens/closing/closing-draft.ts';
import {
  judgeIncident,
  listResults,
  readSystemHealth,
} from '../../../../renderer/src/screens/incident/end/judge-incident.ts';
import { chooseShown, hasEnded, listHeld } from '../../../../renderer/src/screens/incident/members.ts';
import { runView, stepView } from '../../../support/run-view.ts';
import { ROWS, sampleComparison } from '../../../support/sample-comparison.ts';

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

describe('the result', () => {
  const health = stepView({ id: 'health', number: 1, restores_service: true });
  const good = (system: string, fields: Partial<RunView> = {}): RunView =>
    runView({ id: system, system, mode: 'live', steps: [health], ...fields });
  const results = (wiki: Partial<RunView>, works: Closing['works'] | null = null) => {
    const runs = [good('shop'), good('wiki', wiki)];
    const closing = works === null ? null : { ...NOTHING_SAID, works, by: 'Nina', at: OUTAGE, unattended: false };
    return listResults(summariseIncident(runs, closing).systems, runs);
  };
  const judge = (...given: Parameters<typeof results>) => judgeIncident(incident(), results(...given));
  const SKIPPED = { steps: [{ ...health, state: 'skipped' as const }] };

  it('is green if every system is verified and met its objectives', () => {
    expect(judge({})).toMatchObject({ result: 'success', summary: 'Shop and Wiki are recovered.' });
  });

  it.each<[string, Partial<RunView>, string]>([
    ['the RTO', { rto: { target_s: 60, achieved_s: 1860, met: false } }, 'Wiki missed an objective'],
    ['the RPO', { rpo: { target_s: 60, achieved_s: 690, met: false, newest_at: OUTAGE } }, 'Wiki missed an objective'],
    ['its health check', SKIPPED, 'Wiki is not verified'],
  ])('is amber if a system missed %s', (_, wiki, summary) => {
    expect(judge(wiki)).toMatchObject({ result: 'warning', summary: expect.stringContaining(summary) });
  });

  it('is red if a run was aborted, or the operator closed a system as not recovered', () => {
    const red = { result: 'failure', summary: 'Wiki is not recovered.' };
    expect(judge({ state: 'aborted', restored_at: null })).toMatchObject(red);
    expect(judge({}, { wiki: 'no' })).toMatchObject(red);
  });

  it('counts neither the RTO nor the health check of an unverified system as passed', () => {
    const all = results(SKIPPED);
    expect(all.map(({ isRtoMet }) => isRtoMet)).toEqual([true, null]);
    expect(all.map((one) => readSystemHealth(one).status.word)).toEqual(['Passed', 'Not run']);
  });

  it.each([
    ['site', 'Passed'],
    ['odd', 'Different'],
    ['service', 'Failed'],
  ] as const)('without a health check, a comparison with the row "%s" counts as %s', (row, word) => {
    const comparison = sampleComparison({ rows: [ROWS[row]] });
    const all = results({ rebuild: { site: 'server', server: null, snapshot: null, handover: null, comparison } });
    expect(all.map((one) => readSystemHealth(one).status.word)).toEqual(['Passed', word]);
  });

  it('proposes a status for closing only where the runs have shown it', () => {
    expect(proposeStatuses(results(SKIPPED))).toEqual({ shop: 'yes' });
    expect(proposeStatuses(results({ state: 'aborted', restored_at: null }))).toEqual({ shop: 'yes', wiki: 'no' });
  });
});
