import { describe, expect, it } from 'vitest';
import { createNeed } from '../../../../electron/contract/links.ts';
import { Prerequisite } from '../../../../electron/contract/prerequisites.ts';
import type { CheckResult } from '../../../../electron/contract/readiness.ts';
import { describeCoverage, isWithinRto, type RunCoverage } from '../../../../electron/contract/recovery-time.ts';
import { toRunSummary } from '../../../../electron/engine/recovery/run/state/run-document.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { DAY_MS, iso } from '../../../../electron/contract/wording.ts';
import { readinessStateOf } from '../../../../electron/engine/checks/readiness/build-readiness-report.ts';
import { selectLatestRuns } from '../../../../electron/engine/recovery/run/manager/latest-runs.ts';
import { judgeSystem } from '../../../../electron/engine/features/status/judge-system.ts';
import { chooseRecoveryTime, listAttempts } from '../../../../electron/engine/features/status/rehearsals.ts';
import { STATE_OF_READINESS } from '../../../../electron/engine/features/status/system-checks.ts';
import { runView } from '../../../support/run-view.ts';
import { REBUILT, RESTORED } from '../../../support/system-row.ts';
import type { ComparisonRow, ComparisonSummary } from '../../../../electron/contract/production-comparison.ts';
import { different, notCompared } from '../../../../electron/engine/comparison/rows.ts';
import { withAcceptances } from '../../../../electron/engine/findings/acceptances.ts';
import { needsRepeating } from '../../../../electron/engine/features/nightly/nightly-snapshots.ts';
import { judgeUnloaded, withDatabaseLoss } from '../../../../electron/engine/features/status/judge-dependencies.ts';
import { listOwnLosses } from '../../../../electron/engine/features/status/judge-backup-tests.ts';
import type { VerdictFacts } from '../../../../electron/engine/features/status/verdict-facts.ts';
import { mergeFindings } from '../../../../electron/contract/findings.ts';

const NOW = Date.parse('2026-09-22T08:00:00Z');
const OLD = '20260901T020000Z-00000001';
const NEW = '20260920T020000Z-00000002';

const check = (kind: string, more: Partial<CheckResult> = {}): CheckResult => ({
  id: kind,
  title: kind,
  kind,
  severity: 'blocker',
  outcome: 'pass',
  expired: false,
  summary: 'Found it.',
  evidence: {},
  checked_at: iso(NOW),
  expires_at: null,
  duration_ms: 1,
  remedy: null,
  suspects: [],
  override: null,
  ...more,
});
const BACKUP = check('backup', { evidence: { level: 'restored' } });
const five = (changes: Partial<Record<Prerequisite, Partial<CheckResult>>> = {}): CheckResult[] => [
  BACKUP,
  ...Prerequisite.options.map((one) => check('snapshot', { id: `snapshot-${one}`, ...changes[one] })),
];

function run(daysAgo: number, coverage: Partial<RunCoverage> = {}, more: Partial<RunSummary> = {}): RunSummary {
  const finished_at = iso(NOW - daysAgo * DAY_MS);
  return { ...toRunSummary(runView()), finished_at, coverage: { ...REBUILT, ...coverage }, ...more };
}
const failure = (daysAgo: number, snapshot: string | null, more: Partial<RunSummary> = {}): RunSummary =>
  run(daysAgo, { snapshot, scope: 'partial', failed_step: 'Start the application' }, { state: 'aborted', ...more });

function judge(checks: CheckResult[], runs: RunSummary[] = [], more: Partial<VerdictFacts> = {}) {
  const hasSnapshots = checks.some(({ kind }) => kind === 'snapshot');
  return judgeSystem({
    system: 'shop',
    checks,
    required: { state: STATE_OF_READINESS[readinessStateOf(checks)], summary: 'Disk: full.' },
    now: NOW,
    down: null,
    notNeeded: {},
    isFromLocalFile: false,
    lacksSandbox: false,
    backups: { lostSeconds: 60, latest: 'It is a minute old.', problem: null },
    snapshot: hasSnapshots ? { latest: OLD } : undefined,
    attempts: listAttempts(runs, [], hasSnapshots, []),
    comparisons: { acceptances: new Map(), load: () => null },
    hasHealthCheck: true,
    ...more,
  });
}
const states = (...args: Parameters<typeof judge>) =>
  Object.values(judge(...args).prerequisites).map(({ state }) => state);

