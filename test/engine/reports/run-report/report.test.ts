import { VERSION } from '../../../../electron/engine/base/platform/version.ts';
import { describe, expect, it } from 'vitest';
import { Report } from '../../../../electron/contract/report.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import type { JournalEvent } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { sampleComparison, summaryOf } from '../../../support/sample-comparison.ts';
import { FULL_REHEARSAL, runView, smallRunbook, stepView } from '../../../support/run-view.ts';
import { buildReport } from '../../../../electron/engine/reports/run-report/build-report.ts';
import { renderReport } from '../../../../electron/engine/reports/run-report/render-report.ts';
import { ofScript, proposed } from '../../../support/health-rows.ts';
import { TEXTS } from '../../../support/texts.ts';

function report(view: Partial<RunView> = {}, events: JournalEvent[] = []): Report {
  return buildReport({
    view: runView(view),
    runbook: smallRunbook(),
    signature: { state: 'signed', signers: ['release/2026'] },
    readiness: null,
    events,
    people: [],
    enrolments: [],
    readText: () => null,
    record: {
      entries: 42,
      head: { size: 42, hash: 'ef'.repeat(32) },
      checkpoint: null,
      checkpoints: [],
      verified: true,
      device: 'device/kit-03',
    },
    version: VERSION,
    now: new Date('2026-09-15T02:00:00Z'),
  });
}

it.each(['rehearsal', 'live'] as const)('counts the health checks first, and lists them once: %s', (mode) => {
  const rows = [proposed('SMB answers'), ofScript('HR is closed', 'failed', { detail: '<b>read</b> salaries' })];
  const checked = Report.parse(report({ mode, health_checks: { rows } }));
  const body = renderReport(checked, 'html').replace(/<script[^]*?<\/script>/gu, '');
  expect(body).toMatch(/1 of 2 health checks failed[^]*1 of 2 health checks failed[^]*HR is closed[^]*SMB answers/u);
  expect(body).not.toContain('<b>read');
  expect(renderReport(checked, 'md').match(/salaries/gu)).toHaveLength(1);
});

