/** A kit carries the baselines encrypted, because they name users' files and hold the key of their digests. */
import { join } from 'node:path';
import { namesInFolder } from '../../base/files/file-access.ts';
import { kitRoot } from '../../base/files/kit-place.ts';
import { BASELINE_LIMITS, decodeBaseline } from '../../baselines/baseline.ts';
import { listBaselines } from '../../baselines/catalog.ts';
import { BaselineStore, readBaselineFile } from '../../baselines/store.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { decryptWithKey } from '../../snapshots/store/key.ts';

/** Leaves room for the header and the tags of age. */
const MAX_ENCRYPTED_BYTES = BASELINE_LIMITS.storedBytes + 100_000;

/** Yields the path of each baseline in the kit, and its plaintext. */
export function* baselinesToPack(dataDir: string, systems: Iterable<string>): Generator<[string, Buffer]> {
  for (const system of systems) {
    for (const { name, path } of listBaselines(dataDir, system)) {
      const bytes = readBaselineFile(path);
      if (bytes !== null) yield [`${KIT_PATHS.baselines}/${system}/${name}.age`, bytes];
    }
  }
}

/** Adds the imported kit's baselines to this laptop's own. A rebuild works without them, so a corrupt one is skipped. */
export async function adoptBaselines(dataDir: string, identity: string, recipient: string): Promise<void> {
  const store = new BaselineStore(dataDir);
  const root = join(kitRoot(dataDir), KIT_PATHS.baselines);
  for (const system of namesInFolder(root)) {
    for (const name of namesInFolder(join(root, system))) {
      const encrypted = readBaselineFile(join(root, system, name), MAX_ENCRYPTED_BYTES);
      const bytes = encrypted && (await decryptWithKey(encrypted, identity, recipient).catch(() => null));
      const baseline = bytes && decodeBaseline(bytes);
      if (baseline?.system === system) store.save(baseline);
    }
  }
}
