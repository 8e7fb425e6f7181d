/** What a restore is asked for, and what it has read out of a backup before it touches the target. */
import type { BackupEngine } from '../../../contract/check.ts';
import type { CountedTable, DatedCopy, RecognisedBackup } from '../../../contract/prove.ts';
import { type Content, MONGO_COLLECTIONS } from '../contents/content.ts';
import type { FileOwners } from '../core/restored-files.ts';
import type { OwnedDump } from '../formats/format.ts';
import { repositoryOf } from '../formats/formats.ts';
import type { WantedPaths } from '../judge/judge-demands.ts';
import type { Level, RestoreTarget, Taken, TakenDatabase } from '../plan/opened-path.ts';
import type { NewestRow } from './newest-row.ts';

export interface RestoreOrder {
  /** Only a `restore` step has the target `all-databases`. */
  target: RestoreTarget | { kind: 'all-databases'; content: Content };
  only: string | null;
  /** Selects one of several databases in the backup. */
  database: string | undefined;
  /** Whether the target can take this dump with its owners and privileges. */
  takesOwners(dump: OwnedDump): boolean;
  step?: { newest: string; wanted: WantedPaths };
}

/** Whether a database with this content can go into the target. Only SQL databases are taken apart for a folder. */
export function takes({ target }: Pick<RestoreOrder, 'target'>, content: Content): boolean {
  if (target.kind === 'all-databases') return content === target.content;
  return content.dialect !== undefined && (target.kind === 'folder' || content.dialect === target.dialect);
}

export function programOfTarget(target: Exclude<RestoreOrder['target'], { kind: 'folder' }>): string {
  if (target.kind === 'all-databases' && target.content === MONGO_COLLECTIONS) return 'MongoDB';
  return (target.kind === 'all-databases' ? target.content : target).dialect?.client?.title ?? 'SQLite';
}

export function levelOfCopy({ layers, cipher }: RecognisedBackup, { name }: DatedCopy, engine: BackupEngine): Level {
  return { engine, name, isFolder: repositoryOf(engine) !== null, layers, cipher, evidence: {} };
}

export interface StagedDatabase extends TakenDatabase {
  /** Empty if this laptop has no server for the dump. Those of a whole server have their database as `part`. */
  tables: CountedTable[];
  /** What the target must not have. */
  names: string[];
  /** The answer to the query `newest`. */
  newest?: NewestRow | undefined;
}

export type StagedContent = (Exclude<Taken, TakenDatabase> & { owners?: FileOwners | undefined }) | StagedDatabase;

export type Staged = StagedContent & {
  /** The temporary folder that contains it. */
  folder: string;
  /** From the outside in. */
  way: readonly Level[];
};