describe('a system that needs others', () => {
  const need = createNeed({ kind: 'database', name: 'store', at: { unit: 'store' }, found_by: 'setting' });

  it('is not ready while nothing protects them, whatever reasons are given', () => {
    const unmet = [{ need, outcome: 'fail', prerequisite: 'config', text: 'It is lost.' } as const];
    const facts = { links: { covered: [], unmet }, notNeeded: { tls: 'Elsewhere', config: 'Ansible' } };
    expect(judge(five(), [run(1)], facts)).toMatchObject({ verdict: 'not-ready', because: 'It is lost.' });
  });

  it('is not ready if a declared dependency is not, also without snapshots', () => {
    const dependencies = [{ system: 'host-jobs', verdict: 'not-ready', because: 'It is lost.' } as const];
    expect(judge(five(), [run(1)], { dependencies, snapshot: undefined })).toMatchObject({
      verdict: 'not-ready',
      because: 'It depends on Host jobs, which is not ready. It is lost.',
    });
  });

  it("loses as much data as its database's system, but not as its proxy", () => {
    const covered = [{ need, system: 'store', text: '' }];
    const lossWith = (own: number[], lost_s: number | null, system = 'store') =>
      withDatabaseLoss(own, [{ system, lost_s }], covered);
    expect(lossWith([60], 900)).toBe(900);
    expect(lossWith([], 900)).toBe(900);
    expect(lossWith([60], null)).toBeNull();
    expect(lossWith([60], 900, 'proxy')).toBe(60);
  });

  it.each([false, true])(
    'is not checked if a runbook of a declared dependency is missing (others: %s)',
    (hasOthers) => {
      const dependencies = [judgeUnloaded('login', { valid: hasOthers, invalid: hasOthers }) ?? expect.fail()];
      expect(judge(five(), [run(1)], { dependencies })).toMatchObject({
        verdict: 'not-checked',
        fix: { action: 'open' },
      });
    },
  );

  it("is at risk if its database's backup is older than its own RPO", () => {
    const links = { covered: [{ need, system: 'store', text: '' }], unmet: [] };
    const dependencies = [{ system: 'store', verdict: 'ready', because: '', lost_s: 7200 } as const];
    const verdicts = [3600, 7200].map(
      (rpoSeconds) => judge(five(), [run(1)], { links, dependencies, rpoSeconds }).verdict,
    );
    expect(verdicts).toEqual(['at-risk', 'ready']);
  });

  it('is ready although its controller is not rehearsed, but not if its database is not', () => {
    const dependencies = [{ system: 'store', verdict: 'not-rehearsed', because: '' } as const];
    const verdicts = [{ cluster_object: 'ingressclass/nginx' }, need.at].map((at) => {
      const links = { covered: [{ need: { ...need, at }, system: 'store', text: '' }], unmet: [] };
      return judge(five(), [run(1)], { links, dependencies }).verdict;
    });
    expect(verdicts).toEqual(['ready', 'not-rehearsed']);
  });

  it.each([
    ['fail', 'not-ready'],
    ['warn', 'at-risk'],
    ['unknown', 'not-checked'],
  ] as const)("follows the outcome %s of the backups in its database's namespace", (outcome, verdict) => {
    const at = { namespace: 'store', service: 'postgres' };
    const links = { covered: [{ need: { ...need, at }, system: 'store', text: '' }], unmet: [] };
    const dependencies = [{ system: 'store', ...judge(five({ backups: { outcome } }), [run(1)]) }];
    expect(judge(five(), [run(1)], { links, dependencies }).verdict).toBe(verdict);
  });

  it('says that a route from outside the server was not compared', () => {
    const links = { covered: [], unmet: [], outside_routes: [{ kind: 'tunnel', name: 'gate' } as const] };
    expect(judge(five(), [run(1)], { links }).because).toContain('Not compared: the route through the tunnel gate.');
  });

  it.each(['not-ready', 'at-risk', 'not-checked', 'ready'] as const)('is %s if its database is', (verdict) => {
    const links = { covered: [{ need, system: 'store', text: '' }], unmet: [] };
    expect(judge(five(), [run(1)], { links, dependencies: [{ system: 'store', verdict, because: '' }] }).verdict).toBe(
      verdict,
    );
  });
});

it("has an unknown data loss if a database only has a provider's snapshot", () => {
  const lossWith = (provider_snapshots: Record<string, string>) =>
    withDatabaseLoss(listOwnLosses([60], { kubernetes: 'shop', on: 'cluster', provider_snapshots }, [], 0), []);
  expect([lossWith({}), lossWith({ 'db.example.com': 'shop-*' })]).toEqual([60, null]);
});

