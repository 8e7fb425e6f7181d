/** Stores the snapshot and the files of a confirmed system, and runs its checks. */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { AddedSystem, AddSettings } from '../../../contract/add-system.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { createSecretStore } from '../../base/secrets/secret-store.ts';
import { requireFreePath, requireFreeRunbook, systemIdOf } from '../system-plan/own-systems.ts';
import { type AddedSystemRequest, planAddedSystem } from '../system-plan/plan-added.ts';
import { typedPassphrases } from '../system-plan/plan-backup.ts';
import {
  listNewFiles,
  requireValidPlan,
  requireWritableFolder,
  saveAndLink,
  signPathOf,
} from '../system-plan/save-plan.ts';
import type { SystemPlan } from '../system-plan/system-plan.ts';
import { acceptSnapshot } from '../refresh/keep-snapshots.ts';
import { ensureSnapshotKey, readSnapshotKey } from '../refresh/snapshot-key.ts';
import { takeSnapshot } from '../refresh/take-snapshot.ts';
import { removeSnapshots } from '../../snapshots/store/retention.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { openSource } from '../../platforms/open-source.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { type CheckRequest, runReadinessChecks } from '../../data-folder/open/run-readiness-checks.ts';
import type { BackupSearch } from './found-backups.ts';
import { saveSessionCredentials, saveToken } from './nightly-access.ts';
import { report } from './report-progress.ts';
import { findExisting, placeAddedSystem, type Scan } from './scan-production.ts';
import type { EarlyImages } from '../../snapshots/store/early-images.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { measureProduction } from '../refresh/record-baseline.ts';
import { CheckNotes } from '../../snapshots/checks/check-notes.ts';
import type { ServerSurvey } from '../../snapshots/sources/survey-server.ts';
import { listExclusions } from '../../snapshots/links/link-systems.ts';
import { requireFit } from '../system-plan/adopt/fit-template.ts';
import { nameCopied } from '../../../contract/software.ts';
import type { ProposedChecks } from '../health-checks/propose-checks.ts';
import { isOnCluster, type SnapshotSettings } from '../../../contract/system.ts';
import { proposeStoredData } from './application-rules.ts';

interface Confirmed extends Pick<AddedSystemRequest, 'covers' | 'sandbox'> {
  scan: Scan;
  earlyImages: EarlyImages;
  settings: AddSettings;
  survey: ServerSurvey;
  proposed: ProposedChecks | null;
  /** That of the health check, if one was entered. */
  token: Uint8Array | undefined;
}

/** @returns `typed` has the passphrases that the user entered, keyed by their names in the system file. */
export async function saveSystem(folder: DataFolder, confirmed: Confirmed, work: BackupSearch) {
  const { scan, settings, covers, sandbox, earlyImages, survey, token, proposed } = confirmed;
  const { by, signal } = work;
  const system = scan.existing?.definition.system ?? systemIdOf(settings.name);
  const snapshotSettings = withImages(scan.source.settings, settings);
  const request = { ...scan.source, settings: { ...snapshotSettings, exclude: settings.exclude } };
  const source = openSource(folder, request);
  const isOutdated = snapshotSettings !== scan.source.settings || changesReading(scan.reading.deployment, settings);
  const reading = isOutdated ? await source.read(signal) : scan.reading;
  // The files may be created or edited while the images are copied, so they are planned again under the lock.
  const plan = () => {
    const existing = scan.existing && findExisting(folder, system);
    const systemPath = placeAddedSystem(folder, existing === null ? settings.name : system, settings.into, existing);
    const author = { owner: by, now: new Date(folder.options.clock.now()) };
    const about = {
      host: scan.host,
      tls: survey.tls,
      clientChecks: proposed?.checks,
      measured: scan.measured?.measurement.databases.flatMap(({ kind, item }) => (kind === 'database' ? item : [])),
      snapshot: snapshotSettings,
      deployment: reading.deployment,
      storedData: existing === null ? proposeStoredData(reading, covers) : undefined,
      fit: scan.example && requireFit({ example: scan.example, reading, settings, covers }),
    };
    const planned = planAddedSystem({ system, systemPath, existing, settings, covers, sandbox, author, ...about });
    planned.plans.forEach(requireValidPlan);
    if (existing === null) for (const { id, path } of planned.plans) requireFreeRunbook(folder, id, path);
    planned.plans.flatMap(listNewFiles).forEach(requireFreePath);
    return { ...planned, systemPath };
  };
  requireWritableFolder(dirname(plan().systemPath));
  work.onPrompt?.();
  await folder.exclusively(() => ensureSnapshotKey(folder, by));
  // The checks need the key too, and would otherwise prompt for the credential store's passphrase halfway.
  (await readSnapshotKey(folder))?.fill(0);
  report(work, 'copy', 'Storing the snapshot');
  const onProgress = (bytes: { done: number; total: number }): void =>
    report(work, 'copy', `Copying the ${nameCopied(modelOf(reading.deployment).software)}`, bytes);
  const { outcome, snapshot } = await takeSnapshot(folder, {
    system,
    source,
    settings: { ...snapshotSettings, paused: settings.paused },
    exclude: settings.exclude,
    reading,
    at: scan.source.copy?.madeAt,
    earlyImages,
    async measure() {
      // Other exclusions change the data items, and a health check can name a site that the scan did not know.
      const earlier = reading === scan.reading ? scan.measured : null;
      const healthUrl = settings.check === 'page' ? settings.url : undefined;
      if (earlier !== null && healthUrl === undefined) return earlier;
      return measureProduction(folder, { system, request, isAdding: true, reading, healthUrl, earlier, signal });
    },
    by,
    signal,
    onProgress,
  });
  const id = snapshot?.id ?? '';
  const { backups, ...saved } = await folder.exclusively(async () => {
    const isFirst = scan.existing?.definition.snapshot === undefined;
    try {
      signal.throwIfAborted();
      const { plans, systemPath, ...planned } = plan();
      await saveAndLink(folder, systemPath, plans);
      // The proposal does not show what changed since an earlier snapshot, so only a first one counts as reviewed.
      if (isFirst) acceptSnapshot(folder, system, id, by);
      if (isFirst) noteKeys(new CheckNotes(folder.dataDir, system), id, confirmed);
      if (proposed !== null) new SnapshotStore(folder.dataDir).recordProductionHealth(system, proposed.health);
      return { ...planned, ...describeAdded(folder, plans[0], systemPath, id) };
    } catch (thrown) {
      if (isFirst && outcome === 'stored') attempt(() => discardSnapshot(folder, system, id));
      throw thrown;
    }
  });
  const definition = findExisting(folder, system)?.definition ?? {};
  const copies = Object.values(scan.source.settings.copies ?? {});
  const unsaved = await folder.exclusively(() => saveSessionCredentials(folder, definition, backups, by, copies));
  if (token !== undefined) unsaved.push(...(await folder.exclusively(() => saveToken(folder, definition, token, by))));
  const added: AddedSystem = { ...saved, unsaved_credentials: unsaved, rehearsal: null };
  return { added, typed: typedPassphrases(backups), gaps: reading.deployment.gaps };
}

