import { describe, expect, it } from 'vitest';
import { type Closing, NOTHING_SAID } from '../../electron/contract/closing.ts';
import { judgeIncident, proposeStatuses } from '../../electron/contract/incident-outcome.ts';
import { type IncidentFacts, metRto } from '../../electron/contract/incident-summary.ts';
import { describeIncidentPage } from '../../electron/contract/incident-page.ts';
import type { RunView } from '../../electron/contract/run.ts';
import { summariseHealth } from '../../electron/contract/health-results.ts';
import { proposed } from '../support/health-rows.ts';
import { judgeHealth } from '../../electron/contract/run/health.ts';
import { judgeRun } from '../../electron/contract/run/outcome.ts';
import { withStatedLoss } from '../../electron/contract/run/stated-loss.ts';
import { summariseIncident } from '../../electron/contract/summarise-incident.ts';
import { FULL_REHEARSAL, runView, stepView } from '../support/run-view.ts';
import { ROWS, sampleComparison, summaryOf } from '../support/sample-comparison.ts';

const OUTAGE = '2026-09-15T01:12:00.000Z';
const REHEARSAL: IncidentFacts = {
  id: 'joint',
  title: 'Joint rehearsal',
  outage_at: OUTAGE,
  closed: null,
  is_rehearsal: true,
  what: '',
  is_attack: false,
  restore_point: null,
  tampering: null,
  members: ['shop', 'wiki'].map((system) => ({ system, after: [], rto_s: null })),
  critical: [],
  action_items: [],
  rotation: { secrets: [], incomplete: [] },
};
const CHECK = { id: 'check', number: 1, title: 'Check', verb: 'health-check', is_health_check: true } as const;

it.each([
  [{}, 'passed'],
  [{ state: 'overridden' }, 'failed'],
  [{ state: 'skipped', attempts: 0 }, 'not-run'],
  [{ simulated: true }, 'not-run'],
  [{ by_hand: true, check_result: 'unknown' }, 'incomplete'],
  [{ by_hand: true, check_result: 'failed' }, 'failed'],
] as const)('a health check with %j counts as %s', (part, state) => {
  expect(judgeHealth(runView({ steps: [stepView({ ...CHECK, ...part })] })).state).toBe(state);
});

it.each([
  ['http://10.0.0.11:8080/orders?id=2', 'GET /orders?id=2'],
  ['https://[2001:db8::1]/', 'GET /'],
  ['https://1.example.com/', 'https://1.example.com/'],
])('the health check of a rebuild shows %s as %s', (health_url, check) => {
  expect(judgeHealth(runView({ steps: [stepView({ ...CHECK, captures: { health_url } })] })).check).toBe(check);
});

it('a health check that passes does not hide an earlier one that failed', () => {
  const steps = [stepView({ ...CHECK, state: 'overridden' }), stepView({ ...CHECK, id: 'second', number: 2 })];
  expect(judgeHealth(runView({ steps })).state).toBe('failed');
});