describe('the report says first whether the target was met', () => {
  it('has the headline of the terminal, and the time to spare', () => {
    const sound = report({ steps: [stepView({ id: 'restore', number: 1 })] });
    expect(sound.results).toMatchObject({ met: true, verdict: expect.stringMatching(/^Rehearsal passed\. /u) });
    expect(renderReport(sound, 'html')).toContain('Met, 3 h 29 min under the objective');
  });

  it('shows unverified data before the figures, and does not call the objectives met', () => {
    const comparison = { ...summaryOf(sampleComparison({ rows: [] })), uncompared: ['databases' as const] };
    const coverage = { ...FULL_REHEARSAL, is_content_verified: false, comparison };
    const doubtful = report({ steps: [stepView({ id: 'restore', number: 1 })], coverage });
    expect(doubtful.results.met).toBeNull();
    expect(renderReport(doubtful, 'html')).toMatch(/<body[^]*The restored data was not verified[^]*class="results"/u);
  });

  it('does not report a rehearsal with leftover resources as met', () => {
    const { results } = report({
      mode: 'rehearsal',
      steps: [stepView({ id: 'restore', number: 1 })],
      left_behind: ['dir: the folder /scratch/dir is still there'],
    });
    expect(results).toMatchObject({
      met: false,
      verdict: 'Rehearsal failed. The sandbox was not fully removed.',
      judgement: { warnings: ['Cleanup did not finish for dir: the folder /scratch/dir is still there.'] },
    });
  });

  it('lists a missed time window as a deviation', () => {
    const late = stepView({
      id: 'dns',
      number: 1,
      title: 'Three health checks fail',
      due: { after: null, by: '2026-09-15T01:14:00.000Z', met: false },
      finished_at: '2026-09-15T01:20:00.000Z',
    });
    expect(report({ mode: 'rehearsal', steps: [late] }).deviations).toContainEqual({
      at: '2026-09-15T01:20:00.000Z',
      step: '1 Three health checks fail',
      what: 'Missed deadline: due by 01:14:00 UTC',
      who: 'Blackstart',
    });
    expect(renderReport(report({ mode: 'rehearsal', steps: [late] }), 'html')).not.toContain(
      'All steps followed the runbook',
    );
  });

  it('counts failed, manual and overridden steps next to the passed assertions', () => {
    const steps = [
      stepView({ id: 'a', number: 1, state: 'failed' }),
      stepView({ id: 'b', number: 2, by_hand: true }),
      stepView({ id: 'c', number: 3, state: 'overridden' }),
      stepView({ id: 'd', number: 4, assertions: [{ ok: true, expected: '1', actual: '1' }] }),
    ];
    expect(report({ steps }).results.judgement?.warnings).toHaveLength(3);
    expect(report({ steps }).not_proven?.map(({ id }) => id)).toEqual(['a', 'b', 'c']);
    expect(renderReport(report({ steps }), 'html')).toContain('× But 2 steps failed');
  });

  it("says how many steps a rehearsal's time excludes, and omits that for a live recovery", () => {
    const steps = [
      stepView({ id: 'build', number: 1, simulated: true }),
      stepView({ id: 'agree', number: 2, kind: 'approve', simulated: true }),
      stepView({ id: 'restore', number: 3 }),
    ];
    expect(report({ mode: 'rehearsal', steps }).results.verdict).toContain(
      '2 steps were not verified by this rehearsal, so a live recovery will take longer.',
    );
    expect(report({ mode: 'live', steps }).results.verdict).not.toContain('take longer');
  });

  it.each(['html', 'md'] as const)('never claims in %s that all steps ran if one was simulated', (format) => {
    const restore = stepView({ id: 'restore', number: 1 });
    const claims = /All steps were executed|All steps followed the runbook|No exclusions/gu;
    expect(new Set(renderReport(report({ steps: [restore] }), format).match(claims)).size).toBe(3);
    const steps = [restore, stepView({ id: 'start', number: 2, title: 'Start the shop', simulated: true })];
    const text = renderReport(report({ steps }), format);
    expect(text).not.toMatch(claims);
    expect(text).toContain('but 1 step was simulated, replaced or not run');
    expect(text).toMatch(/Steps not executed.*Start the shop.*Simulated only.*Step details/su);
  });

  it('says by how much a target was missed', () => {
    expect(report({ rto: { target_s: 600, achieved_s: 660, met: false } }).results).toMatchObject({
      met: false,
      judgement: { warnings: expect.arrayContaining(['The recovery time exceeded the RTO by 1 min.']) },
    });
  });

  it('never calls an unfinished run a success', () => {
    expect(report({ state: 'aborted' }).results).toMatchObject({
      met: false,
      judgement: { title: 'Rehearsal aborted' },
    });
    expect(report({ state: 'waiting', finished_at: null }).results).toMatchObject({
      met: null,
      verdict: 'The run has not finished (status: waiting).',
    });
  });
});

describe('the report collapses a runbook that was not called', () => {
  const why = 'Not needed: damage == "cluster" is false';
  const steps = [
    stepView({ id: 'choose', number: 1 }),
    stepView({
      id: 'rebuild',
      number: 2,
      kind: 'call',
      title: 'Rebuild the cluster',
      state: 'skipped',
      off_path: true,
      reason: why,
    }),
    ...['install', 'restore'].map((id, index) =>
      stepView({
        id: `rebuild/${id}`,
        number: 3 + index,
        title: `Inner ${id}`,
        state: 'skipped',
        off_path: true,
        reason: `The call rebuild was skipped: ${why}`,
      }),
    ),
  ];

  it('shows the skipped call with its step count, and gives the reason once', () => {
    expect(report({ steps }).scope.exclusions).toEqual([{ what: 'Rebuild the cluster (2 steps)', reason: why }]);
    for (const format of ['html', 'md'] as const)
      expect(renderReport(report({ steps }), format)).not.toContain('Inner install');
  });

  it('keeps each of its steps in the data, and shows the steps of an executed call', () => {
    expect(report({ steps }).execution).toHaveLength(4);
    const made = steps.map((step) => ({ ...step, state: 'succeeded' as const }));
    expect(renderReport(report({ steps: made }), 'html')).toContain('Inner install');
  });
});

