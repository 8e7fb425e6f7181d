/** Lists the backups that may cover each data item, and selects those that the evidence leaves no doubt about. */
import { posix } from 'node:path';
import type { BackupChoice } from '../../../contract/add-system.ts';
import { isVerified } from '../../../contract/nightly.ts';
import type { RestoreTestNode } from '../../../contract/restore-test-tree.ts';
import type { DataItem } from '../../../contract/snapshot.ts';
import { type DataMatch, matchDatabase, tablesOf } from '../../comparison/databases/match-dump.ts';
import { serverOf, storageOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { engineOf, engineOfServer } from '../../databases/registry.ts';
import { databaseContentOf } from '../../detection/formats/database-contents.ts';
import type { TestedBackup } from './backup-contents.ts';
import { inVelero } from './offer-velero.ts';
import type { KnownPage } from './health-check/backup-texts.ts';
import { patternOfPart, toOnly, UNNAMED } from './offer-parts.ts';
import { hasLatestName, rotationOf, tierOf } from '../../backups/names/rotation.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import type { BackupImport } from '../../../contract/system.ts';
import type { Production } from './match-contents.ts';
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { isSameHost } from '../../backups/names/host-stays.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { filesWithPrefix, findFile } from '../../backups/core/file-list.ts';

export interface OfferedBackup extends BackupChoice, Pick<DataMatch, 'distance'> {
  /** What it lacks, compared with production. */
  differences?: readonly ComparisonRow[] | undefined;
  tested: TestedBackup;
  /** The nested archive or dump, and the folder in it. Both can be empty. */
  part: string;
  folder: string;
  only: string | undefined;
  /** See `FolderCandidate`. */
  isEmpty?: boolean;
  /** Set if the dump has several databases. */
  database: string | undefined;
  /** True if only its tables or files speak for it, so another one with the same is as likely. */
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

type Found = DataMatch &
  Pick<BackupChoice, 'made_at'> &
  Omit<OfferedBackup, keyof BackupChoice | 'tested'> & { isShared?: boolean };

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
  // Another server with the same layout may write to the same repository.
  const { host } = production.deployment;
  const isOfOtherHost = ({ tested }: OfferedBackup): boolean =>
    host !== null && !isSameHost(host.name, factsOf(tested.proof.evidence).host ?? host.name);
  const compareHosts = (a: OfferedBackup, b: OfferedBackup): number =>
    a.backup === b.backup ? Number(isOfOtherHost(a)) - Number(isOfOtherHost(b)) : 0;
  const offers = backups
    .flatMap((tested) => {
      const { backup } = tested.proof;
      const found =
        item.kind === 'database'
          ? [...preferLoaded(item, inDumps(item, production, tested)), ...inHolders(item, production, tested)]
          : inFiles(item, tested);
      found.push(...inVelero(item, production.deployment, tested));
      return found.map(({ isMatch, isShared, ...one }) => {
        const inner = [one.only === '.' ? undefined : one.only, one.database].filter((name) => name !== undefined);
        const title = [titleOfBackup(tested, backups), ...inner].join(' › ');
        // One such backup can cover several items.
        const own = isShared === true ? [item.id] : [];
        const id = [backup.pattern, backup.source.stanza, one.only, one.database, ...own].join('\n');
        const differs = isMatch && (one.differences?.length ?? 0) > 0;
        const evidence = differs ? `${one.evidence}, but differs from production` : one.evidence;
        return { ...one, id, title, evidence, tested, backup: backup.pattern, is_match: isMatch };
      });
    })
    .toSorted(
      (a, b) =>
        Number(b.is_match) - Number(a.is_match) ||
        compareHosts(a, b) ||
        compareRanks(a, b) ||
        compareNames(a, b) ||
        compareDistances(a, b) ||
        compareContents(a, b) ||
        Date.parse(b.made_at) - Date.parse(a.made_at),
    );
  const distinct = offers.filter(({ id }, index) => offers.findIndex((one) => one.id === id) === index);
  return [...Map.groupBy(distinct, (offer) => `${offer.is_match} ${jobOf(offer)}`).values()].flatMap(mostFrequentFirst);
}

/** The archives of twin volumes can both match, but only one has the same content. A much older backup is never preferred. */
function compareContents(a: OfferedBackup, b: OfferedBackup): number {
  if (Math.abs(Date.parse(b.made_at) - Date.parse(a.made_at)) > DAY_MS || !a.is_match) return 0;
  return (a.differences?.length ?? 0) - (b.differences?.length ?? 0);
}

/** Returns the preference, or the order by age if the two are more than a day apart. */
function unlessMuchOlder(preference: number, a: OfferedBackup, b: OfferedBackup): number {
  const byTime = Date.parse(b.made_at) - Date.parse(a.made_at);
  return preference !== 0 && Math.abs(byTime) > DAY_MS ? byTime : preference;
}

const compareRanks = (a: OfferedBackup, b: OfferedBackup): number =>
  unlessMuchOlder((b.rank ?? 0) - (a.rank ?? 0), a, b);
const compareNames = (a: OfferedBackup, b: OfferedBackup): number =>
  unlessMuchOlder(Number(a.isAnonymous) - Number(b.isAnonymous), a, b);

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

function inFiles({ id }: DataItem, { proof, folders }: TestedBackup): Found[] {
  return folders.flatMap(({ part, matches, texts }) => {
    const located = locatePart(proof.tree?.parts ?? [], part, proof.copy.made_at);
    if (located === null) return [];
    const { patterns, made_at } = located;
    const own = matches.filter(({ item }) => item === id);
    const isTied = own.filter(({ isMatch }) => isMatch).length > 1;
    return own.map(({ item: _item, ...match }) => {
      const only = [...patterns, match.folder === '' ? '.' : toOnly(match.folder)].join('/');
      return { ...match, part, only, made_at, texts, database: undefined, isAnonymous: isTied, pages: [] };
    });
  });
}

const endsWithPath = (path: string, ending: string): boolean => `/${path}`.endsWith(`/${ending}`);

/** Finds the copies of a database's own files. */
function inHolders(item: DataItem, production: Production, tested: TestedBackup): Found[] {
  const server = serverOf(production.deployment, item);
  return storageOf(production.deployment, item).flatMap((holder) =>
    inFiles(holder, tested).flatMap((found): Found[] => {
      const start = found.folder === '' ? '' : `${found.folder}/`;
      const { files = [] } = tested.folders.find(({ part }) => part === found.part) ?? {};
      // A dump is consistent, and a copy of an open file may not be.
      const offer = { ...found, holder: holder.id, isShared: true, rank: -1 };
      if (server === undefined)
        return findFile(files, start + (item.file?.path ?? '')) === undefined
          ? []
          : [{ ...offer, evidence: `has it among the files of ${holder.name}` }];
      const names = Array.from(filesWithPrefix(files, start), ({ name }) => name.slice(start.length));
      const rating = engineOfServer(server).server.copy.rate(server, names);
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

const isUnnamed = (recorded: string | null, item: DataItem): boolean =>
  item.file !== undefined || (UNNAMED.test(recorded ?? '') && recorded !== item.name);

/** An export from a copied data directory needs a server on the laptop, so restoring its files is better. */
function rankOfDump(part: string, { folders }: TestedBackup): number {
  const has = (file: string): boolean =>
    folders.some((tree) => {
      const wanted = posix.relative(`/${tree.part}`, `/${part}/${file}`);
      return tree.files.some(({ name }) => name === wanted);
    });
  return has('global/pg_control') && !has('backup_label') ? -2 : 0;
}

/** A lost server is compared with the dump that its copy has loaded, so no other dump of that backup is proposed. */
function preferLoaded({ loaded_from: loaded }: DataItem, dumps: Found[]): Found[] {
  if (!dumps.some(({ part, isMatch }) => isMatch && part === loaded)) return dumps;
  return dumps.map((dump) => (dump.part === loaded ? dump : { ...dump, isMatch: false }));
}

function inDumps(item: DataItem, production: Production, tested: TestedBackup): Found[] {
  const { deployment, measured } = production;
  const { proof, databases } = tested;
  const server = serverOf(deployment, item);
  const wanted = server === undefined ? item.file?.engine : engineOfServer(server).id;
  // An operator's database without SQL has no server that a dump could be loaded into.
  if (wanted === undefined) return [];
  const unit = databaseContentOf(wanted).units.group;
  const tables = tablesOf(measured?.measurement.databases ?? [], item.id);
  return databases.flatMap(({ part, kind, isOneOfSeveral, texts, pages, ...dump }) => {
    const located = locatePart(proof.tree?.parts ?? [], part, proof.copy.made_at);
    if (located === null) return [];
    const { patterns, made_at } = located;
    const recorded = dump.name ?? (part === '' ? proof.backup.source.database : undefined) ?? null;
    const name = isUnnamed(recorded, item) ? null : recorded;
    const isOfServer = item.is_whole_server === true && server?.databases.some((one) => one.name === name) === true;
    const expected = isOfServer ? (name ?? '') : item.name;
    const { tables: held, differences } = dump.matches.find((found) => found.item === item.id) ?? {
      tables: dump.tables,
      differences: [],
    };
    const { family, measuring } = engineOf(wanted);
    const match = measuring.isOpaque
      ? { isMatch: true, evidence: `is a snapshot of a ${family}, whose content is sealed` }
      : matchDatabase({ name, tables: held }, expected, tables, unit);
    if (kind !== wanted || match === null || isInPlace(part, production, tested)) return [];
    // Without SQL, a dump is loaded under its own names.
    const isShared = engineOf(wanted).sql === undefined && name !== null;
    if (isShared && name !== item.name && item.is_whole_server !== true) return [];
    const only = part === '' ? undefined : patterns.join('/');
    const database = isOneOfSeveral ? (dump.name ?? undefined) : undefined;
    return [
      {
        ...match,
        differences,
        part,
        folder: '',
        only,
        made_at,
        database,
        texts,
        pages,
        isShared,
        isAnonymous: name === null,
        rank: rankOfDump(part, tested),
      },
    ];
  });
}

/** @param offers Keyed by the id of the data item. */
export function proposeCovers(offers: ReadonlyMap<string, readonly OfferedBackup[]>): Record<string, string> {
  const clear = [...offers].flatMap(([item, [first, ...others]]) => {
    if (first?.is_match !== true) return [];
    const isRival = (other: OfferedBackup): boolean =>
      other.is_match &&
      other.holder === undefined &&
      (other.rank ?? 0) >= (first.rank ?? 0) &&
      jobOf(other) !== jobOf(first) &&
      fitsAsWell(other, first);
    return first.isAnonymous && others.some(isRival) ? [] : [{ item, offer: first }];
  });
  const undisputed = clear.filter(
    ({ item, offer }) =>
      !clear.some((other) => other.item !== item && other.offer.id === offer.id && fitsAsWell(other.offer, offer)),
  );
  return Object.fromEntries(undisputed.map(({ item, offer }) => [item, offer.id]));
}

const compareDistances = (a: OfferedBackup, b: OfferedBackup): number => (a.distance ?? 0) - (b.distance ?? 0);
const fitsAsWell = (a: OfferedBackup, b: OfferedBackup): boolean => compareDistances(a, b) <= 0;
