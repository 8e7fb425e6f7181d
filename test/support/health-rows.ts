/** Results of health checks, for tests of how they are shown. */
import { type HealthResult, type HealthRow, summariseHealth } from '../../electron/contract/health-results.ts';
import type { RunView } from '../../electron/contract/run.ts';
import { nightRun } from './attack-night.ts';
import { FULL_REHEARSAL, stepView } from './run-view.ts';

export const ofScript = (name: string, result: HealthResult = 'passed', more: Partial<HealthRow> = {}): HealthRow => ({
  check: 'smoke.sh',
  name,
  origin: 'script',
  result,
  detail: '',
  ...more,
});

export const proposed = (name: string, result: HealthResult = 'passed'): HealthRow =>
  ofScript(name, result, { check: name, origin: 'proposed', production: 'passed' });

/** A live run that waits at its client checks if one of them has failed. */
export function checkedRun(system: string, rows: HealthRow[]): RunView {
  const health = summariseHealth(rows);
  const end = health.failed > 0 ? ({ state: 'failed', waiting_for: 'answer', check_result: 'failed' } as const) : {};
  return nightRun(system, {
    state: 'running',
    finished_at: null,
    rebuild: { site: 'server', server: null, snapshot: null, handover: null },
    steps: [
      stepView({ id: 'client-checks', number: 1, verb: 'client-checks', is_health_check: true, attempts: 1, ...end }),
    ],
    coverage: { ...FULL_REHEARSAL, scope: 'live', health },
    health_checks: { rows, production_at: '2026-12-28T02:00:00.000Z', uncovered: [] },
  });
}
