/** Measures the files of each claim, from the containers that mount it. */
import { StringDecoder } from 'node:string_decoder';
import type { DataItem } from '../../../../contract/snapshot.ts';
import { END_BYTES, WHOLE_BYTES } from '../../../backups/core/content-digest.ts';
import { keyDigest } from '../../../comparison/files/digests.ts';
import { FILE_LIMITS, type MeasuredFiles, type TreeEntry, treesOf } from '../../../comparison/files/measured.ts';
import { isLossy, isWithin, lineageOf } from '../../../comparison/files/paths.ts';
import { pathsNamedIn } from '../../../comparison/files/tree-builder.ts';
import { existsSince } from '../../../snapshots/sources/measure/files/listing-parser.ts';
import {
  asPattern,
  explainIncomplete,
  itemsToMeasure,
  type Listing,
  LISTING_LIMITS,
  LISTING_S,
  measureSources,
  type OnEntry,
  type TreeSource,
} from '../../../snapshots/sources/measure/files/measure-trees.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import type { Fields } from '../rebuild/objects.ts';
import { type ClaimView, openClaim, pathInClaim, pathInContainer, shows } from './claim-views.ts';
import type { Shells } from './pod-shells.ts';

const DIGEST_LENGTH = 64;

export function measureClaims(
  shells: Shells,
  pods: readonly Fields[],
  request: MeasureRequest,
): Promise<MeasuredFiles> {
  const sources = itemsToMeasure(request).map((item): TreeSource => {
    let views: ClaimView[] = [];
    return {
      item,
      detached: [],
      async list(onEntry) {
        const opened = await openClaim(shells, pods, item.name);
        if ('reason' in opened) return { failure: opened.reason };
        views = opened;
        const unseen = findHidden(views, item, request);
        let { incomplete } = unseen;
        const pipes: string[] = [];
        for (const view of views) {
          const listed = await listView(view, parentsOf(view, views), onEntry);
          incomplete = listed.incomplete ?? incomplete;
          pipes.push(...(listed.pipes ?? []).slice(0, FILE_LIMITS.list - pipes.length));
        }
        return { ...unseen, incomplete, pipes, failure: incomplete ?? 'It could not be listed.' };
      },
      async readDetails({ digests }) {
        for (const view of views) await readDigests(view, digests, request.key);
      },
    };
  });
  return measureSources(request, sources);
}

/** Returns the folders above a subPath that no earlier view has listed. */
function parentsOf(view: ClaimView, views: readonly ClaimView[]): string[] {
  const earlier = views.slice(0, views.indexOf(view));
  const isListed = (path: string): boolean => earlier.some((other) => shows(other, path) || isWithin(other.root, path));
  return ['', ...lineageOf(view.root)].filter((path) => path !== view.root && !isListed(path));
}

async function listView(
  view: ClaimView,
  parents: readonly string[],
  onEntry: OnEntry,
): Promise<Omit<Listing, 'failure'>> {
  const { host, header, target, root } = view;
  const folders: TreeEntry[] = [];
  const parser = new RecordParser((entry) => {
    entry.path = pathInClaim(view, entry.path);
    // No container sees these folders, so they get the times and the owner of what is mounted.
    if (entry.path === root)
      for (const path of parents)
        onEntry({ ...entry, path, type: 'folder', size: 0, mode: entry.mode | 0o111 }, header);
    while (!isWithin(entry.path, folders.at(-1)?.path ?? '')) folders.pop();
    const parent = folders.at(-1);
    if (parent !== undefined) entry.since = existsSince(entry.ctime, parent, header);
    if (entry.type === 'folder') folders.push(entry);
    onEntry(entry, header);
  });
  const skipped = [
    `${asPattern(target)}/lost+found`,
    `${asPattern(target)}/.blackstart-*`,
    ...view.covered.map((path) => asPattern(pathInContainer(view, path))),
  ];
  const onOutput = (chunk: Buffer): void => parser.take(chunk);
  const answer = await host.ask('claim_tree', [target, String(LISTING_S), ...skipped], { ...LISTING_LIMITS, onOutput });
  const incomplete =
    explainIncomplete(answer) ?? (parser.isComplete ? undefined : 'The output of stat was not understood.');
  return { incomplete, pipes: parser.pipes.map((path) => pathInClaim(view, path)) };
}

