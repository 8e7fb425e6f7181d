/** Whatever happens in a probe, it ends as a finding without secrets: what cannot be told is `unknown`, never a pass. */
import type { Probe } from '../../../contract/check.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { toSentence } from '../../../contract/wording.ts';
import { errorCode, errorMessage } from '../../base/platform/attempt.ts';
import type { BackupContext } from './context.ts';
import { InconclusiveError, isNotTheBackupsFault, unknown } from './outcome.ts';

export async function guardProbe(
  { kind }: Probe,
  context: BackupContext,
  examine: () => Promise<ProbeResult>,
): Promise<ProbeResult> {
  let finding: ProbeResult;
  try {
    context.signal.throwIfAborted();
    finding = await examine();
  } catch (thrown) {
    finding = findingOf(thrown, context.signal);
    const meaning =
      finding.evidence['reason'] === 'unsupported'
        ? 'It is not known whether the backup is sound.'
        : 'This is not a fault of the backup.';
    if (isNotTheBackupsFault(kind, finding.evidence)) finding.summary = `${toSentence(finding.summary)} ${meaning}`;
  }
  return { ...finding, summary: context.redactor.text(finding.summary), evidence: masked(finding.evidence, context) };
}

export function findingOf(thrown: unknown, signal: AbortSignal): ProbeResult {
  if (signal.aborted) return unknown('cancelled', 'The check was cancelled.');
  if (thrown instanceof InconclusiveError) return unknown(thrown.reason, thrown.message, thrown.evidence);
  if (thrown instanceof EngineError)
    return unknown(thrown.code === 'disk' ? 'no-space' : thrown.code, describeError(thrown));
  const code = errorCode(thrown);
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return unknown(
      'no-space',
      'The disk of this laptop is full, so the check stopped. Free some space and check again.',
    );
  if (code === 'EACCES' || code === 'EPERM')
    return unknown(
      'no-permission',
      `The check may not read a file that it needs (${thrown instanceof Error ? thrown.message : code}). Give your account the permission, or check as root.`,
    );
  return unknown('fault', `Blackstart itself failed in this check: ${errorMessage(thrown)}.`);
}

function masked(evidence: ProbeResult['evidence'], context: BackupContext): ProbeResult['evidence'] {
  const text = JSON.stringify(evidence);
  const safe = context.redactor.text(text);
  if (safe === text) return evidence;
  return Object.fromEntries(
    Object.entries(evidence).map(([name, value]) => [
      name,
      typeof value === 'string'
        ? context.redactor.text(value)
        : JSON.stringify(value) === context.redactor.text(JSON.stringify(value))
          ? value
          : '‹masked›',
    ]),
  );
}
