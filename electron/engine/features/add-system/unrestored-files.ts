/** Words the proposal's notes about the files in a selected backup that no system of the server brings back. */
import { findCoverageProbe } from '../../checks/readiness/related-checks.ts';
import { findUnrestoredFiles } from '../../snapshots/checks/unrestored/find-unrestored-files.ts';
import type { LinkedSystem } from '../../snapshots/links/link-systems.ts';
import { isSameHost } from '../../snapshots/links/provides.ts';
import { describeFolders } from '../../snapshots/store/unrestored-files.ts';
import type { TestedBackup } from '../system-plan/backup-contents.ts';
import { isSelected, type Row } from './server-rows.ts';
import { namesOfFiles } from '../../backups/core/file-list.ts';

/** The proposal is derived again after every edit, and a backup can have millions of files. */
const cache = new WeakMap<TestedBackup['proof'], { key: string; notes: string[] }>();

export function describeUnrestoredFiles(rows: readonly Row[], stored: readonly LinkedSystem[]): string[] {
  const selected = rows.filter(isSelected);
  const read = selected.map(({ reading }) => ({ ...reading.deployment, files: reading.files }));
  const earlier = stored
    .map(({ deployment }) => deployment)
    .filter(({ host }) => read.some((one) => isSameHost(one.host, host)));
  const steps = rows
    .flatMap(({ added, subject }) => (added?.file ?? subject.existing)?.runbooks ?? [])
    .flatMap((runbook) => findCoverageProbe(runbook, (block) => block)?.restores ?? []);
  const offers = selected.flatMap(({ addition }) => addition.chosenOffers()).map(({ offer }) => offer);
  return [...Map.groupBy(offers, ({ tested }) => tested.proof)].flatMap(([proof, own]) => {
    const settled = steps.map(({ backup }) => backup).filter(({ at }) => at === proof.backup.pattern);
    const restored = [...own, ...settled].map(({ only = '' }) => only);
    const key = JSON.stringify([restored, read.map(({ files, data }) => [files.map(({ path }) => path), data])]);
    const cached = cache.get(proof);
    if (cached?.key === key) return cached.notes;
    const names = namesOfFiles(own[0]?.tested.folders.find(({ part }) => part === '')?.files ?? []);
    const folders = findUnrestoredFiles(names, restored, [...read, ...earlier]);
    const note = `Backup ${proof.backup.name} has files that no system restores: ${describeFolders(folders)}. After a rebuild, copy those that you need from the backup.`;
    const notes = folders.length === 0 ? [] : [note];
    cache.set(proof, { key, notes });
    return notes;
  });
}
