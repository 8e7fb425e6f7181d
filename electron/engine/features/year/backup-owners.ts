/** Finds the runbooks that a restore test counts for if it ran before they were saved, as it does in Add system. */
import { sep } from 'node:path';
import { factsOf } from '../../../contract/backup-facts.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import type { Evidence } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { sourcesOf } from '../../backups/recognise/recognise-named.ts';
import { fillLastingValues, isUrl } from '../status/filled-runbook.ts';
import { coversBackup, type OwnBackup } from '../nightly/own-backups.ts';
import type { YearSources } from './year-sources.ts';

function listLocations(runbook: Runbook, dataDir: string): OwnBackup[] {
  const { fill, pathOf } = fillLastingValues(runbook, dataDir);
  return runbook.checks.flatMap(({ block }) => {
    if (block.kind !== 'backup') return [];
    return sourcesOf(block).map((source) => {
      const filled = fill(source.at);
      const at = isUrl(filled) ? filled : pathOf(filled).replaceAll(sep, '/');
      return { runbook, check: { ...block, at } };
    });
  });
}

function restorePointOf(evidence: Evidence): string | null {
  const { path, snapshot, label } = factsOf(evidence);
  return path === undefined ? null : JSON.stringify([path, snapshot, label]);
}

/**
 * A runbook owns a backup if it names its location. Locations change, so it also does if one of its checks has tested
 * the same restore point.
 */
export function createOwnerFinder(
  { own, folder }: YearSources,
  checks: readonly { runbook: string; evidence: Evidence }[],
): (proof: BackupProof) => string[] {
  const locations = own.flatMap((runbook) => listLocations(runbook, folder.dataDir));
  const checksOf = Map.groupBy(checks, ({ evidence }) => restorePointOf(evidence));
  checksOf.delete(null);
  return ({ backup, copy, evidence }) => [
    ...locations.filter((one) => coversBackup(one, backup, copy)).map(({ runbook }) => runbook.front.id),
    ...(checksOf.get(restorePointOf(evidence)) ?? []).map(({ runbook }) => runbook),
  ];
}
