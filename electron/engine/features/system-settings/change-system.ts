/** Changes the settings of a system, for the window and the terminal. It reads backups, but never production. */
import { posix } from 'node:path';
import { registryProblem } from '../../../contract/add-system.ts';
import { checkProblem } from '../../../contract/check-settings.ts';
import type { SavedEdit, SystemEdit, SystemSettings } from '../../../contract/system-settings.ts';
import type { RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withMap } from '../../runbooks/authoring/extend-text.ts';
import { imagesOfSystem } from '../../snapshots/store/database-images.ts';
import { targetOfContext } from '../add-system/cluster-targets.ts';
import { type BackupSearch, FoundBackups } from '../add-system/found-backups.ts';
import { requireMaskable } from '../add-system/health-check.ts';
import { saveSessionCredentials, saveToken, saveLogins } from '../add-system/nightly-access.ts';
import { optionalJobs } from '../system-plan/plan-added.ts';
import { sandboxOf, withSandbox } from '../system-plan/sandbox-target.ts';
import {
  applyEdit,
  editSystem,
  editSystemFile,
  invalid,
  noSystemFile,
  openEditor,
  readEditedSystem,
} from '../editing/edit-system.ts';
import { type Cover, findCover, setCover } from './assign-backup.ts';
import { setLocation } from './backup-location.ts';
import { findTextDoubt, setHealthCheck } from './health-check.ts';
import { readStoredSystem, requireScan, type StoredScan, type StoredSystem } from './stored-system.ts';
import { viewSettings } from './view-settings.ts';
import { canBeData } from '../../platforms/systemd/read/classify-path.ts';
import { listBuckets, planCopy } from '../add-system/bucket-copy.ts';
import type { BucketCopy } from '../../../contract/check.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';

/** What the restore tests have found. */
interface Tested {
  cover: Cover | undefined;
  /** The copy of a bucket is only compared by the next check. */
  copies: Record<string, BucketCopy>;
  doubt: string | null | undefined;
}

/** Saves all of the edit or nothing, and wipes its secrets. It only takes the folder lock after the restore tests. */
export async function changeSystem(
  folder: DataFolder,
  system: string,
  edit: SystemEdit,
  search: BackupSearch,
): Promise<SavedEdit> {
  const { assign, check, locations, paused, sandbox_cluster, exclude, master_key, data_folders } = edit;
  if (
    (assign ?? check ?? locations ?? paused ?? sandbox_cluster ?? exclude ?? master_key ?? data_folders ?? null) ===
    null
  )
    return { signed: await folder.exclusively(() => editSystem(folder, system, edit, search.by)), warnings: [] };
  const backups = new FoundBackups(folder);
  try {
    // Read-only files and invalid values are refused before the restore tests, which can take hours.
    applyEdit(folder, openEditor(folder, system, edit), edit);
    const stored = requireStored(folder, system);
    requireValid(stored, edit);
    if (stored.scan !== null) backups.useScan(system, stored.scan, imagesOfSystem(folder.dataDir, system));
    const bucket = assign && listBuckets(requireScan(stored).reading.deployment).find(({ id }) => id === assign.item);
    const earlier = bucket && stored.definition.snapshot?.copies?.[bucket.id];
    const copies = bucket === undefined ? {} : { [bucket.id]: planCopy(bucket, assign?.source ?? null, earlier) };
    const cover =
      bucket !== undefined ? undefined : assign && (await findCover(requireScan(stored), assign, backups, search));
    const doubt = check && (await findTextDoubt(folder, stored, check, backups, search));
    search.signal.throwIfAborted();
    search.onPrompt?.();
    return await folder.exclusively(() => save(folder, system, { ...edit, cover, copies, doubt }, search.by));
  } finally {
    backups.forget();
    assign?.passphrase?.fill(0);
    edit.check_token?.fill(0);
  }
}

/** @throws EngineError `refused` */
export function requireStored(folder: DataFolder, system: string): StoredSystem {
  const stored = readStoredSystem(folder, system);
  if (stored === null) throw noSystemFile(system);
  return stored;
}

function requireKnown(what: string, names: readonly string[], known: readonly string[]): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw invalid(`The system has no ${what} ${unknown}.`, `Possible values: ${known.join(', ') || 'none'}.`);
}

