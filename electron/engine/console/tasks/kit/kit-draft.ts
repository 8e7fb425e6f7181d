/** The files of a kit that is being packed. The kit has no manifest until all of them are on the drive. */
import { chmodSync, existsSync, readdirSync, renameSync, rmdirSync, rmSync, statSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { KitImportProgress } from '../../../../contract/kit.ts';
import {
  createFolderDurably,
  isTemporaryName,
  syncFile,
  syncFolder,
  writeFileDurably,
} from '../../../base/files/durable-file.ts';
import { tryReadText } from '../../../base/files/file-access.ts';
import { hashFile } from '../../../base/files/hash-file.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { Clock } from '../../../base/platform/clock.ts';
import { MANIFEST_FILE } from '../../../runbooks/format/manifest.ts';
import { createProgressReporter } from '../../../runbooks/kit/import-kit.ts';
import { readKitContents } from '../../../runbooks/kit/kit-contents.ts';
import { listKitPaths } from '../../../runbooks/kit/kit-files.ts';
import { KIT_PATHS } from '../../../runbooks/kit/kit-layout.ts';

export interface CopiedFile {
  from: string;
  size: number;
  sha256: string;
}

interface Watch {
  clock: Clock;
  signal: AbortSignal;
  onProgress?: ((progress: KitImportProgress) => void) | undefined;
}

const NOTICE = 'This kit is incomplete. Run "blackstart kit pack" again. It may replace or delete these files:';
const LAYERS = `${KIT_PATHS.images}/blobs/sha256/`;

export class KitDraft {
  readonly written = new Map<string, Uint8Array | string>();
  /** These are only copied if the drive does not have them yet. */
  readonly copied = new Map<string, CopiedFile>();
  readonly #kit: string;
  #earlier: string[] = [];

  constructor(kit: string) {
    this.#kit = kit;
  }

  /** Leaves out the image layers, which are known by their folder. */
  get paths(): string[] {
    return [...this.written.keys(), ...this.copied.keys()].filter((path) => !path.startsWith(LAYERS));
  }

  /** Marks the kit as incomplete, and removes its signature. */
  begin(): void {
    const marker = join(this.#kit, KIT_PATHS.incomplete);
    const unfinished = tryReadText(marker)?.split('\n').slice(1) ?? [];
    this.#earlier = [...(readKitContents(this.#kit)?.files ?? []), ...unfinished];
    this.#mark();
    rmSync(join(this.#kit, MANIFEST_FILE), { force: true });
    syncFolder(this.#kit);
  }

  /**
   * Files that the user has added to the folder stay.
   * @returns The number of bytes that were copied.
   */
  async write({ clock, signal, onProgress }: Watch): Promise<number> {
    this.#mark();
    this.#removeOutdated();
    const files = [...this.copied].map(([path, file]) => ({ ...file, path }));
    const report = createProgressReporter(clock, { files }, onProgress);
    let copied = 0;
    for (const file of files) {
      signal.throwIfAborted();
      if (await this.#copyIfMissing(file, signal)) copied += file.size;
      report(file.path, file.size);
    }
    for (const [path, content] of this.written) {
      createFolderDurably(dirname(join(this.#kit, path)));
      writeFileDurably(join(this.#kit, path), content, 0o644);
    }
    return copied;
  }

  /** Other parts of the kit are written without a sync, and the manifest must not reach the drive before them. */
  finish(): void {
    const paths = listKitPaths(this.#kit).map((path) => join(this.#kit, path));
    // A file that the user has added may be read-only.
    for (const path of paths) if ((statSync(path).mode & 0o200) !== 0) syncFile(path);
    for (const folder of new Set(paths.map((path) => dirname(path)))) syncFolder(folder);
    rmSync(join(this.#kit, KIT_PATHS.incomplete));
    syncFolder(this.#kit);
  }

  #mark(): void {
    const lines = [NOTICE, ...new Set([...this.#earlier, ...this.paths])];
    writeFileDurably(join(this.#kit, KIT_PATHS.incomplete), `${lines.join('\n')}\n`, 0o644);
  }

  #removeOutdated(): void {
    const earlier = new Set(this.#earlier);
    const isOurs = (path: string): boolean =>
      earlier.has(path) || path.startsWith(LAYERS) || isTemporaryName(path.split('/').at(-1) ?? '');
    for (const path of listKitPaths(this.#kit)) {
      if (!isOurs(path) || this.written.has(path) || this.copied.has(path)) continue;
      rmSync(join(this.#kit, path));
      for (let at = dirname(path); at !== '.' && readdirSync(join(this.#kit, at)).length === 0; at = dirname(at))
        rmdirSync(join(this.#kit, at));
    }
  }

  async #copyIfMissing({ path, from, sha256 }: CopiedFile & { path: string }, signal: AbortSignal): Promise<boolean> {
    const target = join(this.#kit, path);
    if (existsSync(target) && (await hashFile(target, { signal })).sha256 === sha256) return false;
    const partial = join(dirname(target), `.${process.pid}-${crypto.randomUUID()}.tmp`);
    createFolderDurably(dirname(target));
    try {
      await copyFile(from, partial);
      // Another account may import the kit. FAT file systems have no modes.
      attempt(() => chmodSync(partial, 0o644));
      syncFile(partial);
      renameSync(partial, target);
    } finally {
      rmSync(partial, { force: true });
    }
    return true;
  }
}
