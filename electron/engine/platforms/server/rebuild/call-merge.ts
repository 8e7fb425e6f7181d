/** Calls the merge program through the command of an action. Decrypted content only exists in memory and in the pipe. */
import { createHash } from 'node:crypto';
import { EngineError } from '../../../../contract/errors.ts';
import { readChunks } from '../../../base/files/file-access.ts';
import type { ToolInput } from '../../../base/tool/tool.ts';
import { withProgress } from '../../../base/tool/transfer-meter.ts';
import type { CommandResult, TaskContext } from '../../../rebuild/task.ts';
import type { StoredLayer } from '../../../snapshots/store/layer-images.ts';

export const PATIENCE_MS = 30 * 60_000;
export const END_OF_ARCHIVE = Buffer.alloc(1024);

interface MergeCall {
  layers?: readonly StoredLayer[];
  /** It follows the layers, so it replaces the same paths in them. Without layers, it can be any input. */
  archive?: Buffer;
  isNewLogin?: boolean;
}

type AnswerKind = 'note' | 'todo' | 'account' | 'group' | 'copy' | 'failed' | 'undone' | 'deviation' | 'login' | 'file';
/** Returns the lines of one kind. */
export type MergeAnswer = (kind: AnswerKind) => string[];

/** The target only stages a layer, so nothing of a corrupt one is installed. */
async function* readPackage(
  { store, snapshot }: TaskContext,
  { name, path, blob }: StoredLayer,
): AsyncGenerator<Buffer> {
  const digest = createHash('sha256');
  for (const chunk of readChunks(path)) {
    digest.update(chunk);
    yield chunk;
  }
  if (`sha256:${digest.digest('hex')}` === blob.digest) return;
  // This marks the layer, so that the next refresh copies it again.
  await store.images.verify(snapshot());
  throw new EngineError('bad', `The copy of the package ${name} on this laptop is corrupt.`, {
    hint: store.adviseOnCorruption(snapshot()),
  });
}

/** A chunk is only valid until the next one is read. Decrypting a layer verifies it. */
export async function* readLayers(context: TaskContext, layers: readonly StoredLayer[]): AsyncGenerator<Buffer> {
  const { decrypt } = await context.open();
  if (decrypt === undefined) throw new Error('the snapshot has no encrypted layers');
  for (const layer of layers) {
    if (layer.kind === 'package') yield* readPackage(context, layer);
    else for await (const chunk of await decrypt(readChunks(layer.path))) yield Buffer.from(chunk);
  }
}

function inputOf(context: TaskContext, args: readonly string[], { layers, archive }: MergeCall): ToolInput {
  const line = Buffer.from(`${args.join(' ')}\n`);
  if (layers === undefined) return { bytes: Buffer.concat([line, archive ?? Buffer.of()]) };
  const last = archive ?? END_OF_ARCHIVE;
  const chunks = async function* (): AsyncGenerator<Uint8Array> {
    yield line;
    yield* readLayers(context, layers);
    yield last;
  };
  const size = layers.reduce((sum, { blob }) => sum + blob.size, line.length + last.length);
  return { stream: withProgress(context, size, chunks()) };
}

export function parseAnswer(stdout: string): MergeAnswer {
  const lines = stdout.split('\n');
  return (kind) => lines.filter((line) => line.startsWith(`${kind} `)).map((line) => line.slice(kind.length + 1));
}

export function runMerge(context: TaskContext, args: readonly string[], call: MergeCall): Promise<CommandResult> {
  // A transfer takes as long as the link needs.
  const timeoutMs = call.layers === undefined ? PATIENCE_MS : undefined;
  return context.run(inputOf(context, args, call), timeoutMs, { isUnmasked: true, isNewLogin: call.isNewLogin });
}

/**
 * Prints the program's notes, and turns the work that it leaves into action items.
 * @throws EngineError `bad`
 */
export async function callMerge(
  context: TaskContext,
  args: readonly string[],
  call: MergeCall = {},
): Promise<MergeAnswer> {
  const { ok, stdout, error } = await runMerge(context, args, call);
  const answer = parseAnswer(stdout);
  const items = answer('todo').map((item) => context.mask?.(item) ?? item);
  for (const note of answer('note')) context.print(note);
  for (const item of items) context.print(`Action item: ${item}.`);
  if (!ok) throw new EngineError('bad', error);
  if (items.length > 0) context.records?.raiseActionItems(items);
  return answer;
}
