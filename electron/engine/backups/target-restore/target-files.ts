/** Gives the usual checks access to files on the target, through their listing and samples. */
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../base/platform/attempt.ts';
import type { BackupContext } from '../core/context.ts';
import type { SampledFile } from '../core/file-sample.ts';
import type { FileScan } from '../core/file-scan.ts';
import { InconclusiveError } from '../core/outcome.ts';
import type { Outline, RestoredFile, RestoredFiles, StreamedAccess } from '../core/restored-files.ts';
import { createFileFilter, type ExaminedTree, examineTree, isThinned } from './examined-files.ts';
import { isOpened, type TargetSamples } from './target-samples.ts';
import type { TargetTree } from './target-tree.ts';

/** Returns what stands for the backup's other files, given the folder's symlinks and the bytes that its list lacks. */
export type ListOmitted = (
  links: ReadonlyMap<string, string>,
  unlistedBytes: number | null,
) => RestoredFiles['omitted'];

export class TargetFiles implements RestoredFiles {
  readonly list: ExaminedTree['list'];
  readonly omitted: RestoredFiles['omitted'];
  readonly unlisted: RestoredFiles['unlisted'];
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
  readonly #examined: ExaminedTree;
  readonly #samples: TargetSamples;
  readonly #folder: string;
  readonly #copied = new Set<string>();

  /** @param folder An empty, private folder on this laptop. */
  constructor(samples: TargetSamples, listOmitted: ListOmitted, folder: string, { digestsFile }: BackupContext) {
    const { tree } = samples;
    this.#samples = samples;
    this.#folder = folder;
    this.#examined = examineTree(tree, digestsFile);
    this.list = this.#examined.list;
    this.digests = samples.digests;
    this.scanned = samples.scanned;
    const bytes = this.list.reduce((left, { size }) => left - size, tree.folder.bytes);
    this.unlisted = isThinned(tree) ? { bytes, files: () => listUnlisted(tree, digestsFile) } : undefined;
    this.omitted = listOmitted(this.#examined.links, this.unlisted?.bytes ?? null);
    for (const [file, content] of samples.copies) attempt(() => this.#write(file, content));
  }

  /** Lists the files of which a check wanted more than the samples have. */
  listUnchecked(): string[] {
    const unopened = this.list.filter((file) => isOpened(file) && !this.#copied.has(file.name));
    return [...new Set([...this.#samples.unscanned, ...unopened.map(({ name }) => name)])];
  }

  links(): ReadonlyMap<string, string> {
    return this.#examined.links;
  }

  folders(): Iterable<string> {
    return [...this.#examined.folders.keys()].filter((name) => name !== '');
  }

  outline(): Outline {
    return { folders: this.#examined.folders, links: [...this.#examined.links.keys()] };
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

function* listUnlisted(tree: TargetTree, digestsFile: BackupContext['digestsFile']): Generator<RestoredFile> {
  const isExamined = createFileFilter(tree, digestsFile);
  for (const entry of tree.entries()) if (entry.type === 'file' && !isExamined(entry)) yield entry;
}
