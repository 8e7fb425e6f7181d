/**
 * Takes the target through the verbs of the merge program, in the order of this file. Each process uploads the program once,
 * because a run can resume on another version.
 */
import { hash } from 'node:crypto';
import { formatIdMap, parseIdMap } from '../../../restore/staging/id-map.ts';
import { listStoredLayers, type StoredLayer } from '../../../snapshots/store/layer-images.ts';
import {
  accountsArchive,
  listProgramFiles,
  type MergeRequest,
  programArchive,
  settingsArchive,
} from '../merge/request.ts';
import { callMerge, listMissing, type MergeAnswer, parseAnswer, runMerge } from './call-merge.ts';
import { dataFolders } from '../../../rebuild/host-facts.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { listDeviations } from '../merge/deviations.ts';
import { findReversion, listDropped, withAcceptedFiles, withAcceptedPackages } from './accepted-version.ts';
import { compareDiskBeforeStart, forgetDiskComparison } from './disk-comparison.ts';
import { isJobsOnly } from './jobs-only.ts';
import { type MovedZones, moveZones } from '../site/zones.ts';
import { listSettings } from './settings-files.ts';
import { serverOf, setupOf, swapFilesOf } from './server-snapshot.ts';
import { findLinksAcrossFolders } from '../../../comparison/host/compare-disks.ts';
import { unpackListing } from '../../../comparison/host/disk-listing.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { selectBaseline } from '../../../rebuild/select-baseline.ts';
import { addressesOf } from '../../../rebuild/addresses.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { failWith, RebuildProblem } from '../../../rebuild/host.ts';
import { waitUntil } from '../../../rebuild/wait-until.ts';
import { GROUP_MAP, USER_MAP } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

/** The target undoes the policy well before this. */
const LOGIN_SECONDS = 150;
const BACKUP_PACKAGES = ['restic', 'borgbackup'];
const AFTER_UNDO = [
  'If the recovery was only interrupted, retry this step.',
  "Otherwise allow this laptop's address and SSH port in both, and enable the firewall again. Then override this step with a reason.",
].join(' ');

async function openRequest(context: RebuildContext): Promise<MergeRequest> {
  const opened = await withAcceptedFiles(context).open();
  return {
    system: context.system.system,
    server: serverOf(context.snapshot()),
    dataFolders: dataFolders(context.snapshot()).map(({ name }) => name),
    swapFiles: swapFilesOf(context.snapshot()),
    setup: setupOf(opened),
    stored: opened.files,
    settings: listSettings(context, opened),
    reverted: listDropped(context),
  };
}

async function openAdaptedRequest(context: RebuildContext): Promise<MergeRequest & Pick<MovedZones, 'actionItems'>> {
  const request = await openRequest(context);
  const { files: settings, actionItems } = moveZones(request.settings, addressesOf(context));
  return { ...request, settings, actionItems };
}

/** The digest of what this process has last uploaded, by the folder of the run and the system. */
const uploads = new Map<string, string>();
const keyOfUpload = ({ runDir, system }: RebuildContext): string => `${runDir} ${system.system}`;

/** @param hardLinks Only one verb needs them, and the listing of a large disk is slow to unpack. */
export async function uploadProgram(context: RebuildContext, hardLinks: MergeRequest['hardLinks'] = []): Promise<void> {
  const request = { ...(await openRequest(context)), hardLinks };
  const digests = listProgramFiles(request).map(({ content }) => hash('sha256', content));
  const digest = hash('sha256', digests.join());
  const key = keyOfUpload(context);
  if (uploads.get(key) === digest) return;
  uploads.delete(key);
  await callMerge(context, ['upload'], { archive: await programArchive(request) });
  uploads.set(key, digest);
}

const layersOf = ({ store, snapshot }: RebuildContext, wanted: StoredLayer['kind']): StoredLayer[] =>
  listStoredLayers(store.images, snapshot()).filter(({ kind }) => kind === wanted);

const attackFlags = ({ records }: RebuildContext): string[] => (records?.isAttack() === true ? ['--attack'] : []);

export async function mergeSoftware(context: RebuildContext): Promise<void> {
  const { begin } = context;
  await begin("Remove the packages that conflict with production's");
  // A rebuild that starts over may be on a new machine.
  uploads.delete(keyOfUpload(context));
  await uploadProgram(context);
  await callMerge(context, ['remove-conflicts']);

  await begin('Merge the accounts');
  await applyAccounts(context);

  await begin('Install restic or Borg first, if production has the package');
  // The open connection may have an id that belongs to one of production's accounts by now.
  const backupPrograms = await callMerge(context, ['plan-programs', ...BACKUP_PACKAGES], { isNewLogin: true });
  if (backupPrograms('copy').length > 0) {
    await sendPackages(context, backupPrograms);
    await callMerge(context, ['apply-software']);
  }

  await begin('Copy the packages that the target lacks');
  // The owners are settled, and the target has its backup program, so it can restore while it receives the rest.
  context.startRestores();
  await sendPackages(context, await callMerge(context, ['plan-software']));

  await begin('Install and register the packages');
  await callMerge(context, ['apply-software']);
}

async function applyAccounts(context: RebuildContext): Promise<void> {
  const archive = await accountsArchive(await openRequest(context));
  // A live run without SSH continues in its own session.
  const loginFlags = context.isLive && context.hosts === null ? [] : ['--new-login'];
  const answer = await callMerge(context, ['apply-accounts', ...loginFlags, ...attackFlags(context)], { archive });
  const toMap = (pairs: string[]): string => formatIdMap(parseIdMap(['0=0', ...pairs].join(',')));
  context.capture({ [USER_MAP]: toMap(answer('account')), [GROUP_MAP]: toMap(answer('group')) });
}

