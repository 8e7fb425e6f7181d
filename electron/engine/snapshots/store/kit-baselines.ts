/** A kit carries the baselines encrypted, because they name users' files and hold the key of their digests. */
import { join } from 'node:path';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { namesInFolder, tryReadText } from '../../base/files/file-access.ts';
import { activeKitName, kitRoot } from '../../base/files/kit-folder.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { type Baseline, BASELINE_LIMITS, decodeBaseline } from '../../comparison/baseline.ts';
import { baselinesFolder, listBaselines } from '../../comparison/catalog.ts';
import { BaselineStore, readBaselineFile } from '../../comparison/store.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { decryptWithKey, findIdentity } from './key.ts';

/** Leaves room for the header and the tags of age. */
const MAX_ENCRYPTED_BYTES = BASELINE_LIMITS.storedBytes + 100_000;

/** Names the kit whose baselines were added last, so that pruned ones do not come back. */
const ADOPTED_MARKER = 'adopted-kit.txt';

/** Yields the path of each baseline in the kit, and its plaintext. */
export function* baselinesToPack(dataDir: string, systems: Iterable<string>): Generator<[string, Buffer]> {
  for (const system of systems) {
    for (const { name, path } of listBaselines(dataDir, system)) {
      const bytes = readBaselineFile(path);
      if (bytes !== null) yield [`${KIT_PATHS.baselines}/${system}/${name}.age`, bytes];
    }
  }
}

/**
 * Adds the imported kit's baselines of a system to this laptop's own, once. A rebuild works without them, so a corrupt one is
 * skipped.
 * @throws EngineError `disk`
 */
export async function adoptBaselines(dataDir: string, system: string, key: Uint8Array | string): Promise<void> {
  const kit = activeKitName(dataDir);
  const marker = join(baselinesFolder(dataDir, system), ADOPTED_MARKER);
  if (kit === null || tryReadText(marker) === kit) return;
  const recipient = readKitContents(kitRoot(dataDir))?.recipient;
  if (recipient == null || (await findIdentity(key, recipient)) === null) return;
  const store = new BaselineStore(dataDir);
  for await (const baseline of readKitBaselines(kitRoot(dataDir), { system, key, recipient })) store.save(baseline);
  // The marker's folder does not exist if there is no baseline.
  attempt(() => writeFileDurably(marker, kit));
}

/** Yields the intact baselines of a system in a kit. */
export async function* readKitBaselines(
  kit: string,
  { system, key, recipient }: { system: string; key: Uint8Array | string; recipient: string },
): AsyncGenerator<Baseline> {
  const folder = join(kit, KIT_PATHS.baselines, system);
  for (const name of namesInFolder(folder)) {
    const encrypted = readBaselineFile(join(folder, name), MAX_ENCRYPTED_BYTES);
    const bytes = encrypted && (await decryptWithKey(encrypted, key, recipient).catch(() => null));
    const baseline = bytes && decodeBaseline(bytes);
    if (baseline?.system === system) yield baseline;
  }
}
