import { expect, it } from 'vitest';
import type { StepView } from '../../../../electron/contract/run.ts';
import { judgeRecovery } from '../../../../electron/engine/features/year/recorded-tests.ts';
import { runView, stepView } from '../../../support/run-view.ts';
import { REBUILT } from '../../../support/system-row.ts';

it.each<[string, Partial<StepView>, string[]]>([
  ['passed', {}, []],
  ['failed', {}, ['0123456789ab']],
  ['failed', { state: 'overridden' }, []],
  ['inconclusive', { state: 'skipped', attempts: 0 }, []],
])('a live recovery within its RTO is %s with the health check %j and the differences %j', (result, check, ids) => {
  const blob = { sha256: 'ab'.repeat(32), size: 0 };
  const comparison = {
    blob,
    has_baseline: true,
    has_failed: ids.length > 0,
    not_ready: ids,
    at_risk: [],
    uncompared: [],
  };
  const view = runView({
    mode: 'live',
    steps: [stepView({ id: 'health', number: 1, verb: 'health-check', restores_service: true, ...check })],
    coverage: { ...REBUILT, scope: 'live', comparison },
  });
  expect(judgeRecovery(view, { results: { met: true, verdict: '' }, execution: [{ verdict: 'pass' }] }).result).toBe(
    result,
  );
});
