/** The results of reading a backup in full. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { CountedTable } from '../../../contract/restore-test.ts';
import type { StatedBackupTime } from '../names/made-at.ts';
import type { DumpSummary } from './dump-summary.ts';
import type { LevelResult } from './levels.ts';
import { type RestoredBackup, type RestoredContent, RestoreFailed, type ServerVersion } from './restored.ts';

export interface BackupInspection {
  listed: LevelResult;
  /** Result of the format's built-in integrity check, or null if listing already failed. */
  intact: LevelResult | null;
  facts?: BackupFacts;
  /** Source server, if the backup records it. */
  dumpedFrom?: ServerVersion;
  /** Size after a restore in bytes, if larger than the backup. */
  restoredSize?: number;
  /** Creation time recorded in the backup. It takes precedence over the file name and mtime. */
  madeAt?: StatedBackupTime;
}

/** `inspection` is set if the restore has read the whole backup. It replaces a preview. */
export type InspectedRestore = RestoredBackup & { inspection?: BackupInspection };

/** A dump that was read into the target of a restore. */
export interface SentDump {
  inspection: BackupInspection;
  /** Queries the target. Null if that is not possible. */
  restored: RestoredContent | null;
  dump: DumpSummary;
  counts: { tables: readonly CountedTable[]; databases: readonly { name: string }[] };
  /** Sentences without a trailing full stop. */
  warnings: readonly string[];
  note: string | undefined;
}

/** The target has rejected the dump because of the dump's own content. */
export class DumpRejected extends RestoreFailed {}

/** @throws RestoreFailed unless the backup could be listed */
export function requireListed(inspection: BackupInspection): BackupInspection {
  const { listed } = inspection;
  if (listed.ok === false) throw new RestoreFailed(listed.detail, listed.fault);
  return inspection;
}
