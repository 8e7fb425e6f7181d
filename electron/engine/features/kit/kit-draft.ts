/** The files of a kit that is being packed. The kit has no manifest until all of them are on the drive. */
import {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { KitImportProgress } from '../../../contract/kit.ts';
import { formatBytes } from '../../../contract/wording.ts';
import {
  createFolderDurably,
  isTemporaryName,
  syncFile,
  syncFolder,
  writeFileDurably,
} from '../../base/files/durable-file.ts';
import { freeBytes, tryReadText } from '../../base/files/file-access.ts';
import { hashFile } from '../../base/files/hash-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { MANIFEST_FILE } from '../../runbooks/format/manifest.ts';
import { createProgressReporter } from '../../runbooks/kit/import-kit.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { listKitPaths } from '../../runbooks/kit/kit-files.ts';
import { KIT_PATHS, LAYERS, staysOnDrive } from '../../runbooks/kit/kit-layout.ts';
import type { KitCipher } from '../../snapshots/store/kit-cipher.ts';
import { THIS_SYSTEM } from '../../data-folder/installation/find-kit-program.ts';
import { sum } from '../../../contract/sum.ts';

export interface CopiedFile {
  from: string;
  size: number;
  /** Null if it must be read to know. */
  sha256: string | null;
  isEncrypted?: boolean;
}

interface Watch {
  clock: Clock;
  signal: AbortSignal;
  onProgress?: ((progress: KitImportProgress) => void) | undefined;
}

const NOTICE = 'This kit is incomplete. Run "blackstart kit pack" again. It may replace or delete these files:';
/** For the manifest, block rounding and the temporary copy of a file that is replaced. */
const RESERVE_BYTES = 1024 * 1024;

/** age adds a header, and 16 bytes to every 64 KiB. */
const encryptedSize = (size: number): number => size + Math.ceil(size / 4096) + 256;

export class KitDraft {
  readonly written = new Map<string, Uint8Array | string>();
  /** These are only copied if the drive does not have them yet. */
  readonly copied = new Map<string, CopiedFile>();
  /** Must be set before a file that `isEncrypted` is written. */
  cipher: KitCipher | null = null;
  readonly #kit: string;
  readonly #earlier: string[];

  constructor(kit: string) {
    this.#kit = kit;
    const unfinished = tryReadText(join(kit, KIT_PATHS.incomplete))?.split('\n').slice(1) ?? [];
    this.#earlier = [...(readKitContents(kit)?.files ?? []), ...unfinished];
  }

  /** Leaves out the image layers, which are known by their folder. */
  get paths(): string[] {
    return [...this.written.keys(), ...this.copied.keys()].filter((path) => !path.startsWith(LAYERS));
  }

  /** Returns what an earlier pack has written there. */
  readEarlier(path: string): Buffer | null {
    return attempt(() => readFileSync(join(this.#kit, path)));
  }

  /** Ignores case, because a manifest cannot list two names that differ only in it. */
  isTakenByUser(name: string): boolean {
    const isOurs = this.#ownership();
    return readdirSync(this.#kit).some((other) => other.toLowerCase() === name.toLowerCase() && !isOurs(other));
  }

  /**
   * A full drive would leave neither the earlier kit nor the new one.
   * @param otherBytes The size of the runbooks and backups, which are not part of the draft.
   * @throws EngineError `disk`
   */
  requireRoom(otherBytes: number, withProgram: boolean): void {
    const present = listKitPaths(this.#kit);
    const sizeOf = (paths: readonly string[]): number => sum(paths.map((path) => statSync(join(this.#kit, path)).size));
    const isOurs = this.#ownership();
    const replaced = present.filter(
      (path) => isOurs(path) || this.#has(path) || staysOnDrive(path) || path.startsWith(`${KIT_PATHS.addedRunbooks}/`),
    );
    const sizes = [
      ...[...this.copied.values()].map(({ size, isEncrypted }) => (isEncrypted === true ? encryptedSize(size) : size)),
      ...[...this.written.values()].map((content) => Buffer.byteLength(content)),
    ];
    // The new archive of Blackstart is written next to the earlier one.
    const archive = present.filter((path) => withProgram && path.endsWith(`-${THIS_SYSTEM}.tar.gz`));
    const needed = sum(sizes) + otherBytes + sizeOf(archive) + RESERVE_BYTES - sizeOf(replaced);
    const free = freeBytes(this.#kit);
    if (needed > free)
      throw new EngineError(
        'disk',
        `The kit requires at least ${formatBytes(needed)} of free space in ${this.#kit}, but only ${formatBytes(free)} is available.`,
        {
          hint: 'Free up space, include fewer backups, or use a larger drive. An update keeps each old backup until the new one is complete, so it needs room for both. The folder was not changed.',
        },
      );
  }

  /** Marks the kit as incomplete, and removes its signature. */
  begin(): void {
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
    const report = createProgressReporter(clock, { files }, onProgress, 'snapshots');
    let copied = 0;
    for (const file of files) {
      signal.throwIfAborted();
      if (!(await this.#isOnDrive(file, signal))) {
        await this.#copy(file, signal);
        copied += file.size;
      }
      // The time can tell the age of a backup. On a FAT drive, only the user who has mounted it may set it.
      const { mtime } = statSync(file.from);
      if (file.sha256 === null) attempt(() => utimesSync(join(this.#kit, file.path), mtime, mtime));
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

  #has(path: string): boolean {
    return this.written.has(path) || this.copied.has(path);
  }

  /** Returns a function that tells whether this pack or an earlier one wrote a file. */
  #ownership(): (path: string) => boolean {
    const earlier = new Set(this.#earlier);
    return (path) =>
      earlier.has(path) ||
      this.written.has(path) ||
      path.startsWith(LAYERS) ||
      isTemporaryName(path.split('/').at(-1) ?? '');
  }

  #removeOutdated(): void {
    const isOurs = this.#ownership();
    for (const path of listKitPaths(this.#kit)) {
      if (!isOurs(path) || this.#has(path) || staysOnDrive(path)) continue;
      rmSync(join(this.#kit, path));
      for (let at = dirname(path); at !== '.' && readdirSync(join(this.#kit, at)).length === 0; at = dirname(at))
        rmdirSync(join(this.#kit, at));
    }
  }

  async #isOnDrive(
    { path, from, sha256, isEncrypted }: CopiedFile & { path: string },
    signal: AbortSignal,
  ): Promise<boolean> {
    const target = join(this.#kit, path);
    if (!existsSync(target)) return false;
    const wanted = sha256 ?? (await hashFile(from, { signal })).sha256;
    const found = (await hashFile(target, { signal })).sha256;
    return isEncrypted === true ? this.#requireCipher().isEncryptionOf(wanted, found) : found === wanted;
  }

  #requireCipher(): KitCipher {
    if (this.cipher === null) throw new EngineError('internal', 'The kit has no key to encrypt its files to.');
    return this.cipher;
  }

  async #copy({ path, from, isEncrypted }: CopiedFile & { path: string }, signal: AbortSignal): Promise<void> {
    const target = join(this.#kit, path);
    const partial = join(dirname(target), `.${process.pid}-${crypto.randomUUID()}.tmp`);
    createFolderDurably(dirname(target));
    try {
      await (isEncrypted === true
        ? this.#requireCipher().encrypt({ from, to: partial }, signal)
        : copyFile(from, partial));
      // Another account may import the kit. FAT file systems have no modes.
      attempt(() => chmodSync(partial, 0o644));
      syncFile(partial);
      renameSync(partial, target);
    } finally {
      rmSync(partial, { force: true });
    }
  }
}