describe('the result', () => {
  const health = stepView({ id: 'health', number: 1, restores_service: true });
  const good = (system: string, fields: Partial<RunView> = {}): RunView =>
    runView({ id: system, system, mode: 'live', steps: [health], ...fields });
  const results = (wiki: Partial<RunView>, works: Closing['works'] | null = null) => {
    const runs = [good('shop'), good('wiki', wiki)];
    const closing = works === null ? null : { ...NOTHING_SAID, works, by: 'Nina', at: OUTAGE, unattended: false };
    return summariseIncident(runs, closing);
  };
  const judge = (...given: Parameters<typeof results>) => judgeIncident(results(...given));
  const SKIPPED = { steps: [{ ...health, state: 'skipped' as const }] };

  it.each<[Partial<RunView>, string]>([
    [{}, 'Rehearsal passed'],
    [{ steps: [{ ...health, simulated: true }] }, 'Rehearsal not verified'],
    [{ rpo: { target_s: 60, achieved_s: null, met: null, newest_at: null } }, 'Rehearsal not verified'],
    [{ rto: { target_s: 60, achieved_s: 1860, met: false } }, 'Rehearsal failed to meet an objective'],
    [{ steps: [{ ...health, state: 'overridden' }] }, 'Rehearsal failed'],
  ])('of a joint rehearsal is that of its worst run: %#', (wiki, title) => {
    const runs = [good('shop', { mode: 'rehearsal' }), good('wiki', { mode: 'rehearsal', ...wiki })];
    expect(judgeIncident(summariseIncident(runs, null, REHEARSAL)).title).toBe(title);
  });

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
    expect(all.systems.map(metRto)).toEqual([true, null]);
    expect(all.systems.map(({ assessment }) => assessment?.health.state)).toEqual(['passed', 'not-run']);
  });

  it.each([
    ['site', 'passed'],
    ['odd', 'different'],
    ['service', 'failed'],
  ] as const)('without a health check, a comparison with the row "%s" counts as %s', (row, word) => {
    const comparison = sampleComparison({ rows: [ROWS[row]] });
    const all = results({ rebuild: { site: 'server', server: null, snapshot: null, handover: null, comparison } });
    expect(all.systems.map(({ assessment }) => assessment?.health.state)).toEqual(['passed', word]);
  });

  it('proposes a status for closing only where the runs have shown it', () => {
    expect(proposeStatuses(results(SKIPPED))).toEqual({ shop: 'yes' });
    expect(proposeStatuses(results({ state: 'aborted', restored_at: null }))).toEqual({ shop: 'yes', wiki: 'no' });
  });

  it('gives both reasons of an overridden check, even if the operator says that the system works', () => {
    const steps = [
      stepView({ ...CHECK, state: 'overridden', failure: 'HTTP 502', reason: 'It is warming up' }),
      health,
    ];
    const coverage = {
      ...FULL_REHEARSAL,
      scope: 'live',
      health: summariseHealth([proposed('Page', 'failed')]),
    } as const;
    const summary = results({ steps, coverage }, { shop: 'yes', wiki: 'yes' });
    const text = 'Wiki: “Check” was overridden. Failure: HTTP 502. Reason given: It is warming up.';
    expect(judgeIncident(summary)).toMatchObject({ result: 'warning', warnings: [text] });
    const { headline, outcome, warnings, systems } = describeIncidentPage(summary);
    expect(headline).toBe('1 of 2 systems was recovered. Wiki is not confirmed to be working.');
    expect([outcome?.title, outcome?.ok, warnings]).toEqual(['Recovery not verified', false, [text]]);
    expect(systems.map(({ isBack }) => isBack)).toEqual([true, false]);
    expect(describeIncidentPage(results({ steps, coverage })).figures[0]?.met).toBeNull();
    expect(proposeStatuses(results({ steps, coverage }))).toEqual({ shop: 'yes' });
  });

  it('has the failures, approvals and notifications on page one, in order', () => {
    const at = (minute: number): string => `2026-09-15T01:${minute}:00.000Z`;
    const approval = { name: 'Ruth', verdict: 'approved', title: 'Restore' } as const;
    const summary = results({
      spans: [{ what: 'halted', step: 'health', attempt: 1, from: at(22), to: at(23) }],
      approval_history: [21, 24].map((minute) => ({ ...approval, at: at(minute) })),
      status_updates: [{ whom: 'the CEO', text: '', expected_at: null, next_at: null, by: 'Nina', at: at(25) }],
    });
    const timeline = describeIncidentPage(summary).sections.find(({ title }) => title === 'Timeline')?.paragraphs;
    expect(timeline?.filter((line) => line.includes('Wiki: '))).toEqual([
      '01:21: Wiki: Ruth approved “Restore”.',
      '01:22: Wiki: “Step 1” failed or was interrupted.',
      '01:24: Wiki: Ruth approved “Restore”.',
      '01:25: Wiki: Sent a status update to the CEO.',
    ]);
  });

  it('is not complete while a service of the rebuild is down, although the health check passed', () => {
    const comparison = sampleComparison({ rows: [ROWS.service] });
    const summary = results({
      steps: [stepView(CHECK), health],
      coverage: { ...FULL_REHEARSAL, scope: 'live', comparison: summaryOf(comparison) },
      rebuild: { site: 'server', server: null, snapshot: null, handover: null, comparison },
    });
    expect(judgeIncident(summary).title).toBe('Recovery not verified');
    expect(summary.systems[1]?.assessment?.health.state).toBe('failed');
    expect(describeIncidentPage(summary).headline).toContain('Wiki is not confirmed');
  });

  it('never shows a stated data loss as met, but as missed if it exceeds the RPO', () => {
    const figureOf = (as_of: string) => {
      const rpo = withStatedLoss(runView().rpo, OUTAGE, { as_of, by: 'Lou' });
      return describeIncidentPage(summariseIncident([good('shop', { rpo })], null)).figures[1];
    };
    expect(figureOf(OUTAGE)).toMatchObject({ met: null, judgement: expect.stringMatching(/as stated$/u) });
    expect(figureOf('2026-09-14T01:00:00.000Z')?.met).toBe(false);
  });

  it('has the result of a run that lacks data', () => {
    const lacking = { left_behind: ['db: not removed'] };
    expect(judge(lacking).verdict).toBe(judgeRun(good('wiki', lacking))?.verdict);
  });

  it('leaves a system without data out of the data loss, but not one whose loss is unknown', () => {
    const rpo = { target_s: 60, achieved_s: null, met: null, newest_at: null };
    expect(describeIncidentPage(results({ rpo })).figures[1]?.met).toBeNull();
    const summary = results({ rpo: { ...rpo, has_no_data: true } });
    expect(describeIncidentPage(summary).figures[1]?.met).toBe(true);
    expect(judgeIncident(summary).result).toBe('success');
  });

  it("judges a system by what its database's owner has lost, if the incident has restored that", () => {
    const ofOwner = { target_s: 3600, achieved_s: 27, met: true, newest_at: '2026-09-15T01:12:08.000Z' };
    const outage_at = '2026-09-15T01:12:35.000Z';
    const owner = good('db', { outage_at, rpo: ofOwner });
    const client = good('shop', {
      outage_at,
      rpo: { target_s: 10, achieved_s: null, met: null, newest_at: null, has_no_data: true, data_owners: ['db'] },
    });
    const summary = summariseIncident([owner, client], null);
    expect(summary.systems.map(({ lost_s }) => lost_s)).toEqual([27, 27]);
    expect(judgeIncident(summary).warnings).toEqual(['Shop: The RPO was exceeded.']);
    expect(JSON.stringify(describeIncidentPage(summary))).toContain('between 01:12:08 and 01:12:35 UTC was lost');
    expect(summariseIncident([client], null).systems).toMatchObject([{ has_no_data: true, lost_s: null }]);
  });
});
