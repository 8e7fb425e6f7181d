/** Collects the files for whose names there is no room. Its memory does not grow with their number. */
import { DAY_MS, HOUR_MS } from '../../../contract/wording.ts';
import { fingerprintOf, pathHashOf } from './fingerprints.ts';
import type { FileGroup, TreeEntry } from './measured.ts';

/** Files are grouped by age, so that a new file does not excuse the old ones beside it. */
const AGES = [32 * DAY_MS, 8 * DAY_MS, 2 * DAY_MS, DAY_MS, 6 * HOUR_MS, HOUR_MS, 60_000, -Infinity];
/** How many folders of each depth get groups. The files of any other belong to the folder above. */
const FOLDERS_BY_DEPTH = [1000, 500, 300, 200];

interface OpenGroup extends Omit<FileGroup, 'fingerprints'> {
  index: number;
}

interface GroupedFolder {
  path: string;
  byAge: (OpenGroup | undefined)[];
  /** By name. */
  inner: Map<string, GroupedFolder>;
}

export class FileGroups {
  thinning = 1;
  /** The number of fingerprints. */
  length = 0;
  readonly #now: number;
  readonly #fingerprints: Uint32Array;
  readonly #groupIndexes: Uint16Array;
  readonly #groups: OpenGroup[] = [];
  readonly #top: GroupedFolder = { path: '', byAge: [], inner: new Map() };
  readonly #room = [...FOLDERS_BY_DEPTH];

  constructor(now: number, capacity: number) {
    this.#now = now;
    this.#fingerprints = new Uint32Array(capacity);
    this.#groupIndexes = new Uint16Array(capacity);
  }

  add(file: TreeEntry, pathHash: number): void {
    const group = this.#groupOf(file);
    group.files += 1;
    group.bytes += file.size;
    group.ctime = Math.max(group.ctime, file.ctime);
    group.since = Math.max(group.since, file.since);
    if (this.length === this.#fingerprints.length) this.#thin();
    if (pathHash % this.thinning !== 0) return;
    this.#fingerprints[this.length] = fingerprintOf(pathHash, file.size);
    this.#groupIndexes[this.length] = group.index;
    this.length += 1;
  }

  finish(): FileGroup[] {
    const indexes = this.#groupIndexes.subarray(0, this.length);
    const counts = new Uint32Array(this.#groups.length);
    for (const index of indexes) counts[index] = (counts[index] ?? 0) + 1;
    const outputs = Array.from(counts, (count) => ({ bytes: Buffer.alloc(count * 4), end: 0 }));
    indexes.forEach((index, at) => {
      const output = outputs[index];
      if (output !== undefined) output.end = output.bytes.writeUInt32LE(this.#fingerprints[at] ?? 0, output.end);
    });
    return this.#groups.map(({ index, ...group }) => ({
      ...group,
      fingerprints: outputs[index]?.bytes.toString('base64') ?? '',
    }));
  }

  #groupOf({ path, ctime }: TreeEntry): OpenGroup {
    const folder = this.#folderOf(path);
    const age = AGES.findIndex((least) => this.#now - ctime >= least);
    const known = folder.byAge[age];
    if (known !== undefined) return known;
    const group = { index: this.#groups.length, folder: folder.path, files: 0, bytes: 0, ctime: 0, since: 0 };
    this.#groups.push(group);
    folder.byAge[age] = group;
    return group;
  }

  #folderOf(path: string): GroupedFolder {
    let nearest = this.#top;
    for (let depth = 0, start = 0; depth < FOLDERS_BY_DEPTH.length; depth += 1) {
      const end = path.indexOf('/', start);
      if (end < 0) break;
      const name = path.slice(start, end);
      let folder = nearest.inner.get(name);
      if (folder === undefined) {
        const room = this.#room[depth] ?? 0;
        if (room === 0) break;
        this.#room[depth] = room - 1;
        folder = { path: path.slice(0, end), byAge: [], inner: new Map() };
        nearest.inner.set(name, folder);
      }
      nearest = folder;
      start = end + 1;
    }
    return nearest;
  }

  /** The path decides which half stays, so that every measurement keeps the same files. */
  #thin(): void {
    this.thinning *= 2;
    this.length = 0;
    this.#fingerprints.forEach((fingerprint, at) => {
      if (pathHashOf(fingerprint) % this.thinning !== 0) return;
      this.#fingerprints[this.length] = fingerprint;
      this.#groupIndexes[this.length] = this.#groupIndexes[at] ?? 0;
      this.length += 1;
    });
  }
}
