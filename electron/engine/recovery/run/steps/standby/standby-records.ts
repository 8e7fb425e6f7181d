/** What a refresh and a failover need of the data folder. */
import type { OfferedRestorePoint } from '../../../../../contract/restore-points.ts';
import type { Runbook } from '../../../../../contract/runbook.ts';
import type { StandbyState } from '../../../../../contract/standby.ts';
import type { StandbyEvent } from '../../../../rebuild/standby-events.ts';

/** A restored backup, with the parameter that selects it in a live run. */
export interface VerifiedPoint {
  slot: string;
  point: OfferedRestorePoint;
}

export interface StandbyRecords {
  /**
   * Returns null if the standby holds nothing of the system.
   * @throws EngineError if it does not answer
   */
  readState(runbook: Runbook, values: Readonly<Record<string, string>>): Promise<StandbyState | null>;
  /**
   * Tests the restored backups that have no result yet.
   * @param restored Their names, by step.
   * @returns them by step, or the reason why one must not be kept
   */
  verify(
    runbook: string,
    restored: ReadonlyMap<string, string>,
    signal: AbortSignal,
  ): Promise<Map<string, VerifiedPoint> | string>;
  record(event: StandbyEvent): void;
}
