/** Evaluates the assertions of a step that has no output of its own, such as a check, a wait or a manual step. */
import type { Assertion, AssertionResult } from '../../../../contract/assertion.ts';
import type { StepState } from '../state/state.ts';
import type { CapturedText } from '../../../base/tool/tool.ts';
import { writeSecretFiles } from '../../../audit-log/credentials/secret-file.ts';
import type { RunContext } from './run-context.ts';
import { evaluateAssertions } from './evaluate-assertions.ts';
import { fillCwd, fillEnv, findAssertionSecrets } from './programs.ts';

/**
 * Assertions run in the step's environment, against pasted output if there is any. The caller must have fetched the
 * secrets.
 */
export async function verifyWithoutOutput(
  context: RunContext,
  step: StepState,
  assertions: readonly Assertion[],
  { attempt, signal, stdout = null }: { attempt: number; signal: AbortSignal; stdout?: CapturedText | null },
): Promise<AssertionResult[]> {
  if (assertions.length === 0) return [];
  const files = writeSecretFiles(context, findAssertionSecrets(step.plan.block));
  try {
    const { block, scope } = step.plan;
    const names = context.templateVariables(scope);
    // A step without commands uses the run's environment and working directory.
    const stepEnv =
      block.kind === 'run' || block.kind === 'secret' ? fillEnv(block, names, files.paths, context.secrets) : {};
    const env = { ...context.toolEnvironment(scope), ...stepEnv };
    const cwd = fillCwd(context.runState, step, names, context.runDir);
    const given = { env, cwd, files: files.paths, attempt, signal, stdout, stderr: null };
    return await evaluateAssertions(context, step, assertions, given);
  } finally {
    files.remove();
  }
}
