/** Downloads one published kit, and verifies it against the nightly server's key. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { parseVerifier } from '../../base/signed-note/note.ts';
import { MANIFEST_FILE } from '../../runbooks/format/manifest.ts';
import { LAYERS, plainLayerPath } from '../../runbooks/kit/kit-layout.ts';
import { openKitManifest, type SignedKit } from '../../runbooks/kit/kit-manifest.ts';
import { requireSignedFiles } from '../../runbooks/kit/verify-kit.ts';
import { CHECK_WRITERS, type KitRepository, type UploadedKit } from './kit-repository.ts';

export function refuseUpload(why: string): never {
  throw new EngineError('refused', why, { hint: CHECK_WRITERS });
}

/** @throws EngineError `refused` if it is forged, or an older kit under a newer number */
export async function openUploadedKit(store: KitRepository, uploaded: UploadedKit, vkey: string): Promise<SignedKit> {
  const note = await store.readText(uploaded, MANIFEST_FILE);
  const kit = attempt(() => openKitManifest(note, [parseVerifier(vkey)]));
  if (kit === null) refuseUpload('It does not have the signature of the nightly server.');
  if (kit.number !== uploaded.number)
    refuseUpload(`It is kit ${kit.number} of ${kit.made_at.slice(0, 10)}, which was uploaded again.`);
  return kit;
}

interface Download {
  uploaded: UploadedKit;
  kit: SignedKit;
  to: string;
  /** The image layers that this data folder has are left out. */
  besides?: string;
  signal: AbortSignal;
}

/** @throws EngineError `refused` if a file is not the signed one */
export async function downloadKit(
  store: KitRepository,
  { uploaded, kit, to, besides, signal }: Download,
): Promise<void> {
  const isLayer = (path: string): boolean => path.startsWith(LAYERS);
  const files = kit.files.filter(
    ({ path }) => !isLayer(path) || besides === undefined || !existsSync(join(besides, plainLayerPath(path) ?? path)),
  );
  // A blob is found by its name, so one with other content would change an image without changing its digest.
  const misnamed = files.find(
    ({ path, sha256 }) => isLayer(path) && plainLayerPath(path) === null && path !== `${LAYERS}${sha256}`,
  );
  if (misnamed !== undefined) refuseUpload(`${misnamed.path} does not match the digest in its name.`);
  await store.download(uploaded, to, LAYERS, files.map(({ path }) => path).filter(isLayer));
  await requireSignedFiles(to, files, { signal });
}
