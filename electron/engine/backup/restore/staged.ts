/** What a restore has read out of a backup before it touches the target. */
import type { BackupEngine } from '../../../contract/check.ts';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import type { CountedTable, DatedCopy, RecognisedBackup } from '../../../contract/prove.ts';
import type { FileOwners } from '../core/restored-files.ts';
import type { OwnedDump } from '../formats/format.ts';
import { repositoryOf } from '../formats/formats.ts';
import type { WantedPaths } from '../judge/judge-demands.ts';
import type { NewestRow } from './newest-row.ts';
import type { RestoreTarget } from './restore-target.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

export interface RestoreOrder {
  target: RestoreTarget;
  only: string | null;
  /** Which of several databases in the backup. */
  database: string | undefined;
  /** A database that has nothing that a dump could replace. */
  isTargetEmpty: boolean;
  /** Of a `restore` step. It keeps owners and rights, and replaces a whole database. */
  step?: { newest: string; wanted: WantedPaths };
}

/** The copy itself, or a backup inside it. */
export interface Level {
  engine: BackupEngine;
  /** Of the copy; of a part, its path inside the level before. */
  name: string;
  isFolder: boolean;
  layers: readonly string[];
  cipher: KnownAnswer | undefined;
  /** Filled when the level has been read. */
  evidence: BackupFacts;
}

export function levelOfCopy({ layers, cipher }: RecognisedBackup, { name }: DatedCopy, engine: BackupEngine): Level {
  return { engine, name, isFolder: repositoryOf(engine) !== null, layers, cipher, evidence: {} };
}

export interface StagedDatabase {
  /** In the staged folder. */
  file: string;
  /** The dump as it was made, and not as a scratch server wrote it again. */
  isOriginal: boolean;
  /** Its name, where the backup creates it by itself. */
  database: string | null;
  table: string | null;
  tables: CountedTable[];
  /** What the target must not have. */
  names: string[];
  /** That the file names. */
  roles: string[];
  /** Of a dump that was staged with its owners. `tables` is empty then if this laptop has no server for it. */
  owned?: OwnedDump;
  /** What the query `newest` has answered. */
  newest?: NewestRow | undefined;
}

export type StagedContent =
  /** `paths` is null for all files. */
  | { kind: 'files'; paths: string[] | null; owners?: FileOwners | undefined }
  /** The backup itself, decrypted and unpacked. `file` is null where the folder is a server's data folder. */
  | { kind: 'plain'; file: string | null }
  | ({ kind: 'database' } & StagedDatabase);

export type Staged = StagedContent & {
  /** A scratch folder that holds it. */
  folder: string;
  /** From the outside in. */
  way: readonly Level[];
};

/** Empty for the copy itself. */
export const partOf = (way: readonly Level[]): string =>
  way
    .slice(1)
    .map(({ name }) => name)
    .join('/');

/** "shop.sql" of "db/shop.sql.gz.age". */
export function plainName(name: string): string {
  const base = name.replace(/\/+$/u, '').replace(/^.*\//su, '');
  return base.replace(/(?<=.)(?:\.(?:gz|zstd?|xz|bz2|lz4|lz|lzma|zip|age|gpg|pgp|asc|enc|0\d\d|aa|part-?0+))+$/iu, '');
}
