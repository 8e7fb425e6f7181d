/** Reads a kit in full, and compares it with its signed manifest. */
import { resolve } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { KitFile } from '../../../contract/kit.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { isOnLaptop } from '../../base/files/mount-table.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Verifier } from '../../base/signed-note/note.ts';
import { findKitFolder } from './find-kit-folder.ts';
import { createProgressReporter, type KitImportHost, type KitImportRequest } from './import-kit.ts';
import { KIT_VERIFIED, type KitPacked, readLastPacked } from './kit-events.ts';
import { compareWithList, describeModified, type KitReadOptions, readKitFile } from './kit-files.ts';
import { existingKitNumber, openKitManifest, readKitManifestNote, refuseKit, type SignedKit } from './kit-manifest.ts';

type Watch = Pick<KitImportHost, 'clock'> & Pick<KitImportRequest, 'signal' | 'onProgress'>;

/** @throws EngineError `refused` if the kit is not valid, `not-found` or `disk` */
export async function verifyKit(
  folder: string,
  verifiers: readonly Verifier[],
  { clock, signal, onProgress }: Watch,
): Promise<SignedKit> {
  const kit = openKitManifest(readKitManifestNote(folder), verifiers);
  await requireSignedFiles(folder, kit.files, {
    signal,
    onBytes: createProgressReporter(clock, kit, onProgress, 'read'),
  });
  return kit;
}

/** @throws EngineError `refused` unless the folder has exactly these files */
export async function requireSignedFiles(
  folder: string,
  files: readonly KitFile[],
  reading: KitReadOptions,
): Promise<void> {
  const [damaged] = await compareWithList(folder, files);
  if (damaged !== undefined) refuseKit(damaged.why);
  for (const { path, sha256 } of files)
    if ((await readKitFile(folder, path, reading)).sha256 !== sha256) refuseKit(describeModified(path));
}

/**
 * Verifies the kit that was last packed here, and records the result.
 * @throws EngineError `not-found` if that kit is not in the folder, which says nothing about its drive
 */
export async function verifyPackedKit(
  journal: Journal,
  named: string,
  verifiers: readonly Verifier[],
  watch: Watch,
): Promise<{ problem: string | null }> {
  const folder = findKitFolder(resolve(named));
  const last = readLastPacked(journal);
  const found = attempt(() => existingKitNumber(folder));
  // A mount point is empty without its drive. Otherwise the manifest itself may be corrupt.
  const isInPlace = folder === last?.folder && namesInFolder(folder).length > 0;
  if (last === null || (found === null ? !isInPlace : found !== last.number))
    throw new EngineError('not-found', `${folder} does not contain the latest kit.`, {
      hint:
        found === null ? 'Connect the drive, and select the kit folder.' : `It has kit ${found}. Update this drive.`,
    });
  const problem = await verifyKit(folder, verifiers, watch).then(
    (kit) => findRemovedBackup(kit, last),
    (thrown: unknown) => {
      if (!(thrown instanceof EngineError) || watch.signal?.aborted === true) throw thrown;
      return thrown.message;
    },
  );
  recordVerification(journal, { folder, number: last.number, problem });
  return { problem };
}

interface Verification {
  folder: string;
  number: number;
  problem: string | null;
}

export function recordVerification(journal: Journal, result: Verification): void {
  const data = { ...result, is_on_laptop: isOnLaptop(result.folder) };
  journal.append({ type: KIT_VERIFIED, run: null, actor: 'engine', data });
}

/**
 * Returns what to record about a valid kit, or null unless it is the last one that was packed here.
 * @param device This laptop's public key. Another laptop's kit can have the same number.
 */
export function matchPackedKit(
  journal: Pick<Journal, 'events'>,
  device: string,
  folder: string,
  kit: SignedKit,
): Verification | null {
  const last = readLastPacked(journal);
  if (last === null || last.number !== kit.number || !kit.signers.some(({ vkey }) => vkey === device)) return null;
  return { folder, number: last.number, problem: findRemovedBackup(kit, last) };
}

/** `kit sign` also signs a folder from which a backup was deleted. */
function findRemovedBackup({ files }: SignedKit, { backups }: KitPacked): string | null {
  const folderOf = ({ path }: { path: string }): string => path.split('/', 2).join('/');
  const present = new Set(files.map(folderOf));
  const removed = backups.find((backup) => !present.has(folderOf(backup)));
  return removed === undefined ? null : `The backup ${removed.backup} of ${removed.system} was removed from the kit.`;
}
