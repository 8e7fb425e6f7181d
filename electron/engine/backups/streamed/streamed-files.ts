/** Files that were streamed and counted but not restored. They are only written to disk on demand. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../base/platform/attempt.ts';
import type { ReadonlyList } from '../core/packed-list.ts';
import { findFile } from '../core/file-list.ts';
import { type Outline, readHead, type RestoredFiles, type StreamedAccess } from '../core/restored-files.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import type { ContentSink, EntryVisitor, FilePass, PassedEntry } from '../core/file-pass.ts';
import type { ReadTask } from '../core/reading.ts';
import { predictPart } from '../names/part-names.ts';
import type { SampledFile } from '../core/file-sample.ts';
import type { FileScan } from '../core/file-scan.ts';
import { StreamScan } from '../file-types/run-scan.ts';
import { ScanSample } from '../file-types/scan-sample.ts';
import { ContentDigest } from '../core/content-digest.ts';
import type { BackupContext } from '../core/context.ts';
import { EntryTree, foldersAround, parentOf, type StreamedFile, plainPath } from './entry-tree.ts';
import type { FileWriter } from './file-writer.ts';
import { KeptHeads } from './kept-heads.ts';
import { KeptFiles } from './kept-files.ts';
import { beginningBytesOf, LargeParts } from './large-parts.ts';
import { PassDecompression } from './pass-decompression.ts';
import { EnoughRead, type FileReader, readAgain } from './read-again.ts';

const bytesOf = (files: readonly StreamedFile[]): number => files.reduce((sum, { stored }) => sum + stored, 0);

/** Examines the content of files while a backup is streamed, to avoid a second pass. */
class PassResults<Result> {
  readonly results = new Map<string, Result>();
  #running: { name: string; reader: { finish(): Result } } | null = null;

  /**
   * Returns the reader to feed the content to, or null if the entry is not examined.
   * @param createReader Returns null for a file that is not selected.
   */
  begin<Reader extends { finish(): Result }>(
    name: string,
    { type, target }: PassedEntry,
    createReader: () => Reader | null,
  ): Reader | null {
    this.finish();
    const linked = type === 'link' ? this.results.get(plainPath(target) ?? '') : undefined;
    if (linked === undefined) this.results.delete(name);
    else this.results.set(name, linked);
    const reader = type === 'file' ? createReader() : null;
    if (reader !== null) this.#running = { name, reader };
    return reader;
  }

  /** Call this once all content of the current entry has been received. */
  finish(): void {
    if (this.#running !== null) this.results.set(this.#running.name, this.#running.reader.finish());
    this.#running = null;
  }
}

/** The other tests of a shared read have their own samples. */
function createDigest(name: string, size: number, { digestsFile, reads }: BackupContext): ContentDigest | null {
  const isSelected = digestsFile !== undefined && (reads !== undefined || digestsFile(name, size));
  return isSelected ? new ContentDigest(size) : null;
}

export class StreamedFiles implements RestoredFiles {
  list: ReadonlyList<StreamedFile> = [];
  readonly #scanSample = new ScanSample();
  readonly #scans = new PassResults<FileScan>();
  readonly scanned = this.#scans.results;
  readonly #digests = new PassResults<string>();
  readonly digests = this.#digests.results;
  /** The uptime before the first pass. */
  readonly startedAt: number;
  readonly omitted: RestoredFiles['omitted'];
  readonly streamed: StreamedAccess;
  readonly #pass: FilePass<unknown>;
  readonly #folder: string;
  readonly #task: ReadTask;
  protected readonly tree = new EntryTree();
  protected readonly keptHeads = new KeptHeads();
  protected readonly kept: KeptFiles;
  readonly #writer: FileWriter;
  protected readonly large: LargeParts;
  protected readonly decompression: PassDecompression;
  protected places = 0;
  readonly #heads = new Map<string, Buffer>();
  /** Symlinks and empty folders, keyed by the nearest ancestor folder that contains a file. */
  #fileless = new Map<string, string[]>();
  #fetching: Promise<unknown> = Promise.resolve();

