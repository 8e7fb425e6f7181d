/** Executes the action that restores an RDS database. */
import { describeError, EngineError } from '../../../../contract/errors.ts';
import { RdsRestore } from '../../../../contract/rds.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { runTool } from '../../../base/tool/run-tool.ts';
import { RdsRecords } from '../../../rds/records.ts';
import { recoverDatabase } from '../../../rds/recover-database.ts';
import { parseHostMap } from '../../../rebuild/addresses.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import { fillWithVariables } from '../rules/template-variables.ts';
import type { RunContext, StepExecution } from './run-context.ts';

export async function executeRdsAction(
  context: RunContext,
  { step, signal }: StepExecution,
  written: RdsRestore,
  { attempt, print }: { attempt: number; print: (text: string) => void },
): Promise<ResultData> {
  const { path, scope } = step.plan;
  const result = emptyResult(step, attempt, 'work');
  const names = context.templateVariables(scope);
  const fill = (_key: string, value: unknown): unknown =>
    typeof value === 'string' ? fillWithVariables(value, names, 'text') : value;
  const host = {
    runTool,
    signal,
    clock: context.clock,
    env: context.toolEnvironment(scope),
    redactor: context.redactor(),
    marker: `${context.id}/${path}/${attempt}`,
    scratchDir: context.runDir,
  };
  try {
    const request = RdsRestore.parse(JSON.parse(JSON.stringify(written), fill));
    const { host: old = '', addresses = '' } = request.unless_moved ?? {};
    const moved = parseHostMap(addresses)?.[old];
    const history = new RdsRecords(context.dataDir, request).history(context.clock.now());
    const address = moved ?? (await recoverDatabase(request, context.id, host, (line) => print(`${line}\n`), history));
    print(`The database is at ${address}.\n`);
    if (step.repeated) print('If this run has restored another point before, delete that database in RDS.\n');
    return { ...result, captures: { [request.host]: address } };
  } catch (thrown) {
    if (signal.aborted)
      return {
        ...result,
        ok: false,
        how: 'killed',
        reason: 'The step was stopped. RDS continues a restore that it has begun.',
      };
    if (!(thrown instanceof EngineError || thrown instanceof InconclusiveError)) throw thrown;
    const reason = thrown instanceof EngineError ? describeError(thrown) : thrown.message;
    return { ...result, ok: false, how: 'judged', reason };
  }
}
