/** Runs the waiting commands of several steps as one command on their host. Each step has journaled its own intent. */
import { randomId } from '../../../base/tool/ssh/connection.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import { combineLines, type HostLine, outcomeInBatch } from './command-batch.ts';
import { type Attempt, runPreparedProgram } from './program-step.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { discardOutput } from './run-helper.ts';

export interface BatchedCommand extends HostLine {
  execution: StepExecution;
  attempt: Attempt;
  print(text: string): void;
}

/** Returns a function that gives each command its outcome, and adds its output to its own step. */
export async function runBatch(
  context: RunContext,
  [first, ...others]: readonly [BatchedCommand, ...BatchedCommand[]],
): Promise<(command: BatchedCommand) => ToolOutcome> {
  const commands = [first, ...others];
  const marker = randomId();
  const lines = commands.map(({ line }) => line);
  const prepared = { ...first.attempt.prepared, stages: [combineLines(first.entry, lines, marker)] };
  const batch = await runPreparedProgram(
    context,
    { step: first.execution.step, signal: whenAllAbort(commands.map(({ execution }) => execution.signal)) },
    { ...first.attempt, prepared },
    {
      sink: discardOutput(),
      isUnpublished: true,
      print: (text) => commands.forEach((command) => command.print(text)),
      alsoFor: others.map(({ execution }) => execution.step),
    },
  );
  return (command) => {
    const outcome = outcomeInBatch(batch, marker, commands.indexOf(command));
    command.print(outcome.stdout.text + outcome.stderr.text);
    return outcome;
  };
}

/** Stopping one step must not interrupt the swap of another. */
function whenAllAbort(signals: readonly AbortSignal[]): AbortSignal {
  const all = new AbortController();
  const check = (): void => {
    if (signals.every(({ aborted }) => aborted)) all.abort();
  };
  for (const signal of signals) signal.addEventListener('abort', check, { signal: all.signal });
  check();
  return all.signal;
}
