/** Files that were streamed and counted but not restored. They are only written to disk on demand. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { freeBytes } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { isStorableName } from '../../base/platform/paths.ts';
import { diskFull } from '../core/laptop-faults.ts';
import type { BackupContext } from '../core/context.ts';
import { type Outline, readHead, type RestoredFiles } from '../core/restored-files.ts';
import { fileSystemLimit } from '../core/system-limits.ts';
import { mayBeSettings } from '../core/settings-files.ts';
import { RESERVE, withFreeSpace } from '../core/with-free-space.ts';
import { EntryTree, foldersAround, parentOf, type StreamedFile } from './entry-tree.ts';
import type { ContentSink, FilePass, PassedEntry } from '../core/file-pass.ts';
import { FileWriter } from './file-writer.ts';
import { mayBeMainCompressed, PassScans } from './pass-scans.ts';
import { PassDigests } from './pass-digests.ts';
import { KeptHeads } from './kept-heads.ts';
import { InconclusiveError } from '../core/outcome.ts';
import type { ReadTask } from '../core/reading.ts';
import { predictPart } from '../names/part-names.ts';
import type { SampledFile } from '../core/file-sample.ts';

/** Maximum number of files per category that the first pass writes speculatively. Any others need another pass. */
const MAX_FORESEEN = 500;
const MAX_FORESEEN_COMPRESSED = 20;
const MANIFEST = /^(?:[^/]+\/){0,3}(?:manifest\.json|backup\.json|meta(?:data)?\.json|backup_information\.yml)$/u;
const MAX_MANIFEST_BYTES = 16 * 1024 * 1024;

/** Thrown to end a later pass early, once all requested files have been written. */
class AllFetched extends Error {}

export class StreamedFiles implements RestoredFiles {
  list: readonly StreamedFile[] = [];
  readonly #scans = new PassScans();
  readonly scanned = this.#scans.results;
  readonly #digests = new PassDigests();
  readonly digests = this.#digests.results;
  readonly #pass: FilePass<unknown>;
  readonly #folder: string;
  readonly #context: BackupContext;
  readonly #wanted: ReadTask['wantedFiles'];
  readonly #tree = new EntryTree();
  readonly #kept = new KeptHeads();
  readonly #writer: FileWriter;
  #heads = new Map<number, Buffer>();
  /** Remaining budget for speculative writes in the first pass. */
  readonly #left = { bytes: 0, small: MAX_FORESEEN, parts: MAX_FORESEEN, compressed: MAX_FORESEEN_COMPRESSED };
  /** Symlinks and empty folders, keyed by the nearest ancestor folder that contains a file. */
  #fileless = new Map<string, string[]>();
  #fetching: Promise<unknown> = Promise.resolve();

  private constructor(pass: FilePass<unknown>, folder: string, { context, wantedFiles }: ReadTask) {
    this.#pass = pass;
    this.#folder = folder;
    this.#context = context;
    this.#wanted = wantedFiles;
    this.#writer = new FileWriter(folder);
  }

  /**
   * Runs the first pass. Call `requirePlain` before fetching any file.
   * @param folder an empty, private folder
   */
  static async read<Result>(
    pass: FilePass<Result>,
    folder: string,
    task: ReadTask,
  ): Promise<{ files: StreamedFiles; result: Result }> {
    const files = new StreamedFiles(pass, folder, task);
    files.#left.bytes = (freeBytes(folder) - RESERVE) / 2;
    let place = 0;
    try {
      const result = await pass((entry) => files.#visit(entry, place++), task.context, false);
      files.#writer.finish();
      files.#scans.finish();
      files.#digests.finish();
      files.#settle();
      return { files, result };
    } finally {
      files.#writer.abandon();
    }
  }

  requirePlain(): void {
    this.#tree.requirePlain();
  }

  head(name: string): Buffer | null {
    if (this.#writer.written.has(name)) return readHead(join(this.#folder, name));
    return this.#heads.get(this.#tree.files.get(name)?.place ?? -1) ?? null;
  }

  links(): ReadonlyMap<string, string> {
    return this.#tree.symlinks;
  }

  folders(): Iterable<string> {
    return this.#tree.folders.keys();
  }

  outline(): Outline {
    return this.#pass.outline?.() ?? { folders: this.#tree.folders, links: [...this.#tree.symlinks.keys()] };
  }

  sample(): SampledFile[] {
    return this.#kept.sample();
  }

  onDisk(names: readonly string[]): Promise<string> {
    const fetched = this.#fetching.then(async () => {
      const missing = [...new Set(names)].filter((name) => !this.#writer.written.has(name));
      await this.#fetch(missing.flatMap((name) => this.#tree.files.get(name) ?? []));
      this.#makeFileless(names);
      return this.#folder;
    });
    this.#fetching = fetched.catch(() => {});
    return fetched;
  }

  #visit(entry: PassedEntry, place: number): ContentSink | null {
    this.#context.signal.throwIfAborted();
    this.#writer.finish();
    const name = this.#tree.add(entry, place);
    if (name === null) return null;
    this.#writer.remove(name);
    const scan = this.#scans.begin(name, entry);
    const digest = this.#digests.begin(name, entry, this.#context);
    if (entry.type !== 'file') return null;
    const foreseen = this.#wanted?.has(name) === true ? 'content' : predictPart(name);
    const head = this.#kept.offer(place, name, entry.size, foreseen !== null);
    const write = this.#writesAtOnce(name, entry, foreseen === 'content') ? this.#writer.begin([name], entry) : null;
    if (head === null && scan === null && digest === null) return write;
    return (chunk, at) => {
      if (head !== null && at < head.length) chunk.copy(head, at);
      scan?.take(chunk, at);
      digest?.take(chunk, at);
      write?.(chunk, at);
    };
  }

