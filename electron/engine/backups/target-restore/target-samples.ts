/** Collects what a pass over a streamed backup would, from a small share of the bytes. All folders share the commands. */
import { isStorableName } from '../../base/platform/paths.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { END_BYTES } from '../core/content-digest.ts';
import type { BackupContext } from '../core/context.ts';
import { FileSample } from '../core/file-sample.ts';
import type { FileScan } from '../core/file-scan.ts';
import { HEAD_BYTES } from '../core/restored-files.ts';
import { findSettingsFiles } from '../core/settings-files.ts';
import { isChecksumList } from '../core/sums-beside.ts';
import { claimedType, scanFile } from '../file-types/file-types.ts';
import { ScanSample } from '../file-types/scan-sample.ts';
import type { ByteRange, RangeReader } from '../file-types/structure.ts';
import { predictPart } from '../names/part-names.ts';
import { type ExaminedFile, examineTree, isThinned } from './examined-files.ts';
import type { BackupFolder } from './restore-folders.ts';
import { type TargetCommands, TargetUnable } from './target-commands.ts';
import type { TargetTree } from './target-tree.ts';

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
  file: ExaminedFile;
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
  readonly copies = new Map<ExaminedFile, Buffer>();
  /** The files whose scan wanted more than the budget allows. */
  readonly unscanned = new Set<string>();
  /** An evenly spaced sample of each type of file. */
  readonly sample: readonly ExaminedFile[];
  readonly #wantedHeads: ReadonlySet<ExaminedFile>;
  readonly #left: { scans: number; copies: number };
  #requests: Request[] = [];

  /** @throws TargetUnable */
  constructor(tree: TargetTree, digestsFile: BackupContext['digestsFile']) {
    this.tree = tree;
    const budget = Math.min(BUDGET.most, Math.max(BUDGET.least, tree.folder.bytes * BUDGET.share));
    this.#left = { scans: budget, copies: budget };
    const { list } = examineTree(tree, digestsFile);
    const bySize = list.toSorted((a, b) => b.size - a.size);
    const sample = new FileSample<ExaminedFile>();
    for (const file of list) sample.offer(file.name, file.size)?.push(file);
    this.sample = sample.items();
    const named = bySize.filter(({ name }) => predictPart(name) !== null);
    this.#wantedHeads = new Set([...this.sample, ...bySize.slice(0, MAX_LARGEST), ...named.slice(0, MAX_LARGEST)]);

    const scans = new ScanSample();
    for (const file of bySize.filter(({ name, size }) => scans.takes(name, size))) {
      this.unscanned.add(file.name);
      this.#scan(file, scanFile(file.name, file.size), null, SCAN_ROUNDS);
    }
    const scanning = new Set(this.#requests.map(({ file }) => file));
    for (const file of this.#wantedHeads) if (!scanning.has(file)) this.#requestHead(file);
    this.#requestCopies(list, bySize.reverse());
    for (const file of list) if (digestsFile?.(file.name, file.size) === true) this.#requestDigest(file);
  }

  /** Returns what is to be read next. An answer can add another request. */
  takeRequests(): Request[] {
    return this.#requests.splice(0);
  }

  #scan(file: ExaminedFile, reader: RangeReader<FileScan>, bytes: Buffer | null, rounds: number): void {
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

  #requestHead(file: ExaminedFile): void {
    if (!this.#wantedHeads.has(file) || this.heads.has(file.name)) return;
    this.#requests.push({ file, at: 0, length: HEAD_BYTES, take: (head) => void this.heads.set(file.name, head) });
  }

  #requestDigest(file: ExaminedFile): void {
    const take = (printed: Buffer): void =>
      void this.digests.set(file.name, printed.toString('latin1', 0, DIGEST.length));
    this.#requests.push({ file, at: 0, length: END_BYTES, isDigest: true, take });
  }

  #requestCopies(list: readonly ExaminedFile[], smallestFirst: readonly ExaminedFile[]): void {
    const settings = new Set(findSettingsFiles(list));
    // A checksum list would name files that a thinned list leaves out.
    const isWanted = (file: ExaminedFile): boolean =>
      isOpened(file) || settings.has(file) || (isChecksumList(file.name) && !isThinned(this.tree));
    const wanted = smallestFirst.filter((file) => isWanted(file) && isStorableName(file.name));
    for (const file of wanted.slice(0, MAX_COPIED)) {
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

export const isOpened = ({ name }: ExaminedFile): boolean =>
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
