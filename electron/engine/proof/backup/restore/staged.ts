/** What a restore has read out of a backup before it touches the target. */
import type { BackupEngine } from '../../../../contract/check.ts';
import type { KnownAnswer } from '../../../../contract/known-answer.ts';
import type { CountedTable } from '../../../../contract/prove.ts';
import type { Evidence } from '../../../../contract/readiness.ts';
import type { RestoreTarget } from './restore-target.ts';

export interface RestoreOrder {
  target: RestoreTarget;
  only: string | null;
  /** Which of several databases in the backup. */
  database: string | undefined;
  /** A database that has nothing that a dump could replace. */
  isTargetEmpty: boolean;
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
  evidence: Evidence;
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
}

export type StagedContent =
  /** `paths` is null for all files. */
  | { kind: 'files'; paths: string[] | null }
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
