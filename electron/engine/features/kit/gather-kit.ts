/** Collects what a kit will carry, and what it will lack. Nothing is written to its folder. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { KitImportProgress, PackedKit } from '../../../contract/kit.ts';
import { listReplacements } from '../../../contract/recovery-map.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { lockedStoreError } from '../../audit-log/credentials/locked-store.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readDataFolder } from '../../data-folder/open/read-data-folder.ts';
import { collectSeen } from '../../rds/records.ts';
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import { listReplacedRecipients, type PackedSources } from '../../runbooks/kit/kit-events.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { idsOf } from '../../runbooks/own-runbooks/survey.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { listPlannedRunbooks } from '../recovery-plan/plan-content.ts';
import { loadHome } from '../status/collect-home.ts';
import { BackupCopies } from './backups/backup-copies.ts';
import { type BackupChoice, type KitBackups, selectBackups } from './backups/select-backups.ts';
import { type CollectedSecrets, collectSecrets, isOutsideKit } from './collect-secrets.ts';
import { requireDecryptedKit } from './decrypt-kit.ts';
import { findKitKey } from './find-kit-key.ts';
import type { KitDraft } from './kit-draft.ts';
import { listAlarms, packKnowledge } from '../../data-folder/open/kit-knowledge.ts';
import { listRunbookGaps } from './list-kit-gaps.ts';
import {
  addRunbookData,
  listRunbookTexts,
  listSourceFiles,
  takeOtherFiles,
  toSourceFile,
  withoutSecretFiles,
} from './pack-runbooks.ts';
import { addScripts } from './pack-scripts.ts';
import { addImageIndex, addSnapshots } from './pack-snapshots.ts';
import { collectTimings } from './pack-timings.ts';
import { refuseLossOfSheets, requireReplaceable, requireUnlockedStore } from './protect-kit.ts';
import { collectRoutes } from './repository-access.ts';
import { sealSecrets } from './seal-secrets.ts';
import { type RunbookGroup, selectRunbooks } from './select-runbooks.ts';

export interface GatherRequest {
  to: string;
  by: string;
  /** Changes the systems whose latest backups are included. */
  withBackups?: BackupChoice | undefined;
  signal: AbortSignal;
  onProgress?: ((progress: KitImportProgress) => void) | undefined;
}

export interface Gathered extends Pick<PackedKit, 'runbooks' | 'has_images' | 'gaps'> {
  systems: Omit<PackedKit['systems'][number], 'backups'>[];
  backups: KitBackups;
  groups: RunbookGroup[];
  contents: Omit<KitContents, 'files' | 'backups'>;
  sources: Omit<PackedSources, 'gaps'>;
  snapshots: Snapshot[];
  replacements: string[];
}

