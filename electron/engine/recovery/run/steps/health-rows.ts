/** Runs the rows of a step with direct health checks. A check that fails does not keep the others from running. */
import type { HealthRow } from '../../../../contract/health-results.ts';
import { pluralize, toSentence } from '../../../../contract/wording.ts';
import type { ResultData } from '../rules/common-events.ts';
import { recordHealth } from './record-health.ts';
import type { RowRunner } from './row-runner.ts';
import type { RowStep } from './row-steps.ts';

export async function runHealthRows(runner: RowRunner, rows: readonly RowStep[]): Promise<ResultData> {
  const { context, execution } = runner;
  const results: HealthRow[] = [];
  const outcomes: ResultData[] = [];
  for (const own of Map.groupBy(rows, ({ action }) => action?.health_check?.index).values()) {
    const outcome = await runner.runAll(own);
    if (execution.signal.aborted) return outcome;
    outcomes.push(outcome);
    const title = own[0]?.action?.health_check?.title;
    if (title === undefined) continue;
    const name = runner.describe(title);
    const result = outcome.ok ? 'passed' : 'failed';
    results.push({ check: name, name, origin: 'user', result, detail: outcome.reason ?? '' });
  }
  await recordHealth(context, execution.step.plan.path, { rows: results });
  const [failure, ...others] = outcomes.filter(({ ok }) => !ok);
  if (failure === undefined) return outcomes.reduce((_earlier, later) => later);
  if (others.length === 0) return failure;
  const more = pluralize(others.length, 'more check has', 'more checks have');
  return { ...failure, reason: `${toSentence(failure.reason ?? '')} ${more} failed.` };
}
