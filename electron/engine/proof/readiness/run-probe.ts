/** Runs one probe to a finding, whatever happens: what cannot be told is `unknown` with its reason, never a pass. */
import { type CheckBlock, type CheckKind, Probe, type ProbeOf } from '../../../contract/check.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { errorCode, errorMessage } from '../../base/platform/attempt.ts';
import { type ProbeContext, InconclusiveError, unknown, isNotTheBackupsFault } from '../examine/probe.ts';
import { PROBES } from './probe-table.ts';
import { withStoredCredentials } from '../backup/sources/s3/stored-credentials.ts';

/** What a check examines, without what makes it a check: id, title, severity, expiry, remedy and the like. */
export function probeOf(block: CheckBlock): Probe {
  const {
    id: _id,
    title: _title,
    severity: _severity,
    expires: _expires,
    remedy: _remedy,
    suspects: _suspects,
    needs_alive: _needed,
    covers: _covers,
    target: _target,
    ...probe
  } = block;
  return Probe.parse(probe);
}

/** The finding is masked with the context's redactor, and with what the keyring or the credential file gave for it. */
export async function runProbe(probe: Probe, given: ProbeContext): Promise<ProbeResult> {
  return withStoredCredentials(probe, given, async (context) => {
    const finding = await runOrUnknown(probe, context);
    return { ...finding, summary: context.redactor.text(finding.summary), evidence: masked(finding.evidence, context) };
  });
}

async function runOrUnknown(probe: Probe, context: ProbeContext): Promise<ProbeResult> {
  try {
    context.signal.throwIfAborted();
    return await dispatch(probe.kind, probe, context);
  } catch (thrown) {
    const finding = findingOf(thrown, context.signal);
    const isElsewhere = isNotTheBackupsFault(probe.kind, finding.evidence);
    return isElsewhere ? { ...finding, summary: `${finding.summary} This is not a fault of the backup.` } : finding;
  }
}

/** The table is keyed by kind, so the runner of a probe's kind takes that probe. */
function dispatch<K extends CheckKind>(kind: K, probe: ProbeOf<K>, context: ProbeContext): Promise<ProbeResult> {
  return PROBES[kind](probe, context);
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

function masked(evidence: ProbeResult['evidence'], context: ProbeContext): ProbeResult['evidence'] {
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
