/** The input of a plan: the path through the tree to what is restored, and the target. Plain data. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { BackupEngine } from '../../../contract/check.ts';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import type { BackupSource } from '../../../contract/prove.ts';
import type { ServerAddress } from '../contents/server-client.ts';
import type { SqlDialect } from '../contents/sql-dialects.ts';
import type { OwnedDump } from '../formats/format.ts';
import { anyEnding } from '../names/endings.ts';

export type RestoreTarget =
  | { kind: 'folder'; at: string }
  | { kind: 'file'; at: string; dialect: SqlDialect }
  | { kind: 'server'; at: string; dialect: SqlDialect; address: ServerAddress };

/** A node on the path: the backup itself, or a backup inside it. */
export interface Level {
  engine: BackupEngine;
  /** The name of the backup, or the path of a part inside the previous level. */
  name: string;
  isFolder: boolean;
  layers: readonly string[];
  cipher: KnownAnswer | undefined;
  /** Filled in when the level has been read. */
  evidence: BackupFacts;
}

export interface TakenDatabase {
  kind: 'database';
  /** Its name in the staging folder. */
  file: string;
  /** Its name, if the backup creates it. */
  database: string | null;
  table: string | null;
  /** Set if the file comes from the backup itself. Otherwise a temporary server has dumped it again, without owners. */
  owned?: OwnedDump | undefined;
}

/** What is taken from the last level. */
export type Taken =
  /** `paths` is null for all files. */
  | { kind: 'files'; paths: string[] | null }
  /** The backup itself, decrypted and decompressed. `file` is null for the data folder of a server. */
  | { kind: 'plain'; file: string | null }
  | TakenDatabase;

export interface OpenedPath {
  /** The address of the backup. */
  at: string;
  source: BackupSource;
  hasPassphrase: boolean;
  /** From the outside in. */
  way: readonly Level[];
  /** Null if the restore did not get that far. */
  taken: Taken | null;
}

/** Empty for the backup itself. */
export const partOf = (way: readonly Level[]): string =>
  way
    .slice(1)
    .map(({ name }) => name)
    .join('/');

/** Compression, encryption, and the first piece of a split file. */
const LAYER_ENDINGS = new RegExp(
  String.raw`(?<=.)(?:${anyEnding('compression', 'encryption')}|\.(?:zip|asc|0\d\d|aa|part-?0+))+$`,
  'iu',
);

/** "shop.sql" for "db/shop.sql.gz.age". */
export function plainName(name: string): string {
  const base = name.replace(/\/+$/u, '').replace(/^.*\//su, '');
  return base.replace(LAYER_ENDINGS, '');
}
