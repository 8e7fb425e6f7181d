/** The runbooks and secrets of a fetched kit stay aside until a person has reviewed them. Not even a check uses them. */
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { KitReview } from '../../../contract/nightly-server.ts';
import { parseVerifier } from '../../base/signed-note/note.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { openKitManifest, readKitManifestNote } from '../../runbooks/kit/kit-manifest.ts';
import {
  KIT_ACCEPTING,
  KIT_FETCHED,
  type KitFetched,
  listFetchedKits,
  nightlyServerFolder,
  readNightlyServer,
} from '../../runbooks/kit/nightly-server-events.ts';
import { listChangedFolders, requireValidRunbooks, takeOverFolder } from './changed-files.ts';
import { listChangedSecrets } from './changed-secrets.ts';
import { recordKnownFiles } from './known-files.ts';

export const fetchedKitFolder = (dataDir: string): string => join(nightlyServerFolder(dataDir), 'fetched');

export async function reviewKit(folder: DataFolder): Promise<KitReview> {
  const kit = fetchedKitFolder(folder.dataDir);
  const secrets = await listChangedSecrets(folder, kit);
  for (const { value } of secrets) value.fill(0);
  const ofFiles = listChangedFolders(folder, kit).flatMap((one) => one.differences);
  const differences = [...ofFiles, ...secrets.map(({ difference }) => difference)];
  return { differences, digest: hash('sha256', JSON.stringify([readKitManifestNote(kit), differences])) };
}

export async function recordFetched(folder: DataFolder, kit: Omit<KitFetched, 'unreviewed'>): Promise<void> {
  const { differences } = await reviewKit(folder);
  const unreviewed = [...new Set(differences.flatMap(({ systems }) => systems))];
  folder.journal.append({ type: KIT_FETCHED, run: null, actor: 'engine', data: { ...kit, unreviewed } });
}

/** @throws EngineError `refused` if the differences are not those that were shown, or `waiting` for the device key */
export async function acceptKitChanges(
  folder: DataFolder,
  { digest, by }: { digest: string; by: string },
): Promise<void> {
  const kit = fetchedKitFolder(folder.dataDir);
  const server = readNightlyServer(folder);
  const fetched = server && listFetchedKits(folder, server).at(-1);
  if (fetched == null || (await reviewKit(folder)).digest !== digest)
    throw new EngineError('refused', 'The changes are no longer those that you have reviewed.', {
      hint: 'Review them again.',
    });
  const changed = listChangedFolders(folder, kit);
  changed.forEach(requireValidRunbooks);
  // A locked key must stop this before the files lose their signature.
  folder.journal.deviceSigner();
  folder.journal.append({
    type: KIT_ACCEPTING,
    run: null,
    actor: `person/${by}`,
    data: { root: fetched.root, digest, by },
  });
  for (const one of changed) await takeOverFolder(folder, one, by);
  recordKnownFiles(folder, openKitManifest(readKitManifestNote(kit), [parseVerifier(fetched.vkey)]), by);
  // Only now are the credentials of a new system known.
  for (const { credential, value } of await listChangedSecrets(folder, kit)) {
    if (credential !== null) await folder.credentials.set(credential, value, `person/${by}`);
    value.fill(0);
  }
  await recordFetched(folder, fetched);
}
