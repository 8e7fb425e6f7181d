/** Measures volumes and folders. On a server, the host lists them, so their images need no shell. */
import type { DataItem, Deployment } from '../../../../../contract/snapshot.ts';
import { formatDuration } from '../../../../../contract/wording.ts';
import { lastWords } from '../../../../base/tool/last-words.ts';
import { keyIdOf, sampleOf } from '../../../../comparison/files/digests.ts';
import {
  type MeasuredFiles,
  type MeasuredTree,
  type TreeEntry,
  treesOf,
  unmeasuredFiles,
} from '../../../../comparison/files/measured.ts';
import { lineageOf, nestedItemsOf } from '../../../../comparison/files/paths.ts';
import { type Budget, FULL_BUDGET, pathsNamedIn, TreeBuilder } from '../../../../comparison/files/tree-builder.ts';
import type { ProductionHost } from '../../production-host.ts';
import type { HostAnswer } from '../../script/read-script.ts';
import type { MeasureRequest } from '../request.ts';
import { type ListingHeader, ListingParser } from './listing-parser.ts';
import { readDetails, type WantedDetails } from './read-details.ts';
import { ROOT_HINT } from '../../../../comparison/root-hint.ts';

export interface LocatedItem {
  item: DataItem;
  /** Where its services really have it on the host. Null if that is not known. */
  path: string | null;
  detached: NonNullable<MeasuredTree['host']>['detached'];
}

export type OnEntry = (entry: TreeEntry, header: ListingHeader) => void;

export interface Listing extends Pick<MeasuredTree, 'incomplete' | 'hidden' | 'pipes'> {
  /** The reason to give if nothing was listed. Null if the folder is known to be missing. */
  failure: string | null;
}

/** Reads one volume or folder. */
export interface TreeSource extends Omit<LocatedItem, 'path'> {
  /** A folder comes before its entries. */
  list(onEntry: OnEntry): Promise<Listing>;
  readDetails(wanted: WantedDetails): Promise<void>;
}

interface TreeRequest extends Pick<MeasureRequest, 'key' | 'site' | 'references' | 'now'> {
  deployment: Pick<Deployment, 'data'>;
}

export const LISTING_S = 900;
export const LISTING_LIMITS = { maxBytes: 64 * 1024 ** 3, timeoutMs: (LISTING_S + 60) * 1000 };
/** The exit statuses of the verb `tree`, and that of timeout. */
const STATUS = { noFolder: 66, noPrintf: 69, timedOut: 124 };
const MAX_BIRTHS = 2_000;
/** The attributes of a thousand paths cost the host about 0.1 s. */
const MAX_ATTRIBUTED = { folders: 1_000, files: 2_000 };
/** Every item gets this much. It is enough to find a database server's folder in a backup. */
const SMALL_BUDGET: Budget = { characters: 20_000, fingerprints: 4_000 };

/** The files of a database server are only listed in production, to recognise a backup of them. */
export function itemsToMeasure({ deployment, settings, site }: MeasureRequest): DataItem[] {
  return deployment.data.filter(
    ({ id, kind, files_of }) =>
      kind !== 'database' && !Object.hasOwn(settings.exclude ?? {}, id) && (files_of === null || site === 'production'),
  );
}

export function measureTrees(
  host: ProductionHost,
  request: TreeRequest,
  items: readonly LocatedItem[],
  budget: Budget = FULL_BUDGET,
): Promise<MeasuredFiles> {
  const sources = items.map((located) => sourceOnHost(host, request, located));
  return measureSources(request, sources, budget);
}

function sourceOnHost(host: ProductionHost, request: TreeRequest, { item, path, detached }: LocatedItem): TreeSource {
  const skipped = nestedItemsOf(request.deployment, item).map(asPattern);
  return {
    item,
    detached,
    async list(onEntry) {
      if (path === null) return { failure: 'No container mounts it. Start its service.' };
      const parser = new ListingParser(onEntry);
      const onOutput = (chunk: Buffer): void => parser.take(chunk);
      const answer = await host.ask('tree', [path, String(LISTING_S), ...skipped], { ...LISTING_LIMITS, onOutput });
      // In production, the engine may keep its volumes where this login cannot see them.
      if (answer.status === STATUS.noFolder && request.site !== 'production') return { failure: null };
      return { failure: explainFailure(answer, path), incomplete: explainIncomplete(answer), pipes: parser.pipes };
    },
    readDetails: (wanted) => readDetails(host, path ?? '', wanted, request.key),
  };
}

