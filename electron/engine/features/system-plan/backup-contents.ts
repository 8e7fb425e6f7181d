/** What a backup contains, collected during its restore test. It includes production data, so it is never stored. */
import { Readable } from 'node:stream';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import type { DatabaseId } from '../../../contract/databases.ts';
import type { FileList } from '../../backups/core/file-list.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { ArchiveBytes } from '../../databases/postgres/dump/archive-bytes.ts';
import { readArchiveHead } from '../../databases/postgres/dump/archive-head.ts';
import type { VeleroListing } from '../../../contract/velero.ts';
import { engineOfFormat } from '../../databases/registry.ts';
import { listWithoutSql } from '../../detection/formats/database-contents.ts';
import { type KnownPage, sampleDatabase, sampleFileNames } from './health-check/backup-texts.ts';
import { type ColumnValues, sampleEncryptedValues } from '../../snapshots/checks/master-key/find-values.ts';
import { findLayouts, type FoundLayout } from '../../detection/applications/find-layouts.ts';
import { matchDump, type MatchedDump, type MatchedFolder, matchFolders, type Production } from './match-contents.ts';
import { headOfInput } from '../../backups/layers/open-content.ts';

/** Files that only their application can import. `root` is their folder in the part, with a trailing slash, or empty. */
export interface ApplicationExport extends Pick<FoundLayout, 'application' | 'root'> {
  part: string;
}

export interface BackupContents {
  exports?: ApplicationExport[];
  velero?: VeleroListing;
  /** `part` is the path of a nested archive or dump, and is empty for the backup itself. */
  folders: { part: string; files: FileList; texts: string[]; matches: MatchedFolder[] }[];
  databases: {
    part: string;
    kind: DatabaseId | null;
    /** Set if the dump records it. */
    name: string | null;
    isOneOfSeveral: boolean;
    tables: string[];
    matches: MatchedDump[];
    texts: string[];
    pages: KnownPage[];
    encrypted?: ColumnValues[];
  }[];
}

export interface TestedBackup extends BackupContents {
  proof: RestoreTest;
  passphrase: Uint8Array | undefined;
  /** The secret of the existing system that the passphrase was read from. */
  ownKey: string | undefined;
  /** The entry of the passphrase in the credential store, if systems share it. */
  credential?: string | undefined;
}

export const partOf = ({ name, isPart }: OpenedContent): string => (isPart ? name : '');

export function databasesIn({ restored }: OpenedContent) {
  const named = restored?.databases?.filter(({ role }) => role === 'application') ?? [];
  return named.length > 0 || restored === null ? named : [{ name: null, query: restored.query }];
}

/** A pg_dump archive names its database in its header, but is restored under any name. */
async function readArchivedName({ engine, input }: OpenedContent): Promise<string | null> {
  const head = engine === 'postgres-custom' && input !== null ? await headOfInput(input) : null;
  const found = head && (await readArchiveHead(new ArchiveBytes(Readable.from([head]))).catch(() => null));
  return found?.database ?? null;
}

async function findExports(opened: OpenedContent, signal: AbortSignal): Promise<ApplicationExport[]> {
  const files = opened.restored?.files;
  const layouts = files === undefined ? [] : await findLayouts(files, opened.name, signal);
  const exports = layouts.filter(({ isExport }) => isExport);
  return exports.map(({ application, root }) => ({ application, root, part: partOf(opened) }));
}

/**
 * Samples the content once, and matches it with the data of each system.
 * @param into What has been collected so far for each system.
 */
export async function collectContents(
  into: ReadonlyMap<Production, BackupContents>,
  opened: OpenedContent,
  signal: AbortSignal,
): Promise<void> {
  const { files, velero } = opened.restored ?? {};
  if (velero !== undefined && !opened.isPart) {
    for (const contents of into.values()) contents.velero = velero;
    return;
  }
  const exports = await findExports(opened, signal);
  const texts = files === undefined ? [] : sampleFileNames(files);
  const dumps = await sampleDumps(opened);
  for (const [production, contents] of into) {
    contents.exports = [...(contents.exports ?? []), ...exports];
    if (files !== undefined) {
      const matches = await matchFolders(opened, files, production);
      contents.folders.push({ part: partOf(opened), files: files.list, texts, matches });
    }
    for (const [name, dump] of dumps)
      contents.databases.push({ ...dump, matches: await matchDump(opened, name, production) });
  }
}

/** The result is keyed by the name under which each database was restored. */
async function sampleDumps(opened: OpenedContent) {
  const dumps = new Map<string | null, Omit<BackupContents['databases'][number], 'matches'>>();
  const part = partOf(opened);
  const { dialect } = FORMATS[opened.engine].content;
  const kind = engineOfFormat(opened.engine)?.id ?? null;
  // The target selects among the databases of such a dump, so the backup's entry does not have to.
  for (const [name, tables] of await listWithoutSql(opened))
    dumps.set(name, { part, kind, name, tables, isOneOfSeveral: false, texts: [], pages: [], encrypted: [] });
  if (dialect === undefined) return dumps;
  const databases = databasesIn(opened);
  const archived = await readArchivedName(opened);
  const unloaded = [...(opened.dump?.databases ?? [])].filter(([, { hasTables }]) => hasTables);
  for (const [name, counted] of unloaded) {
    const about = { part, name: archived ?? (name || null), kind, isOneOfSeveral: unloaded.length > 1 };
    dumps.set(name || null, { ...about, tables: counted.totals().map((table) => table.name), texts: [], pages: [] });
  }
  for (const { name, query } of databases) {
    const about = { part, name: archived ?? name, kind, isOneOfSeveral: databases.length > 1 };
    const { columns: encrypted } = await sampleEncryptedValues(dialect, query);
    dumps.set(name, { ...about, encrypted, ...(await sampleDatabase(dialect, query)) });
  }
  return dumps;
}