describe('a prerequisite', () => {
  it.each<[string, Partial<CheckResult>, string, string]>([
    ['passed', {}, 'ok', 'ready'],
    ['warns', { outcome: 'warn' }, 'warning', 'at-risk'],
    ['failed', { outcome: 'fail' }, 'failed', 'not-ready'],
    ['failed long ago', { outcome: 'fail', expired: true }, 'failed', 'not-ready'],
    ['failed but is optional', { outcome: 'fail', severity: 'warning' }, 'warning', 'at-risk'],
    ['could not tell', { outcome: 'unknown' }, 'not-checked', 'data-only'],
    ['never ran', { outcome: 'unknown', checked_at: null }, 'not-checked', 'data-only'],
    ['has expired', { expired: true }, 'not-checked', 'data-only'],
    [
      'was overridden',
      { outcome: 'overridden', override: { by: 'Kim', reason: 'Soon', at: '' } },
      'warning',
      'at-risk',
    ],
  ])('whose check %s', (_, tls, state, verdict) => {
    expect(judge(five({ tls }), [run(1)])).toMatchObject({ verdict, prerequisites: { tls: { state } } });
  });

  it('counts the checks that a runbook declares', () => {
    const declared = ['known-answer', 'tls', 'image', 'manifests'].map((kind) => check(kind));
    expect(states([BACKUP, ...declared])).toEqual(['ok', 'ok', 'ok', 'ok', 'ok']);
    expect(judge([BACKUP, ...declared], [run(1, { is_rebuild: false, snapshot: null })]).verdict).toBe('ready');
    expect(states([check('backup', { evidence: { level: 'key-proven' } })])[1]).toBe('ok');
  });

  it('is not OK because a backup exists, is covered, or has key shares', () => {
    const weak = [check('backup', { evidence: { level: 'intact' } }), check('s3-object'), check('escrow')];
    expect(new Set(states(weak))).toEqual(new Set(['not-checked']));
    expect(judge(five().slice(1), [run(1)])).toMatchObject({ verdict: 'not-checked', fix: { action: 'open' } });
  });

  it('is not needed if a person says so, unless a check of it fails', () => {
    const others = five().filter(({ id }) => id !== 'snapshot-tls');
    const notNeeded = { tls: 'It ends at the balancer' };
    expect(judge(others, [run(1)], { notNeeded })).toMatchObject({
      verdict: 'ready',
      prerequisites: { tls: { state: 'not-needed', summary: 'It ends at the balancer.' } },
    });
    expect(states([...others, check('tls', { outcome: 'fail' })], [], { notNeeded })[2]).toBe('failed');
  });
});

describe('the findings', () => {
  const observations = [
    { outcome: 'warn', text: 'It expires soon.' },
    { outcome: 'unknown', text: 'The chain was not read.' },
  ];
  const acceptingAll = (checks: CheckResult[]) => {
    const ids = judge(checks, [run(1)]).findings.map(({ id }) => id);
    const acceptances = new Map(ids.map((id) => [id, { by: 'Kim', at: iso(NOW), reason: 'Known' }]));
    return { comparisons: { acceptances, load: () => null } };
  };

  it('keep a lesser problem beside a worse one, also after its result has expired', () => {
    const checks = five({
      keys: { outcome: 'fail', summary: 'Wrong key.' },
      tls: { outcome: 'warn', expired: true, summary: 'It expires soon.' },
    });
    const { findings } = judge([...checks, check('disk', { outcome: 'fail', summary: 'Full.' })]);
    expect(findings.map(({ text }) => text)).toEqual([
      'Wrong key.',
      'disk: Full.',
      'It expires soon.',
      'The last result has expired.',
    ]);
  });

  it.each<[Partial<CheckResult>, string]>([
    [{ outcome: 'warn' }, 'ready'],
    [{ outcome: 'unknown', evidence: { observations } }, 'data-only'],
    [{ outcome: 'fail' }, 'not-ready'],
    [{ outcome: 'fail', evidence: { observations } }, 'not-ready'],
  ])('end with an acceptance only if they are warnings: %j', (tls, verdict) => {
    expect(judge(five({ tls }), [run(1)], acceptingAll(five({ tls }))).verdict).toBe(verdict);
  });

  it('keep the same text apart for each prerequisite', () => {
    const never = { outcome: 'unknown', checked_at: null } as const;
    expect(states(five({ keys: never, images: never }))).toEqual(['ok', 'not-checked', 'ok', 'not-checked', 'ok']);
  });

  it('return when an accepted warning changes', () => {
    const warning = (summary: string) => five({ tls: { outcome: 'warn', summary } });
    expect(judge(warning('Two are weak.'), [run(1)], acceptingAll(warning('One is weak.'))).verdict).toBe('at-risk');
  });

  it('list a corrupt repository once, for its systems and those that depend on them', () => {
    const corrupt = [check('backup', { outcome: 'fail', evidence: { path: '/nas/all', fault: 'damaged' } })];
    const dependencies = ['crm', 'wiki'].map((system) => ({ system, ...judge(corrupt, [], { system }) }));
    const rows = [...dependencies, judge(five(), [run(1)], { dependencies })];
    expect(mergeFindings(rows.flatMap(({ findings }) => findings))).toMatchObject([{ systems: ['crm', 'wiki'] }]);
  });
});

