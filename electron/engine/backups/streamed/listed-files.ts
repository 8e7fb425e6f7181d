/**
 * The files of a repository's snapshot, of which only some are read. The listing gives their names and sizes. The checks
 * sample the same files as in a full read, and the notes of an earlier test answer for those that have not changed.
 */
import { findFile } from '../core/file-list.ts';
import { ContentDigest } from '../core/content-digest.ts';
import type { ContentSink, FilePass, PassedEntry } from '../core/file-pass.ts';
import type { PathFilter } from '../core/restore-scope.ts';
import { findSettingsFiles } from '../core/settings-files.ts';
import { claimedType } from '../file-types/file-types.ts';
import { StreamScan } from '../file-types/run-scan.ts';
import { ScanSample } from '../file-types/scan-sample.ts';
import { predictPart } from '../names/part-names.ts';
import { plainPath, type StreamedFile } from './entry-tree.ts';
import { ExpectedEntries } from './expected-entries.ts';
import type { VersionedEntry } from './file-versions.ts';
import { isManifestOrList, LARGEST_SPARE } from './keep-policy.ts';
import { MAX_DECOMPRESSED } from './pass-decompression.ts';
import type { FileNotes } from './read-history.ts';
import { StreamedFiles } from './streamed-files.ts';

export interface ListedRead {
  /** In storage order. The pass may yield further entries, which are read too. */
  entries: Iterable<VersionedEntry>;
  /** Whether the entry at this index must be read, whatever the checks need. */
  isDue(index: number): boolean;
  /** Only of entries that have not changed. */
  earlierNotes: ReadonlyMap<string, FileNotes>;
  /** The files that the checks will open, besides those whose names say so. */
  opened: ReadonlySet<string>;
  isDigested(name: string, size: number): boolean;
  passOf(isWanted: PathFilter): FilePass;
}

/** What the checks need of one file's content. */
interface Needs {
  /** The buffer to fill. */
  head?: Buffer | undefined;
  scan?: true;
  decompressed?: true;
  digest?: true;
  /** The file that is written to disk, which can be a hard link to this one. */
  kept?: StreamedFile;
}

const NOTED = ['head', 'scan', 'decompressed', 'digest'] as const;
/** Most heads leave the sample again, and their buffers are freed after this many entries. */
const EVICT_EVERY = 32_768;

export class ListedFiles extends StreamedFiles {
  /** Complete once `readListed` has returned. */
  readonly notes = new Map<string, FileNotes>();
  readonly opened = new Set<string>();
  bytesRead = 0;
  readonly #needs = new Map<string, Needs>();
  #expected = new ExpectedEntries([], 0);
  readonly #scanSample = new ScanSample();
  #isDigested: ListedRead['isDigested'] = () => false;
  #finishFile = (): void => {};

  /** @throws NotStreamable if the program does not yield what it has listed */
  async readListed(read: ListedRead): Promise<void> {
    this.#isDigested = read.isDigested;
    this.#list(read);
    this.tree.settle();
    this.#chooseKeptAndDigested(read.opened);
    this.#chooseDecompressed();
    this.#expected = new ExpectedEntries(this.#listUnread(read, this.#recall(read.earlierNotes)), this.places);
    await this.read(read.passOf((name) => this.#expected.has(name)));
    this.#finishFile();
    this.#expected.requireAll();
    // The files can stay open for the whole night, and these two refer to data for every entry.
    this.#isDigested = () => false;
    this.#expected = new ExpectedEntries([], 0);
    this.#publishNotes();
  }

  override onDisk(names: readonly string[]): Promise<string> {
    for (const name of names) this.opened.add(name);
    return super.onDisk(names);
  }

  #list({ entries, earlierNotes }: ListedRead): void {
    for (const { name, type, size, mtimeMs, linkedTo } of entries) {
      const knownTarget = type === 'symlink' ? earlierNotes.get(name)?.target : undefined;
      const target = linkedTo ?? knownTarget ?? '';
      this.#add({ name, type: linkedTo === undefined ? type : 'link', target, size, stored: size, mtimeMs });
      if (knownTarget !== undefined) this.notes.set(name, { target });
      if (this.places % EVICT_EVERY === 0) this.#dropEvictedHeads();
    }
    this.#dropEvictedHeads();
  }

  /** @param needed The files whose content a check needs. */
  *#listUnread({ entries, isDue }: ListedRead, needed: ReadonlySet<string>): Generator<VersionedEntry> {
    let index = 0;
    for (const entry of entries) {
      const { name, type, linkedTo } = entry;
      const hasContent = type === 'file' && linkedTo === undefined;
      if (type === 'symlink' ? !this.notes.has(name) : hasContent && (isDue(index) || needed.has(name))) yield entry;
      index += 1;
    }
  }

