/** Turns a folder into a kit by writing a signed manifest of its contents. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { KitFile } from '../../../contract/kit.ts';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { existingManifestVersion, isBefore, MANIFEST_FILE, refusePathCollisions } from '../format/manifest.ts';
import { signNote, type Signer, parseVerifier } from '../../base/signed-note/note.ts';
import { VERSION } from '../../base/platform/version.ts';
import { listKitPaths, readKitFile, type OnKitBytes } from './kit-files.ts';
import {
  kitKindOf,
  formatKitManifest,
  MAX_KIT_FILES,
  openKitManifest,
  existingKitNumber,
  refuseIncompleteKit,
  refuseKit,
  type SignedKit,
} from './kit-manifest.ts';
import { KIT_PATHS } from './kit-layout.ts';

export interface SignKitRequest {
  signer: Signer;
  number: number;
  /** Allows the folder's current number. */
  mayKeepNumber?: boolean;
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
  const { signer, number, now, onBytes, signal } = request;
  const present = existingKitNumber(folder);
  if (!Number.isSafeInteger(number) || number < 1 || number > 999_999_999)
    refuseKit('The kit number must be a positive integer.');
  if (present !== null && number < present + (request.mayKeepNumber === true ? 0 : 1))
    refuseKit(
      `Kit number ${number} is not higher than the current number (${present}).`,
      `Sign it as number ${present + 1}.`,
    );
  const paths = listKitPaths(folder).sort((a, b) => (isBefore(a, b) ? -1 : 1));
  if (paths.includes(KIT_PATHS.incomplete)) refuseIncompleteKit(folder);
  if (paths.length === 0)
    refuseKit(
      `There are no files to sign in ${folder}.`,
      "Add the kit's files to the folder, or specify a different folder.",
    );
  if (paths.length > MAX_KIT_FILES)
    refuseKit(`${folder} contains ${paths.length} files. A kit can have at most ${MAX_KIT_FILES}.`);
  refusePathCollisions(paths);
  const files: KitFile[] = [];
  for (const path of paths) {
    const modified = Math.max(0, Math.floor(statSync(join(folder, path)).mtimeMs / 1000));
    files.push({ ...(await readKitFile(folder, path, { onBytes, signal })), modified, kind: kitKindOf(path), path });
  }
  const made_at = `${new Date(now).toISOString().slice(0, 19)}Z`;
  const note = signNote(
    formatKitManifest({ number, made_at, made_with: VERSION, runbooks: runbooksVersion(folder, paths), files }),
    [signer],
  );
  const signed = openKitManifest(note, [parseVerifier(signer.vkey)]);
  writeFileDurably(join(folder, MANIFEST_FILE), note, 0o644);
  return signed;
}

function runbooksVersion(folder: string, paths: readonly string[]): number | null {
  return paths.includes(`runbooks/${MANIFEST_FILE}`) ? existingManifestVersion(join(folder, 'runbooks')) : null;
}