/** A backup can have paths that no container sees. That is only harmless if production's containers did not either. */
function findHidden(
  views: readonly ClaimView[],
  { id }: DataItem,
  { site, references }: MeasureRequest,
): Omit<Listing, 'failure'> {
  if (site === 'production') return {};
  const trees = treesOf(
    references.map(({ files }) => files),
    id,
  );
  const isHidden = (path: string): boolean => !views.some((view) => shows(view, path) || isWithin(view.root, path));
  const hidden = [...new Set(pathsNamedIn(trees).flatMap((path) => lineageOf(path).find(isHidden) ?? []))];
  const ofProduction = pathsNamedIn(trees.filter(({ host }) => host !== undefined));
  const unmounted = ofProduction.find(isHidden) ?? hidden[FILE_LIMITS.list];
  if (unmounted === undefined) return { hidden };
  return { incomplete: `No running pod mounts its path ${unmounted.slice(0, 200)}.` };
}

async function readDigests(view: ClaimView, sample: readonly TreeEntry[], key: Buffer): Promise<void> {
  const own = sample.filter(({ path }) => shows(view, path) && !isLossy(path));
  for (const [bytes, entries] of Map.groupBy(own, ({ size }) => (size > WHOLE_BYTES ? END_BYTES : 0))) {
    const byPath = new Map(entries.map((entry) => [pathInContainer(view, entry.path), entry]));
    const { stdout } = await view.host.ask('claim_digests', [String(bytes), ...byPath.keys()]);
    for (const record of stdout.toString().split(RECORD_END)) {
      const now = parseRecord(record.slice(DIGEST_LENGTH + 1));
      if (now === null || now === 'special') continue;
      const entry = byPath.get(now.path);
      if (entry?.ctime === now.ctime) entry.digest = keyDigest(key, record.slice(0, DIGEST_LENGTH));
    }
  }
}

// Parses what `stat` prints in a container.

const RECORD_END = '//\n';
const MAX_RECORD = 64 * 1024;
/** Whole seconds, then the same time as a date, which is the only form in which BusyBox prints the fraction. */
const TIME = String.raw`(-?\d{1,12}) \S{1,20} [\d:]{8}(?:\.(\d{3})\d{0,9})?(?: [+-]\d{4})?`;
const RECORD = new RegExp(
  String.raw`^([\da-f]{1,4}) (\d{1,16}) (\d{1,10}) (\d{1,10}) ${TIME} ${TIME} (\S{1,16}) (/.*)$`,
  'su',
);
const TYPES: Readonly<Record<number, TreeEntry['type']>> = { 0x4: 'folder', 0x8: 'file', 0xa: 'link' };
const PIPE_MODE = /^1[\da-f]{3} /u;

const milliseconds = (seconds = '', fraction = ''): number => Number(seconds) * 1000 + Number(fraction);

/** The path is the one in the container. Returns `special` for a socket, pipe or device, and null for other text. */
function parseRecord(record: string): TreeEntry | 'special' | null {
  const [, hex = '', size, uid, gid, modified, modifiedMs, changed, changedMs, birth, path] = RECORD.exec(record) ?? [];
  if (path === undefined) return null;
  const bits = Number.parseInt(hex, 16);
  const type = TYPES[bits >> 12];
  if (type === undefined) return 'special';
  // BusyBox and some file systems have no birth time.
  const born = Math.round(Number(birth) * 1000);
  return {
    path,
    type,
    size: type === 'file' ? Number(size) : 0,
    mtime: milliseconds(modified, modifiedMs),
    ctime: milliseconds(changed, changedMs),
    since: 0,
    born: Number.isSafeInteger(born) && born > 0 ? born : undefined,
    uid: Number(uid),
    gid: Number(gid),
    mode: bits & 0o7777,
  };
}

export class RecordParser {
  readonly pipes: string[] = [];
  readonly #decoder = new StringDecoder();
  readonly #onEntry: (entry: TreeEntry) => void;
  #rest = '';
  #hasInvalidRecord = false;

  constructor(onEntry: (entry: TreeEntry) => void) {
    this.#onEntry = onEntry;
  }

  get isComplete(): boolean {
    return this.#rest === '' && !this.#hasInvalidRecord;
  }

  take(chunk: Buffer): void {
    const records = `${this.#rest}${this.#decoder.write(chunk)}`.split(RECORD_END);
    this.#rest = (records.pop() ?? '').slice(-MAX_RECORD);
    for (const record of records) {
      const entry = parseRecord(record);
      if (entry === null) this.#hasInvalidRecord = true;
      else if (entry !== 'special') this.#onEntry(entry);
      else if (PIPE_MODE.test(record) && this.pipes.length < FILE_LIMITS.list)
        this.pipes.push(record.slice(record.indexOf('/'), FILE_LIMITS.path));
    }
  }
}
