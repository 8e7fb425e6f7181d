/** Turns a folder into a kit by writing a signed manifest of its contents. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { KitChanges, KitFile } from '../../../contract/kit.ts';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import {
  existingManifestVersion,
  isBefore,
  MANIFEST_FILE,
  readManifestNote,
  refusePathCollisions,
} from '../format/manifest.ts';
import { signNote, type Signer, parseVerifier, splitNote } from '../../base/signed-note/note.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { VERSION } from '../../base/platform/version.ts';
import { listKitPaths, listPaths, readKitFile, type OnKitBytes } from './kit-files.ts';
import {
  kitKindOf,
  formatKitManifest,
  GET_INTACT_KIT,
  MAX_KIT_FILES,
  parseKitManifest,
  openKitManifest,
  existingKitNumber,
  refuseIncompleteKit,
  refuseKit,
  type SignedKit,
} from './kit-manifest.ts';
import { compareKits } from './missing-items.ts';

export interface SignKitRequest {
  signer: Signer;
  number: number;
  /** Allows the folder's current number. */
  mayKeepNumber?: boolean;
  /** This laptop's public key. Its manifests count as the signer's own. */
  device?: string | undefined;
  /** Signs files that were changed or removed since someone else signed them. */
  acceptsChanges?: boolean | undefined;
  /** Gets the differences from the folder's previous manifest, if it has one. */
  onChanges?: ((changes: KitChanges) => void) | undefined;
  /** Unix time in milliseconds. */
  now: number;
  onBytes?: OnKitBytes;
  signal?: AbortSignal;
}

/**
 * @throws EngineError `refused` if the folder contains a file that cannot be signed, or `number` is not higher than the
 * current one.
 */
export async function signKit(folder: string, request: SignKitRequest): Promise<SignedKit> {
  const { number } = request;
  const present = existingKitNumber(folder);
  if (!Number.isSafeInteger(number) || number < 1 || number > 999_999_999)
    refuseKit('The kit number must be a positive integer.', 'Specify another number.');
  if (present !== null && number < present + (request.mayKeepNumber === true ? 0 : 1))
    refuseKit(
      `Kit number ${number} is not higher than the current number (${present}).`,
      `Sign it as number ${present + 1}.`,
    );
  if (present === null) refuseIncompleteKit(folder);
  const signed = await signFiles(folder, new Map(listKitPaths(folder).map((path) => [path, folder])), request);
  reviewChanges(folder, signed.files, request);
  writeFileDurably(join(folder, MANIFEST_FILE), signed.note, 0o644);
  return signed;
}

/**
 * Returns the manifest without writing it.
 * @param roots For each path of the kit, the folder below which that file is now.
 */
export async function signFiles(
  folder: string,
  roots: ReadonlyMap<string, string>,
  { signer, number, now, onBytes, signal }: SignKitRequest,
): Promise<SignedKit> {
  const paths = [...roots.keys()].sort((a, b) => (isBefore(a, b) ? -1 : 1));
  if (paths.length === 0)
    refuseKit(
      `There are no files to sign in ${folder}.`,
      "Add the kit's files to the folder, or specify a different folder.",
    );
  if (paths.length > MAX_KIT_FILES)
    refuseKit(
      `${folder} contains ${paths.length} files. A kit can have at most ${MAX_KIT_FILES}.`,
      'Put some of them into an archive.',
    );
  refusePathCollisions(paths);
  const files: KitFile[] = [];
  for (const path of paths) {
    const root = roots.get(path) ?? folder;
    const modified = Math.max(0, Math.floor(statSync(join(root, path)).mtimeMs / 1000));
    files.push({ ...(await readKitFile(root, path, { onBytes, signal })), modified, kind: kitKindOf(path), path });
  }
  const made_at = `${new Date(now).toISOString().slice(0, 19)}Z`;
  const note = signNote(
    formatKitManifest({ number, made_at, made_with: VERSION, runbooks: runbooksVersion(folder, paths), files }),
    [signer],
  );
  return openKitManifest(note, [parseVerifier(signer.vkey)]);
}

/** Only its signer can know whether a file differs from a manifest on purpose. */
function reviewChanges(folder: string, files: readonly KitFile[], request: SignKitRequest): void {
  const note = readManifestNote(folder);
  if (note === null) return;
  const changes = compareKits(parseKitManifest(splitNote(note).text).files, files);
  const own = [request.signer.vkey, request.device ?? []].flat().map((vkey) => parseVerifier(vkey));
  const differing = [...changes.changed, ...changes.removed];
  if (differing.length > 0 && request.acceptsChanges !== true && attempt(() => openKitManifest(note, own)) === null)
    refuseKit(
      `Another key signed this kit, and these files were changed or removed since: ${listPaths(differing)}.`,
      `${GET_INTACT_KIT} Only if you made these changes yourself, add --accept-changes.`,
    );
  request.onChanges?.(changes);
}

function runbooksVersion(folder: string, paths: readonly string[]): number | null {
  return paths.includes(`runbooks/${MANIFEST_FILE}`) ? existingManifestVersion(join(folder, 'runbooks')) : null;
}
