/** Gives access to the content of stored snapshots. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { type Snapshot, type SnapshotFile, hasLayers } from '../../../contract/snapshot.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import { isKitDecrypted } from '../../runbooks/kit/encrypted-files.ts';
import { SnapshotCatalog } from './catalog.ts';
import { howToRepair, ImageStore } from './images.ts';
import { decryptWithKey, findIdentity } from './key.ts';
import { SEALED_FILES } from './paths.ts';
import { type OpenedSnapshot, PrivateValues } from './source.ts';

type SealedPart = keyof typeof SEALED_FILES;

const listOf = (files: readonly Pick<SnapshotFile, 'kind' | 'path'>[]): string =>
  files.map(({ kind, path }) => `${kind} ${path}`).join('\0');

export class SnapshotStore extends SnapshotCatalog {
  readonly images = new ImageStore(this.dataDir);

  /** Returns what is wrong with the encrypted files, as sentences. It needs no key. */
  verifySealed(snapshot: Snapshot): string[] {
    const { system, id } = snapshot;
    const corrupt = this.ids(system).filter((other) => other > id && this.find(system, other) === null);
    return [
      ...(['files', 'values'] as const)
        .filter((part) => this.#ciphertext(snapshot, part) === null)
        .map((part) => `${SEALED_FILES[part]} in snapshot ${id} is missing or corrupt.`),
      ...(this.latest(system)?.id === id ? corrupt.map((other) => `The later snapshot ${other} is corrupt.`) : []),
    ];
  }

  hasIntactFiles(snapshot: Snapshot): boolean {
    return this.#ciphertext(snapshot, 'files') !== null && this.#ciphertext(snapshot, 'values') !== null;
  }

  /** Snapshots share their layers, so another one is only offered if it is not known to be corrupt as well. */
  adviseOnCorruption({ system, id }: Snapshot): string {
    const other = this.list(system).findLast(
      (one) => one.id !== id && this.images.findKnownProblems(one).length === 0 && this.hasIntactFiles(one),
    );
    return other === undefined
      ? `This laptop has no other intact snapshot of ${system}. ${howToRepair(system)}`
      : `Choose another snapshot, such as ${other.id}. To list them, run: blackstart system snapshots ${system}`;
  }

  /** @throws EngineError `bad` if the key is wrong or the snapshot is corrupt */
  async open(snapshot: Snapshot, key: Uint8Array | string): Promise<OpenedSnapshot> {
    const corrupt = (part: SealedPart): never => {
      throw new EngineError('bad', `${SEALED_FILES[part]} in snapshot ${snapshot.id} is missing or corrupt.`, {
        hint: this.adviseOnCorruption(snapshot),
      });
    };
    const decrypt = async (part: SealedPart): Promise<Buffer> =>
      decryptWithKey(this.#ciphertext(snapshot, part) ?? corrupt(part), key, snapshot.sealed.recipient);
    // `status` loads this file, but does not need the tar libraries.
    const { filesOfArchive } = await import('./files-archive.ts');
    const files = await filesOfArchive(await decrypt('files'));
    const values = PrivateValues.safeParse(parseJson((await decrypt('values')).toString('utf8'))).data;
    await this.#adoptKit(snapshot.system, key);
    const identity = snapshot.images.some(hasLayers) ? await findIdentity(key, snapshot.sealed.recipient) : null;
    return {
      ...(identity !== null && {
        decrypt: async (layer) => (await import('./age-stream.ts')).decryptStream(identity, layer),
      }),
      // A person reviews the manifest, so nothing else may be installed.
      files: files !== null && listOf(files) === listOf(snapshot.files) ? files : corrupt('files'),
      values: values ?? corrupt('values'),
    };
  }

  /** A newer kit is imported without its key, so its layers and baselines may wait until the key is next used. */
  async #adoptKit(system: string, key: Uint8Array | string): Promise<void> {
    if (!isKitDecrypted(this.dataDir)) await (await import('./kit-cipher.ts')).decryptImportedKit(this.dataDir, key);
    const { adoptBaselines } = await import('./kit-baselines.ts');
    // A full disk must not stop a recovery, whose result is then Not compared.
    await adoptBaselines(this.dataDir, system, key).catch(() => undefined);
  }

  #ciphertext(snapshot: Snapshot, part: SealedPart): Buffer | null {
    const bytes = attempt(() => readFileSync(join(this.folderOf(snapshot), SEALED_FILES[part])));
    return bytes !== null && `sha256:${hash('sha256', bytes)}` === snapshot.sealed[part] ? bytes : null;
  }
}