async function sendPackages(context: RebuildContext, answer: MergeAnswer): Promise<void> {
  const copied = new Set(answer('copy'));
  const layers = layersOf(context, 'package').filter(({ name }) => copied.has(name));
  const packages = { layers: withAcceptedPackages(context, layers), received: new Set(answer('received')) };
  const kept = layers.length - listMissing(packages).length;
  if (kept > 0) context.print(`Resuming: the target already has ${kept} of ${layers.length} packages.`);
  await callMerge(context, ['stage-software'], { packages });
}

export async function mergeSettings(context: RebuildContext): Promise<void> {
  const { begin } = context;
  await begin('Create the folders');
  await uploadProgram(context);
  await callMerge(context, ['create-folders'], { layers: layersOf(context, 'folders') });

  await begin('Copy the settings');
  forgetDiskComparison(context);
  for (const path of findReversion(context)?.paths ?? []) context.print(`${path} gets its accepted version.`);
  const request = await openAdaptedRequest(context);
  context.records?.raiseActionItems(request.actionItems);
  const archive = await settingsArchive(request);
  await callMerge(context, ['stage-settings'], { layers: layersOf(context, 'files'), archive });

  await begin('Install the settings, the firewall and the SSH policy, and test a new login');
  judgeFirewalls(context, await (context.hosts === null ? applyFromConsole(context) : applyOverSsh(context)));
}

/** A rehearsal reaches its host by the console. It takes a live run's path through logins inside the sandbox. */
async function applyFromConsole(context: RebuildContext): Promise<MergeAnswer> {
  const offered = await callMerge(context, ['offer-login']);
  if (offered('login').length === 0) return callMerge(context, ['apply-settings']);
  await callMerge(context, ['log-in', 'prepare-login']);
  const applied = await callMerge(context, ['log-in', 'apply-settings', '--guard-login']);
  await callMerge(context, ['confirm']);
  await callMerge(context, ['test-login']);
  return applied;
}

async function applyOverSsh(context: RebuildContext): Promise<MergeAnswer> {
  // A firewall that also cuts the open connection makes the step start again by itself.
  failWith(describeUndo(await callMerge(context, ['prepare-login'])));
  const args = ['apply-settings', '--guard-login', ...attackFlags(context)];
  const applied = await callMerge(context, args, { isNewLogin: true });
  failWith(await confirmPolicy(context));
  context.print("A new login succeeded under production's firewall and SSH policy.");
  return applied;
}

/** A restore replaces its folder entirely, including what these layers have put there. */
function selectLayersInData(layers: readonly StoredLayer[], snapshot: Snapshot): StoredLayer[] {
  const folders = dataFolders(snapshot).map(({ name }) => `${name}/`);
  const inData = layers.filter(({ kind, name }) => kind === 'files' && folders.some((one) => name.startsWith(one)));
  return [...layers.filter(({ kind }) => kind === 'folders'), ...inData];
}

export async function completeData(context: RebuildContext): Promise<void> {
  if (isJobsOnly(context)) return;
  await context.begin('Add what the backups lack: home folders, hard links, holes, capabilities and swap');
  const snapshot = context.snapshot();
  const layers = selectLayersInData(listStoredLayers(context.store.images, snapshot), snapshot);
  await uploadProgram(context, listHardLinks(context));
  await callMerge(context, ['complete-data'], { layers });
}

export async function compareDisk(context: RebuildContext): Promise<void> {
  if (isJobsOnly(context)) return;
  await context.begin("Compare the disk with production's");
  await compareDiskBeforeStart(context, async () => {
    const recorded = await callMerge(context, ['list-deviations']);
    return listDeviations(context.snapshot(), await openAdaptedRequest(context), recorded('deviation'));
  });
}

export async function startUserUnits(context: RebuildContext): Promise<void> {
  if (isJobsOnly(context)) return;
  await context.begin('Start the units of the accounts that linger');
  await callMerge(context, ['start-user-units', ...attackFlags(context)]);
}

function describeUndo(answer: MergeAnswer): string | null {
  const [undone] = answer('undone');
  return undone === undefined ? null : `${undone} ${AFTER_UNDO}`;
}

/** Returns null if the new policy stays. */
async function confirmPolicy(context: RebuildContext): Promise<string | null> {
  let undo: string | null = null;
  const failure = await waitUntil(context, LOGIN_SECONDS, async () => {
    const { ok, stdout, error } = await runMerge(context, ['confirm'], { isNewLogin: true });
    undo = describeUndo(parseAnswer(stdout));
    return ok ? null : error;
  });
  return failure === null ? undo : `The target accepts no new login. ${failure} Use its console.`;
}

function judgeFirewalls({ isLive, print }: RebuildContext, answer: MergeAnswer): void {
  const failed = answer('failed').join(', ');
  if (failed === '') return;
  if (isLive)
    throw new RebuildProblem(
      `The firewall ${failed} did not start. Start it on the target, then override this step with a reason.`,
    );
  print(`The firewall ${failed} does not start in this sandbox.`);
}

/**
 * Each data folder is restored by itself, so a file with names in several of them comes back as copies. Returns the
 * names that each such file had in production. The comparison reports a listing that is missing or corrupt.
 */
function listHardLinks({ comparing, store, snapshot }: RebuildContext): string[][] {
  const selected = comparing?.baseline() ?? selectBaseline(store.dataDir, snapshot(), Number.MAX_SAFE_INTEGER);
  const listing = attempt(() => unpackListing(selected?.baseline.measurement.server?.disk?.entries ?? ''));
  const folders = dataFolders(snapshot()).map(({ name }) => name);
  return findLinksAcrossFolders(listing ?? [], folders);
}
