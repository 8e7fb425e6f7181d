/** Lists the backups that may cover each data item, and selects those that the evidence leaves no doubt about. */
import type { BackupChoice } from '../../../contract/add-system.ts';
import { isVerified } from '../../../contract/nightly.ts';
import type { RestoreTestNode } from '../../../contract/proof-tree.ts';
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { SERVER_PRODUCTS } from '../../../contract/databases.ts';
import { type DataMatch, matchDatabase, matchFolder } from '../../snapshots/inventory/match-data.ts';
import { serverOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import type { DataSamples } from '../../snapshots/sources/sample-data.ts';
import type { TestedBackup } from './backup-contents.ts';
import type { KnownPage } from './health-check/backup-texts.ts';
import { patternOfPart, toOnly, UNNAMED } from './offer-parts.ts';
import { hasLatestName, rotationOf, tierOf } from '../../backups/names/rotation.ts';
import { DAY_MS } from '../../../contract/wording.ts';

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
  texts: readonly string[];
  pages: readonly KnownPage[];
}

interface Production {
  deployment: Deployment;
  samples: DataSamples;
}

type Found = DataMatch & Pick<BackupChoice, 'made_at'> & Omit<OfferedBackup, keyof BackupChoice | 'tested'>;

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
      const found = item.kind === 'database' ? inDumps(item, production, tested) : inFiles(item, production, tested);
      return found.map(({ isMatch, ...one }) => {
        const inner = [one.only === '.' ? undefined : one.only, one.database].filter((name) => name !== undefined);
        const title = [titleOfBackup(tested, backups), ...inner].join(' › ');
        const id = [backup.pattern, backup.source.stanza, one.only, one.database].join('\n');
        return { ...one, id, title, tested, backup: backup.pattern, is_match: isMatch };
      });
    })
    .toSorted(
      (a, b) =>
        Number(b.is_match) - Number(a.is_match) ||
        Number(a.isAnonymous) - Number(b.isAnonymous) ||
        Date.parse(b.made_at) - Date.parse(a.made_at),
    );
  const distinct = offers.filter(({ id }, index) => offers.findIndex((one) => one.id === id) === index);
  return [...Map.groupBy(distinct, (offer) => `${offer.is_match} ${jobOf(offer)}`).values()].flatMap(mostFrequentFirst);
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
function locatePart(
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

/**
 * A Compose file does not say where the engine stores a volume, but it does say how that path ends. Of a claim, only
 * the name is known, which suggests a folder but is never a match.
 */
function pathOf({ kind, name, path }: DataItem, { runtime }: Deployment): string | null {
  if (runtime.kind === 'kubernetes') return `/${name}`;
  const volume = kind === 'volume' && runtime.kind === 'compose' && runtime.volumes.find(({ key }) => key === name);
  return path ?? (volume ? `/${volume.name}/_data` : null);
}

function inFiles(item: DataItem, { deployment, samples }: Production, { proof, folders }: TestedBackup): Found[] {
  return folders.flatMap(({ part, files, texts }) => {
    const located = locatePart(proof.tree?.parts ?? [], part, proof.copy.made_at);
    if (located === null) return [];
    const { patterns, made_at } = located;
    const madeMs = Date.parse(made_at);
    const match = matchFolder({ files, madeMs }, pathOf(item, deployment), samples.folders.get(item.id) ?? null);
    if (match === null) return [];
    const only = [...patterns, match.folder === '' ? '.' : toOnly(match.folder)].join('/');
    return [{ ...match, part, only, made_at, texts, database: undefined, isAnonymous: false, pages: [] }];
  });
}

function inDumps(item: DataItem, { deployment, samples }: Production, { proof, databases }: TestedBackup): Found[] {
  const engine = serverOf(deployment, item)?.engine;
  // An operator's database without SQL has no server that a dump could be loaded into.
  if (engine === undefined) return [];
  const wanted = SERVER_PRODUCTS[engine].engine;
  const tables = samples.tables.get(item.id)?.map(plainTable) ?? null;
  return databases.flatMap(({ part, kind, isOneOfSeveral, texts, pages, ...dump }) => {
    const located = locatePart(proof.tree?.parts ?? [], part, proof.copy.made_at);
    if (located === null) return [];
    const { patterns, made_at } = located;
    const recorded = dump.name ?? (part === '' ? proof.backup.source.database : undefined) ?? null;
    const name = recorded === null || (UNNAMED.test(recorded) && recorded !== item.name) ? null : recorded;
    const match = matchDatabase({ name, tables: dump.tables.map(plainTable) }, item.name, tables);
    if (kind !== wanted || match === null) return [];
    const only = part === '' ? undefined : patterns.join('/');
    const database = isOneOfSeveral ? (dump.name ?? undefined) : undefined;
    return [{ ...match, part, folder: '', only, made_at, database, texts, pages, isAnonymous: name === null }];
  });
}

/** @param offers Keyed by the id of the data item. */
export function proposeCovers(offers: ReadonlyMap<string, readonly OfferedBackup[]>): Record<string, string> {
  const clear = [...offers].flatMap(([item, [first, ...others]]) => {
    if (first?.is_match !== true) return [];
    const hasRival = first.isAnonymous && others.some((other) => other.is_match && jobOf(other) !== jobOf(first));
    return hasRival ? [] : [[item, first.id] as const];
  });
  return Object.fromEntries(clear.filter(([, id]) => clear.filter(([, other]) => other === id).length === 1));
}
