/** A route moves the data of one restore point to a step's target, and verifies it there. It knows no run. */
import type { DatedRestorePoint, RecognisedBackup } from '../../../../contract/restore-test.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { CheckVerdict } from '../../../backups/core/outcome.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';
import type { PreparedInput } from '../../staging/prepared-input.ts';
import type { BackupRestoreRequest } from '../../staging/staged.ts';
import type { DiscardingFolder } from '../discarding-target.ts';
import type { StepRestore } from '../step-restore.ts';
import type { TargetFolder } from '../target-folder.ts';

export interface SelectedPoint {
  order: StageRequest;
  restore: StepRestore;
  backup: RecognisedBackup;
  copy: DatedRestorePoint;
  time: string | undefined;
  /** Lets a WAL archive end before that time. */
  isCutoff?: boolean | undefined;
}

export interface OpenedPoint extends SelectedPoint {
  spec: BackupSpec;
  /** What the step takes from the backup. */
  request: BackupRestoreRequest & Required<Pick<BackupRestoreRequest, 'delivery' | 'step'>>;
  /** The staging folder on the target. Each route finds what an earlier one has left there. */
  folder: TargetFolder | DiscardingFolder;
  /** A private folder on this laptop. */
  scratchDir: string;
}

/** The facts of the staged data, or the reason why the backup cannot be restored. */
export type Restored = PreparedInput | CheckVerdict;

/** Says nothing against the backup, so the next route is tried. Its message is a clause that says why. */
export class RouteClosed extends Error {
  override readonly name = 'RouteClosed';
}

/** @throws RouteClosed, after it has removed its own work */
export type Route = (point: OpenedPoint, context: BackupContext) => Promise<Restored>;
