/** What a backup contains, collected during its restore test. It includes production data, so it is never stored. */
import type { BackupProof } from '../../../contract/prove.ts';
import type { OpenedContent } from '../../backup/core/context.ts';
import type { RestoredFile } from '../../backup/core/restored-files.ts';
import { FORMATS } from '../../backup/formats/formats.ts';
import { type KnownPage, sampleDatabase, sampleFileNames } from './health-check/backup-texts.ts';
import { databaseKindOf } from './offer-parts.ts';

export interface BackupContents {
  /** `part` is the path of a nested archive or dump, and is empty for the backup itself. */
  folders: { part: string; files: readonly RestoredFile[]; texts: string[] }[];
  databases: {
    part: string;
    kind: ReturnType<typeof databaseKindOf>;
    /** Set if the dump creates the database. */
    name: string | null;
    isOneOfSeveral: boolean;
    tables: string[];
    texts: string[];
    pages: KnownPage[];
  }[];
}

export interface TestedBackup extends BackupContents {
  proof: BackupProof;
  passphrase: Uint8Array | undefined;
}

const MOST_DATABASES = 20;

export const partOf = ({ name, isPart }: OpenedContent): string => (isPart ? name : '');

export function databasesIn({ restored }: OpenedContent) {
  const named = restored?.databases?.filter(({ role }) => role === 'application').slice(0, MOST_DATABASES) ?? [];
  return named.length > 0 || restored === null ? named : [{ name: null, query: restored.query }];
}

export async function collectContents(into: BackupContents, opened: OpenedContent): Promise<void> {
  const [{ engine, restored }, part] = [opened, partOf(opened)];
  const { dialect } = FORMATS[engine].content;
  if (restored?.files !== undefined)
    into.folders.push({ part, files: restored.files.list, texts: sampleFileNames(restored.files) });
  if (dialect === undefined) return;
  const databases = databasesIn(opened);
  for (const { name, query } of databases) {
    const about = { part, name, kind: databaseKindOf(engine), isOneOfSeveral: databases.length > 1 };
    into.databases.push({ ...about, ...(await sampleDatabase(dialect, query)) });
  }
}
