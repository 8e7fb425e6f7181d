/** Records what a rebuild would leave in a backup. It never changes the result of a check. */
import type { ProbeOf } from '../../../../contract/check.ts';
import { storeSettingsOf } from '../../../../contract/restore-test.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { namesOfFiles } from '../../../backups/core/file-list.ts';
import type { OpenedContent } from '../../../backups/core/context.ts';
import { pathsRestoredBy } from '../../../backups/core/restore-scope.ts';
import { listWholeBackup } from '../../../backups/core/restored-files.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import type { SnapshotCatalog } from '../../store/catalog.ts';
import { findUnrestoredFiles } from './find-unrestored-files.ts';
import { isRemoteLocation } from '../../../../contract/repository-address.ts';

interface BackupTest {
  check: string;
  probe: ProbeOf<'backup'>;
  coverage: ProbeOf<'snapshot'>;
  context: ProbeContext;
}

export function recordUnrestoredFiles(catalog: SnapshotCatalog, test: BackupTest, content: OpenedContent): void {
  const { check, probe, coverage, context } = test;
  const { system, restores = [] } = coverage;
  const { files, velero } = content.restored ?? {};
  const checks = restores.map((restore) => restore.check);
  if (files === undefined || velero !== undefined || content.origin.depth > 0 || !checks.includes(check)) return;
  const own = restores.filter((restore) => restore.check === check || restore.backup.at === probe.at);
  const folders = findUnrestoredFiles(
    namesOfFiles(listWholeBackup(files)),
    [...own.map(({ backup }) => backup.only ?? ''), ...pathsRestoredBy(context.otherBackups?.() ?? [], probe.at)],
    listSystemsOfServer(catalog, system, context),
  );
  const earlier = catalog.unrestored(system);
  if (folders.length === 0 && earlier.length === 0) return;
  const others = earlier.filter((one) => one.check !== check && checks.includes(one.check));
  const found = { check, location: locateBackup(probe, context), made_at: content.madeMs, folders };
  attempt(() => catalog.recordUnrestored(system, [...others, found]));
}

/** Earlier hosts count, because the systems of a rebuilt server are refreshed one by one. */
function listSystemsOfServer(catalog: SnapshotCatalog, system: string, context: ProbeContext): Snapshot[] {
  const hosts = new Set(catalog.hosts(system).map(({ name }) => name));
  const defined = context.runbooks?.().flatMap((runbook) => runbook.system?.definition.system ?? []) ?? [];
  return [...new Set([system, ...defined])]
    .filter((other) => other === system || catalog.hosts(other).some(({ name }) => hosts.has(name)))
    .flatMap((other) => catalog.latest(other) ?? []);
}

/** Returns the arguments of `blackstart restore` that locate the backup. */
export function locateBackup(
  probe: Pick<ProbeOf<'backup'>, 'at' | 'stanza' | 'endpoint' | 'region' | 'ca'>,
  context: Pick<ProbeContext, 'resolve'>,
): string[] {
  const { at, stanza } = probe;
  const address = isRemoteLocation(at) ? at.replace(/(?<=:\/\/[^/:@]*):[^/]*(?=@)/u, '') : context.resolve(at);
  const options = Object.entries({ stanza, ...storeSettingsOf(probe) });
  return [address, ...options.flatMap(([name, value]) => (value ? [`--${name}`, value] : []))];
}
