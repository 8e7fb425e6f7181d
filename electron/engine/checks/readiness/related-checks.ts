/** Finds the other checks that the comparison of a backup with production needs. No side effects. */
import type { CheckBlock, ProbeOf } from '../../../contract/check.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { probeOf } from './probe-of.ts';

export function findCoverageProbe(
  { checks }: Runbook,
  fill: (block: CheckBlock) => CheckBlock,
): ProbeOf<'snapshot'> | undefined {
  const found = checks.find(({ block }) => block.kind === 'snapshot' && block.prerequisite === 'backups');
  // If a value is missing, that check reports it.
  const probe = found && attempt(() => probeOf(fill(found.block)));
  return probe?.kind === 'snapshot' ? probe : undefined;
}

export function listOtherBackups(all: readonly Runbook[], own: Runbook): ProbeOf<'backup'>[] {
  const others = all.filter(({ front }) => front.system !== own.front.system);
  return others.flatMap(({ checks }) => checks).flatMap(({ block }) => (block.kind === 'backup' ? block : []));
}
