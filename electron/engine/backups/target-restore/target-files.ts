/** Gives the usual checks access to files on the target, through their listing and samples. */
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../base/platform/attempt.ts';
import { FILE_PACKING, type FileList, selectNames, sortByName } from '../core/file-list.ts';
import type { SampledFile } from '../core/file-sample.ts';
import type { FileScan } from '../core/file-scan.ts';
import { InconclusiveError } from '../core/outcome.ts';
import type { Outline, RestoredFile, RestoredFiles, StreamedAccess } from '../core/restored-files.ts';
import { isOpened, type TargetSamples } from './target-samples.ts';

/** Returns what stands for the backup's other files, given the folder's symlinks. */
export type ListOmitted = (links: ReadonlyMap<string, string>) => RestoredFiles['omitted'];

export class TargetFiles implements RestoredFiles {
  readonly list: FileList;
  readonly omitted: RestoredFiles['omitted'];
  readonly streamed: StreamedAccess = {
    isRestore: true,
    isOnDisk: (name) => this.#copied.has(name),
    canFetch: (names) => names.every((name) => this.#copied.has(name)),
    largePart: () => undefined,
    decompressed: new Map(),
    diskBytes: () => 0,
    trim() {},
  };
  readonly digests: ReadonlyMap<string, string>;
  readonly scanned: ReadonlyMap<string, FileScan>;
  /** Maps each folder to its mtime. */
  readonly #folders = new Map<string, number>();
  readonly #links = new Map<string, string>();
  readonly #samples: TargetSamples;
  readonly #folder: string;
  readonly #copied = new Set<string>();

  /** @param folder An empty, private folder on this laptop. */
  constructor(samples: TargetSamples, listOmitted: ListOmitted, folder: string) {
    this.#samples = samples;
    this.#folder = folder;
    // The samples of all folders wait for their steps, so they do not keep a list each.
    const files = samples.tree.regularFiles().map(({ name, size, mtimeMs }) => ({ name, size, mtimeMs }));
    this.list = sortByName(files, FILE_PACKING);
    this.digests = samples.digests;
    this.scanned = samples.scanned;
    for (const { type, name, mtimeMs, target } of samples.tree.entries())
      if (type === 'folder') this.#folders.set(name, mtimeMs);
      else if (type === 'symlink') this.#links.set(name, target);
    this.omitted = listOmitted(this.#links);
    for (const [file, content] of samples.copies) attempt(() => this.#write(file, content));
  }

  /** Lists the files of which a check wanted more than the samples have. */
  listUnchecked(): string[] {
    const unopened = selectNames(this.list, (file) => isOpened(file) && !this.#copied.has(file.name));
    return [...new Set([...this.#samples.unscanned, ...unopened])];
  }

  links(): ReadonlyMap<string, string> {
    return this.#links;
  }

  folders(): Iterable<string> {
    return [...this.#folders.keys()].filter((name) => name !== '');
  }

  outline(): Outline {
    return { folders: this.#folders, links: [...this.#links.keys()] };
  }

  head(name: string): Buffer | null {
    return this.#samples.heads.get(name) ?? null;
  }

  sample(): SampledFile[] {
    return this.#samples.sample.map(({ name }) => ({ name, head: this.head(name) ?? Buffer.alloc(0) }));
  }

  /** @throws InconclusiveError unless the samples have the files in full */
  async onDisk(names: readonly string[]): Promise<string> {
    if (this.streamed.canFetch(names)) return this.#folder;
    throw new InconclusiveError('unsupported', 'The target restored these files, so this laptop did not read them.');
  }

  /** On some laptops, this fails for a name that differs from another only in case. */
  #write({ name, mtimeMs }: RestoredFile, content: Buffer): void {
    const path = join(this.#folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content, { mode: 0o600, flag: 'wx' });
    utimesSync(path, mtimeMs / 1000, mtimeMs / 1000);
    this.#copied.add(name);
  }
}