describe('the report records deviations', () => {
  const created = {
    mode: 'live',
    runbook: { id: 'ampora-total-loss', sha256: 'cd'.repeat(32) },
    title: 'Rebuild',
    system: 'ampora',
    snapshot: { sha256: 'ab'.repeat(32), size: 2 },
    signature: 'unsigned',
    outage_at: null,
    declared_at: null,
    operator: { id: 'mara-okafor', name: 'Mara Okafor', role: 'operator' },
    pace: 'step',
    engine: { pid: 1, start_time: '1', boot: 'b' },
    acknowledged_unsigned: 'read line by line',
    proceeded_not_ready: 'the pump is not needed',
    readiness: 'NOT_READY',
    run_dir: '/data/runs/r',
  };
  const event = (seq: number, type: string, data: JournalEvent['data']): JournalEvent => ({
    v: 1,
    seq,
    id: `e${seq}`,
    run: 'r',
    actor: 'person/mara-okafor',
    wall: '2026-09-15T01:20:00.000Z',
    up: seq,
    boot: 'b',
    type,
    data,
    prev: '',
  });

  it('says why a run began unsigned and not ready, and who accepted it', () => {
    const { deviations, execution } = report({ steps: [stepView({ id: 'restore', number: 1 })] }, [
      event(1, 'run.created', created),
      event(2, 'step.released', { step: 'restore', typed_id: false }),
    ]);
    expect(deviations.map(({ what, who }) => [what, who])).toEqual([
      ['Started with a runbook that has no trusted signature', 'Mara Okafor: “read line by line”'],
      ['Started without passing the readiness checks (not ready)', 'Mara Okafor: “the pump is not needed”'],
    ]);
    expect(execution[0]?.executor).toBe('Mara Okafor');
  });

  it('reports an overridden step that ran as failed, not as skipped', () => {
    const [ran, never] = report({
      steps: [
        stepView({ id: 'a', number: 1, state: 'overridden', attempts: 1, reason: 'seen' }),
        stepView({ id: 'b', number: 2, state: 'overridden', attempts: 0 }),
      ],
    }).execution;
    expect(ran).toMatchObject({ verdict: 'fail', deviation: 'Overridden: seen' });
    expect(never?.verdict).toBe('not executed');
  });
});

describe('the formats', () => {
  it('writes JSON that matches its schema', () => {
    const made = report();
    expect(Report.parse(JSON.parse(renderReport(made, 'json')))).toEqual(made);
  });

  it('writes one CSV row per step, quoted where needed', () => {
    const rows = renderReport(report(), 'csv').trim().split('\r\n');
    expect(rows).toHaveLength(3);
    expect(rows[0]?.split(',')[0]).toBe('number');
  });

  it('escapes cells that a spreadsheet would evaluate as formulas', () => {
    const made = report({ steps: [stepView({ id: 'restore', number: 1, title: '=HYPERLINK("http://x")' })] });
    expect(renderReport(made, 'csv')).not.toMatch(/(?:^|,)"?=/mu);
  });

  it('is one HTML file without any script or outside resource', () => {
    const html = renderReport(report(), 'html');
    expect(html).not.toMatch(/<script|<link|src=|href=/u);
    expect(html.match(/url\((?!#|data:font\/woff2;base64,)/gu)).toBeNull();
    expect(html.match(/url\(data:font/gu)).toHaveLength(2);
    expect(html).toMatch(/Content-Security-Policy" content="default-src (?:'|&#x27;)none/u);
  });

  it.each(['html', 'md'] as const)('keeps markup in titles, notes and output out of the %s', (format) => {
    const attack = '<img src=x onerror=alert(1)>';
    const made = report({
      title: attack,
      steps: [
        stepView({
          id: 'restore',
          number: 1,
          title: attack,
          assertions: [{ ok: false, expected: attack, actual: attack }],
        }),
      ],
      notes: [{ at: '2026-09-15T01:20:00.000Z', by: attack, text: attack, step: null }],
    });
    expect(renderReport(made, format)).not.toMatch(/(?<!\\)<img/u);
  });

  it('marks everything but a live recovery as an exercise', () => {
    expect(renderReport(report(), 'html')).toContain(TEXTS.rehearsalBanner);
    expect(renderReport(report({ mode: 'live' }), 'html')).not.toMatch(/REHEARSAL:|EXERCISE:/u);
  });
});
