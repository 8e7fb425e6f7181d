/** Calls the merge program on the target. Decrypted content only exists in memory and in the pipe. */
import { createHash } from 'node:crypto';
import { EngineError } from '../../../../contract/errors.ts';
import { script } from '../../../databases/core/load-target.ts';
import { readChunks } from '../../../base/files/file-access.ts';
import type { ToolInput } from '../../../base/tool/tool.ts';
import { withProgress } from '../../../base/tool/transfer-meter.ts';
import type { StoredLayer } from '../../../snapshots/store/layer-images.ts';
import { hexOf } from '../../../snapshots/store/paths.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import type { CommandResult } from '../../../rebuild/host.ts';

export const CALL_MERGE = scriptFile(new URL('./call-merge.sh', import.meta.url));
export const PATIENCE_MS = 30 * 60_000;
export const END_OF_ARCHIVE = Buffer.alloc(1024);
/** The first lines of the other scripts that a server's rebuild runs. */
export const ENVIRONMENT = ['set -e', 'umask 022', 'export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"'];

interface PackageLayers {
  layers: readonly StoredLayer[];
  /** The hexadecimal digests of the layers that the target has from an earlier attempt. */
  received: ReadonlySet<string>;
}

interface MergeCall {
  packages?: PackageLayers;
  /** Encrypted layers. */
  layers?: readonly StoredLayer[];
  /** It follows the layers, so it replaces the same paths in them. Without layers, it can be any input. */
  archive?: Buffer;
  isNewLogin?: boolean;
}

type AnswerKind =
  | 'note'
  | 'todo'
  | 'account'
  | 'group'
  | 'copy'
  | 'received'
  | 'waiting'
  | 'failed'
  | 'undone'
  | 'deviation'
  | 'login'
  | 'file';
/** Returns the lines of one kind. */
export type MergeAnswer = (kind: AnswerKind) => string[];

/** The target only stages a layer, so nothing of a corrupt one is installed. */
async function* readPackage(
  { store, snapshot }: RebuildContext,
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

export const listMissing = ({ layers, received }: PackageLayers): StoredLayer[] =>
  layers.filter(({ blob }) => !received.has(hexOf(blob.digest)));

/** Yields the input of `Merge/Layers.pm`. */
async function* readPackages(context: RebuildContext, { layers, received }: PackageLayers): AsyncGenerator<Buffer> {
  for (const layer of layers) {
    const digest = hexOf(layer.blob.digest);
    yield Buffer.from(`${digest} ${received.has(digest) ? 0 : layer.blob.size}\n`);
    if (!received.has(digest)) yield* readPackage(context, layer);
  }
}

/** A chunk is only valid until the next one is read. Decrypting a layer verifies it. */
export async function* readLayers(context: RebuildContext, layers: readonly StoredLayer[]): AsyncGenerator<Buffer> {
  const { decrypt } = await context.open();
  if (decrypt === undefined) throw new Error('the snapshot has no encrypted layers');
  for (const layer of layers) for await (const chunk of await decrypt(readChunks(layer.path))) yield Buffer.from(chunk);
}

function inputOf(
  context: RebuildContext,
  args: readonly string[],
  { packages, layers, archive }: MergeCall,
): ToolInput {
  const line = Buffer.from(`${args.join(' ')}\n`);
  if (packages === undefined && layers === undefined) return { bytes: Buffer.concat([line, archive ?? Buffer.of()]) };
  const chunks = async function* (): AsyncGenerator<Uint8Array> {
    yield line;
    if (packages !== undefined) yield* readPackages(context, packages);
    if (layers === undefined) return;
    yield* readLayers(context, layers);
    yield archive ?? END_OF_ARCHIVE;
  };
  const sent = packages === undefined ? (layers ?? []) : listMissing(packages);
  const size = sent.reduce((sum, { blob }) => sum + blob.size, line.length + (archive?.length ?? 0));
  return { stream: withProgress(context, size, chunks()) };
}

export function parseAnswer(stdout: string): MergeAnswer {
  const lines = stdout.split('\n');
  return (kind) => lines.filter((line) => line.startsWith(`${kind} `)).map((line) => line.slice(kind.length + 1));
}

export function runMerge(context: RebuildContext, args: readonly string[], call: MergeCall): Promise<CommandResult> {
  const input = inputOf(context, args, call);
  // A transfer takes as long as the link needs.
  const timeoutMs = 'stream' in input ? undefined : PATIENCE_MS;
  const onLine = (line: string): void => {
    for (const text of parseAnswer(line)('waiting')) context.print(text);
  };
  // The program reads its arguments from the input. This one names the call in the audit log.
  return context.host.try(script([CALL_MERGE], args[0] ?? ''), input, {
    timeoutMs,
    isUnmasked: true,
    isNewLogin: call.isNewLogin,
    onLine,
  });
}

/**
 * Prints the program's notes, and turns the work that it leaves into action items.
 * @throws EngineError `bad`
 */
export async function callMerge(
  context: RebuildContext,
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
