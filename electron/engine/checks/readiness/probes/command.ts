/** The `command` probe runs a program and evaluates its assertions. Exit code 0 alone is not sufficient. */
import { basename } from 'node:path';
import type { Evidence } from '../../../../contract/readiness.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { judgeProgramOutput } from '../judge-program-output.ts';
import { lastErrorLine } from '../../../backups/core/run-program.ts';
import { runWithSecrets } from '../run-with-secrets.ts';
import { describeHostKey } from '../../../../contract/host-key.ts';
import { fail, unknown, pass } from '../../../backups/core/outcome.ts';
import type { ProbeRunner } from '../probe.ts';

/** Without a timeout, a hung check would block the others. */
const DEFAULT_MS = 120_000;

/** Returns `unknown` if the program did not start or did not finish. */
export const probeCommand: ProbeRunner<'command'> = async (probe, context) => {
  const name = basename(probe.run[0] ?? '');
  const timeoutMs = probe.timeout === undefined ? DEFAULT_MS : durationSeconds(probe.timeout) * 1000;
  const outcome = await runWithSecrets(context, { argv: probe.run, cwd: context.resolve('.'), timeoutMs });
  const refused = outcome.ssh?.kind === 'unreachable' ? outcome.ssh.refused : undefined;
  const evidence: Evidence = {
    program: outcome.stages[0]?.program ?? name,
    exit_code: outcome.stages[0]?.exitCode ?? null,
    run_ms: outcome.durationMs,
    ...(refused === undefined ? {} : { refused }),
  };
  if (outcome.ssh?.kind === 'host-key') {
    const { key } = outcome.ssh;
    const way = `If this key is correct, run blackstart ready for this runbook with: --accept-host-key ${key.fingerprint} --by NAME`;
    return unknown('unreachable', `${describeHostKey(key)} ${way}`, { ...evidence, host_key: key });
  }
  if (outcome.ssh !== undefined) return unknown('unreachable', outcome.reason ?? 'The host did not respond.', evidence);
  if (outcome.how === 'not-started')
    return unknown('tool-missing', `${name} failed to start: ${outcome.reason ?? 'not found'}`, evidence);
  if (outcome.how === 'timed-out') return unknown('timeout', `${name} timed out.`, evidence);
  if (!outcome.ok)
    return fail(
      `${name} exited with code ${outcome.stages[0]?.exitCode ?? 'unknown'}: ${lastErrorLine(outcome)}.`,
      evidence,
    );
  const failed = await judgeProgramOutput(probe.verify, { ...outcome, name }, evidence, context);
  const holding = pluralize(probe.verify.length, 'assertion passed', 'assertions passed');
  return failed ?? pass(`${holding} for the output of ${name}.`, evidence);
};