  #writesAtOnce(name: string, { size, stored }: PassedEntry, isWanted: boolean): boolean {
    const sort = isWanted ? 'parts' : mayBeMainCompressed(name, size) ? 'compressed' : 'small';
    if (this.#left[sort] === 0 || stored > this.#left.bytes) return false;
    if (sort === 'small' && !mayBeSettings({ name, size }) && !(size <= MAX_MANIFEST_BYTES && MANIFEST.test(name)))
      return false;
    this.#left[sort] -= 1;
    this.#left.bytes -= stored;
    return isStorableName(name);
  }

  #settle(): void {
    const { files, folders, symlinks } = this.#tree;
    this.list = [...files.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
    this.#heads = this.#kept.byPlace();
    const filled = foldersAround([files.keys()]);
    const nearestFilled = (name: string): string =>
      name === '' || filled.has(name) ? name : nearestFilled(parentOf(name));
    this.#fileless = Map.groupBy(
      [...folders.keys(), ...symlinks.keys()].filter((name) => !filled.has(name)),
      nearestFilled,
    );
  }

  async #fetch(missing: readonly StreamedFile[]): Promise<void> {
    if (missing.length === 0) return;
    const wanted = Map.groupBy(missing, ({ place }) => place);
    let place = 0;
    const visit = (entry: PassedEntry): ContentSink | null => {
      this.#context.signal.throwIfAborted();
      this.#writer.finish();
      if (wanted.size === 0) throw new AllFetched();
      const files = wanted.get(place);
      wanted.delete(place++);
      if (files === undefined) return null;
      if (files.some(({ size, mtimeMs }) => size !== entry.size || !Object.is(mtimeMs, entry.mtimeMs)))
        throw notReadAgain();
      return this.#writer.begin(
        files.map(({ name }) => name),
        entry,
      );
    };
    const bytes = missing.reduce((sum, { stored }) => sum + stored, 0);
    try {
      await withFreeSpace(this.#context, bytes, (guarded) => this.#pass(visit, guarded, true));
      this.#writer.finish();
    } catch (thrown) {
      this.#context.signal.throwIfAborted();
      if (!(thrown instanceof AllFetched)) throw laptopFaultOf(thrown) ?? notReadAgain();
    } finally {
      this.#writer.abandon();
    }
    if (wanted.size > 0) throw notReadAgain();
  }

  /**
   * Data folders and git repositories also need their empty folders and symlinks. On platforms other than Linux, a
   * symlink could shadow a folder.
   */
  #makeFileless(names: readonly string[]): void {
    for (const folder of foldersAround([names])) {
      for (const name of this.#fileless.get(folder) ?? []) {
        const path = join(this.#folder, name);
        const target = this.#tree.symlinks.get(name);
        attempt(() => {
          mkdirSync(target === undefined ? path : dirname(path), { recursive: true });
          if (target !== undefined && process.platform === 'linux') symlinkSync(target, path);
        });
      }
      this.#fileless.delete(folder);
    }
  }
}

function laptopFaultOf(thrown: unknown): InconclusiveError | null {
  if (thrown instanceof InconclusiveError) return thrown;
  const code = thrown instanceof Error && 'code' in thrown ? thrown.code : null;
  if (code === 'ENOSPC' || code === 'EDQUOT') return diskFull();
  return code === 'EEXIST' ? fileSystemLimit('two names differ only in case') : null;
}

const notReadAgain = (): InconclusiveError =>
  new InconclusiveError(
    'changed',
    'The backup was read in full, but a second pass returned different files. It may have been modified in the meantime. Test it again.',
  );
