/**
 * The `backup` probe verifies a backup up to the level that the check requires, including nested dumps and archives.
 */
import { Evidence } from '../../../../contract/readiness.ts';
import { type VerifyRequest, verifyBackup } from '../../../restore/verify/verify-backup.ts';
import { testNamedBackup } from '../../../restore/verify/verify-named.ts';
import {
  isRecognisedByContent,
  type NamedBackup,
  recogniseNamed,
} from '../../../detection/recognise/recognise-named.ts';
import { findPreviousPoint, type PreviousPoint } from '../../../restore/verify/previous-point.ts';
import { howToAccept, needsAccepting } from '../../../../contract/comparison.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';
import type { CheckVerdict } from '../../../backups/core/outcome.ts';

export const probeBackup: ProbeRunner<'backup'> = (probe, context) => {
  const { engine } = probe;
  return engine === undefined || isRecognisedByContent(probe)
    ? testNamedBackup(probe, context, testKnown)
    : testKnown({ ...probe, engine }, context, { isCheck: true, findPrevious: () => findPrevious(probe, context) });
};

async function findPrevious(probe: NamedBackup, context: ProbeContext): Promise<PreviousPoint | undefined> {
  if (probe.restore?.set !== undefined) return undefined;
  const backup = await recogniseNamed(probe, { ...context, passwordSecret: probe.cipher?.secret });
  return 'outcome' in backup || backup.copies[0] === undefined
    ? undefined
    : findPreviousPoint(backup, backup.copies[0]);
}

async function testKnown(probe: BackupSpec, context: ProbeContext, request: VerifyRequest): Promise<CheckVerdict> {
  // A recovery that has started does not wait for a second restore.
  const asked = context.outageMs === undefined ? request : { ...request, findPrevious: undefined };
  const { outcome, evidence, parts, comparison, ...result } = await verifyBackup(probe, context, asked);
  const isDoubted = comparison !== undefined && needsAccepting(comparison);
  const summary = isDoubted ? `${result.summary} ${howToAccept(comparison)}` : result.summary;
  return { outcome, summary, evidence: parts.length === 0 ? evidence : { ...evidence, ...Evidence.parse({ parts }) } };
}
