/** The files of a kit that is being packed. They are staged, so the earlier kit stays valid until `commit`. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { KitImportProgress } from '../../../contract/kit.ts';
import { sum } from '../../../contract/sum.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { isTemporaryName } from '../../base/files/durable-file.ts';
import { freeBytes } from '../../base/files/file-access.ts';
import { hashFile } from '../../base/files/hash-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { THIS_SYSTEM } from '../../data-folder/installation/find-kit-program.ts';
import { MANIFEST_FILE } from '../../runbooks/format/manifest.ts';
import { createProgressReporter } from '../../runbooks/kit/import-kit.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { listKitPaths } from '../../runbooks/kit/kit-files.ts';
import { KIT_PATHS, LAYERS, STOCK_TOOLS_PATH } from '../../runbooks/kit/kit-layout.ts';
import type { SignedKit } from '../../runbooks/kit/kit-manifest.ts';
import { commitUpdate, finishUpdate, listStagedPaths, stagingFolderOf } from '../../runbooks/kit/kit-update.ts';
import { signFiles, type SignKitRequest } from '../../runbooks/kit/sign-kit.ts';
import type { KitCipher } from '../../snapshots/store/kit-cipher.ts';

export interface CopiedFile {
  from: string;
  size: number;
  /** Null if it must be read to know. */
  sha256: string | null;
  isEncrypted?: boolean;
}

export interface Watch {
  clock: Clock;
  signal: AbortSignal;
  onProgress?: ((progress: KitImportProgress) => void) | undefined;
}

/** For the manifest, the plan and block rounding. */
const RESERVE_BYTES = 1024 * 1024;
/** Each pack replaces the content of these folders. */
const PACKED_FOLDERS = [
  LAYERS,
  ...[KIT_PATHS.addedRunbooks, KIT_PATHS.backups, STOCK_TOOLS_PATH].map((one) => `${one}/`),
];

/** age adds a header, and 16 bytes to every 64 KiB. */
const encryptedSize = (size: number): number => size + Math.ceil(size / 4096) + 256;
const isOwnProgram = (path: string): boolean => path.startsWith('program/') && path.endsWith(`-${THIS_SYSTEM}.tar.gz`);

export class KitDraft {
  readonly written = new Map<string, Uint8Array | string>();
  /** These are only copied if the drive does not have them yet. */
  readonly copied = new Map<string, CopiedFile>();
  /** The files of an earlier pack that stay as they are. */
  readonly kept = new Set<string>();
  /** Has the layout of the kit. The parts that write their own files put them here. */
  readonly staging: string;
  /** Must be set before a file that `isEncrypted` is written. */
  cipher: KitCipher | null = null;
  readonly #kit: string;
  readonly #earlier: ReadonlySet<string>;

  constructor(kit: string) {
    finishUpdate(kit);
    this.#kit = kit;
    this.staging = stagingFolderOf(kit);
    this.#earlier = new Set([...(readKitContents(kit)?.files ?? []), KIT_PATHS.contents, KIT_PATHS.incomplete]);
  }

  /** Leaves out the image layers, which are known by their folder. */
  get paths(): string[] {
    return [...this.written.keys(), ...this.copied.keys()].filter((path) => !path.startsWith(LAYERS));
  }