/** Returns the same object if the list is unchanged. */
function withImages(snapshot: SnapshotSettings, { images = [] }: AddSettings): SnapshotSettings {
  if (!isOnCluster(snapshot) || isDeepStrictEqual(images, snapshot.images ?? [])) return snapshot;
  return { ...snapshot, images: images.length === 0 ? undefined : images };
}

function noteKeys(notes: CheckNotes, snapshot: string, { survey, settings: { master_key: key } }: Confirmed): void {
  notes.write('secrets-written', { snapshot, secrets: survey.secrets });
  // Nobody has been shown an encrypted column yet, so this reason cannot be about one.
  if (key !== null && 'none' in key) notes.write('excused-columns', { reason: key.none, columns: [] });
}

/** The scan left out the mounts inside a data folder, because the backup of that folder would have restored them. */
function changesReading(deployment: Deployment, { exclude }: AddSettings): boolean {
  if (listExclusions(deployment).some((key) => Object.hasOwn(exclude, key))) return true;
  const { workloads, data } = deployment;
  const folders = data.filter(({ id, kind }) => kind === 'folder' && Object.hasOwn(exclude, id));
  return workloads.some(
    ({ name, mounts }) =>
      Object.hasOwn(exclude, name) ||
      mounts.some(({ source }) => folders.some((folder) => source.startsWith(`${folder.name}/`))),
  );
}

function discardSnapshot({ journal, dataDir }: DataFolder, system: string, id: string): void {
  journal.append({ type: 'snapshot.removing', run: null, actor: 'engine', data: { system, ids: [id] } });
  removeSnapshots(new SnapshotStore(dataDir), system, [id]);
}

function describeAdded(
  folder: DataFolder,
  { system, id }: SystemPlan,
  systemPath: string,
  snapshot: string,
): Omit<AddedSystem, 'unsaved_credentials' | 'rehearsal'> {
  const paths = findExisting(folder, system)?.runbooks.map(({ path }) => path) ?? [];
  const files = [systemPath, ...paths].map((path) => ({ path, text: readFileSync(path, 'utf8') }));
  const signed = new Set(paths.map((path) => signPathOf(folder, path)));
  return { system, runbook: id, snapshot, files, sign_paths: [...signed] };
}

export async function checkSystem(
  folder: DataFolder,
  added: Pick<AddedSystem, 'system' | 'runbook'>,
  typed: Record<string, string>,
  work: BackupSearch & Pick<CheckRequest, 'reads' | 'snapshots'>,
) {
  const { signal, reads, snapshots } = work;
  const secrets = createSecretStore();
  for (const [name, value] of Object.entries(typed)) secrets.put(name, Buffer.from(value), 'prompt');
  const runbooks = findExisting(folder, added.system)?.runbooks ?? [];
  report(work, 'check', `Checking ${added.system}`);
  try {
    for (const runbook of runbooks.toSorted(
      (a, b) => Number(b.front.id === added.runbook) - Number(a.front.id === added.runbook),
    )) {
      const { checks } = folder.readiness.view(runbook);
      const only = checks.flatMap(({ id, checked_at: at }) =>
        at === null || runbook.front.id === added.runbook ? id : [],
      );
      if (only.length > 0 && !signal.aborted)
        await runReadinessChecks(folder, runbook, { only, secrets, snapshots, reads, signal });
    }
  } finally {
    secrets.forgetAll();
  }
}
