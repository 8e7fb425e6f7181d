/** Lets a restore test outside the checks use the baselines of the systems in its backup. */
import type { DatedRestorePoint } from '../../../contract/prove.ts';
import { sharedScopeOf } from '../../backups/core/restore-scope.ts';
import { BaselineStore } from '../../baselines/store.ts';
import { findCoverageProbe } from '../../checks/readiness/related-checks.ts';
import type { RestoreTestRequest } from '../../checks/restore-test/proofs.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { fillCheck, valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import { BackupComparer, type Observer } from '../../snapshots/checks/comparison/backup-comparer.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { backupsOf, listOwnEntries, type OwnBackup } from './own-backups.ts';

/** Returns nothing unless each system that the test is for has a baseline. */
export function watchProduction(
  folder: DataFolder,
  own: OwnBackup,
  request: RestoreTestRequest & { copy: DatedRestorePoint },
): Observer {
  if (request.witnesses !== undefined || own.runbook.system?.definition.snapshot === undefined) return {};
  const all = listOwnEntries(folder).flatMap(({ runbook }) => backupsOf(folder, runbook));
  const sharing = all.filter(({ check }) => check.at === own.check.at && check.stanza === own.check.stanza);
  const users = request.scope === undefined ? [own, ...sharing] : [own];
  const distinct = Map.groupBy(users, ({ runbook, check }) => `${runbook.front.system}/${check.id}`);
  const madeMs = Date.parse(request.time ?? request.copy.made_at);
  const watches = [...distinct.values()].flatMap(([user = own]) => watch(folder, user, sharing, madeMs) ?? []);
  if (watches.length < distinct.size) return {};
  return {
    witnesses: watches.map(({ witness }) => witness),
    digestsFile: (name, size) => [request, ...watches].some((one) => one.digestsFile?.(name, size) === true),
    async onOpened(content) {
      await request.onOpened?.(content);
      for (const { see } of watches) await see(content);
    },
  };
}

function watch(folder: DataFolder, { runbook, check }: OwnBackup, sharing: readonly OwnBackup[], madeMs: number) {
  const steps = findCoverageProbe(runbook, (block) => fillCheck(block, valuesFor(folder, runbook)));
  if (steps === undefined) return null;
  const selected = new BaselineStore(folder.dataDir).around(steps.system, madeMs);
  const snapshot = new SnapshotCatalog(folder.dataDir).latest(steps.system);
  if (selected === null || snapshot === null) return null;
  const others = sharing
    .filter((other) => other.runbook.front.system !== runbook.front.system)
    .map((other) => other.check);
  return new BackupComparer(folder.dataDir, snapshot, selected).watch(
    check.id,
    steps,
    sharedScopeOf(check, runbook, others),
  );
}
