/**
 * Executes a `secret` step, which loads a value into an in-memory handle from its sources, a command's output or user
 * input.
 */
import { EngineError } from '../../../../contract/errors.ts';
import { createRedactor } from '../../../base/secrets/create-redactor.ts';
import { secretFingerprint } from '../../../base/secrets/fingerprint.ts';
import type { SecretHandle } from '../../../base/secrets/secret.ts';
import type { StepExecution, RunContext } from './run-context.ts';
import { verifyWithoutOutput } from './verify-without-output.ts';
import { storeGivenSecret, findSecretSpec, isSecretMissing } from './obtain-secrets.ts';
import { discardOutput } from './run-helper.ts';
import { beginAttempt, runPreparedProgram } from './program-step.ts';
import { describeFailures, createResult, storeAssertions } from './step-result.ts';
import { throwSshProblem } from './ssh-problems.ts';

export async function executeSecretStep(context: RunContext, execution: StepExecution): Promise<void> {
  const { step } = execution;
  const { block, path } = step.plan;
  if (block.kind !== 'secret') throw new Error(`${path} is not a secret step`);
  if (await isSecretMissing(context, step)) return;
  if (block.run !== undefined) return fromProgram(context, execution, block.secret);
  if (await isSecretMissing(context, step, [block.secret], { recordSource: false })) return;
  const handle = context.secrets.get(block.secret);
  if (handle === null) throw new EngineError('internal', `Secret ${block.secret} is no longer available.`);
  await context.record(() => [
    {
      type: 'step.secret',
      data: {
        step: path,
        name: block.secret,
        source: handle.source,
        length: handle.length,
        fingerprint: fingerprintOf(context, execution, handle),
      },
    },
  ]);
}

/** Only generated keys get a fingerprint. For a password, it would allow offline guessing. */
function fingerprintOf(context: RunContext, { step }: StepExecution, handle: SecretHandle): string | null {
  return findSecretSpec(context, step, handle.name).fingerprint === undefined ? null : secretFingerprint(handle);
}

/** The command's output goes only into the handle. It is never displayed or stored. */
async function fromProgram(context: RunContext, execution: StepExecution, name: string): Promise<void> {
  const { step, signal } = execution;
  const { path } = step.plan;
  const attempt = await beginAttempt(context, execution);
  if (attempt === null) return;
  const { prepared } = attempt;
  try {
    const outcome = await runPreparedProgram(context, execution, attempt, {
      sink: discardOutput(),
      redactor: createRedactor([]),
    });
    throwSshProblem(outcome);
    const problem = outcome.ok ? storePrintedSecret(context, execution, name, outcome.stdout) : null;
    const { said: _said, ...ended } = createResult(outcome, step, attempt.number, 'work'); // The output may contain the secret.
    const result = { ...ended, output: null };
    if (!outcome.ok || problem !== null || signal.aborted) {
      return await context.record(() => [
        { type: 'step.result', data: { ...result, ok: false, reason: problem ?? outcome.reason } },
      ]);
    }
    const handle = context.secrets.get(name);
    const results = await verifyWithoutOutput(context, step, step.plan.block.verify ?? [], {
      attempt: attempt.number,
      signal,
    });
    const reason = signal.aborted ? 'The step was stopped.' : describeFailures(results);
    await context.record(() => [
      {
        type: 'step.secret',
        data: {
          step: path,
          name,
          source: `program ${prepared.shown[0]?.[0] ?? ''}`,
          length: handle?.length ?? 0,
          fingerprint: handle === null ? null : fingerprintOf(context, execution, handle),
        },
      },
      { type: 'step.result', data: { ...result, ok: reason === null, reason, ...storeAssertions(context, results) } },
    ]);
  } finally {
    prepared.files.remove();
  }
}

/** Stores the output as a secret. Returns the reason if it is rejected, or null. */
function storePrintedSecret(
  context: RunContext,
  { step }: StepExecution,
  name: string,
  stdout: { text: string; truncated: boolean },
): string | null {
  if (stdout.truncated) return 'The output is too large to be a secret.';
  if (stdout.text.includes('\uFFFD')) return 'The output is not valid text. Change the command to print base64.';
  try {
    const bytes = Buffer.from(stdout.text, 'utf8');
    storeGivenSecret(context, step, name, bytes, 'program');
    return null;
  } catch (thrown) {
    if (thrown instanceof EngineError) return thrown.message;
    throw thrown;
  }
}
