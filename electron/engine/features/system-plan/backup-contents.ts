/** What a backup contains, collected during its restore test. It includes production data, so it is never stored. */
import { Readable } from 'node:stream';
import type { BackupProof } from '../../../contract/prove.ts';
import type { DatabaseId } from '../../../contract/databases.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import { readHead, type RestoredFile } from '../../backups/core/restored-files.ts';
import { FORMATS } from '../../backups/formats/formats.ts';
import { ArchiveBytes } from '../../backups/formats/postgres-dump/archive-bytes.ts';
import { readArchiveHead } from '../../backups/formats/postgres-dump/archive-head.ts';
import { engineOfFormat } from '../../databases/registry.ts';
import { listWithoutSql } from '../../backups/formats/database-contents.ts';
import { type KnownPage, sampleDatabase, sampleFileNames } from './health-check/backup-texts.ts';
import { type ColumnValues, sampleEncryptedValues } from '../../snapshots/checks/master-key/find-values.ts';
import { findLayouts, type FoundLayout } from '../../backups/applications/find-layouts.ts';
import { matchDump, type MatchedDump, type MatchedFolder, matchFolders, type Production } from './match-contents.ts';

/** Files that only their application can import. `root` is their folder in the part, with a trailing slash, or empty. */
export interface ApplicationExport extends Pick<FoundLayout, 'application' | 'root'> {
  part: string;
}

export interface BackupContents {
  exports?: ApplicationExport[];
  /** `part` is the path of a nested archive or dump, and is empty for the backup itself. */
  folders: { part: string; files: readonly RestoredFile[]; texts: string[]; matches: MatchedFolder[] }[];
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
  proof: BackupProof;
  passphrase: Uint8Array | undefined;
  /** The secret of the existing system that the passphrase was read from. */
  ownKey: string | undefined;
}

const MAX_DATABASES = 20;

export const partOf = ({ name, isPart }: OpenedContent): string => (isPart ? name : '');

export function databasesIn({ restored }: OpenedContent) {
  const named = restored?.databases?.filter(({ role }) => role === 'application').slice(0, MAX_DATABASES) ?? [];
  return named.length > 0 || restored === null ? named : [{ name: null, query: restored.query }];
}

/** A pg_dump archive names its database in its header, but is restored under any name. */
async function readArchivedName({ engine, path }: OpenedContent): Promise<string | null> {
  const head = engine === 'postgres-custom' && path !== null ? readHead(path) : null;
  const found = head && (await readArchiveHead(new ArchiveBytes(Readable.from([head]))).catch(() => null));
  return found?.database ?? null;
}

async function findExports(opened: OpenedContent, signal: AbortSignal): Promise<ApplicationExport[]> {
  const files = opened.restored?.files;
  const layouts = files === undefined ? [] : await findLayouts(files, opened.name, signal);
  const exports = layouts.filter(({ isExport }) => isExport);
  return exports.map(({ application, root }) => ({ application, root, part: partOf(opened) }));
}

export async function collectContents(
  into: BackupContents,
  opened: OpenedContent,
  production: Production,
  signal: AbortSignal,
): Promise<void> {
  const exports = await findExports(opened, signal);
  into.exports = [...(into.exports ?? []), ...exports];
  const { engine, restored } = opened;
  const part = partOf(opened);
  const { dialect } = FORMATS[engine].content;
  if (restored?.files !== undefined)
    into.folders.push({
      part,
      files: restored.files.list,
      texts: sampleFileNames(restored.files),
      matches: await matchFolders(opened, restored.files, production),
    });
  const kind = engineOfFormat(engine)?.id ?? null;
  // The target selects among the databases of such a dump, so the backup's entry does not have to.
  for (const [name, tables] of await listWithoutSql(opened))
    into.databases.push({
      part,
      kind,
      name,
      tables,
      matches: await matchDump(opened, name, production),
      isOneOfSeveral: false,
      texts: [],
      pages: [],
      encrypted: [],
    });
  if (dialect === undefined) return;
  const databases = databasesIn(opened);
  const archived = await readArchivedName(opened);
  for (const { name, query } of databases) {
    const about = { part, name: archived ?? name, kind, isOneOfSeveral: databases.length > 1 };
    const { columns: encrypted } = await sampleEncryptedValues(dialect, query);
    const matches = await matchDump(opened, name, production);
    into.databases.push({ ...about, matches, encrypted, ...(await sampleDatabase(dialect, query)) });
  }
}
