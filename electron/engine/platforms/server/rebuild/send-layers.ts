/** Streams layers to the command of an action. Decrypted content only exists in memory and in the pipe. */
import { resultOf, type TaskContext, type TaskResult } from '../../../rebuild/task.ts';
import { archiveOf } from '../../../snapshots/store/files-archive.ts';
import type { StoredLayer } from '../../../snapshots/store/layer-images.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { readChunks } from '../../../base/files/file-access.ts';
import { withProgress } from '../../../base/tool/transfer-meter.ts';

/** @param files They come last, so they replace the same paths in a layer. */
export async function sendLayers(
  context: TaskContext,
  layers: readonly StoredLayer[],
  files: readonly ConfigFile[] = [],
): Promise<TaskResult> {
  const { decrypt } = await context.open();
  if (decrypt === undefined) throw new Error('the snapshot has no encrypted layers');
  const last = await archiveOf(files);
  const input = async function* (): AsyncGenerator<Uint8Array> {
    for (const { kind, path } of layers) yield* kind === 'package' ? readChunks(path) : await decrypt(readChunks(path));
    yield last;
  };
  const size = layers.reduce((sum, { blob }) => sum + blob.size, last.length);
  return resultOf(await context.run({ stream: withProgress(context, size, input()) }));
}
