/** `restic dump` stops at the first corrupt blob, whereas `restic restore` continues and names each affected file. */
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../core/context.ts';
import { FaultError } from '../../core/fault.ts';
import type { FindCorruptFiles } from '../corrupt-files.ts';
import type { ResticNode, ResticNodes } from './list-nodes.ts';
import { type Batch, hasContent, isStreamed, planBatches } from './plan-batches.ts';
import type { Repository } from './repository.ts';
import { maxBatchBytes, restoreBatch } from './restore-batch.ts';

export function corruptFileFinder(repository: Repository, snapshot: string, nodes: ResticNodes): FindCorruptFiles {
  const read = async (batch: Batch<ResticNode>, context: BackupContext): Promise<string[] | null> => {
    const names = batch.files.map(({ name }) => name);
    if (isStreamed(batch))
      return (await isIntact(repository.print(context, 'dump', snapshot, `/${names[0]}`))) ? [] : names;
    const restore = (folder: string) => restoreBatch(repository, { snapshot, batch, folder }, context);
    const fault = await removeAfter(createTemporaryFolder(repository.scratch), restore);
    return fault === null ? [] : fault.files;
  };
  return async (isWanted, context) => {
    const corrupt = new Set<string>();
    let files = nodes.filter((node) => hasContent(node) && isWanted(node.name));
    while (files.length > 0) {
      for (const batch of planBatches(nodes, files, maxBatchBytes(repository))) {
        const found = await read(batch, context);
        if (found === null) return null;
        for (const name of found) corrupt.add(name);
      }
      // restic only reports the first name of a file with hard links.
      const identities = new Set(
        Array.from(
          files.filter(({ name }) => corrupt.has(name)),
          ({ identity }) => identity,
        ),
      );
      files = files.filter(({ name, identity }) => identities.has(identity) && !corrupt.has(name));
    }
    return [...corrupt];
  };
}

async function isIntact(content: AsyncIterable<Buffer>): Promise<boolean> {
  try {
    for await (const _ of content);
    return true;
  } catch (thrown) {
    if (thrown instanceof FaultError) return false;
    throw thrown;
  }
}
