/** What one `restore` step asks for besides its `StageRequest`: where the data goes, and who may object on the way. */
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import type { NamespaceIds } from '../../../contract/snapshot.ts';
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';
import type { TargetPolicy } from '../../backups/core/repository-source.ts';
import type { FileOwners } from '../../backups/core/restored-files.ts';
import type { DatabaseHost } from '../../databases/postgres/host-restore/host-commands.ts';
import type { BackupRestoreRequest, DumpDelivery } from '../staging/staged.ts';
import type { RootGuard } from '../../comparison/files/shared-root.ts';

export interface StepRestore
  extends
    Pick<BackupRestoreRequest, 'onOpened' | 'corruptFiles'>,
    Pick<DumpDelivery, 'beforeLoading' | 'updateLogins'> {
  /** Takes the data while it is being read. */
  receiver: DataReceiver;
  /** Set if the receiver's host may run restic or Borg itself. */
  targetPolicy?: TargetPolicy | undefined;
  /** Set if the target may restore a physical PostgreSQL backup as its data directory. */
  databaseHost?: DatabaseHost | undefined;
  /** True if a service that the backup's first location depends on is down. */
  isFirstDown: boolean;
  /** A WAL archive that is to be replayed to the incident start may end before it. */
  incidentStartMs?: number | undefined;
  /** Set in a rehearsal, which must not replay the WAL that production has archived since then. */
  rehearsalStartMs?: number | undefined;
  /** In a rebuild, returns the owners that the target's files have in production, or null if they are unknown. */
  productionOwners(): FileOwners | null;
  /** The user namespaces that production's files have been in, the most likely first. */
  namespaces: readonly NamespaceIds[];
  rootGuard: RootGuard | null;
  /** Called with the restore point that the step is about to read. */
  onSelected(backup: RecognisedBackup, copy: DatedRestorePoint): void;
  /** Returns why the step must not read that restore point, or null. */
  refuseCopy(copy: DatedRestorePoint): CheckVerdict | null;
}

/** Knows nothing about production, and accepts any restore point. */
export const plainRestore = (receiver: DataReceiver): StepRestore => ({
  receiver,
  isFirstDown: false,
  productionOwners: () => null,
  namespaces: [],
  rootGuard: null,
  onSelected() {},
  refuseCopy: () => null,
});
