/**
 * Takes a backup's files to a staging folder. The first pass writes the regular files that are probably needed. Only the
 * whole listing shows what is, so `settle` then corrects the difference, and adds the links and folders.
 */
import { isDeepStrictEqual } from 'node:util';
import type { BackupContext } from '../core/context.ts';
import type { EntryVisitor, FilePass, PassedEntry, ContentSink } from '../core/file-pass.ts';
import { InconclusiveError } from '../core/outcome.ts';
import type { FileOwner } from '../core/restored-files.ts';
import { RestoreFailed } from '../core/restored.ts';
import { foldersAround, parentOf } from '../streamed/entry-tree.ts';
import { FileListing, type ListedPath } from './file-listing.ts';
import type { FileOutput, FilePlan, PlannedPath, StagingFolder, StructureEntry } from './staging-folder.ts';

/** Returns the likely owner of a file, or null if the file is probably not needed. */
export type GuessFile = (path: string, file: ListedPath, soFar: FileListing) => FileOwner | null;

export class FileTransfer<Result = unknown> {
  readonly listing = new FileListing();
  readonly #pass: FilePass<Result>;
  readonly #folder: StagingFolder;
  readonly #pump: PassPump;

  constructor(pass: FilePass<Result>, folder: StagingFolder, guess: GuessFile) {
    this.#pass = pass;
    this.#folder = folder;
    this.#pump = new PassPump((entry, place) => {
      const path = this.listing.add(entry, place);
      const listed = path !== null && entry.type === 'file' ? this.listing.paths.get(path) : undefined;
      if (path === null || listed === undefined) return null;
      const owner = guess(path, listed, this.listing);
      return owner && (() => this.#create(path, { listed, owner }));
    });
  }

  /** @param visit Also receives every entry of this first pass. */
  async read(context: BackupContext, visit?: EntryVisitor): Promise<Result> {
    const result = await this.#pump.run((both) => this.#pass(both, context, false), visit);
    this.listing.hasUnreadAttributes ||= this.#pass.hasUnreadAttributes === true;
    return result;
  }

  /**
   * Call this once `read` has shown that the backup is intact.
   * @throws RestoreFailed if its entries do not form a regular file tree
   */
  async accept(): Promise<void> {
    const found = this.listing.findFault();
    if (found !== null) throw new RestoreFailed(found.detail, found.fault);
    await this.#pump.end();
    await this.#folder.flush();
  }

  /** Follows `accept`. It only reads the backup again if a planned file is missing. */
  async settle(plan: FilePlan, context: BackupContext): Promise<void> {
    const folder = this.#folder;
    await folder.open();
    await this.#removeUnplanned(plan);
    const sources = new Map<ListedPath | undefined, string>();
    const owners = new Map<string, FileOwner>();
    for (const [path, file] of folder.tree.files) {
      sources.set(file?.listed, path);
      const owner = plan.get(path)?.owner;
      if (owner !== undefined && !isSameAccess(owner, file?.owner)) owners.set(path, owner);
    }
    if (owners.size > 0) await folder.setOwners(owners);
    const missing = new Map<number, StructureEntry>();
    const structure: StructureEntry[] = [];
    for (const [path, { listed, owner }] of plan) {
      const source = sources.get(listed);
      if (listed.type === 'file' && source === undefined) {
        missing.set(listed.place, { path, listed, owner });
        sources.set(listed, path);
      } else if (source !== path) structure.push({ path, listed, owner, source });
    }
    if (missing.size > 0) await this.#readAgain(missing, context);
    await folder.addStructure(inDepthFirstOrder(structure));
  }

  async close(): Promise<void> {
    await this.#folder.close();
  }

  async #create(path: string, file: PlannedPath): Promise<FileOutput | null> {
    await this.#folder.open();
    return this.#folder.tree.canTake(path) ? this.#folder.create(path, file) : null;
  }

  async #removeUnplanned(plan: FilePlan): Promise<void> {
    const { files, folders } = this.#folder.tree;
    const needed = foldersAround([plan.keys()]);
    const unplanned = new Set([...folders].filter((path) => path !== '' && !needed.has(path)));
    for (const [path, file] of files) if (!isAsPlanned(file, plan.get(path))) unplanned.add(path);
    if (unplanned.size === 0) return;
    await this.#folder.remove([...unplanned].filter((path) => !unplanned.has(parentOf(path))));
    for (const path of unplanned) {
      files.delete(path);
      folders.delete(path);
    }
  }

  async #readAgain(missing: ReadonlyMap<number, StructureEntry>, context: BackupContext): Promise<void> {
    const pump = new PassPump((entry, place) => {
      const file = missing.get(place);
      return file !== undefined && isSameFile(entry, file.listed) ? () => this.#create(file.path, file) : null;
    });
    await pump.run((visit) => this.#pass(visit, context, true));
    await pump.end();
    await this.#folder.flush();
    if ([...missing.values()].some(({ path }) => this.#folder.tree.files.get(path) == null))
      throw new InconclusiveError('changed', 'The backup was modified while it was being restored. Try again.');
  }
}

const isSameFile = (entry: PassedEntry, { size, mtimeMs }: ListedPath): boolean =>
  entry.type === 'file' && entry.size === size && Object.is(entry.mtimeMs, mtimeMs);

const isSameAccess = (a: FileOwner, b: FileOwner | undefined): boolean =>
  a.uid === b?.uid && a.gid === b.gid && a.mode === b.mode;

/** Unlike the owner, attributes can only be set when the file is written. */
const isAsPlanned = (file: PlannedPath | null, planned: PlannedPath | undefined): boolean =>
  file !== null &&
  file.listed === planned?.listed &&
  isDeepStrictEqual(file.owner.attributes, planned.owner.attributes);

function inDepthFirstOrder(entries: readonly StructureEntry[]): StructureEntry[] {
  const keyed = entries.map((entry) => ({ entry, key: entry.path.replaceAll('/', '\0') }));
  return keyed.sort((a, b) => (a.key < b.key ? -1 : 1)).map(({ entry }) => entry);
}

/** Returns null to skip the entry. */
type SelectOutput = (entry: PassedEntry, place: number) => (() => Promise<FileOutput | null>) | null;

/** Connects the synchronous visitor of a pass to asynchronous outputs, and holds the pass back while they work. */
class PassPump {
  readonly #select: SelectOutput;
  readonly #jobs: (() => Promise<void> | void)[] = [];
  #output: FileOutput | null = null;
  #place = 0;
  #failure: { thrown: unknown } | null = null;

  constructor(select: SelectOutput) {
    this.#select = select;
  }

  /** @param other Also receives every entry. */
  async run<Result>(pass: (visit: EntryVisitor) => Promise<Result>, other?: EntryVisitor): Promise<Result> {
    const visit: EntryVisitor = (entry) => both(other?.(entry) ?? null, this.#visit(entry));
    visit.ready = () => (this.#jobs.length === 0 ? other?.ready?.() : this.#work(other));
    const [passed] = await Promise.allSettled([pass(visit)]);
    // A reader may take an output's error for a fault of the backup.
    if (this.#failure !== null) throw this.#failure.thrown;
    if (passed.status === 'rejected') throw passed.reason;
    return passed.value;
  }

  /** Completes the last file. A truncated backup can end anywhere in it, so call this only for an intact one. */
  async end(): Promise<void> {
    this.#endFile();
    await this.#work();
  }

  #visit(entry: PassedEntry): ContentSink | null {
    this.#endFile();
    const open = this.#select(entry, this.#place++);
    if (open === null) return null;
    this.#jobs.push(async () => {
      this.#output = await open();
    });
    return (chunk, at) => void this.#jobs.push(() => this.#output?.write(chunk, at));
  }

  #endFile(): void {
    // The waiting chunks may have been overwritten.
    if (this.#jobs.length > 0) throw new Error('the pass did not wait for its visitor');
    const output = this.#output;
    this.#output = null;
    if (output !== null) this.#jobs.push(() => output.end());
  }

  async #work(other?: EntryVisitor): Promise<void> {
    try {
      for (const job of this.#jobs.splice(0)) await job();
    } catch (thrown) {
      this.#failure ??= { thrown };
      throw thrown;
    }
    await other?.ready?.();
  }
}

function both(first: ContentSink | null, second: ContentSink | null): ContentSink | null {
  if (first === null || second === null) return first ?? second;
  return (chunk, at) => {
    first(chunk, at);
    second(chunk, at);
  };
}
