/** `backup`: one backup is proven level by level as far as the check asks, with the dumps and archives inside it. */
import { Evidence } from '../../../../contract/readiness.ts';
import { proveAndCompare } from '../../backup/prove-and-compare.ts';
import type { ProbeRunner } from '../../examine/probe.ts';

export const probeBackup: ProbeRunner<'backup'> = async (probe, context) => {
  const { outcome, summary, evidence, parts } = await proveAndCompare(probe, context, null);
  return { outcome, summary, evidence: parts.length === 0 ? evidence : { ...evidence, ...Evidence.parse({ parts }) } };
};
