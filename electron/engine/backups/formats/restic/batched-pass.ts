/**
 * Streams selected files of a remote restic snapshot. `restic dump` asks the store for each blob, whereas `restic
 * restore` reads whole packs. So the content comes from restored batches, and everything else from the snapshot's trees.
 */
import { createReadStream, lstatSync, readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { attempt } from '../../../base/platform/attempt.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../../base/tool/temporary-folder.ts';
import { namesOfFiles } from '../../core/file-list.ts';
import type { BackupContext } from '../../core/context.ts';
import { FaultError } from '../../core/fault.ts';
import type { EntryVisitor, FilePass, PassedEntry } from '../../core/file-pass.ts';
import type { PathFilter } from '../../core/restore-scope.ts';
import { foldersAround } from '../../streamed/entry-tree.ts';
import { bytesOfName, namesOf } from '../../transfer/exact-names.ts';
import type { CachedTrees } from './cached-trees.ts';
import { notAsListed, type ResticNode, type ResticNodes } from './list-nodes.ts';
import { type Batch, hasContent, isStreamed, planBatches } from './plan-batches.ts';
import type { Repository } from './repository.ts';
import { maxBatchBytes, restoreBatch } from './restore-batch.ts';
import { detailsOfNode, walkTrees } from './snapshot-tree.ts';
import type { Snapshot } from './snapshots.ts';

/** Reads are synchronous, so yield to the event loop at this interval to handle signals and timers. */
const PAUSE_EVERY_MS = 50;
const CHUNK_BYTES = 1024 ** 2;

interface OpenSnapshot {
  repository: Repository;
  snapshot: Snapshot;
  nodes: ResticNodes;
  trees: CachedTrees;
}

/** @param keepsLinks If false, each name of a file is yielded as a copy. */
export function batchedPass(open: OpenSnapshot, isWanted: PathFilter, keepsLinks: boolean): FilePass {
  const { snapshot, nodes, trees } = open;
  return async (visit, context) => {
    context.progress('reading the files');
    const isPassed = ({ name, type }: ResticNode): boolean => type !== 'special' && isWanted(name);
    const wanted = nodes.filter(isPassed);
    const folders = foldersAround([namesOfFiles(wanted)]);
    const contents = new BatchQueue(open, Iterator.from(wanted).filter(hasContent), context);
    const firstNames = new Map<string, string>();
    const pause = createPause(context);
    try {
      // restic has then cached the trees of the first batch.
      await Promise.all([contents.waitForBatch(), trees.read(snapshot.tree)]);
      for await (const { listed, stored, path } of walkTrees(snapshot.tree, nodes, trees, folders)) {
        if (!isPassed(listed)) continue;
        const entry: PassedEntry = { ...listed, ...namesOf(path, ''), ...detailsOfNode(stored), stored: listed.size };
        const isLinked = keepsLinks && listed.type === 'file' && stored.links > 1;
        const key = isLinked ? [stored.device_id, stored.inode, listed.identity, stored.content].join() : '';
        const first = firstNames.get(key);
        if (isLinked && first === undefined) firstNames.set(key, path);
        const content = hasContent(listed) ? await contents.take(listed, path) : [];
        if (first === undefined) await passFile(entry, content, visit, pause);
        else await passFile({ ...entry, ...namesOf(path, first), type: 'link', size: 0, stored: 0 }, [], visit, pause);
      }
    } finally {
      await contents.close();
    }
  };
}

function createPause({ clock, signal }: BackupContext): () => Promise<void> {
  let pausedAt = clock.uptime();
  return async () => {
    if (clock.uptime() - pausedAt < PAUSE_EVERY_MS) return;
    await setImmediate();
    signal.throwIfAborted();
    pausedAt = clock.uptime();
  };
}

type Content = Iterable<Buffer> | AsyncIterable<Buffer>;

export async function passFile(
  entry: PassedEntry,
  content: Content,
  visit: EntryVisitor,
  pause?: () => Promise<void>,
): Promise<void> {
  const sink = visit(entry);
  await visit.ready?.();
  let at = 0;
  for await (const chunk of content) {
    if (at + chunk.length > entry.size) throw notAsListed();
    sink?.(chunk, at);
    at += chunk.length;
    await visit.ready?.();
    await pause?.();
  }
  if (at < entry.size) throw notAsListed();
}

interface StartedBatch {
  files: readonly ResticNode[];
  folder: string;
  /** Resolves to the names of the files that can be taken from the folder. */
  restored: Promise<ReadonlySet<string>>;
}

/** Restores the next batch while the current one is being read. */
class BatchQueue {
  readonly #open: OpenSnapshot;
  readonly #stop = new AbortController();
  readonly #context: BackupContext;
  readonly #planned: Iterator<Batch<ResticNode>, void>;
  readonly #started: StartedBatch[] = [];
  #taken = 0;

  constructor(open: OpenSnapshot, files: Iterable<ResticNode>, context: BackupContext) {
    this.#open = open;
    this.#context = { ...context, signal: AbortSignal.any([context.signal, this.#stop.signal]) };
    this.#planned = planBatches(open.nodes, files, maxBatchBytes(open.repository));
    this.#startNext();
  }

  async waitForBatch(): Promise<void> {
    await this.#started[0]?.restored;
  }

  /** Call this for each file, in their order. The content is valid until the next call. */
  async take(file: ResticNode, path: string): Promise<Content> {
    if (this.#taken === this.#started[0]?.files.length) {
      await removeRestoredFolder(this.#started[0].folder);
      this.#started.shift();
      this.#taken = 0;
    }
    const [batch] = this.#started;
    if (batch?.files[this.#taken]?.name !== file.name) throw notAsListed();
    const restored = await batch.restored;
    if (this.#taken === 0) this.#startNext();
    this.#taken += 1;
    const onDisk = bytesOfName(`${batch.folder}/${path}`);
    const state = restored.has(file.name) ? attempt(() => lstatSync(onDisk)) : undefined;
    if (state?.isFile() === true && state.size === file.size) return readContent(onDisk, file.size);
    // A name that is not UTF-8 cannot be passed as an argument.
    if (!path.isWellFormed()) throw notAsListed();
    return this.#open.repository.print(this.#context, 'dump', this.#open.snapshot.id, `/${path}`);
  }

  async close(): Promise<void> {
    this.#stop.abort();
    for (const { restored, folder } of this.#started) {
      await Promise.allSettled([restored]);
      await removeRestoredFolder(folder);
    }
  }

  #startNext(): void {
    const { done, value: batch } = this.#planned.next();
    if (done === true) return;
    const folder = createTemporaryFolder(this.#open.repository.scratch);
    const restored = this.#restore(batch, folder);
    restored.catch(() => {}); // Awaited when its first file is taken.
    this.#started.push({ files: batch.files, folder, restored });
  }

  async #restore(batch: Batch<ResticNode>, folder: string): Promise<ReadonlySet<string>> {
    const { repository, snapshot } = this.#open;
    if (isStreamed(batch)) return new Set();
    const found = await restoreBatch(repository, { snapshot: snapshot.id, batch, folder }, this.#context);
    if (found !== null) throw new FaultError(found.detail, found.fault);
    return new Set(namesOfFiles(withoutTwins(batch.files)));
  }
}

/** The file is only opened once it is read. */
async function* readContent(path: Buffer, size: number): AsyncGenerator<Buffer> {
  if (size <= CHUNK_BYTES) yield readFileSync(path);
  else yield* createReadStream(path, { highWaterMark: CHUNK_BYTES });
}

/** On macOS, on Windows and on a USB drive, two names can be the same file. */
function withoutTwins(files: readonly ResticNode[]): ResticNode[] {
  const fold = (name: string): string =>
    name
      .normalize()
      .toLowerCase()
      .replace(/[. ]+(?=\/|$)/gu, '');
  const groups = Map.groupBy(files, ({ name }) => fold(name));
  // Names that are not UTF-8 only look alike, and those file systems reject them.
  return [...groups].flatMap(([name, group]) => (group.length === 1 || name.includes('\uFFFD') ? group : []));
}
