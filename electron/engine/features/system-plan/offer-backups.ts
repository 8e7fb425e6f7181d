/** Lists the backups that may cover each data item, and selects those that the evidence leaves no doubt about. */
import { posix } from 'node:path';
import type { BackupChoice } from '../../../contract/add-system.ts';
import { isVerified } from '../../../contract/nightly.ts';
import type { RestoreTestNode } from '../../../contract/proof-tree.ts';
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { type DataMatch, type FolderSample, matchDatabase, matchFolder } from '../../snapshots/inventory/match-data.ts';
import { serverOf, holdersOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import type { DataSamples } from '../../snapshots/sources/sample-data.ts';
import { engineOf, engineOfServer } from '../../databases/registry.ts';
import { databaseContentOf } from '../../backups/formats/database-contents.ts';
import type { TestedBackup } from './backup-contents.ts';
import type { KnownPage } from './health-check/backup-texts.ts';
import { patternOfPart, toOnly, UNNAMED } from './offer-parts.ts';
import { hasLatestName, rotationOf, tierOf } from '../../backups/names/rotation.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import { platformOf } from '../../platforms/registry.ts';
import type { BackupImport } from '../../../contract/system.ts';

export interface OfferedBackup extends BackupChoice {
  tested: TestedBackup;
  /** The nested archive or dump, and the folder in it. Both can be empty. */
  part: string;
  folder: string;
  only: string | undefined;
  /** Set if the dump has several databases. */
  database: string | undefined;
  /** True if only its tables speak for a dump, so another one with the same tables is as likely. */
  isAnonymous: boolean;
  /** Set if the application imports the backup itself. */
  import?: BackupImport;
  /** Set if the database comes back as files. It is the id of the volume or folder that is then restored. */
  holder?: string;
  /** Among the matches of the last day, a higher rank is preferred. The default is 0. */
  rank?: number;
  texts: readonly string[];
  pages: readonly KnownPage[];
}

export interface Production {
  deployment: Deployment;
  samples: DataSamples;
}

type Found = DataMatch &
  Pick<BackupChoice, 'made_at'> &
  Omit<OfferedBackup, keyof BackupChoice | 'tested'> & { isShared?: boolean };

/** The server and the restore test format a table's name differently. */
export const plainTable = (name: string): string => name.replaceAll('"', '').replace(/^public\./u, '');

/** Returns true if a nested dump or archive is among the files that the offer restores. */
export function isInside(nested: string, { part, folder, only }: OfferedBackup): boolean {
  const above = [part, folder].flatMap((name) => (name === '' ? [] : `${name}/`)).join('');
  return only !== undefined && nested.startsWith(above);
}

export function offerBackups(
  item: DataItem,
  production: Production,
  backups: readonly TestedBackup[],
): OfferedBackup[] {
  const offers = backups
    .flatMap((tested) => {
      const { backup } = tested.proof;
      const found =
        item.kind === 'database'
          ? [...inDumps(item, production, tested), ...inHolders(item, production, tested)]
          : inFiles(item, production, tested);
      return found.map(({ isMatch, isShared, ...one }) => {
        const inner = [one.only === '.' ? undefined : one.only, one.database].filter((name) => name !== undefined);
        const title = [titleOfBackup(tested, backups), ...inner].join(' › ');
        // One such backup can cover several items.
        const own = isShared === true ? [item.id] : [];
        const id = [backup.pattern, backup.source.stanza, one.only, one.database, ...own].join('\n');
        return { ...one, id, title, tested, backup: backup.pattern, is_match: isMatch };
      });
    })
    .toSorted(
      (a, b) =>
        Number(b.is_match) - Number(a.is_match) ||
        compareRanks(a, b) ||
        Number(a.isAnonymous) - Number(b.isAnonymous) ||
        Date.parse(b.made_at) - Date.parse(a.made_at),
    );
  const distinct = offers.filter(({ id }, index) => offers.findIndex((one) => one.id === id) === index);
  return [...Map.groupBy(distinct, (offer) => `${offer.is_match} ${jobOf(offer)}`).values()].flatMap(mostFrequentFirst);
}

function compareRanks(a: OfferedBackup, b: OfferedBackup): number {
  const byRank = (b.rank ?? 0) - (a.rank ?? 0);
  const byTime = Date.parse(b.made_at) - Date.parse(a.made_at);
  return byRank !== 0 && Math.abs(byTime) > DAY_MS ? byTime : byRank;
}

/** Names a backup with its rotation folder, and with as many folders as it takes to tell it from the others. */
export function titleOfBackup({ proof }: TestedBackup, all: readonly TestedBackup[]): string {
  const { pattern, source } = proof.backup;
  const others = all.map((one) => one.proof.backup.pattern).filter((other) => other !== pattern);
  const names = pattern.split('/');
  const endings = names.map((_, index) => names.slice(-1 - index).join('/'));
  const shortest = tierOf(endings[1] ?? '') === null ? 0 : 1;
  const name = endings.slice(shortest).find((ending) => !others.some((other) => other.endsWith(`/${ending}`)));
  return [name ?? pattern, source.stanza ?? []].flat().join(' › ');
}

const pathOfOffer = ({ backup, only = '' }: OfferedBackup): string => `${backup}/${only}`;

/** The offers of one backup job are no rivals: they differ only by rotation folder or by a name such as `latest`. */
const jobOf = (offer: OfferedBackup): string =>
  [rotationOf(pathOfOffer(offer)), offer.tested.proof.backup.source.stanza, offer.database].join('\n');

/** A folder that the job has stopped writing to comes last, and a dated series comes before its `latest` link. */
function mostFrequentFirst(offers: readonly OfferedBackup[]): OfferedBackup[] {
  const latest = Math.max(...offers.map(({ made_at }) => Date.parse(made_at)));
  const isStale = ({ made_at }: OfferedBackup): boolean => latest - Date.parse(made_at) > 2 * DAY_MS;
  return offers.toSorted(
    (a, b) =>
      Number(isStale(a)) - Number(isStale(b)) ||
      (tierOf(pathOfOffer(a)) ?? 0) - (tierOf(pathOfOffer(b)) ?? 0) ||
      Number(hasLatestName(pathOfOffer(a))) - Number(hasLatestName(pathOfOffer(b))),
  );
}

/**
 * Returns the pattern of each level on the way to a part, and when its data was saved. Returns null if the part is not
 * verified, or is not the latest of its series.
 */
export function locatePart(
  nodes: readonly RestoreTestNode[],
  part: string,
  madeAt: string,
): { patterns: string[]; made_at: string } | null {
  const node = nodes.find(({ name }) => `${part}/`.startsWith(`${name}/`));
  if (node === undefined) return { patterns: part === '' ? [] : [toOnly(part)], made_at: madeAt };
  if (node.is_superseded === true || (node.name === part && !isVerified(node.outcome))) return null;
  const { made_at: own = madeAt } = node;
  const inner = locatePart(
    node.parts,
    part.slice(node.name.length + 1),
    Date.parse(own) < Date.parse(madeAt) ? own : madeAt,
  );
  return inner && { ...inner, patterns: [patternOfPart(node.name, nodes), ...inner.patterns] };
}

function inFiles(item: DataItem, { deployment, samples }: Production, { proof, folders }: TestedBackup): Found[] {
  return folders.flatMap(({ part, files, texts }) => {
    const located = locatePart(proof.tree?.parts ?? [], part, proof.copy.made_at);
    if (located === null) return [];
    const { patterns, made_at } = located;
    const madeMs = Date.parse(made_at);
    const sample = samples.folders.get(item.id);
    const match = matchFolder(
      { files, madeMs },
      platformOf(deployment).planning.pathOf(item, deployment.runtime),
      sample === undefined ? null : withoutAbsentDatabases(sample, item, deployment, files),
    );
    if (match === null) return [];
    const only = [...patterns, match.folder === '' ? '.' : toOnly(match.folder)].join('/');
    return [{ ...match, part, only, made_at, texts, database: undefined, isAnonymous: false, pages: [] }];
  });
}

const endsWithPath = (path: string, ending: string): boolean => `/${path}`.endsWith(`/${ending}`);

/** A database file is an item of its own, so a backup of its folder may leave it out. */
function withoutAbsentDatabases(
  sample: FolderSample,
  { id }: DataItem,
  { data }: Deployment,
  held: readonly { name: string }[],
): FolderSample {
  const absent = data
    .flatMap(({ file }) => (file?.holder === id ? file : []))
    .flatMap(({ engine, path }) => ['', ...(engineOf(engine).file?.companions ?? [])].map((suffix) => path + suffix))
    .filter((path) => !held.some(({ name }) => endsWithPath(name, path)));
  return { ...sample, files: sample.files.filter(({ name }) => !absent.includes(name)) };
}

/** Finds the copies of a database's own files. */
function inHolders(item: DataItem, production: Production, tested: TestedBackup): Found[] {
  const server = serverOf(production.deployment, item);
  return holdersOf(production.deployment, item).flatMap((holder) =>
    inFiles(holder, production, tested).flatMap((found): Found[] => {
      const start = found.folder === '' ? '' : `${found.folder}/`;
      const { files = [] } = tested.folders.find(({ part }) => part === found.part) ?? {};
      const names = files.flatMap(({ name }) => (name.startsWith(start) ? name.slice(start.length) : []));
      // A dump is consistent, and a copy of an open file may not be.
      const offer = { ...found, holder: holder.id, isShared: true, rank: -1 };
      if (server === undefined)
        return names.includes(item.file?.path ?? '')
          ? [{ ...offer, evidence: `has it among the files of ${holder.name}` }]
          : [];
      const rating = engineOfServer(server).server.directory?.rate(server, names) ?? null;
      return rating === null ? [] : [{ ...offer, rank: rating === 'better' ? 1 : -1 }];
    }),
  );
}

/** Returns true if the part is a database file at its own place in a backup of its folder. */
function isInPlace(part: string, production: Production, tested: TestedBackup): boolean {
  return production.deployment.data.some(
    (item) =>
      item.file !== undefined &&
      endsWithPath(part, item.file.path) &&
      inHolders(item, production, tested).some(
        (found) => found.isMatch && posix.join(found.part, found.folder, item.file?.path ?? '') === part,
      ),
  );
}

function inDumps(item: DataItem, production: Production, tested: TestedBackup): Found[] {
  const { deployment, samples } = production;
  const { proof, databases } = tested;
  const server = serverOf(deployment, item);
  const wanted = server === undefined ? item.file?.engine : engineOfServer(server).id;
  // An operator's database without SQL has no server that a dump could be loaded into.
  if (wanted === undefined) return [];
  const comparison = { unit: databaseContentOf(wanted).units.group, mayListDropped: item.file !== undefined };
  const tables = samples.tables.get(item.id)?.map(plainTable) ?? null;
  return databases.flatMap(({ part, kind, isOneOfSeveral, texts, pages, ...dump }) => {
    const located = locatePart(proof.tree?.parts ?? [], part, proof.copy.made_at);
    if (located === null) return [];
    const { patterns, made_at } = located;
    const recorded = dump.name ?? (part === '' ? proof.backup.source.database : undefined) ?? null;
    const isUnnamed = item.file !== undefined || (UNNAMED.test(recorded ?? '') && recorded !== item.name);
    const name = isUnnamed ? null : recorded;
    const isOfServer = item.is_whole_server === true && server?.databases.some((one) => one.name === name) === true;
    const expected = isOfServer ? (name ?? '') : item.name;
    const match = matchDatabase({ name, tables: dump.tables.map(plainTable) }, expected, tables, comparison);
    if (kind !== wanted || match === null || isInPlace(part, production, tested)) return [];
    // Without SQL, a dump is loaded under its own names.
    const isShared = engineOf(wanted).sql === undefined && name !== null;
    if (isShared && name !== item.name && item.is_whole_server !== true) return [];
    const only = part === '' ? undefined : patterns.join('/');
    const database = isOneOfSeveral ? (dump.name ?? undefined) : undefined;
    return [
      { ...match, part, folder: '', only, made_at, database, texts, pages, isShared, isAnonymous: name === null },
    ];
  });
}

/** @param offers Keyed by the id of the data item. */
export function proposeCovers(offers: ReadonlyMap<string, readonly OfferedBackup[]>): Record<string, string> {
  const clear = [...offers].flatMap(([item, [first, ...others]]) => {
    if (first?.is_match !== true) return [];
    const hasRival =
      first.isAnonymous &&
      others.some((other) => other.is_match && other.holder === undefined && jobOf(other) !== jobOf(first));
    return hasRival ? [] : [[item, first.id] as const];
  });
  return Object.fromEntries(clear.filter(([, id]) => clear.filter(([, other]) => other === id).length === 1));
}