  /** @param scratch an empty, private folder */
  constructor(pass: FilePass<unknown>, scratch: string, task: ReadTask) {
    this.#pass = pass;
    this.#folder = join(scratch, 'restored');
    mkdirSync(this.#folder, { mode: 0o700 });
    this.#task = task;
    this.kept = new KeptFiles(this.#folder, task);
    this.#writer = this.kept.writer;
    this.large = new LargeParts(pass, scratch, this.kept.policy, task.context);
    this.decompression = new PassDecompression(task);
    this.startedAt = task.context.clock.uptime();
    this.omitted = pass.omitted;
    const isOnDisk = (name: string): boolean => this.#writer.written.has(name);
    this.streamed = {
      isRestore: task.isRestore === true,
      isOnDisk,
      // The margin is for the restores that run in parallel.
      canFetch: (names) => this.kept.policy.fits(2 * bytesOf(this.#missing(names))),
      largePart: (name) => (isOnDisk(name) ? undefined : this.large.find(findFile(this.list, name))),
      decompressed: this.decompression.results,
      diskBytes: () => this.kept.policy.bytes,
      trim: () => this.kept.trim(),
    };
  }

  /** Runs the first pass. Call `requirePlain` before fetching any file. */
  async read<Result>(first: FilePass<Result>): Promise<Result> {
    const visit: EntryVisitor = (entry) => {
      this.#task.context.signal.throwIfAborted();
      this.#writer.finish();
      return this.visit(entry);
    };
    visit.ready = () => this.decompression.ready();
    try {
      const result = await first(visit, this.#task.context, false);
      this.#writer.finish();
      this.#scans.finish();
      this.#digests.finish();
      for (const name of this.#pass.deferred ?? []) await this.#readBeginning(name);
      this.#settle();
      return result;
    } finally {
      this.#writer.abandon();
      await this.decompression.finish();
    }
  }

  /** Returns the disk space to the other restores. The caller removes the folder. */
  close(): void {
    const { policy } = this.kept;
    policy.count(-policy.bytes);
  }

  requirePlain(): void {
    this.tree.requirePlain();
  }

  head(name: string): Buffer | null {
    if (this.#writer.written.has(name)) return readHead(join(this.#folder, name));
    return this.#heads.get(name) ?? null;
  }

  links(): ReadonlyMap<string, string> {
    return this.tree.symlinks;
  }

  folders(): Iterable<string> {
    return this.tree.folders.keys();
  }

  outline(): Outline {
    return this.#pass.outline?.() ?? { folders: this.tree.folders, links: [...this.tree.symlinks.keys()] };
  }

  sample(): SampledFile[] {
    return this.keptHeads.sample();
  }

  onDisk(names: readonly string[]): Promise<string> {
    const fetched = this.#fetching.then(async () => {
      this.kept.pin(names);
      await this.#fetch(this.#missing(names));
      this.#makeFileless(names);
      return this.#folder;
    });
    this.#fetching = fetched.catch(() => {});
    return fetched;
  }

  protected visit(entry: PassedEntry): ContentSink | null {
    const { context, wantedFiles, isRestore, tap } = this.#task;
    const place = this.places++;
    const name = this.tree.add(entry, place);
    if (name === null) return null;
    this.decompression.results.delete(name);
    const scan = this.#scans.begin(name, entry, () =>
      this.#scanSample.takes(name, entry.size) ? new StreamScan(name, entry.size) : null,
    );
    const digest = this.#digests.begin(name, entry, () => createDigest(name, entry.size, context));
    const foreseen = wantedFiles?.has(name) === true ? 'content' : predictPart(name);
    const write = this.kept.offer(name, entry, foreseen === 'content');
    if (entry.type !== 'file') return null;
    const head = this.keptHeads.offer(place, name, entry.size, foreseen !== null);
    const mayBeOpened = foreseen === 'content' || (foreseen === 'head' && isRestore === true);
    const store = write ?? (mayBeOpened ? this.large.begin(place, entry) : null);
    // A part is checked when it is opened, but a restore does not open those that it sends as files.
    const needsCheck = tap !== undefined || (isRestore !== true && foreseen !== 'content');
    const decompress = write === null && scan !== null && needsCheck ? this.decompression.begin(name, entry) : null;
    if (head === null && scan === null && digest === null) return store;
    return (chunk, at) => {
      if (head !== null && at < head.length) chunk.copy(head, at);
      scan?.take(chunk, at);
      digest?.take(chunk, at);
      store?.(chunk, at);
      decompress?.(chunk, at);
    };
  }

  async #readBeginning(name: string): Promise<void> {
    const visit: EntryVisitor = (entry) => {
      const place = this.places++;
      this.tree.add(entry, place);
      const head = this.keptHeads.offer(place, name, entry.size, true);
      const store = this.large.begin(place, entry);
      return (chunk, at) => {
        if (head !== null && at < head.length) chunk.copy(head, at);
        store?.(chunk, at);
        if (at + chunk.length >= beginningBytesOf(name)) throw new EnoughRead();
      };
    };
    try {
      await this.#pass.select?.([name])(visit, this.#task.context, true);
    } catch (thrown) {
      if (!(thrown instanceof EnoughRead)) throw thrown;
    }
  }

  #settle(): void {
    this.tree.settle();
    const { files, filled, folders, symlinks } = this.tree;
    this.list = files;
    const heads = this.keptHeads.byPlace();
    for (const { name, place } of files) {
      const head = heads.get(place);
      if (head !== undefined) this.#heads.set(name, head);
    }
    const nearestFilled = (name: string): string =>
      name === '' || filled.has(name) ? name : nearestFilled(parentOf(name));
    // Names that are not UTF-8 can coincide here, so a symlink may have the name of another entry's folder.
    const parents = foldersAround([folders.keys(), symlinks.keys()]);
    const links = [...symlinks.keys()].filter((name) => !parents.has(name));
    this.#fileless = Map.groupBy(
      [...folders.keys(), ...links].filter((name) => !filled.has(name)),
      nearestFilled,
    );
  }

  #missing(names: readonly string[]): StreamedFile[] {
    const missing = [...new Set(names)].filter((name) => !this.#writer.written.has(name));
    // In this order, each block of the list is unpacked once.
    return missing.sort().flatMap((name) => findFile(this.list, name) ?? []);
  }

  async #fetch(missing: readonly StreamedFile[]): Promise<void> {
    if (missing.length === 0) return;
    const begin: FileReader['begin'] = (names, entry) => {
      this.#writer.finish();
      return this.#writer.begin(names, entry);
    };
    const bytes = bytesOf(missing);
    try {
      await withFreeSpace(this.#task.context, bytes, (guarded) => readAgain(this.#pass, missing, { begin }, guarded));
      this.#writer.finish();
      this.kept.policy.count(bytes);
    } finally {
      this.#writer.abandon();
    }
  }

  /**
   * Data folders and git repositories also need their empty folders and symlinks. On platforms other than Linux, a
   * symlink could shadow a folder.
   */
  #makeFileless(names: readonly string[]): void {
    for (const folder of foldersAround([names])) {
      for (const name of this.#fileless.get(folder) ?? []) {
        const path = join(this.#folder, name);
        const target = this.tree.symlinks.get(name);
        attempt(() => {
          mkdirSync(target === undefined ? path : dirname(path), { recursive: true });
          if (target !== undefined && process.platform === 'linux') symlinkSync(target, path);
        });
      }
      this.#fileless.delete(folder);
    }
  }
}
