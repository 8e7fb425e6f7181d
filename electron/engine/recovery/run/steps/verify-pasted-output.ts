/** Verifies output that the operator pasted from another machine, as if the command had run locally. */
import type { AssertionResult } from '../../../../contract/assertion.ts';
import type { PastedOutput } from '../../../../contract/run/events.ts';
import { normalizeLines } from '../../../base/files/decode-text.ts';
import { normalizeSpaces } from '../../../base/files/plain-characters.ts';
import type { CapturedText } from '../../../base/tool/tool.ts';
import type { StepExecution, RunContext } from './run-context.ts';
import { verifyWithoutOutput } from './verify-without-output.ts';
import { captureValues, failedAssertions, type CapturedValues } from './evaluate-assertions.ts';
import { describeFailures, createFinalEvents, storeAssertions, createJudgedResult } from './step-result.ts';

/**
 * Treats the pasted text as stdout, after normalising line endings and non-breaking spaces added by other systems or
 * chat tools. Checks the exit code first, then the assertions, then the captures.
 */
export async function verifyPastedOutput(
  context: RunContext,
  execution: StepExecution,
  { output, exit_code }: PastedOutput,
  attempt: number,
): Promise<void> {
  const { step, signal } = execution;
  const { block } = step.plan;
  const begun = context.clock.uptime();
  const good = block.kind === 'run' ? (block.ok_exit_codes ?? [0]) : [0];
  const stdout: CapturedText = {
    text: normalizeSpaces(normalizeLines(Buffer.from(context.journal.blobs.read(output.sha256)).toString('utf8'))),
    truncated: false,
  };
  const ended = good.includes(exit_code) ? null : `the command exited with code ${exit_code} on the other machine`;
  const results: readonly AssertionResult[] =
    ended === null ? await verifyWithoutOutput(context, step, block.verify ?? [], { attempt, signal, stdout }) : [];
  const captured: CapturedValues =
    ended !== null || failedAssertions(results).length > 0
      ? { values: {}, problem: null }
      : await captureValues(block.capture ?? {}, stdout);
  const reason = signal.aborted ? 'The step was stopped.' : (ended ?? describeFailures(results) ?? captured.problem);
  const tookMs = context.clock.uptime() - begun;
  const data = createJudgedResult(context, execution, 'verify', { attempt, results, reason, tookMs });
  await context.record(() =>
    createFinalEvents(context, execution, {
      ...data,
      ok: reason === null,
      exit_codes: [exit_code],
      output,
      captures: captured.values,
      ...storeAssertions(context, results),
    }),
  );
}
