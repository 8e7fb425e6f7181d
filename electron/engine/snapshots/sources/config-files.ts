/** Collects the files of a snapshot, with the folders above them. Whatever cannot be collected becomes a gap. */
import { posix } from 'node:path';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { SNAPSHOT_LIMITS, type SnapshotGap } from '../../../contract/snapshot.ts';
import { formatBytes } from '../../../contract/wording.ts';
import type { ConfigFile } from '../store/source.ts';
import { gap, unreadableGap } from './gaps.ts';
import { type HostEntry, type HostFiles, isInside, type Listing } from './host-files.ts';
import { endOfSecond } from '../store/upgrades.ts';

/** Every host has these, and a rebuild must not change their owners or modes. */
export const STANDARD_FOLDER =
  /^\/(?:|bin|s?bin|etc(?:\/(?:default|ssl(?:\/certs|\/private)?|systemd(?:\/system)?))?|home(?:\/[^/]+)?|lib|media|mnt|opt|root|run|srv|tmp|usr(?:\/local)?(?:\/(?:s?bin|etc|lib|share))?|var(?:\/(?:lib|log|opt|tmp|www))?)$/u;
export const ALL_LEVELS = 64;
const MAX_LINKS = 8;

export interface AddOptions {
  isOptional?: boolean;
  /**
   * Also collects the files that links inside a folder point to. Leave it off for a folder that a container can write
   * to, where a link could point to any file of the host.
   */
  followsLinks?: boolean;
  /** Paths inside the folder that are left out. */
  without?: readonly string[];
}

export class ConfigFiles {
  readonly gaps: SnapshotGap[] = [];
  readonly #host: HostFiles;
  readonly #files = new Map<string, ConfigFile>();
  readonly #entries = new Map<string, Promise<void>>();
  readonly #modified = new Map<string, number>();
  readonly #linked = new Map<string, string>();
  #bytes = 0;

  constructor(host: HostFiles) {
    this.#host = host;
  }

  /** Collects a file, or a folder with its content. If the path is a link, its target is collected too. */
  async add(path: string, options: AddOptions = {}): Promise<void> {
    const { real, listing } = await this.follow(path, ALL_LEVELS);
    if (listing.problem?.fault === 'missing' && listing.entries.length === 0 && options.isOptional === true) return;
    await this.addListing(real, listing, options);
  }

  /** Like `add`, but does not ask the host again for a file that has been collected. */
  async ensure(path: string, options: AddOptions): Promise<void> {
    if (this.get(path) === null) await this.add(path, options);
  }

  /** Lists what `path` finally points to, and collects the links on the way. */
  async follow(path: string, depth: number): Promise<{ real: string; listing: Listing }> {
    for (let real = path, count = 0; ; count += 1) {
      const listing = await this.#host.list(real, depth);
      const [top] = listing.entries;
      if (top?.kind !== 'link') return { real, listing };
      await this.#addEntry(top);
      const next = this.#linked.get(real);
      if (next === undefined || count === MAX_LINKS)
        return { real, listing: { ...listing, problem: { fault: 'failed', detail: 'the link cannot be resolved' } } };
      real = next;
    }
  }

  async addListing(path: string, listing: Listing, { followsLinks, without = [] }: AddOptions = {}): Promise<void> {
    if (listing.problem !== null) this.gaps.push(unreadableGap(path, listing.problem));
    if (listing.isTruncated) return void this.gaps.push(tooMuch(path));
    const entries = listing.entries.filter((entry) => !without.some((one) => isInside(entry.path, one)));
    const size = entries.reduce(
      (sum, one) => sum + (one.kind === 'file' && !this.#entries.has(one.path) ? one.size : 0),
      0,
    );
    if (
      this.#bytes + size > SNAPSHOT_LIMITS.fileBytes ||
      this.#entries.size + entries.length > SNAPSHOT_LIMITS.files * 0.9
    )
      return void this.gaps.push(tooMuch(path));
    this.#bytes += size;
    await Promise.all(entries.map((entry) => this.#addEntry(entry)));
    if (followsLinks !== true) return;
    const outside = entries
      .flatMap((entry) => this.#linked.get(entry.path) ?? [])
      .filter((one) => !isInside(one, path));
    await Promise.all(
      outside.map(async (target) => {
        const found = await this.follow(target, 0);
        const {
          entries: [top],
          problem,
        } = found.listing;
        if (top?.kind === 'file' || (problem !== null && problem.fault !== 'missing'))
          await this.addListing(found.real, found.listing);
      }),
    );
  }

  /** Adds a file that is not on the host in this form. */
  put(file: ConfigFile): void {
    this.#files.set(file.path, file);
  }

  /** Returns a collected file, following the collected links. */
  get(path: string): ConfigFile | null {
    const file = this.#files.get(this.#real(path));
    return file?.kind === 'file' ? file : null;
  }

  text(path: string): string | null {
    const file = this.get(path);
    return file === null ? null : Buffer.from(file.content).toString();
  }

  modifiedMs(path: string): number {
    return this.#modified.get(this.#real(path)) ?? 0;
  }

  /** See `Reading.fileTimes`. */
  times(): Map<string, number> {
    return new Map([...this.#modified].map(([path, modifiedMs]) => [path, endOfSecond(modifiedMs)]));
  }

  /** Returns what has been collected so far, sorted by path. */
  all(): ConfigFile[] {
    return [...this.#files.values()].sort((a, b) => compareCodeUnits(a.path, b.path));
  }

  /** Adds the folders above the files, whose modes may be all that protects a secret, and returns everything. */
  async finish(): Promise<ConfigFile[]> {
    const parents = new Set<string>();
    for (const path of this.#files.keys())
      for (let parent = posix.dirname(path); parent !== '/'; parent = posix.dirname(parent))
        if (!this.#files.has(parent) && !STANDARD_FOLDER.test(parent)) parents.add(parent);
    for (const entry of await this.#host.folders([...parents])) await this.#addEntry(entry);
    return this.all();
  }

  #real(path: string): string {
    let real = path;
    for (let count = 0; count < MAX_LINKS; count += 1) {
      const link = [...this.#linked].find(([from]) => isInside(real, from));
      if (link === undefined) break;
      real = link[1] + real.slice(link[0].length);
    }
    return real;
  }

  #addEntry(entry: HostEntry): Promise<void> {
    const added = this.#entries.get(entry.path) ?? this.#fetch(entry);
    this.#entries.set(entry.path, added);
    return added;
  }

  async #fetch({ path, kind, uid, gid, mode, modifiedMs }: HostEntry): Promise<void> {
    if (kind === 'other') return;
    if (path.includes('\uFFFD'))
      return void this.gaps.push(gap('config', 'fail', `The name of ${path} is not valid UTF-8. Rename the file.`));
    const read = kind === 'folder' ? '' : await (kind === 'link' ? this.#host.link(path) : this.#host.read(path));
    if (typeof read !== 'string' && 'fault' in read) return void this.gaps.push(unreadableGap(path, read));
    if (kind === 'link') this.#linked.set(path, posix.resolve(posix.dirname(path), read.toString()));
    this.#modified.set(path, modifiedMs);
    this.#files.set(path, { path, kind, uid, gid, mode, content: typeof read === 'string' ? Buffer.from(read) : read });
  }
}

function tooMuch(path: string): SnapshotGap {
  return gap(
    'config',
    'fail',
    `${path} does not fit in a snapshot, which holds ${formatBytes(SNAPSHOT_LIMITS.fileBytes)} of configuration. Include only the files that the system needs, and back up the rest as data.`,
  );
}
