/** Gives the usual checks access to files on the target, but copies only a small share of their bytes. */
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../base/platform/attempt.ts';
import { isStorableName } from '../../base/platform/paths.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { END_BYTES } from '../core/content-digest.ts';
import type { BackupContext } from '../core/context.ts';
import { FileSample, type SampledFile } from '../core/file-sample.ts';
import type { FileScan } from '../core/file-scan.ts';
import { InconclusiveError } from '../core/outcome.ts';
import { HEAD_BYTES, type Outline, type RestoredFiles, type StreamedAccess } from '../core/restored-files.ts';
import { findSettingsFiles } from '../core/settings-files.ts';
import { isChecksumList } from '../core/sums-beside.ts';
import { claimedType, scanFile } from '../file-types/file-types.ts';
import { ScanSample } from '../file-types/scan-sample.ts';
import type { ByteRange, RangeReader } from '../file-types/structure.ts';
import { predictPart } from '../names/part-names.ts';
import type { TargetEntry } from './target-tree.ts';
import { TargetUnable, type TargetCommands } from './target-commands.ts';

const READ = scriptFile(new URL('./read.sh', import.meta.url));
const DIGEST = scriptFile(new URL('./digest.sh', import.meta.url));
/** The scans and the whole files each get this share of the data, within the limits. */
const BUDGET = { share: 0.005, least: 1024 ** 2, most: 64 * 1024 ** 2 };
/** Each round of the scans is one command on the target. */
const SCAN_ROUNDS = 6;
/** The detection of parts looks at the start of this many files. */
const MAX_LARGEST = 200;
const MAX_COPIED = 500;
/** An offset, a length and a path each. Thirty of the longest paths fit into one command. */
const RANGE_ARGUMENTS = 3 * 30;

interface FileRange extends ByteRange {
  file: TargetEntry;
}

interface RunningScan extends FileRange {
  reader: RangeReader<FileScan>;
}

const lengthOf = ({ file, at, length }: FileRange): number =>
  at < 0 ? 0 : Math.max(0, Math.min(length, file.size - at));

export class TargetFiles implements RestoredFiles {
  readonly list: readonly TargetEntry[];
  readonly omitted: RestoredFiles['omitted'];
  readonly streamed: StreamedAccess = {
    isRestore: true,
    isOnDisk: (name) => this.#copied.has(name),
    canFetch: (names) => names.every((name) => this.#copied.has(name)),
    largePart: () => undefined,
    decompressed: new Map(),
    diskBytes: () => 0,
    trim() {},
  };
  readonly digests = new Map<string, string>();
  readonly scanned = new Map<string, FileScan>();
  /** The files of which a check wanted more than the budget allows. */
  readonly unchecked = new Set<string>();
  readonly #entries: readonly TargetEntry[];
  readonly #commands: TargetCommands;
  readonly #folder: string;
  readonly #heads = new Map<string, Buffer>();
  readonly #sample = new FileSample<TargetEntry>();
  readonly #copied = new Set<string>();
  readonly #left: { scans: number; copies: number };

  /** @param folder An empty, private folder on this laptop. */
  constructor(
    entries: readonly TargetEntry[],
    omitted: RestoredFiles['omitted'],
    commands: TargetCommands,
    folder: string,
  ) {
    this.#entries = entries;
    this.omitted = omitted;
    this.#commands = commands;
    this.#folder = folder;
    this.list = this.#ofType('file').sort((a, b) => (a.name < b.name ? -1 : 1));
    const share = this.list.reduce((sum, { size }) => sum + size, 0) * BUDGET.share;
    const budget = Math.min(BUDGET.most, Math.max(BUDGET.least, share));
    this.#left = { scans: budget, copies: budget };
  }

  /** Collects what a pass over a streamed backup would. Call it before any check. */
  async inspect({ digestsFile }: BackupContext): Promise<void> {
    const bySize = this.list.toSorted((a, b) => b.size - a.size);
    await this.#scan(bySize);
    await this.#readHeads(bySize);
    await this.#copySmallFiles(bySize.toReversed());
    const digested = this.list.filter(({ name, size }) => digestsFile?.(name, size) === true);
    const paths = digested.map(({ path }) => `./${path}`);
    const output = await this.#commands.xargs(
      'Hash the sampled files',
      ['sh', '-c', DIGEST, 'sh', `${END_BYTES}`],
      paths,
    );
    const digests = output.toString().match(/^[\da-f]{64}/gmu) ?? [];
    if (digests.length !== digested.length) return;
    for (const [index, { name }] of digested.entries()) this.digests.set(name, digests[index] ?? '');
  }

