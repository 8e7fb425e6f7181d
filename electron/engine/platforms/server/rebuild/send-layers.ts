/** Streams layers to the command of an action. Decrypted content only exists in memory and in the pipe. */
import { resultOf, type TaskContext, type TaskResult } from '../../../rebuild/task.ts';
import { archiveOf } from '../../../snapshots/store/files-archive.ts';
import type { StoredLayer } from '../../../snapshots/store/layer-images.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { readChunks } from '../../../base/files/file-access.ts';
import { withProgress } from '../../../base/tool/transfer-meter.ts';

/** A chunk is only valid until the next one is read. */
export async function* readLayers({ open }: TaskContext, layers: readonly StoredLayer[]): AsyncGenerator<Buffer> {
  const { decrypt } = await open();
  if (decrypt === undefined) throw new Error('the snapshot has no encrypted layers');
  for (const { kind, path } of layers) {
    if (kind === 'package') yield* readChunks(path);
    else for await (const chunk of await decrypt(readChunks(path))) yield Buffer.from(chunk);
  }
}

/** @param files They come last, so they replace the same paths in a layer. */
export async function sendLayers(
  context: TaskContext,
  layers: readonly StoredLayer[],
  files: readonly ConfigFile[] = [],
): Promise<TaskResult> {
  const last = await archiveOf(files);
  const input = async function* (): AsyncGenerator<Uint8Array> {
    yield* readLayers(context, layers);
    yield last;
  };
  const size = layers.reduce((sum, { blob }) => sum + blob.size, last.length);
  return resultOf(await context.run({ stream: withProgress(context, size, input()) }));
}