export async function gatherKit(
  folder: DataFolder,
  draft: KitDraft,
  secrets: CollectedSecrets,
  { to: kit, by, signal, withBackups, onProgress }: GatherRequest,
): Promise<Gathered> {
  const { dataDir } = folder;
  await requireDecryptedKit(folder);
  const selected = selectRunbooks(folder);
  const ownSystems = listPlannedRunbooks(folder).map(({ front }) => front.system);
  requireReplaceable(folder, kit, ownSystems);
  await collectSecrets(folder, selected.groups, secrets);
  const routes = await collectRoutes(folder, secrets);
  const screened = selected.groups.map((group) => withoutSecretFiles(group, secrets));
  const accepted = screened.filter(({ refusal }) => refusal === null);
  const refused = screened.flatMap(({ group, refusal }) =>
    refusal === null ? [] : { from: group.from, why: refusal },
  );
  const groups = accepted.map(({ group }) => group);
  addRunbookData(draft, groups);
  const entries = groups.flatMap((group) => group.entries);
  const runbooks = entries.map(({ runbook }) => runbook);
  const bySystem = [...Map.groupBy(runbooks, ({ front }) => front.system)];
  const wanted = bySystem.map(([system, own]) => ({ system, needsSnapshot: own.some(hasSnapshots) }));
  const store = new SnapshotStore(dataDir);
  const { snapshots, ...ofSnapshots } = await addSnapshots(draft, store, wanted, signal);
  addImageIndex(draft, store, snapshots);
  const leftOut = [...selected.leftOut, ...refused];
  const backups = selectBackups(folder, { runbooks, isComplete: leftOut.length === 0 }, kit, withBackups);
  const hasBackups = backups.wanted.length > 0;
  const plaintexts = new Map([...secrets.plaintexts, ...takeOtherFiles(draft, groups)]);
  const extras = packKnowledge(folder.journal, dataDir);
  const sealed = await sealSecrets(folder, draft, { by, hasBackups, plaintexts, snapshots, extras });
  const credentials = [...secrets.credentials];
  await requireUnlockedStore(folder, kit, { paths: draft.paths, hasSnapshots: snapshots.length > 0, credentials });
  const { recipient, identity } = sealed;
  if (recipient === null) refuseLossOfData(kit, groups);
  const copies = new BackupCopies(folder, { kit, identity, signal });
  await copies.plan(backups.wanted, announceTo(onProgress));
  const opener = recipient === null ? { key: null, gaps: [] } : await findKitKey(folder.escrow.host, identity);
  if (recipient !== null && opener.key === null) refuseLossOfSheets(kit, opener.gaps);
  if (secrets.knownHosts.size > 0) draft.written.set(KIT_PATHS.knownHosts, `${[...secrets.knownHosts].join('\n')}\n`);
  const carried =
    recipient === null ? { secrets: [], storage: [] } : { secrets: secrets.secrets, storage: secrets.storage };
  const systems = bySystem.map(([system]) => ({
    system,
    runbooks: entries.filter(({ runbook }) => runbook.front.system === system).flatMap(idsOf),
  }));
  const outside = entries.flatMap(({ runbook, backups: named }) =>
    named.filter(isOutsideKit).map(({ at }) => ({ runbook: runbook.front.id, at })),
  );
  const snapshotsOf = (system: string) => snapshots.filter((one) => one.system === system);
  const gaps = [
    ...listRunbookGaps({ leftOut, unsigned: selected.unsigned }),
    ...[...accepted, secrets, ofSnapshots, sealed, opener].flatMap((part) => part.gaps),
  ];
  const missing = [...new Set(gaps.flatMap((gap) => gap.missing ?? []))];
  const scripts = addScripts(folder, draft, runbooks);
  const reader = readDataFolder(folder.options);
  const { systems: rows, mapWith } = await loadHome(reader, folder.options.clock.now()).finally(() => reader.close());
  const timings = collectTimings(folder, rows);
  return {
    replacements: listReplacements(
      mapWith(undefined).items,
      systems.map(({ system }) => system),
    ),
    groups,
    backups: { ...backups, copies },
    contents: {
      format: 1,
      recipient,
      replaced_recipients: listReplacedRecipients(folder.journal),
      opened_by: opener.key,
      systems,
      scripts,
      timings,
      rds: collectSeen(dataDir, runbooks),
      alarms: listAlarms(folder),
      missing,
      ...carried,
      ...routes,
    },
    sources: {
      systems: systems.map((one) => ({
        ...one,
        snapshot: snapshotsOf(one.system).at(-1)?.id ?? null,
        files: listSourceFiles(groups, one.system),
        backups: null,
      })),
      secret_files: [...secrets.sourceFiles].map((path) => toSourceFile(path, null)),
      credentials,
      missing,
    },
    snapshots,
    runbooks: { packed: runbooks.map(({ front }) => front.id), left_out: leftOut, outside },
    systems: systems.map(({ system }) => ({
      system,
      snapshots: snapshotsOf(system).length,
      secrets: new Set(
        [...carried.secrets, ...carried.storage].flatMap((one) => (one.system === system ? one.file : [])),
      ).size,
      snapshot_secrets: snapshotsOf(system).at(-1)?.secrets.length ?? 0,
    })),
    has_images: snapshots.some(({ stored_images }) => stored_images.length > 0),
    gaps,
  };
}

/** Without a key, the files next to the runbooks cannot be packed. An earlier release has copied them in clear. */
function refuseLossOfData(kit: string, groups: readonly RunbookGroup[]): void {
  const hasData = groups.some((group) => listRunbookTexts(group).length < group.survey.files.length);
  if (hasData && existsSync(join(kit, KIT_PATHS.addedRunbooks)))
    throw lockedStoreError(
      'The snapshot key could not be created, so the kit would lose the files beside its runbooks.',
    );
}

export const announceTo =
  (onProgress: GatherRequest['onProgress']) =>
  (doing: string): void =>
    onProgress?.({ doing, done: 0, total: 0, eta_s: null });

const hasSnapshots = ({ system }: Runbook): boolean => system?.definition.snapshot !== undefined;
