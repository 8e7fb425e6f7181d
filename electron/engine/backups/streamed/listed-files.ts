/**
 * The files of a repository's snapshot, of which only some are read. The listing gives their names and sizes. The checks
 * sample the same files as in a full read, and the notes of an earlier test answer for those that have not changed.
 */
import { ContentDigest } from '../core/content-digest.ts';
import type { ContentSink, FilePass, PassedEntry } from '../core/file-pass.ts';
import type { PathFilter } from '../core/restore-scope.ts';
import { findSettingsFiles } from '../core/settings-files.ts';
import { claimedType } from '../file-types/file-types.ts';
import { StreamScan } from '../file-types/run-scan.ts';
import { ScanSample } from '../file-types/scan-sample.ts';
import { predictPart } from '../names/part-names.ts';
import { NotStreamable, plainPath, type StreamedFile } from './entry-tree.ts';
import type { VersionedEntry } from './file-versions.ts';
import { isManifestOrList, LARGEST_SPARE } from './keep-policy.ts';
import { MAX_DECOMPRESSED } from './pass-decompression.ts';
import type { FileNotes } from './read-history.ts';
import { StreamedFiles } from './streamed-files.ts';

export interface ListedRead {
  /** In storage order. The pass may yield further entries, which are read too. */
  entries: readonly VersionedEntry[];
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
  /** The name under which it is written to disk. It differs for a hard link. */
  keptAs?: string;
}

const NOTED = ['head', 'scan', 'decompressed', 'digest'] as const;

export class ListedFiles extends StreamedFiles {
  /** Complete once `readListed` has returned. */
  readonly notes = new Map<string, FileNotes>();
  readonly opened = new Set<string>();
  bytesRead = 0;
  readonly #needs = new Map<string, Needs>();
  /** The listed entries that the pass has still to yield. */
  readonly #unread = new Set<string>();
  readonly #scanSample = new ScanSample();
  #isDigested: ListedRead['isDigested'] = () => false;
  #finishFile = (): void => {};

  /** @throws NotStreamable if the program does not yield what it has listed */
  async readListed(read: ListedRead): Promise<void> {
    this.#isDigested = read.isDigested;
    this.#list(read);
    this.#dropEvictedHeads();
    this.#chooseKept(read.opened);
    this.#chooseDecompressed();
    this.#recall(read.earlierNotes);
    const wanted = new Set(this.#unread);
    await this.read(read.passOf((name) => wanted.has(name)));
    this.#finishFile();
    if (this.#unread.size > 0) throw new NotStreamable('The program did not output the files that it has listed.');
    this.#publishNotes();
  }

  override onDisk(names: readonly string[]): Promise<string> {
    for (const name of names) this.opened.add(name);
    return super.onDisk(names);
  }

  #list({ entries, isDue, earlierNotes }: ListedRead): void {
    for (const [index, { name, type, size, mtimeMs, linkedTo }] of entries.entries()) {
      const knownTarget = type === 'symlink' ? earlierNotes.get(name)?.target : undefined;
      const target = linkedTo ?? knownTarget ?? '';
      this.#add({ name, type: linkedTo === undefined ? type : 'link', target, size, stored: size, mtimeMs });
      if (knownTarget !== undefined) this.notes.set(name, { target });
      else if (type === 'symlink' || (type === 'file' && linkedTo === undefined && isDue(index)))
        this.#unread.add(name);
    }
  }

  #add(entry: PassedEntry): void {
    const file = this.tree.files.get(this.tree.add(entry, this.places++) ?? '');
    if (file === undefined) return;
    const { name, size, place, storedAs } = file;
    if (this.#isDigested(name, size)) this.#need(storedAs, { digest: true });
    if (name !== storedAs) return;
    if (this.#scanSample.takes(name, size)) this.#need(name, { scan: true });
    const head = this.keptHeads.offer(place, name, size, predictPart(name) !== null);
    if (head !== null) this.#need(name, { head });
  }

  #need(name: string, more: Needs): void {
    this.#needs.set(name, { ...this.#needs.get(name), ...more });
  }

  #dropEvictedHeads(): void {
    const sampled = this.keptHeads.sample().map(({ head }) => head);
    const kept = new Set([...this.keptHeads.byPlace().values(), ...sampled]);
    for (const needs of this.#needs.values()) if (needs.head && !kept.has(needs.head)) needs.head = undefined;
  }

  #chooseKept(opened: ReadonlySet<string>): void {
    const files = [...this.tree.files.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    const settings = new Set(findSettingsFiles(files));
    for (const file of files) {
      const { name, size, storedAs } = file;
      if (opened.has(name) || settings.has(file) || predictPart(name) === 'content' || isManifestOrList(name, size))
        this.#need(storedAs, { keptAs: name });
    }
  }

  #chooseDecompressed(): void {
    const compressed: StreamedFile[] = [];
    for (const [name, { scan, keptAs }] of this.#needs) {
      const file = scan && keptAs === undefined ? this.tree.files.get(name) : undefined;
      if (file !== undefined && file.size > 0 && claimedType(name)?.family === 'compressed') compressed.push(file);
    }
    const largest = compressed.sort((a, b) => b.size - a.size).slice(0, MAX_DECOMPRESSED);
    for (const { name } of largest) this.#need(name, { decompressed: true });
  }

  /** A file is read unless the notes have all that is needed. */
  #recall(earlierNotes: ListedRead['earlierNotes']): void {
    for (const [name, needs] of this.#needs) {
      const notes = earlierNotes.get(name);
      const needed = NOTED.filter((kind) => needs[kind] !== undefined);
      if (needs.keptAs !== undefined || needed.some((kind) => notes?.[kind] === undefined)) this.#unread.add(name);
      if (notes === undefined || needed.length === 0 || this.#unread.has(name)) continue;
      if (needs.head !== undefined) notes.head?.copy(needs.head);
      this.notes.set(name, notes);
    }
  }

  protected override visit(entry: PassedEntry): ContentSink | null {
    this.#finishFile();
    const name = plainPath(entry.name) ?? entry.name;
    const isListed = this.#unread.delete(name);
    if (!isListed || entry.type !== 'file') this.#add(entry);
    if (entry.type === 'symlink') this.notes.set(name, { target: entry.target });
    const file = entry.type === 'file' ? this.tree.files.get(name) : undefined;
    if (file === undefined) return null;
    if (file.size !== entry.size) throw new NotStreamable('The program did not output the file that it has listed.');
    this.bytesRead += file.size;
    const needs = this.#needs.get(name);
    return needs === undefined ? null : this.#inspect(file, entry, needs);
  }

  #inspect({ name, size, place }: StreamedFile, entry: PassedEntry, needs: Needs): ContentSink {
    const { head, keptAs } = needs;
    const scan = needs.scan && new StreamScan(name, size);
    const digest = needs.digest && new ContentDigest(size);
    const decompress = needs.decompressed && this.decompression.begin(name, entry);
    const isPart = size > LARGEST_SPARE || predictPart(keptAs ?? name) === 'content';
    const store =
      keptAs === undefined ? null : (this.kept.offer(keptAs, entry, isPart) ?? this.large.begin(place, entry));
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
