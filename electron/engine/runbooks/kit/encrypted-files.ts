/** The image layers and backups of the imported kit are decrypted once, as soon as its key is available. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { listFiles, namesInFolder, tryReadText } from '../../base/files/file-access.ts';
import { activeKitName, kitRoot } from '../../base/files/kit-folder.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { KIT_PATHS, kitSystemPath, LAYERS, plainDataPath, plainLayerPath, WRAPPED_ENDING } from './kit-layout.ts';

/** Names the kit that was decrypted last, so that pruned layers do not come back. */
export const decryptedMarker = (dataDir: string): string => join(dataDir, 'decrypted-kit.txt');

export const isKitDecrypted = (dataDir: string): boolean =>
  tryReadText(decryptedMarker(dataDir)) === activeKitName(dataDir);

export interface EncryptedFile {
  from: string;
  to: string;
}

/** The layers in a kit's folder, each with its place in the data folder. */
export function listEncryptedLayers(kit: string, dataDir: string): EncryptedFile[] {
  return namesInFolder(join(kit, LAYERS)).flatMap((name) => {
    const plain = plainLayerPath(`${LAYERS}${name}`);
    return plain === null ? [] : { from: join(kit, LAYERS, name), to: join(dataDir, plain) };
  });
}

/** The files of the imported kit that belong next to its runbooks, the wrapped files of its snapshots, and its test results. */
export function listEncryptedData(dataDir: string): EncryptedFile[] {
  const kit = kitRoot(dataDir);
  const folders = [KIT_PATHS.runbookData, kitSystemPath('')].map((name) => join(kit, name)).filter(existsSync);
  const knowledge = join(kit, KIT_PATHS.knowledge);
  const named = existsSync(`${knowledge}.age`) ? [{ from: `${knowledge}.age`, to: knowledge }] : [];
  const listed = folders
    .flatMap((folder) => listFiles(folder))
    .flatMap(({ path }) => {
      const inKit = toSlashes(path.slice(kit.length + 1));
      const plain = plainDataPath(inKit) ?? (inKit.endsWith(WRAPPED_ENDING) ? inKit.slice(0, -'.age'.length) : null);
      return plain === null ? [] : { from: path, to: join(kit, plain) };
    });
  return [...named, ...listed];
}

export function awaitsDecryption(dataDir: string): boolean {
  if (isKitDecrypted(dataDir)) return false;
  return [...listEncryptedLayers(kitRoot(dataDir), dataDir), ...listEncryptedData(dataDir)].some(
    ({ to }) => !existsSync(to),
  );
}
