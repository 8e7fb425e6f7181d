/** Gives a data item a backup, or another one. The backup is tested, and matched with the latest baseline. */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { BackupChoice } from '../../../contract/add-system.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { BackupAssignment } from '../../../contract/system-settings.ts';
import type { RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withMap } from '../../runbooks/authoring/extend-text.ts';
import { providerSnapshotsOf } from '../../runbooks/system-file/cluster/provider-snapshots.ts';
import type { BackupSearch, FoundBackups } from '../add-system/found-backups.ts';
import { mainSettingsOf } from '../system-plan/health-check/plan-health-check.ts';
import { type OfferedBackup, proposeCovers } from '../system-plan/offer-backups.ts';
import { describeExports, offerWithImports } from '../system-plan/offer-imports.ts';
import { requireFreeRunbook } from '../system-plan/own-systems.ts';
import { listSettledRestores, planRestores, restoredFrom } from '../system-plan/plan-added.ts';
import type { PlannedBackup } from '../system-plan/plan-backup.ts';
import { requireValidPlan } from '../system-plan/save-plan.ts';
import { writePlan } from '../system-plan/write-plan.ts';
import { editSystemFile, setExemptions } from '../editing/edit-system.ts';
import type { StoredScan } from './stored-system.ts';

export interface Cover {
  item: string;
  offer: OfferedBackup;
}

/** The id of an offer has several lines, so nobody could type it. */
const shortId = (id: string): string => hash('sha256', id).slice(0, 8);

export class BackupChoiceError extends EngineError {
  readonly choices: BackupChoice[];

  constructor(item: string, offers: readonly OfferedBackup[]) {
    super('waiting', `No backup is a clear match for ${item}, so nothing was saved.`, {
      hint: `Add --choice with one of: ${offers.map(({ id, title }) => `${shortId(id)} for ${title}`).join('; ')}.`,
    });
    this.choices = offers.map((offer) => BackupChoice.parse({ ...offer, id: shortId(offer.id) }));
  }
}

/** @throws EngineError `refused` if no verified backup can hold the item, or a `BackupChoiceError`. */
export async function findCover(
  scan: StoredScan,
  { item, source, passphrase, choice }: BackupAssignment,
  backups: FoundBackups,
  search: BackupSearch,
): Promise<Cover> {
  const { deployment } = scan.reading;
  if (source === null) await backups.searchOwn(scan.existing, search);
  else await backups.search(source, { ...search, passphrase });
  const verified = backups.verified(scan.snapshot.system);
  const items = deployment.data.filter(({ id }) => id === item);
  const all = offerWithImports(items, { deployment, measured: scan.measured }, verified);
  const offers = all.get(item) ?? [];
  if (offers.length === 0) {
    const failed = backups.list().find(({ problem }) => problem !== null);
    const where = source === null ? 'of this system' : `at ${source.at}`;
    throw new EngineError('refused', `No verified backup ${where} contains the data of ${item}.`, {
      hint:
        failed?.problem ??
        describeExports(deployment, verified)[0] ??
        'Check the path, and what the backup job includes.',
    });
  }
  // For data that has a backup, the best match among the system's own is usually the one that is to be replaced.
  const isReplacing = items.some(
    (one) => restoredFrom(listSettledRestores(scan, deployment), deployment, one) !== undefined,
  );
  const proposed = source === null && isReplacing ? undefined : proposeCovers(all)[item];
  const isNamed = source !== null && offers.length === 1;
  const offer = offers.find(({ id }) => (choice === undefined ? isNamed || id === proposed : shortId(id) === choice));
  if (offer === undefined) throw new BackupChoiceError(item, offers);
  return { item, offer };
}

/** It plans from the files on disk, so it must be the first edit. */
export function setCover(
  folder: DataFolder,
  files: RunbookFileEditor,
  scan: StoredScan,
  cover: Cover,
  by: string,
): PlannedBackup[] {
  const { definition } = scan.existing;
  const { settings } = scan.source;
  const systemPath = folder.added.originalOf(scan.existing.path);
  const runbooks = scan.existing.runbooks.map((one) => ({ ...one, path: folder.added.originalOf(one.path) }));
  const included = [cover.item, cover.offer.holder ?? cover.item];
  const { plans, backups } = planRestores({
    system: definition.system,
    systemPath,
    existing: { path: systemPath, definition, runbooks },
    host: scan.host,
    snapshot: settings,
    deployment: scan.reading.deployment,
    settings: {
      name: definition.title,
      exclude: Object.fromEntries(Object.entries(settings.exclude ?? {}).filter(([id]) => !included.includes(id))),
      check: mainSettingsOf(definition).check,
      provider_snapshots: providerSnapshotsOf(settings),
    },
    covers: [cover],
    measured: scan.measured?.measurement.databases.flatMap(({ kind, item }) => (kind === 'database' ? item : [])),
    reopened: [cover.item],
    author: { owner: by, now: new Date(folder.options.clock.now()) },
  });
  for (const plan of plans) {
    // The user has removed the restore in place from this laptop.
    if (plan !== plans[0] && plan.replaces === null && existsSync(plan.path)) continue;
    if (plan.replaces === null) requireFreeRunbook(folder, plan.id, plan.path);
    requireValidPlan(plan);
    const { runbook, beside } = writePlan(plan);
    files.edit(relative(dirname(systemPath), plan.path), () => runbook);
    for (const [file, text] of beside) files.edit(file, () => text);
  }
  setExemptions(files, { exclude: Object.fromEntries(included.map((id) => [id, ''])) });
  // The baseline can know databases that the snapshot does not.
  if ('databases' in settings)
    editSystemFile(files, (text) => withMap(text, 'snapshot', (old) => ({ ...old, databases: settings.databases })));
  return backups;
}
