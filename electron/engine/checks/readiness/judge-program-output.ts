/** Evaluates a check's assertions with the engine's assertion evaluator, using the check's tools and folder. */
import type { Assertion } from '../../../contract/assertion.ts';
import type { Evidence, ProbeResult } from '../../../contract/readiness.ts';
import { judgeAssertions } from '../../base/assertion/judge.ts';
import type { CapturedText } from '../../base/tool/tool.ts';
import { runWithSecrets } from './run-with-secrets.ts';
import { fail } from '../../backups/core/outcome.ts';
import type { ProbeContext } from './probe.ts';
import { requireAnswer } from '../../backups/core/run-program.ts';

const RUN_MS = 120_000;

/**
 * Relative paths in `file` assertions are resolved against the runbook's folder. Every result is added to the evidence.
 * @returns The first failure, or null if all assertions pass.
 */
export async function judgeProgramOutput(
  assertions: readonly Assertion[],
  { name, stdout, stderr }: { name: string; stdout: CapturedText; stderr: CapturedText },
  evidence: Evidence,
  context: ProbeContext,
): Promise<ProbeResult | null> {
  const { clock, redactor } = context;
  const folder = context.resolve('.');
  const run = (argv: readonly string[]) =>
    runWithSecrets(context, { argv, cwd: folder, timeoutMs: RUN_MS }).then(requireAnswer);
  const results = await judgeAssertions(assertions, { stdout, stderr, folder, clock, redactor, run });
  evidence['assertions'] = results.map(({ ok, expected, actual }) => ({
    ok,
    expected: expected.slice(0, 200),
    actual: actual.slice(0, 200),
  }));
  const broken = results.find(({ ok }) => !ok);
  if (broken === undefined) return null;
  return fail(`${broken.title ?? name}: expected ${broken.expected}, found ${broken.actual.slice(0, 200)}.`, evidence);
}