  #add(entry: PassedEntry): void {
    const place = this.places++;
    const name = this.tree.add(entry, place);
    if (name === null || entry.type !== 'file') return;
    if (this.#scanSample.takes(name, entry.size)) this.#need(name, { scan: true });
    const head = this.keptHeads.offer(place, name, entry.size, predictPart(name) !== null);
    if (head !== null) this.#need(name, { head });
  }

  #need(name: string, more: Needs): void {
    this.#needs.set(name, { ...this.#needs.get(name), ...more });
  }

  #dropEvictedHeads(): void {
    const sampled = this.keptHeads.sample().map(({ head }) => head);
    const kept = new Set([...this.keptHeads.byPlace().values(), ...sampled]);
    for (const [name, needs] of this.#needs) {
      if (needs.head === undefined || kept.has(needs.head)) continue;
      needs.head = undefined;
      if (needs.scan === undefined) this.#needs.delete(name);
    }
  }

  #chooseKeptAndDigested(opened: ReadonlySet<string>): void {
    const settings = new Set(findSettingsFiles(this.tree.files).map(({ name }) => name));
    for (const file of this.tree.files) {
      const { name, size, storedAs } = file;
      if (this.#isDigested(name, size)) this.#need(storedAs, { digest: true });
      if (opened.has(name) || settings.has(name) || predictPart(name) === 'content' || isManifestOrList(name, size))
        this.#need(storedAs, { kept: file });
    }
  }

  #chooseDecompressed(): void {
    const compressed: StreamedFile[] = [];
    for (const [name, { scan, kept }] of this.#needs) {
      const isCandidate = scan && kept === undefined && claimedType(name)?.family === 'compressed';
      const file = isCandidate === true ? findFile(this.tree.files, name) : undefined;
      if (file !== undefined && file.size > 0) compressed.push(file);
    }
    const largest = compressed.sort((a, b) => b.size - a.size).slice(0, MAX_DECOMPRESSED);
    for (const { name } of largest) this.#need(name, { decompressed: true });
  }

  /** Returns the files that must be read, because the notes do not have all that is needed. */
  #recall(earlierNotes: ListedRead['earlierNotes']): Set<string> {
    const unread = new Set<string>();
    for (const [name, needs] of this.#needs) {
      const notes = earlierNotes.get(name);
      const needed = NOTED.filter((kind) => needs[kind] !== undefined);
      if (needs.kept !== undefined || needed.some((kind) => notes?.[kind] === undefined)) unread.add(name);
      if (notes === undefined || needed.length === 0 || unread.has(name)) continue;
      if (needs.head !== undefined) notes.head?.copy(needs.head);
      this.notes.set(name, notes);
    }
    return unread;
  }

  protected override visit(entry: PassedEntry): ContentSink | null {
    this.#finishFile();
    const name = plainPath(entry.name) ?? entry.name;
    const isListed = this.#expected.receive(name, entry);
    if (!isListed || entry.type !== 'file') this.#add(entry);
    if (entry.type === 'symlink') this.notes.set(name, { target: entry.target });
    if (entry.type !== 'file') return null;
    if (!isListed && this.#isDigested(name, entry.size)) this.#need(name, { digest: true });
    this.bytesRead += entry.size;
    const needs = this.#needs.get(name);
    return needs === undefined ? null : this.#inspect(name, entry, needs);
  }

  #inspect(name: string, entry: PassedEntry, needs: Needs): ContentSink {
    const { size } = entry;
    const { head, kept } = needs;
    const scan = needs.scan && new StreamScan(name, size);
    const digest = needs.digest && new ContentDigest(size);
    const decompress = needs.decompressed && this.decompression.begin(name, entry);
    const isPart = size > LARGEST_SPARE || predictPart(kept?.name ?? name) === 'content';
    const store =
      kept === undefined ? null : (this.kept.offer(kept.name, entry, isPart) ?? this.large.begin(kept.place, entry));
    this.#finishFile = () => {
      this.notes.set(name, { head, scan: scan?.finish(), digest: digest?.finish() });
      this.#finishFile = () => {};
    };
    return (chunk, at) => {
      if (head !== undefined && at < head.length) chunk.copy(head, at);
      scan?.take(chunk, at);
      digest?.take(chunk, at);
      store?.(chunk, at);
      decompress?.(chunk, at);
    };
  }

  #publishNotes(): void {
    const { results } = this.decompression;
    for (const [name, decompressed] of results) this.notes.set(name, { ...this.notes.get(name), decompressed });
    for (const { name, storedAs } of this.list) {
      const { scan, digest, decompressed } = this.notes.get(storedAs) ?? {};
      if (scan !== undefined) this.scanned.set(name, scan);
      if (digest !== undefined) this.digests.set(name, digest);
      if (decompressed !== undefined) results.set(name, decompressed);
    }
  }
}
