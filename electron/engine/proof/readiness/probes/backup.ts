/** `backup`: one backup is proven level by level as far as the check asks, with the dumps and archives inside it. */
import { Evidence, type ProbeResult } from '../../../../contract/readiness.ts';
import { proveAndCompare } from '../../../backup/verify/verify-backup.ts';
import type { Counting } from '../../../backup/open/open-backup.ts';
import { proveNamedBackup } from '../../../backup/recognise/prove-named.ts';
import { isRecognisedByContent } from '../../../backup/recognise/recognise-named.ts';
import { howToAccept, needsAccepting } from '../../../../contract/comparison.ts';
import type { BackupSpec } from '../../../backup/core/spec.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';

export const probeBackup: ProbeRunner<'backup'> = (probe, context) => {
  const { engine } = probe;
  return engine === undefined || isRecognisedByContent(probe)
    ? proveNamedBackup(probe, context, proveKnown)
    : proveKnown({ ...probe, engine }, context, null);
};

async function proveKnown(probe: BackupSpec, context: ProbeContext, counting: Counting | null): Promise<ProbeResult> {
  const { outcome, evidence, parts, comparison, ...result } = await proveAndCompare(probe, context, counting);
  const isDoubted = comparison !== undefined && needsAccepting(comparison);
  const summary = isDoubted ? `${result.summary} ${howToAccept(comparison)}` : result.summary;
  return { outcome, summary, evidence: parts.length === 0 ? evidence : { ...evidence, ...Evidence.parse({ parts }) } };
}