  /** Returns what an earlier pack has written there. */
  readEarlier(path: string): Buffer | null {
    return attempt(() => readFileSync(join(this.#kit, path)));
  }

  isFromEarlierPack(path: string): boolean {
    return (
      this.#earlier.has(path) || PACKED_FOLDERS.some((one) => path.startsWith(one)) || isTemporaryName(basename(path))
    );
  }

  /** Ignores case, because a manifest cannot list two names that differ only in it. */
  isTakenByUser(name: string): boolean {
    const isSame = (other: string): boolean => other.toLowerCase() === name.toLowerCase();
    return readdirSync(this.#kit).some((other) => isSame(other) && !this.isFromEarlierPack(other));
  }

  /**
   * Only saves time, because a full drive does no harm.
   * @param otherBytes The size of the runbooks and backups, which are not part of the draft.
   * @throws EngineError `disk`
   */
  requireRoom(otherBytes: number, withProgram: boolean): void {
    const present = new Set(listKitPaths(this.#kit));
    const fresh = [...this.copied].flatMap(([path, file]) => (present.has(path) ? [] : file));
    const sizes = [
      ...fresh.map(({ size, isEncrypted }) => (isEncrypted === true ? encryptedSize(size) : size)),
      ...[...this.written.values()].map((content) => Buffer.byteLength(content)),
      ...[...present]
        .filter((path) => withProgram && isOwnProgram(path))
        .map((path) => statSync(join(this.#kit, path)).size),
    ];
    const needed = sum(sizes) + otherBytes + RESERVE_BYTES;
    const free = freeBytes(this.#kit);
    if (needed > free)
      throw new EngineError(
        'disk',
        `The kit requires at least ${formatBytes(needed)} of free space in ${this.#kit}, but only ${formatBytes(free)} is available.`,
        {
          hint: 'Free up space, include fewer backups, or use a larger drive. An update keeps the old files until the new kit is complete, so it needs room for both. The folder was not changed.',
        },
      );
  }

  /** Stages the files of `copied` that the drive lacks, and returns their size. */
  async copy({ clock, signal, onProgress }: Watch): Promise<number> {
    const files = [...this.copied].map(([path, file]) => ({ ...file, path }));
    const report = createProgressReporter(clock, { files }, onProgress, 'snapshots');
    let copied = 0;
    for (const file of files) {
      signal.throwIfAborted();
      const isKept = await this.#isOnDrive(file, signal);
      if (isKept) this.kept.add(file.path);
      else {
        await this.#stage(file, signal);
        copied += file.size;
      }
      // The time can tell the age of a backup. On a FAT drive, only the user who has mounted it may set it.
      const { mtime } = statSync(file.from);
      const target = join(isKept ? this.#kit : this.staging, file.path);
      if (file.sha256 === null) attempt(() => utimesSync(target, mtime, mtime));
      report(file.path, file.size);
    }
    return copied;
  }

  /**
   * Signs the new kit, and switches to it. Files that the user has added to the folder stay.
   * @param signing Without it, the folder is left without a manifest.
   */
  commit(signing: SignKitRequest & Watch): Promise<SignedKit>;
  commit(signing: (SignKitRequest & Watch) | null): Promise<SignedKit | null>;
  async commit(signing: (SignKitRequest & Watch) | null): Promise<SignedKit | null> {
    for (const [path, content] of this.written) writeFileSync(this.#prepare(path), content, { mode: 0o644 });
    const staged = listStagedPaths(this.#kit);
    const hasProgram = staged.some(isOwnProgram);
    const isOutdated = (path: string): boolean =>
      !this.kept.has(path) && (this.isFromEarlierPack(path) || (hasProgram && isOwnProgram(path)));
    const present = listKitPaths(this.#kit);
    const roots = new Map(present.filter((path) => !isOutdated(path)).map((path) => [path, this.#kit]));
    for (const path of staged) roots.set(path, this.staging);
    const signed = signing && (await this.#sign(roots, signing));
    commitUpdate(
      this.#kit,
      present.filter((path) => !roots.has(path)),
    );
    return signed;
  }

  async #sign(roots: ReadonlyMap<string, string>, signing: SignKitRequest & Watch): Promise<SignedKit> {
    const { clock, onProgress } = signing;
    const files = [...roots].map(([path, root]) => statSync(join(root, path)));
    const onBytes = createProgressReporter(clock, { files }, onProgress, 'sign');
    const signed = await signFiles(this.#kit, roots, { ...signing, onBytes });
    writeFileSync(this.#prepare(MANIFEST_FILE), signed.note, { mode: 0o644 });
    return signed;
  }

  #prepare(path: string): string {
    const target = join(this.staging, path);
    mkdirSync(dirname(target), { recursive: true });
    return target;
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

  async #stage({ path, from, isEncrypted }: CopiedFile & { path: string }, signal: AbortSignal): Promise<void> {
    const to = this.#prepare(path);
    await (isEncrypted === true ? this.#requireCipher().encrypt({ from, to }, signal) : copyFile(from, to));
    // Another account may import the kit. FAT file systems have no modes.
    attempt(() => chmodSync(to, 0o644));
  }
}