function requireValid(stored: StoredSystem, edit: SystemEdit): void {
  const { assign, paused = [], exclude = {}, master_key: key } = edit;
  const settings = viewSettings(stored);
  const idsOf = (items: readonly { id: string }[]): string[] => items.map(({ id }) => id);
  requireKnown('service', paused, [...new Set([...settings.services, ...settings.paused])]);
  // Checks also name keys that the snapshot does not list, such as file:PATH or PLURAL.GROUP.
  const listed = Object.keys(exclude).filter((id) => stored.definition.snapshot === undefined || !/[:.]/u.test(id));
  requireKnown('service or data', listed, idsOf(settings.exclusions));
  if (assign !== undefined)
    requireKnown(
      'data',
      [assign.item],
      [...new Set(idsOf([...requireScan(stored).reading.deployment.data, ...settings.data]))],
    );
  if (key != null && 'secret' in key) requireKnown('secret', [key.secret], settings.secrets);
  if (edit.check_token !== undefined) requireMaskable(edit.check_token);
  if (edit.data_folders !== undefined) requireDataFolders(stored, settings, edit.data_folders);
  const problem = healthProblem(settings, edit);
  if (problem !== null) throw invalid('The health check is invalid.', problem);
}

/** Only a whole server owns all of such a folder. */
const SHARED_DATA = /^\/(?:home(?:\/[^/]+)?|opt|root|srv|var\/www)$/u;

function requireDataFolders(
  { definition: { snapshot } }: StoredSystem,
  settings: SystemSettings,
  paths: readonly string[],
): void {
  if (settings.data_folders === undefined)
    throw invalid(
      'Data folders can only be named for a server or a systemd service.',
      'For a container, mount the folder instead.',
    );
  const isServer = modelOf(snapshot)?.isWholeServer === true;
  const named = isServer ? settings.data_folders : [];
  const isAllowed = (path: string): boolean =>
    canBeData(path) || named.includes(path) || (isServer && SHARED_DATA.test(path));
  const example = isServer ? '/var/lib/samba instead of /var/lib' : '/home/kim/Maildir instead of /home';
  const wrong = paths.find((path) => !path.startsWith('/') || !isAllowed(posix.resolve(path)));
  if (wrong !== undefined)
    throw invalid(
      `The path ${wrong} cannot be a data folder.`,
      `Enter the absolute path of a folder that a restore may replace, such as ${example}.`,
    );
}

function healthProblem(settings: SystemSettings, { check, check_token: token }: SystemEdit): string | null {
  if (check === undefined) return null;
  if (!settings.check_kinds.includes(check.check))
    return `This system only supports: ${settings.check_kinds.join(', ')}.`;
  if (check.check === 'page' && check.auth !== null && settings.check.auth === null && token === undefined)
    return 'Enter the token or password.';
  // The schema of the system file validates a URL with parameters.
  if (check.check === 'page' && check.url.includes('{{')) return null;
  return checkProblem(
    check,
    settings.sql_databases.map(({ id }) => id),
  );
}

async function save(folder: DataFolder, system: string, edit: SystemEdit & Tested, by: string): Promise<SavedEdit> {
  const { cover, doubt, check, check_token: token, paused, locations = [], sandbox_cluster: sandbox } = edit;
  // The files may have been edited during the restore tests.
  const stored = requireStored(folder, system);
  const { sql_databases, cluster } = viewSettings(stored);
  const files = openEditor(folder, system, edit);
  const added = cover === undefined ? [] : setCover(folder, files, requireScan(stored), cover, by);
  applyEdit(folder, files, edit);
  const warnings = locations.flatMap((location) => setLocation(files, location));
  setCopies(files, edit);
  if (paused !== undefined) setPaused(files, requireScan(stored), paused);
  if (edit.data_folders !== undefined) setDataFolders(files, edit.data_folders);
  if (sandbox !== undefined) setSandboxCluster(folder, files, cluster, sandbox);
  if (check !== undefined) {
    const query_database = check.query_database || (sql_databases[0]?.id ?? '');
    setHealthCheck(files, { ...check, query_database }, doubt != null);
  }
  const signed = await files.save(by);
  const saved = requireStored(folder, system);
  const unsaved = await saveSessionCredentials(folder, saved.definition, added, by, Object.values(edit.copies));
  // These locations are not tested, so the environment may be meant for others.
  const moved = locations.map(({ location }) => location);
  unsaved.push(...(await saveLogins(folder.credentials, moved, {}, by)));
  if (token !== undefined) unsaved.push(...(await saveToken(folder, saved.definition, token, by)));
  for (const name of unsaved) warnings.push(`Credential ${name} was not saved. The nightly run needs it.`);
  return { signed, warnings: [...warnings, ...listDoubts(saved, edit)] };
}

