/** Collects what a pass over a streamed backup would, from a small share of the bytes. All folders share the commands. */
import { isStorableName } from '../../base/platform/paths.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { sortList } from '../core/sort-list.ts';
import type { ReadonlyList } from '../core/packed-list.ts';
import { type Named, namesOfFiles, sortByName } from '../core/file-list.ts';
import { END_BYTES } from '../core/content-digest.ts';
import type { BackupContext } from '../core/context.ts';
import { FileSample } from '../core/file-sample.ts';
import type { FileScan } from '../core/file-scan.ts';
import { LargestFiles } from '../core/largest-files.ts';
import { HEAD_BYTES } from '../core/restored-files.ts';
import { findSettingsFiles } from '../core/settings-files.ts';
import { isChecksumList } from '../core/sums-beside.ts';
import { claimedType, scanFile } from '../file-types/file-types.ts';
import { ScanSample } from '../file-types/scan-sample.ts';
import type { ByteRange, RangeReader } from '../file-types/structure.ts';
import { predictPart } from '../names/part-names.ts';
import { type TargetCommands, TargetUnable } from './target-commands.ts';
import { TARGET_PACKING, type TargetEntry, type TargetTree } from './target-tree.ts';
import type { BackupFolder } from './folder-restore.ts';

const READ_SAMPLES = scriptFile(new URL('./read-samples.pl', import.meta.url));
/** The scans and the whole files each get this share of a folder's data, within the limits. */
const BUDGET = { share: 0.005, least: 1024 ** 2, most: 64 * 1024 ** 2 };
/** Each round of the scans is one command on the target. */
const SCAN_ROUNDS = 6;
/** The detection of parts looks at the start of this many files. */
const MAX_LARGEST = 200;
const MAX_COPIED = 500;
/** `sha256sum` prints two spaces, a hyphen and a newline after the digest. */
const DIGEST = { length: 64, printed: 68 };

interface FileRange extends ByteRange {
  file: TargetEntry;
}

interface Request extends FileRange {
  isDigest?: true;
  take(bytes: Buffer): void;
}

const lengthOf = ({ file, at, length }: FileRange): number =>
  at < 0 ? 0 : Math.max(0, Math.min(length, file.size - at));

export class TargetSamples {
  readonly tree: TargetTree;
  readonly digests = new Map<string, string>();
  readonly scanned = new Map<string, FileScan>();
  readonly heads = new Map<string, Buffer>();
  readonly copies = new Map<TargetEntry, Buffer>();
  /** The files whose scan wanted more than the budget allows. */
  readonly unscanned = new Set<string>();
  /** An evenly spaced sample of each type of file. */
  readonly sample: readonly TargetEntry[];
  readonly #wantedHeads: ReadonlyMap<string, TargetEntry>;
  readonly #left: { scans: number; copies: number };
  #requests: Request[] = [];