describe('the verdict', () => {
  it('is "Data only" without a snapshot, and names a target that was never reached', () => {
    const target = check('command', { id: 'place-server', severity: 'warning', outcome: 'unknown', checked_at: null });
    expect(judge([BACKUP, target], [run(1, RESTORED)])).toMatchObject({
      verdict: 'data-only',
      answer: 'Data only',
      fix: { action: 'add' },
      because: 'Backups restore, but only to an existing server. Target server is not checked.',
    });
  });

  it.each<[Partial<CheckResult>, string]>([
    [{ outcome: 'fail' }, 'not-ready'],
    [{ expired: true }, 'not-checked'],
    [{ outcome: 'overridden' }, 'at-risk'],
  ])('does not hide a required check of another kind: %j', (disk, verdict) => {
    expect(judge([...five(), check('disk', disk)], [run(1)])).toMatchObject({
      verdict,
      findings: [{ level: verdict }],
    });
  });

  it('stays "down" whatever the checks say', () => {
    const down = {
      since: NOW,
      answer: 'Down since 07:00 UTC',
      because: 'Recovery has not started.',
      isLeftDown: false,
    };
    expect(judge(five(), [run(1)], { down })).toMatchObject({
      verdict: 'down',
      answer: down.answer,
    });
  });

  it.each<[Partial<CheckResult>, string]>([
    [{ outcome: 'warn', evidence: { is_fixed_by_refresh: true } }, 'refresh'],
    [{ outcome: 'fail', evidence: { is_fixed_by_refresh: true } }, 'refresh'],
    [{ outcome: 'fail', evidence: { uncovered: ['volume:exports'] } }, 'add-backup'],
    [{ outcome: 'fail' }, 'open'],
  ])('offers the fix of a check: %j', (backups, action) => {
    expect(judge(five({ backups })).fix?.action).toBe(action);
  });

  it('proposes no rehearsal of a namespace that has no sandbox', () => {
    const found = judge(five(), [], { lacksSandbox: true });
    expect(found).toMatchObject({ verdict: 'not-rehearsed', fix: { action: 'add-sandbox' } });
  });

  it('names a missing image together with the missing sandbox', () => {
    expect(judge(five(), [], { lacksSandbox: true, sandboxLack: 'An image.' }).because).toContain('An image.');
  });

  it('says that a local file shows no drift', () => {
    expect(judge(five(), [run(1)], { isFromLocalFile: true }).because).toContain('drift is not checked');
  });

  it('is the same from the latest runs as from all', () => {
    const runs = [run(1, {}, { id: 'd' }), failure(2, OLD, { id: 'c' }), failure(3, NEW, { id: 'b' })];
    expect(judge(five(), selectLatestRuns(runs)).verdict).toBe('not-ready');
  });

  it.each<[string, RunSummary[], string]>([
    ['none', [], 'not-rehearsed'],
    ['one 90 days ago', [run(90)], 'ready'],
    ['one 91 days ago', [run(91)], 'not-rehearsed'],
    ['one in the future', [run(-2)], 'not-rehearsed'],
    ['a live rebuild', [run(1, { scope: 'live' }, { mode: 'live' })], 'ready'],
    [
      'a live rebuild with a skipped step',
      [run(1, { scope: 'live', untested_steps: 1 }, { mode: 'live' })],
      'not-rehearsed',
    ],
    ['a restore in place', [run(1, { scope: 'live', is_rebuild: false }, { mode: 'live' })], 'not-rehearsed'],
    ['one that restored only the data', [run(1, { scope: 'data', untested_steps: 6 })], 'not-rehearsed'],
    ['one whose health check expects no content', [run(1, { is_content_verified: false })], 'not-rehearsed'],
    ['one of a procedure that no runbook has', [run(1, { procedure: 'earlier' })], 'not-rehearsed'],
    ['one that left data behind', [run(1, {}, { left_behind: ['host'] })], 'not-rehearsed'],
    ['a failure with a newer snapshot', [failure(1, NEW), run(5)], 'not-ready'],
    ['a failure with a newer snapshot, then the old one again', [run(1), failure(2, NEW)], 'not-ready'],
    ['a failure that was fixed', [run(1, { snapshot: NEW }), failure(2, NEW)], 'ready'],
    ['a failure with an older snapshot', [failure(1, OLD), run(5, { snapshot: NEW })], 'ready'],
    ['one that could not start on this laptop', [failure(1, null), run(5)], 'ready'],
    ['a live rebuild that failed on its target', [failure(1, NEW, { mode: 'live' }), run(5)], 'ready'],
  ])('depends on the rehearsals: %s', (_, runs, verdict) => {
    expect(judge(five(), runs).verdict).toBe(verdict);
  });

  it('names the rehearsed snapshot only after a change', () => {
    expect(judge(five(), [run(1)]).because).not.toContain(OLD);
    expect(judge(five(), [run(1)], { snapshot: { latest: NEW } }).because).toContain(OLD);
  });

  it.each<[string, RunSummary[], string]>([
    ['only an earlier one has passed', [run(5)], 'at-risk'],
    ['a person has rehearsed it', [run(1, { snapshot: NEW }), run(5)], 'ready'],
    ['none has ever passed', [], 'not-rehearsed'],
  ])('after the nightly run could not rehearse the latest snapshot, and %s', (_, runs, verdict) => {
    const snapshot = { latest: NEW, whyUnrehearsed: 'The key is locked.' };
    expect(judge(five(), runs, { snapshot }).verdict).toBe(verdict);
  });

  it('counts the failure of a nightly rehearsal', () => {
    const night = { system: 'shop', at: iso(NOW), seconds: 9, coverage: { ...REBUILT, snapshot: NEW } };
    const attempts = listAttempts([run(5)], [{ ...night, outcome: 'fail' }], true, []);
    expect(judge(five(), [], { attempts })).toMatchObject({ verdict: 'not-ready' });
  });
});

