/** Takes the place of a step's target while its backup is only verified. */
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import {
  type FileOutput,
  type PlannedPath,
  StagedTree,
  type StagingFolder,
} from '../../backups/transfer/staging-folder.ts';

const refuse = (): Promise<never> => Promise.reject(new Error('a backup that is only verified has no target'));

export const NO_TARGET: DataReceiver = { open: refuse, send: refuse };

export class DiscardingFolder implements StagingFolder {
  readonly tree = new StagedTree();

  create(path: string, file: PlannedPath): FileOutput {
    this.tree.add(path, file);
    return { write() {}, end() {} };
  }

  open(): void {}
  flush(): void {}
  remove(): void {}
  setOwners(): void {}
  addStructure(): void {}
  async promote(): Promise<void> {}
  close(): void {}
}
