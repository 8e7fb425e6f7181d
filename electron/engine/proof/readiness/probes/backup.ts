/** `backup`: one backup is proven level by level as far as the check asks, with the dumps and archives inside it. */
import { Evidence } from '../../../../contract/readiness.ts';
import { proveAndCompare } from '../../backup/prove-and-compare.ts';
import type { ProbeRunner } from '../../examine/probe.ts';
import { howToAccept, needsAccepting } from '../../../../contract/comparison.ts';

export const probeBackup: ProbeRunner<'backup'> = async (probe, context) => {
  const { outcome, evidence, parts, comparison, ...result } = await proveAndCompare(probe, context, null);
  const isDoubted = comparison !== undefined && needsAccepting(comparison);
  const summary = isDoubted ? `${result.summary} ${howToAccept(comparison)}` : result.summary;
  return { outcome, summary, evidence: parts.length === 0 ? evidence : { ...evidence, ...Evidence.parse({ parts }) } };
};
