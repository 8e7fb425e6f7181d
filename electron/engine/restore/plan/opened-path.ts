/** Input for a restore plan, as plain data: the path through the tree to the selected content, and the target. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import type { BackupSource } from '../../../contract/restore-test.ts';
import type { ServerAddress } from '../../backups/contents/server-client.ts';
import type { SqlDialect } from '../../backups/contents/sql-dialects.ts';
import type { OwnedDump } from '../../backups/formats/dump-pass.ts';
import { anyExtension } from '../../backups/names/extensions.ts';

export type RestoreTarget =
  | { kind: 'folder'; at: string }
  | { kind: 'file'; at: string; dialect: SqlDialect }
  | { kind: 'server'; at: string; dialect: SqlDialect; address: ServerAddress };

/** A node on the path: either the backup itself or a nested backup. */
export interface Level {
  engine: BackupFormatId;
  /** Name of the backup, or path of a part within the previous level. */
  name: string;
  isFolder: boolean;
  layers: readonly string[];
  cipher: KnownAnswer | undefined;
  /** Populated once the level has been read. */
  evidence: BackupFacts;
  /** For a nested dump or archive, when it was created. */
  madeMs?: number | undefined;
  /** The path of a later part of its series, which `only` does not match. */
  successor?: string | undefined;
}

export interface TakenDatabase {
  kind: 'database';
  /** File name in the staging folder. */
  file: string;
  /** Database name, if the backup creates the database. */
  database: string | null;
  table: string | null;
  /**
   * Set if the file comes directly from the backup. Otherwise it was re-dumped from a temporary server, without owners.
   */
  owned?: OwnedDump | undefined;
}

/** The content extracted from the last level. */
export type Taken =
  /** `paths` is null if all files are selected. */
  | { kind: 'files'; paths: string[] | null }
  /** The backup itself, decrypted and decompressed. `file` is null for the data folder of a server. */
  | { kind: 'plain'; file: string | null }
  | TakenDatabase;

export interface OpenedPath {
  /** Address of the backup. */
  at: string;
  source: BackupSource;
  hasPassphrase: boolean;
  /** Outermost level first. */
  way: readonly Level[];
  /** Null if the restore did not get that far. */
  taken: Taken | null;
}

/** Returns the path of the innermost part, or an empty string for the backup itself. */
export const partOf = (way: readonly Level[]): string =>
  way
    .slice(1)
    .map(({ name }) => name)
    .join('/');

/** Extensions for compression, encryption and the first piece of a split file. */
const LAYER_ENDINGS = new RegExp(
  String.raw`(?<=.)(?:${anyExtension('compression', 'encryption')}|\.(?:zip|asc|0\d\d|aa|part-?0+))+$`,
  'iu',
);

/** Returns "shop.sql" for "db/shop.sql.gz.age". */
export function plainName(name: string): string {
  const base = name.replace(/\/+$/u, '').replace(/^.*\//su, '');
  return base.replace(LAYER_ENDINGS, '');
}
