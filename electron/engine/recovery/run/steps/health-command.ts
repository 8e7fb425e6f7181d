/** Judges a rebuild's health check that is a command or a query. */
import { listDirectChecks } from '../../../../contract/health-checks.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import type { HealthCheck } from '../../../../contract/application.ts';
import { describeAssertion } from '../../../../contract/describe-assertion.ts';
import { expectations } from '../../../runbooks/system-file/step-placer.ts';
import { type Attempt, judgeProgram } from './program-step.ts';
import type { StepExecution } from './run-context.ts';
import { type ActionRunner, REASON_CHARACTERS } from './engine-work.ts';
import { observeRebuild } from './rebuild-context.ts';

/** The database already answered during the restore, so a query only has to outlast a restart. */
const QUERY_PATIENCE_MS = 20_000;

/** Polls the command of a health check, and gives up as soon as the service behind it has failed. */
export async function judgeHealthCommand(
  { context, print }: ActionRunner,
  execution: StepExecution,
  outcome: ToolOutcome,
  attempt: Attempt,
  index: number,
): ReturnType<typeof judgeProgram> {
  const { withRebuiltServices } = await import('../../../platforms/rebuilt-services.ts');
  const { watchHealthCommand } = await import('../../../rebuild/service-watch.ts');
  const rebuild = await observeRebuild(context, execution, print);
  return withRebuiltServices(rebuild, async (watched) => {
    const works = listDirectChecks(watched.system)[index];
    const watch = watchHealthCommand(watched, works);
    const query = works !== undefined && 'sql' in works ? works : undefined;
    const deadline =
      query === undefined || query.within !== undefined ? Infinity : watched.clock.uptime() + QUERY_PATIENCE_MS;
    const findReasonToStop = async (): Promise<string | null> =>
      watched.clock.uptime() >= deadline || (await watch.isHopeless()) ? 'The health check failed.' : null;
    const polled = await judgeProgram(context, execution, attempt, outcome, findReasonToStop);
    if (polled.data.reason === null || execution.signal.aborted) return polled;
    const judged = query === undefined ? polled : asFailedQuery(polled, query);
    const reason = await watch.explain(judged.data.reason ?? '');
    return { ...judged, data: { ...judged.data, reason: reason.slice(0, REASON_CHARACTERS) } };
  });
}

type Judged = Awaited<ReturnType<typeof judgeProgram>>;

/** The command of a query is a long login script, which would bury the database's answer. */
function asFailedQuery({ data, results }: Judged, { sql, expect }: Extract<HealthCheck, { sql: string }>): Judged {
  const [result] = results;
  if (result === undefined) return { data, results };
  const wanted = [expectations(expect)].flat().map((one) => describeAssertion(one));
  const expected = wanted.join(' and ');
  const reason = `The query "${sql.slice(0, 300)}" failed. Expected: ${expected}. Result: ${result.actual}`;
  return { data: { ...data, reason }, results: [{ ...result, expected }] };
}
