/**
 * The staging folder of a run that an earlier release has started. Its actions only extract one archive, and nothing can
 * be corrected afterwards. So the files are sent in a second pass, once the plan is known.
 */
import type { DataReceiver } from '../../core/data-receiver.ts';
import {
  type FileOutput,
  type PlannedPath,
  StagedTree,
  type StagingFolder,
  type StructureEntry,
} from '../../transfer/staging-folder.ts';
import { type PlannedContent, relativeTo } from './plan-content.ts';
import { TarOutput } from './tar-output.ts';
import { Upload } from './upload.ts';

export class FrozenFolder implements StagingFolder {
  readonly tree = new StagedTree();
  #top = '';
  #tar: TarOutput | null = null;

  async begin(receiver: DataReceiver, { top, input }: PlannedContent, nowMs: number): Promise<void> {
    await receiver.open(input.facts);
    this.#top = top;
    this.#tar = new TarOutput(new Upload((stream) => receiver.send({ stream })), nowMs);
  }

  open(): void {}
  flush(): void {}
  remove(): void {}
  setOwners(): void {}

  create(path: string, file: PlannedPath): Promise<FileOutput> {
    this.tree.add(path, file);
    return this.#archive().addFile(this.#nameOf(path), file);
  }

  async addStructure(entries: readonly StructureEntry[]): Promise<void> {
    await this.#archive().addStructure(entries, (path) => this.#nameOf(path));
    await this.#archive().end();
  }

  async close(): Promise<void> {
    await this.#tar?.upload.abort();
  }

  #archive(): TarOutput {
    if (this.#tar === null) throw new Error('the staging folder is not open');
    return this.#tar;
  }

  #nameOf(path: string): string {
    return `./${relativeTo(this.#top, path)}`;
  }
}
