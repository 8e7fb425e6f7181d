/** Types for a restore request, and for the data that is staged before the target is modified. */
import type { FetchListed } from '../../backups/core/repository-source.ts';
import type { FetchedFolder, CreateDestination, DeliveredFiles } from './file-delivery.ts';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { CountedTable, DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import { ENGINES } from '../../databases/registry.ts';
import type { Content } from '../../backups/contents/content.ts';
import type { DumpToLoad, OpenedContent } from '../../backups/core/context.ts';
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import type { CorruptFilesPolicy } from '../../backups/core/reading.ts';
import type { ForeignKey } from '../../backups/core/restored.ts';
import type { OwnedDump } from '../../backups/formats/dump-pass.ts';
import { repositoryOf } from '../../detection/formats/registry.ts';
import type { WantedPaths } from '../judge/judge-demands.ts';
import type { Level, RestoreTarget, Taken, TakenDatabase } from '../plan/opened-path.ts';
import { databaseContentOf } from '../../detection/formats/database-contents.ts';
import type { TargetDump } from '../target-dumps/target-dump.ts';
import type { LatestRow } from './latest-row.ts';

/** Receives `OwnedDump.logins` or `DumpPass.lateLogins`, and returns the statements that apply them. */
export type UpdateLogins = (logins: ReadonlyMap<string, string>) => string;

/** How a dump reaches a database server. */
export interface DumpDelivery {
  receiver: DataReceiver;
  /** The folder from which the plan's actions read their input files. */
  folder: string;
  /** The name that a single database has on the target. */
  database: string;
  /** Empty to keep the owners from the backup. */
  owner: string;
  /** How live data survives a failed load: by a swap at the end, or because the load can simply be discarded. */
  undo: 'swap' | 'discard' | 'impossible';
  /**
   * Called if the whole dump is known before the load. False skips the load, so the caller must then reject the result.
   * An argument is null if it is unknown.
   */
  accepts(tables: readonly CountedTable[] | null, madeMs: number | null): boolean;
  /** Throws EngineError if the dump would overwrite something. */
  requireFree?(dump: Pick<StagedDatabase, 'names' | 'owned'>): Promise<void>;
  /** Called with what the start of a dump says, before it is sent. It throws to prevent that. */
  beforeLoading?: ((dump: DumpToLoad) => Promise<void>) | undefined;
  updateLogins?: UpdateLogins | undefined;
  /** Set if the target may restore the dump from its repository, and load it itself. */
  onTarget?: TargetDump;
}

export interface BackupRestoreRequest {
  /** Only a `restore` step can use the target `all-databases`. */
  target: RestoreTarget | { kind: 'all-databases'; content: Content };
  only: string | null;
  /** Selects one of several databases in the backup. */
  database: string | undefined;
  /** Returns true if the dump can be loaded into the target with its owners and privileges. */
  takesOwners(dump: OwnedDump): boolean;
  /** Where the files for a folder target go. By default, they are staged on this laptop. */
  destination?: CreateDestination;
  delivery?: DumpDelivery;
  /** See `ReadTask`. A repository inside another backup is always read by this laptop. */
  fetchListed?: (...listed: Parameters<FetchListed>) => Promise<FetchedFolder>;
  step?: { newest: string; wanted: WantedPaths };
  /** Called for the backup and for each nested backup that is opened. */
  onOpened?: ((content: OpenedContent) => Promise<void>) | undefined;
  corruptFiles?: CorruptFilesPolicy | undefined;
}

/**
 * Returns true if this content type can be restored to the target. For a folder target, only SQL databases support
 * partial export.
 */
export function takes({ target }: Pick<BackupRestoreRequest, 'target'>, content: Content): boolean {
  if (target.kind === 'all-databases') return content === target.content;
  return content.dialect !== undefined && (target.kind === 'folder' || content.dialect === target.dialect);
}

export function programOfTarget(target: Exclude<BackupRestoreRequest['target'], { kind: 'folder' }>): string {
  const { id, family = '' } = ENGINES.find((engine) => takes({ target }, databaseContentOf(engine.id))) ?? {};
  return (id && databaseContentOf(id).dialect?.client?.title) ?? family;
}

export function levelOfCopy(
  { layers, cipher }: RecognisedBackup,
  { name }: DatedRestorePoint,
  engine: BackupFormatId,
): Level {
  return { engine, name, isFolder: repositoryOf(engine) !== null, layers, cipher, evidence: {} };
}

export interface StagedDatabase extends TakenDatabase {
  /** Empty if the rows could not be counted. For a full-server dump, `part` is each table's database. */
  tables: CountedTable[];
  /** Names of objects that must not already exist in the target. */
  names: string[];
  /** Set if the dump was streamed, so `file` does not exist. `lateRoles` were created by the load itself. */
  sent?: { lateRoles: readonly string[] };
  /** For a single table, the keys from and to it, which the file leaves out. */
  foreignKeys?: ForeignKey[] | undefined;
  /** Result of the `newest` query. */
  newest?: LatestRow | undefined;
}

export type StagedContent = (Exclude<Taken, TakenDatabase> & Omit<DeliveredFiles, 'paths'>) | StagedDatabase;

export type Staged = StagedContent & {
  /** Temporary folder that contains the staged data. */
  folder: string;
  /** Outermost level first. */
  way: readonly Level[];
};