it('says that a live rebuild skipped steps', () => {
  expect(describeCoverage({ ...REBUILT, scope: 'live', untested_steps: 2 })).toContain('2 steps not run as written');
});

it('keeps the time of a full rebuild when a data restore follows', () => {
  const runs = [run(1, RESTORED), run(5)];
  expect(chooseRecoveryTime(runs, listAttempts(runs, [], true, []))?.scope).toBe('full');
});

describe('the comparison with production', () => {
  const cells = { part: 'files', item: 'Folder scans', production: '8 files', found: 'Missing' } as const;
  const MISSING = different(cells, { identity: ['scans'], effect: 'not-ready' });
  const SETTING = different({ ...cells, part: 'databases' }, { identity: ['sql_mode'], effect: 'at-risk' });
  const UNREAD = notCompared(cells, 'Log in as root.');
  const stored: ComparisonRow[][] = [];

  function compared(...rows: ComparisonRow[]): Partial<RunCoverage> {
    const idsWith = (effect: string) =>
      rows.flatMap(({ difference }) => (difference?.effect === effect ? difference.id : []));
    const comparison = {
      blob: { sha256: '', size: stored.push(rows) - 1 },
      has_baseline: true,
      uncompared: rows.flatMap(({ result, part }) => (result === 'not-compared' && part !== 'sites' ? part : [])),
      not_ready: idsWith('not-ready'),
      at_risk: idsWith('at-risk'),
      has_failed: rows.includes(MISSING),
    };
    return { comparison, is_content_verified: false };
  }

  const accepting = (rows: ComparisonRow[]) =>
    new Map(rows.map(({ difference }) => [difference?.id ?? '', { by: 'kim', at: iso(NOW), reason: 'Unused' }]));

  function judgeRuns(runs: RunSummary[], accepted: ComparisonRow[] = []) {
    const acceptances = accepting(accepted);
    const head = { subject: 'rehearsal', at: iso(NOW), measured_at: iso(NOW), backup_at: null } as const;
    const load = (summary?: ComparisonSummary) =>
      withAcceptances({ ...head, rows: stored[summary?.blob.size ?? -1] ?? [] }, acceptances);
    const attempts = listAttempts(selectLatestRuns(runs), [], true, [], acceptances);
    return judge(five(), [], { attempts, comparisons: { acceptances, load } });
  }

  const healthyButUnread = { ...compared(UNREAD), is_content_verified: true };

  it.each<[string, RunSummary[], string]>([
    ['a match without a health check', [run(1, compared())], 'ready'],
    ['missing data after a pass', [run(2), run(1, compared(MISSING))], 'not-ready'],
    ['missing data in a partial rehearsal', [run(2), run(1, { ...compared(MISSING), scope: 'partial' })], 'not-ready'],
    ['another difference', [run(2, compared()), run(1, compared(SETTING))], 'at-risk'],
    ['a match after a difference', [run(2, compared(MISSING)), run(1, compared())], 'ready'],
    ['data that was not compared', [run(1, compared(UNREAD))], 'not-rehearsed'],
    ['data that only the health check has seen', [run(1, healthyButUnread)], 'ready'],
    ['a difference that was not compared again', [run(2, compared(MISSING)), run(1, healthyButUnread)], 'not-ready'],
  ])('judges %s', (_, runs, verdict) => {
    expect(judgeRuns(runs).verdict).toBe(verdict);
  });

  it('ends the differences of a rebuild that a person has confirmed as fixed, without counting it as a match', () => {
    const fixed = run(1, compared(SETTING));
    const resultsOf = (...runs: RunSummary[]) =>
      listAttempts(runs, [], true, [], new Map(), [fixed.id]).map(({ result }) => result);
    expect(resultsOf(fixed)).toEqual([]);
    expect(resultsOf({ ...fixed, id: 'other' })).toEqual(['different']);
  });

  it('names the worst difference, and needs no new rehearsal once all are accepted', () => {
    const runs = [run(1, compared(MISSING, SETTING))];
    expect(judgeRuns(runs)).toMatchObject({
      findings: [{ level: 'not-ready' }, { level: 'at-risk' }],
      because: 'The rebuild differs from production. Folder scans: Missing (production: 8 files).',
      fix: { action: 'compare' },
    });
    expect(judgeRuns(runs, [MISSING]).verdict).toBe('at-risk');
    expect(judgeRuns(runs, [MISSING, SETTING]).verdict).toBe('ready');
  });

  it('says how to get what was not compared', () => {
    expect(judgeRuns([run(1, compared(UNREAD))]).because).toContain('Folder scans. Log in as root.');
  });

  it('names a site that was not compared beside a match', () => {
    const site = notCompared({ ...cells, part: 'sites', item: 'https://wiki.example.com/' }, 'It failed.');
    expect(judgeRuns([run(1, compared(site))]).because).toContain('Not compared: https://wiki.example.com/.');
  });

  it('counts a failed nightly rehearsal and its time only after the acceptance', () => {
    const coverage = { ...REBUILT, ...compared(MISSING) };
    const night = { system: 'shop', at: iso(NOW), outcome: 'fail', seconds: 60, coverage } as const;
    const resultsWith = (accepted: ComparisonRow[]) =>
      listAttempts([], [night], true, [], accepting(accepted)).map(({ result, time }) => [
        result,
        time && isWithinRto({ ...time, rto_s: 600 }),
      ]);
    expect(resultsWith([])).toEqual([['different', null]]);
    expect(resultsWith([MISSING])).toEqual([['passed', true]]);
  });

  it.each<[string, RunSummary, boolean, boolean]>([
    ['a match', run(30, compared()), true, false],
    ['a difference', run(1, compared(SETTING)), true, true],
    ['a pass without a baseline', run(1), false, false],
    ['a pass from before the first baseline', run(1), true, true],
    ['a recent pass with a gap', run(1, healthyButUnread), true, false],
    ['an old pass with a gap', run(8, healthyButUnread), true, true],
  ])('decides whether the nightly run repeats %s', (_, last, hasBaseline, isDue) => {
    const [attempt = expect.fail()] = listAttempts([last], [], true, []);
    expect(needsRepeating(attempt, NOW, () => hasBaseline)).toBe(isDue);
  });
});
