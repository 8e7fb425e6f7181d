/** Lists the backups that may cover each data item, and selects those that the evidence leaves no doubt about. */
import { posix } from 'node:path';
import type { BackupChoice } from '../../../contract/add-system.ts';
import { isProven } from '../../../contract/nightly.ts';
import type { ProofNode } from '../../../contract/proof-tree.ts';
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { type DataMatch, matchDatabase, matchFolder } from '../cover/match-data.ts';
import { serverOf } from '../definition/rebuild/data-of-place.ts';
import type { DataSamples } from '../sources/sample-data.ts';
import type { TestedBackup } from './backup-contents.ts';
import type { KnownPage } from './health-check/backup-texts.ts';
import { toOnly, UNNAMED } from './offer-parts.ts';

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

type Found = DataMatch & Omit<OfferedBackup, keyof BackupChoice | 'tested'>;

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
  return backups
    .flatMap((tested) => {
      const { backup, copy, tree } = tested.proof;
      const found = item.kind === 'database' ? inDumps(item, production, tested) : inFiles(item, production, tested);
      return found
        .filter(({ part }) => isVerified(tree?.parts ?? [], part))
        .map(({ isMatch, ...one }) => {
          const inner = [one.only === '.' ? undefined : one.only, one.database].filter((name) => name !== undefined);
          const title = [posix.basename(backup.pattern), backup.source.stanza ?? [], inner].flat().join(' › ');
          const id = [backup.pattern, backup.source.stanza, one.only, one.database].join('\n');
          return { ...one, id, title, tested, backup: backup.pattern, made_at: copy.made_at, is_match: isMatch };
        });
    })
    .toSorted(
      (a, b) =>
        Number(b.is_match) - Number(a.is_match) ||
        Number(a.isAnonymous) - Number(b.isAnonymous) ||
        Date.parse(b.made_at) - Date.parse(a.made_at),
    );
}

function isVerified(nodes: readonly ProofNode[], part: string): boolean {
  return nodes.every(({ name, outcome, parts }) => {
    if (name === part) return isProven(outcome);
    return !part.startsWith(`${name}/`) || isVerified(parts, part.slice(name.length + 1));
  });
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
  const madeMs = Date.parse(proof.copy.made_at);
  return folders.flatMap(({ part, files, texts }) => {
    const match = matchFolder({ files, madeMs }, pathOf(item, deployment), samples.folders.get(item.id) ?? null);
    if (match === null) return [];
    const only = [...(part === '' ? [] : [toOnly(part)]), match.folder === '' ? '.' : toOnly(match.folder)].join('/');
    return [{ ...match, part, only, texts, database: undefined, isAnonymous: false, pages: [] }];
  });
}

function inDumps(item: DataItem, { deployment, samples }: Production, { proof, databases }: TestedBackup): Found[] {
  const engine = serverOf(deployment, item)?.engine;
  // An operator's database without SQL has no server that a dump could be loaded into.
  if (engine === undefined) return [];
  const wanted = engine === 'postgres' ? 'postgres' : 'mysql';
  const tables = samples.tables.get(item.id)?.map(plainTable) ?? null;
  return databases.flatMap(({ part, kind, isOneOfSeveral, texts, pages, ...dump }) => {
    const recorded = dump.name ?? (part === '' ? proof.backup.source.database : undefined) ?? null;
    const name = recorded === null || (UNNAMED.test(recorded) && recorded !== item.name) ? null : recorded;
    const match = matchDatabase({ name, tables: dump.tables.map(plainTable) }, item.name, tables);
    if (kind !== wanted || match === null) return [];
    const only = part === '' ? undefined : toOnly(part);
    const database = isOneOfSeveral ? (dump.name ?? undefined) : undefined;
    return [{ ...match, part, folder: '', only, database, texts, pages, isAnonymous: name === null }];
  });
}

/** @param offers Keyed by the id of the data item. */
export function proposeCovers(offers: ReadonlyMap<string, readonly OfferedBackup[]>): Record<string, string> {
  const clear = [...offers].flatMap(([item, [first, second]]) =>
    first?.is_match !== true || (first.isAnonymous && second?.is_match === true) ? [] : [[item, first.id] as const],
  );
  return Object.fromEntries(clear.filter(([, id]) => clear.filter(([, other]) => other === id).length === 1));
}