/** Returns the pattern with which find matches only this path. */
export const asPattern = (path: string): string => path.replace(/[\\*?[]/gu, String.raw`\$&`);

export async function measureSources(
  request: TreeRequest,
  items: readonly TreeSource[],
  budget: Budget = FULL_BUDGET,
): Promise<MeasuredFiles> {
  const left = { ...budget };
  const entries: MeasuredFiles = [];
  const baselines = request.references.map(({ files }) => files);
  const sizeOf = ({ item }: TreeSource): number => treesOf(baselines, item.id)[0]?.files ?? item.size ?? 0;
  const started = performance.now();
  // Small items come first, and leave the rest of their share to the large ones.
  for (const [index, located] of items.toSorted((a, b) => sizeOf(a) - sizeOf(b)).entries()) {
    const share = {
      characters: left.characters / (items.length - index),
      fingerprints: Math.max(SMALL_BUDGET.fingerprints, left.fingerprints),
    };
    const now = request.now + performance.now() - started;
    const { entry, spent } = await measureTree(
      { ...request, now },
      located,
      located.item.files_of === null ? share : SMALL_BUDGET,
    );
    left.characters -= spent?.characters ?? 0;
    left.fingerprints -= spent?.fingerprints ?? 0;
    entries.push(entry);
  }
  return entries;
}

async function measureTree(
  request: TreeRequest,
  source: TreeSource,
  budget: Budget,
): Promise<{ entry: MeasuredFiles[number]; spent?: Budget }> {
  const { key, now } = request;
  const { item, detached } = source;
  const isProduction = request.site === 'production';
  const references = isProduction
    ? []
    : treesOf(
        request.references.map(({ files }) => files),
        item.id,
      );
  let builder: TreeBuilder | undefined;
  let header: ListingHeader | undefined;
  const { failure, ...extent } = await source.list((entry, listed) => {
    header ??= listed;
    builder ??= new TreeBuilder(listed.at, budget, pathsNamedIn(references));
    builder.add(entry);
  });
  if (builder === undefined && failure !== null) return { entry: unmeasuredFiles(item.id, failure) };

  builder ??= new TreeBuilder(now, budget, []);
  const tree = builder.finish();
  const details = isProduction ? selectDetails(tree.named, builder.sample) : repeatDetails(tree.named, references);
  if (item.files_of === null) await source.readDetails(details);
  const facts = {
    lag_ms: Math.max(0, Math.floor(now - tree.at)),
    ids: header?.ids ?? 0,
    is_in_memory: header?.isInMemory,
    account: header?.account,
    detached,
  };
  return { entry: { ...tree, ...extent, item: item.id, key_id: keyIdOf(key), host: facts }, spent: builder.spent };
}

function outermostFirst(entries: readonly TreeEntry[]): TreeEntry[] {
  const byDepth = Map.groupBy(entries, ({ path }) => lineageOf(path).length);
  return [...byDepth].sort(([a], [b]) => a - b).flatMap(([, level]) => level);
}

function selectDetails(named: readonly TreeEntry[], sample: readonly TreeEntry[]): WantedDetails {
  const folders = outermostFirst(named.filter(({ type }) => type === 'folder'));
  const files = outermostFirst(named.filter(({ type }) => type === 'file'));
  return {
    digests: sample,
    births: [...folders.slice(0, 1), ...named.toSorted((a, b) => b.ctime - a.ctime).slice(0, MAX_BIRTHS)],
    attributes: [...folders.slice(0, MAX_ATTRIBUTED.folders), ...files.slice(0, MAX_ATTRIBUTED.files), ...sample],
  };
}

function repeatDetails(named: readonly TreeEntry[], references: readonly MeasuredTree[]): WantedDetails {
  const atPathsOf = (entries: readonly TreeEntry[]): TreeEntry[] => {
    const paths = new Set(entries.map(({ path }) => path));
    return named.filter(({ path }) => paths.has(path));
  };
  const attributed = references.flatMap((tree) => tree.named.filter(({ attributes = [] }) => attributes.length > 0));
  return { digests: atPathsOf(references.flatMap(sampleOf)), births: [], attributes: atPathsOf(attributed) };
}

function explainFailure({ status, stderr, isRefused }: HostAnswer, path: string): string {
  if (isRefused)
    return 'The script of the read-only SSH key cannot measure it. To update the script, run: blackstart system access NAME';
  if (status === STATUS.noPrintf) return 'The host lacks GNU find. Install findutils and coreutils there.';
  if (status === STATUS.noFolder) return `The folder ${path} was not found on the host.`;
  return `The folder ${path} could not be listed (${lastWords(stderr)}). ${ROOT_HINT}`;
}

/** With the status 1 and no message, find has only met files that were deleted meanwhile. */
export function explainIncomplete({ stderr }: HostAnswer): string | undefined {
  const [status = '', message] = stderr.trim().split('\n').toReversed();
  if (Number(status) === STATUS.timedOut) return `The listing was stopped after ${formatDuration(LISTING_S)}.`;
  if (status === '0' || (status === '1' && message === undefined)) return undefined;
  return `Some files could not be listed (${lastWords(message?.slice(-200) ?? '')}).`;
}
