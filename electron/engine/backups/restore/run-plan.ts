/** Runs a plan's actions without a runbook. On failure, it runs the plan's cleanup or reports what was left behind. */
import { CREATED, describeAllCreated } from '../../../contract/run/created-roles.ts';
import type { StepAction } from '../../../contract/step.ts';
import { captureValue } from '../../base/assertion/capture.ts';
import { errorMessage } from '../../base/platform/attempt.ts';
import { ALL_COUNTED, HAS_ALL_ROWS } from '../../databases/core/load-target.ts';
import { fillTemplate } from '../../runbooks/format/template.ts';
import { listSome } from '../contents/list-some.ts';
import { applies, fillArgs, type Values } from '../commands/load-commands.ts';
import type { Delivery } from './conclude-restore.ts';
import { ServerRefused, type TargetServer } from './target-server.ts';

/**
 * @param facts facts about the staged backup
 * @returns the result, and the facts extended with the captured values
 */
export async function runPlan(
  actions: readonly StepAction[],
  facts: Values,
  server: TargetServer,
  signal: AbortSignal,
): Promise<{ delivery: Delivery; values: Values }> {
  const values = { ...facts };
  const end = (written: Delivery['written'], fault: string | null, ...more: string[]) => {
    const notes = [...describeAllCreated(values[CREATED] ?? ''), ...more];
    return { delivery: { written, fault, notes }, values };
  };
  for (const action of actions) {
    if (!applies(action, values)) continue;
    const isCount = action.verify === HAS_ALL_ROWS;
    try {
      const printed = await runAction(action, values, server);
      const short = isCount ? printed.split(/\r?\n/u).filter((line) => line !== '' && line !== ALL_COUNTED) : [];
      if (short.length > 0)
        return end(
          'some',
          `The data was loaded, but these tables have fewer rows than the backup: ${listSome(short)}. Do not use the database until you have found the cause.`,
        );
    } catch (thrown) {
      if (isCount) return end('all', null, `Row counts could not be verified on the server: ${errorMessage(thrown)}.`);
      const left = await cleanUp(action, values, server);
      if (!(thrown instanceof ServerRefused) && !signal.aborted) throw thrown;
      const why = signal.aborted
        ? 'The restore was cancelled.'
        : `The server rejected the restore: ${errorMessage(thrown)}.`;
      return left === null ? end('nothing', why) : end('some', `${why} ${left}`);
    }
  }
  return end('all', null);
}

/**
 * Runs one action and adds its captures to `values`.
 * @throws ServerRefused
 */
async function runAction(
  { run = [], stdin, capture = {} }: StepAction,
  values: Record<string, string>,
  server: TargetServer,
): Promise<string> {
  const file = stdin !== undefined && 'file' in stdin ? fillTemplate(stdin.file, values, { in: 'path' }) : null;
  const text = await server.run(fillArgs(run, values), file === null ? {} : { stdin: { file } });
  for (const [name, spec] of Object.entries(capture)) {
    const found = await captureValue({ text, truncated: false }, spec);
    if ('problem' in found) throw new ServerRefused(found.problem, false);
    values[name] = found.text;
  }
  return text;
}

/** Returns a description of what was left behind, or null if nothing was. */
async function cleanUp({ on_failure: failure }: StepAction, values: Values, server: TargetServer) {
  if (failure === undefined) return null;
  const left = fillTemplate(failure.left, values, { in: 'text' });
  if (failure.run === undefined) return left;
  return server.run(fillArgs(failure.run, values), { isCleanup: true }).then(
    () => null,
    () => left,
  );
}