function listDoubts(
  { runbooks, scan }: StoredSystem,
  { cover, copies, doubt, check, exclude = {}, data_folders: folders }: SystemEdit & Tested,
): string[] {
  const isRun = runbooks.some(({ steps }) => steps.some((step) => step.health_check !== undefined));
  // Services and files are left out while production is read, unlike the data that the snapshot lists.
  const data = scan?.reading.deployment.data.map(({ id }) => id) ?? [];
  return [
    Object.keys(exclude).some((id) => !data.includes(id)) &&
      'Refresh the snapshot. Until then, it reflects the previous exclusions.',
    Object.keys(copies).length > 0 && 'Run the checks to compare the bucket with its copy.',
    folders !== undefined && 'Refresh the snapshot, then select a backup for each new data folder.',
    cover?.offer.is_match === false &&
      `The backup could not be matched with ${cover.item}. It ${cover.offer.evidence}.`,
    doubt != null && `${doubt} This health check alone cannot make the system Ready.`,
    check !== undefined &&
      check.check !== 'none' &&
      !isRun &&
      'No step runs the health check. Add one with "kind: check" and "check: works" to the runbook.',
  ].filter((line) => line !== false);
}

/** Excluding a bucket ends the comparison with its copy. */
function setCopies(files: RunbookFileEditor, { copies: named, exclude = {} }: SystemEdit & Tested): void {
  const earlier = readEditedSystem(files).snapshot?.copies ?? {};
  const kept = Object.entries({ ...earlier, ...named }).filter(([id]) => !exclude[id]);
  if (Object.keys(named).length === 0 && kept.length === Object.keys(earlier).length) return;
  const copies = kept.length === 0 ? undefined : Object.fromEntries(kept);
  editSystemFile(files, (text) => withMap(text, 'snapshot', (old) => ({ ...old, copies })));
}

function setDataFolders(files: RunbookFileEditor, paths: string[]): void {
  const data = paths.length === 0 ? undefined : paths;
  editSystemFile(files, (text) => withMap(text, 'snapshot', (old) => ({ ...old, data })));
}

function setPaused(files: RunbookFileEditor, { reading }: StoredScan, paused: string[]): void {
  const started = optionalJobs(reading.deployment).filter((name) => !paused.includes(name));
  const lists = {
    paused: paused.length === 0 ? undefined : paused,
    not_paused: started.length === 0 ? undefined : started,
  };
  editSystemFile(files, (text) => withMap(text, 'snapshot', (old) => ({ ...old, ...lists })));
}

function setSandboxCluster(
  { options: { env } }: DataFolder,
  files: RunbookFileEditor,
  cluster: SystemSettings['cluster'],
  { context, registry }: NonNullable<SystemEdit['sandbox_cluster']>,
): void {
  if (cluster === null)
    throw invalid('Only a Kubernetes namespace is rehearsed on a cluster.', 'Choose a sandbox server instead.');
  if (context === cluster.context) throw invalid(`The context ${context} is production.`, 'Select another cluster.');
  const problem = registryProblem(registry);
  if (problem !== null) throw invalid('The registry of the sandbox is invalid.', problem);
  const system = readEditedSystem(files);
  const find = () =>
    context === cluster.sandbox ? sandboxOf(system) : targetOfContext(env, context, [cluster.kubeconfig, '']);
  const rehearsal = withSandbox(system, system.snapshot?.on ?? '', context === '' ? null : find(), registry);
  editSystemFile(files, (text) => withMap(text, 'rehearsal', () => ({ ...rehearsal })));
}