  /** @throws TargetUnable */
  constructor(tree: TargetTree, digestsFile: BackupContext['digestsFile']) {
    this.tree = tree;
    const budget = Math.min(BUDGET.most, Math.max(BUDGET.least, tree.folder.bytes * BUDGET.share));
    this.#left = { scans: budget, copies: budget };
    const list = sortByName(tree.regularFiles(), TARGET_PACKING);
    const sample = new FileSample<TargetEntry>();
    const scans = new ScanSample();
    const scanned: TargetEntry[] = [];
    const largest = {
      any: new LargestFiles<TargetEntry>(MAX_LARGEST),
      named: new LargestFiles<TargetEntry>(MAX_LARGEST),
    };
    for (const file of list) {
      sample.offer(file.name, file.size)?.push(file);
      if (scans.takes(file.name, file.size)) scanned.push(file);
      largest.any.offer(file);
      if (largest.named.wants(file.size) && predictPart(file.name) !== null) largest.named.offer(file);
    }
    this.sample = sample.items();
    const withHeads = [...this.sample, ...largest.any.largest(), ...largest.named.largest()];
    this.#wantedHeads = new Map(withHeads.map((file) => [file.name, file]));

    for (const file of scanned.sort((a, b) => b.size - a.size)) {
      this.unscanned.add(file.name);
      this.#scan(file, scanFile(file.name, file.size), null, SCAN_ROUNDS);
    }
    const scanning = new Set(this.#requests.map(({ file }) => file.name));
    for (const file of this.#wantedHeads.values()) if (!scanning.has(file.name)) this.#requestHead(file);
    this.#requestCopies(list);
    for (const file of list) if (digestsFile?.(file.name, file.size) === true) this.#requestDigest(file);
  }

  /** Returns what is to be read next. An answer can add another request. */
  takeRequests(): Request[] {
    return this.#requests.splice(0);
  }

  #scan(file: TargetEntry, reader: RangeReader<FileScan>, bytes: Buffer | null, rounds: number): void {
    const step = reader.next(bytes);
    if (step.done === true) {
      this.scanned.set(file.name, step.value);
      this.heads.set(file.name, step.value.head);
      this.unscanned.delete(file.name);
      return;
    }
    const range = { ...step.value, file };
    const take = (read: Buffer): void => this.#scan(file, reader, range.at < 0 ? null : read, rounds - 1);
    if (rounds > 0 && this.#affords('scans', range)) this.#requests.push({ ...range, take });
    else if (rounds < SCAN_ROUNDS) this.#requestHead(file);
  }

  #requestHead(file: TargetEntry): void {
    if (!this.#wantedHeads.has(file.name) || this.heads.has(file.name)) return;
    this.#requests.push({ file, at: 0, length: HEAD_BYTES, take: (head) => void this.heads.set(file.name, head) });
  }

  #requestDigest(file: TargetEntry): void {
    const take = (printed: Buffer): void =>
      void this.digests.set(file.name, printed.toString('latin1', 0, DIGEST.length));
    this.#requests.push({ file, at: 0, length: END_BYTES, isDigest: true, take });
  }

  #requestCopies(list: ReadonlyList<TargetEntry>): void {
    const settings = new Set(namesOfFiles(findSettingsFiles(list)));
    const isWanted = (file: TargetEntry): boolean =>
      isOpened(file) || settings.has(file.name) || isChecksumList(file.name);
    const wanted = list.filter((file) => isWanted(file) && isStorableName(file.name));
    const smallestFirst = sortList(wanted, TARGET_PACKING, (a, b) => a.size - b.size);
    for (const file of Iterator.from(smallestFirst).take(MAX_COPIED)) {
      const range = { file, at: 0, length: file.size };
      const take = (content: Buffer): void => void this.copies.set(file, content);
      if (this.#affords('copies', range)) this.#requests.push({ ...range, take });
    }
  }

  #affords(budget: 'scans' | 'copies', range: FileRange): boolean {
    if (lengthOf(range) > this.#left[budget]) return false;
    this.#left[budget] -= lengthOf(range);
    return true;
  }
}

export const isOpened = ({ name }: Named): boolean =>
  predictPart(name) === 'content' || claimedType(name)?.family === 'compressed';

/** @throws TargetUnable */
export async function readSamples(commands: TargetCommands, folders: readonly TargetSamples[]): Promise<void> {
  for (;;) {
    const requests: Request[] = [];
    const fields: string[] = [];
    for (const samples of folders)
      for (const request of samples.takeRequests()) {
        requests.push(request);
        fields.push(...fieldsOf(request, samples.tree.folder));
      }
    if (requests.length === 0) return;
    const output = await commands.runPerl('Read samples of the files', READ_SAMPLES, fields);
    if (requests.reduce((sum, request) => sum + answerLengthOf(request), 0) !== output.length)
      throw new TargetUnable('the restored files changed while they were checked');
    let end = 0;
    for (const request of requests) {
      const start = end;
      end += answerLengthOf(request);
      request.take(output.subarray(start, end));
    }
  }
}

const answerLengthOf = (request: Request): number => (request.isDigest === true ? DIGEST.printed : lengthOf(request));

function fieldsOf(request: Request, { id, path: top }: BackupFolder): string[] {
  const { file, at, length, isDigest = false } = request;
  const path = `${id}/${top === '' ? file.path : file.path.slice(top.length + 1)}`;
  if (isDigest) return ['digest', `${length}`, path];
  return lengthOf(request) === 0 ? [] : [`${at}`, `${lengthOf(request)}`, path];
}