  links(): ReadonlyMap<string, string> {
    return new Map(this.#ofType('symlink').map(({ name, target }) => [name, target]));
  }

  folders(): Iterable<string> {
    return this.#ofType('folder').flatMap(({ name }) => name || []);
  }

  outline(): Outline {
    const folders = new Map(this.#ofType('folder').map(({ name, mtimeMs }) => [name, mtimeMs]));
    return { folders, links: [...this.links().keys()] };
  }

  head(name: string): Buffer | null {
    return this.#heads.get(name) ?? null;
  }

  sample(): SampledFile[] {
    return this.#sample.items().map(({ name }) => ({ name, head: this.head(name) ?? Buffer.alloc(0) }));
  }

  /** @throws InconclusiveError if `inspect` has not copied the files */
  async onDisk(names: readonly string[]): Promise<string> {
    if (this.streamed.canFetch(names)) return this.#folder;
    throw new InconclusiveError('unsupported', 'The target restored these files, so this laptop did not read them.');
  }

  async #copySmallFiles(smallestFirst: readonly TargetEntry[]): Promise<void> {
    const settings = new Set(findSettingsFiles(this.list));
    const isOpened = ({ name }: TargetEntry): boolean =>
      predictPart(name) === 'content' || claimedType(name)?.family === 'compressed';
    const wanted = smallestFirst.filter((file) => isOpened(file) || settings.has(file) || isChecksumList(file.name));
    const storable = wanted.filter(({ name }) => isStorableName(name)).slice(0, MAX_COPIED);
    const ranges = storable.map((file) => ({ file, at: 0, length: file.size }));
    for (const [{ file }, content] of await this.#read(ranges.filter((range) => this.#affords('copies', range))))
      attempt(() => this.#write(file, content));
    for (const file of wanted) if (isOpened(file) && !this.#copied.has(file.name)) this.unchecked.add(file.name);
  }

  /** On some laptops, this fails for a name that differs from another only in case. */
  #write({ name, mtimeMs }: TargetEntry, content: Buffer): void {
    const path = join(this.#folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content, { mode: 0o600, flag: 'wx' });
    utimesSync(path, mtimeMs / 1000, mtimeMs / 1000);
    this.#copied.add(name);
  }

  #ofType(wanted: TargetEntry['type']): TargetEntry[] {
    return this.#entries.filter(({ type }) => type === wanted);
  }

  async #readHeads(bySize: readonly TargetEntry[]): Promise<void> {
    for (const file of this.list) this.#sample.offer(file.name, file.size)?.push(file);
    const named = bySize.filter(({ name }) => predictPart(name) !== null);
    const wanted = new Set([...this.#sample.items(), ...bySize.slice(0, MAX_LARGEST), ...named.slice(0, MAX_LARGEST)]);
    const missing = [...wanted].filter(({ name }) => !this.#heads.has(name));
    for (const [{ file }, head] of await this.#read(missing.map((file) => ({ file, at: 0, length: HEAD_BYTES }))))
      this.#heads.set(file.name, head);
  }

  async #scan(bySize: readonly TargetEntry[]): Promise<void> {
    const sample = new ScanSample();
    const files = bySize.filter(({ name, size }) => sample.takes(name, size));
    let running = files.flatMap((file) => this.#advance(file, scanFile(file.name, file.size), null));
    for (let round = 0; round < SCAN_ROUNDS; round += 1) {
      const answers = await this.#read(running.filter((scan) => this.#affords('scans', scan)));
      running = answers.flatMap(([{ file, reader, at }, bytes]) => this.#advance(file, reader, at < 0 ? null : bytes));
    }
    for (const { name } of files) if (!this.scanned.has(name)) this.unchecked.add(name);
  }

  #affords(budget: 'scans' | 'copies', range: FileRange): boolean {
    if (lengthOf(range) > this.#left[budget]) return false;
    this.#left[budget] -= lengthOf(range);
    return true;
  }

  #advance(file: TargetEntry, reader: RangeReader<FileScan>, bytes: Buffer | null): RunningScan[] {
    const step = reader.next(bytes);
    if (step.done !== true) return [{ ...step.value, file, reader }];
    this.scanned.set(file.name, step.value);
    this.#heads.set(file.name, step.value.head);
    return [];
  }

  async #read<Range extends FileRange>(ranges: readonly Range[]): Promise<[Range, Buffer][]> {
    const items = ranges.flatMap((one) =>
      lengthOf(one) > 0 ? [`${one.at}`, `${lengthOf(one)}`, `./${one.file.path}`] : [],
    );
    const command = ['-n', `${RANGE_ARGUMENTS}`, 'sh', '-c', READ, 'sh'];
    const output = await this.#commands.xargs('Read samples of the files', command, items);
    let end = 0;
    const answers = ranges.map((range): [Range, Buffer] => {
      const start = end;
      end += lengthOf(range);
      return [range, output.subarray(start, end)];
    });
    if (end !== output.length) throw new TargetUnable('the restored files changed while they were checked');
    return answers;
  }
}
