/** The runbooks and secrets of a fetched kit stay aside until a person has reviewed them. Not even a check uses them. */
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { KitReview } from '../../../contract/nightly-server.ts';
import { readStoreAddresses, rememberStoreAddresses } from '../../backups/sources/store-addresses.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { readKitManifestNote } from '../../runbooks/kit/kit-manifest.ts';
import {
  KIT_ACCEPTING,
  KIT_FETCHED,
  type KitFetched,
  listFetchedKits,
  nightlyServerFolder,
  readNightlyServer,
} from '../../runbooks/kit/nightly-server-events.ts';
import { type ChangedFolder, listChangedFolders, requireValidRunbooks, takeOverFolder } from './changed-files.ts';
import { type ChangedSecret, listChangedSecrets, storeSecret } from './changed-secrets.ts';
import { recordKnownFiles } from './known-files.ts';

export const fetchedKitFolder = (dataDir: string): string => join(nightlyServerFolder(dataDir), 'fetched');

interface Changes extends KitReview {
  folders: ChangedFolder[];
  secrets: ChangedSecret[];
}

/** The review and its acceptance use the same list, so nothing is written that was not shown. */
async function withChanges<Result>(folder: DataFolder, use: (changes: Changes) => Promise<Result>): Promise<Result> {
  const kit = fetchedKitFolder(folder.dataDir);
  const folders = listChangedFolders(folder, kit);
  const runbooks = folders.flatMap(({ entries }) => entries.flatMap(({ runbook }) => runbook ?? []));
  const secrets = await listChangedSecrets(folder, kit, runbooks);
  try {
    const differences = [...folders.flatMap((one) => one.differences), ...secrets.map(({ difference }) => difference)];
    const digest = hash('sha256', JSON.stringify([readKitManifestNote(kit), differences]));
    return await use({ folders, secrets, differences, digest });
  } finally {
    for (const { value } of secrets) value.fill(0);
  }
}

export function reviewKit(folder: DataFolder): Promise<KitReview> {
  return withChanges(folder, async ({ differences, digest }) => ({ differences, digest }));
}

export async function recordFetched(folder: DataFolder, kit: Omit<KitFetched, 'unreviewed'>): Promise<void> {
  const { differences } = await reviewKit(folder);
  const unreviewed = [...new Set(differences.flatMap(({ systems }) => systems))];
  folder.journal.append({ type: KIT_FETCHED, run: null, actor: 'engine', data: { ...kit, unreviewed } });
}

/** This laptop's own addresses stay. A new system's store has none yet. */
function addStoreAddresses(dataDir: string, kit: string): void {
  const own = readStoreAddresses(dataDir);
  const theirs = Object.entries(readKitContents(kit)?.store_addresses ?? {});
  rememberStoreAddresses(dataDir, Object.fromEntries(theirs.filter(([host]) => !own.has(host))));
}

/**
 * @throws EngineError `refused` if the differences are not those that were shown or cannot be accepted, or `waiting` for
 * the device key
 */
export async function acceptKitChanges(
  folder: DataFolder,
  { digest, by }: { digest: string; by: string },
): Promise<void> {
  const kit = fetchedKitFolder(folder.dataDir);
  const server = readNightlyServer(folder);
  const fetched = server && listFetchedKits(folder, server).at(-1);
  const outdated = new EngineError('refused', 'The changes are no longer those that you have reviewed.', {
    hint: 'Review them again.',
  });
  if (fetched == null) throw outdated;
  await withChanges(folder, async (changes) => {
    if (changes.digest !== digest) throw outdated;
    const refused = changes.differences.find((one) => one.is_refused === true);
    if (refused !== undefined)
      throw new EngineError('refused', `Nothing was accepted, because of ${refused.name}.`, { hint: refused.detail });
    changes.folders.forEach(requireValidRunbooks);
    // A locked key must stop this before the files lose their signature.
    folder.journal.deviceSigner();
    const actor = `person/${by}`;
    folder.journal.append({ type: KIT_ACCEPTING, run: null, actor, data: { root: fetched.root, digest, by } });
    for (const one of changes.folders) await takeOverFolder(folder, one, by);
    recordKnownFiles(folder, kit, fetched.root, by);
    for (const secret of changes.secrets) await storeSecret(folder, secret, actor);
    addStoreAddresses(folder.dataDir, kit);
  });
  await recordFetched(folder, fetched);
}
