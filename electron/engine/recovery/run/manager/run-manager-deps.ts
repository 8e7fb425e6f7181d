import type { ObservedFault } from '../../../../contract/suspect.ts';
import type { Inject, Runbook } from '../../../../contract/runbook.ts';
import type { ReadinessState } from '../../../../contract/vocabulary.ts';
import type { Journal, JournalReader } from '../../../audit-log/journal/journal.ts';
import type { People } from '../../../audit-log/people/people.ts';
import type { RecoveryKeyAccess } from '../../../audit-log/credentials/recovery-key-access.ts';
import type { Keychain } from '../../../base/secrets/keychain.ts';
import type { FindRunbook } from './start.ts';
import type { Clock } from '../../../base/platform/clock.ts';
import type { RunTool } from '../../../base/tool/tool.ts';
import type { ReadinessReport, CheckResult } from '../../../../contract/readiness.ts';
import type { SecretStore } from '../../../base/secrets/secret.ts';
import type { CheckPlan } from '../../../checks/readiness/plan-checks.ts';
import type { RunToRestore } from '../../point-selection/restore-point-uses.ts';
import type { RestorePointListings, RestorePointOffer } from '../../point-selection/offer-restore-points.ts';
import type { RebuildRecords } from '../../../rebuild/context.ts';
import type { StandbyRecords } from '../steps/standby/standby-records.ts';

type Params = Readonly<Record<string, string>>;

export interface RestorePointAccess {
  /** Secrets that the run already holds. Any others are fetched from the runbook's sources. */
  secrets?: SecretStore;
  listings?: RestorePointListings | undefined;
  /** Stops a listing that uses `secrets`. */
  signal?: AbortSignal | undefined;
}

export type OfferRestorePoints = (run: RunToRestore, access: RestorePointAccess) => Promise<RestorePointOffer[]>;

export interface RunManagerDeps {
  clock: Clock;
  runTool: RunTool;
  journal: Journal;
  /** Set if the runs have a journal of their own. */
  folderJournal?: JournalReader;
  dataDir: string;
  people: People;
  findRunbook: FindRunbook;
  readiness(runbook: Runbook, params: Params): ReadinessState;
  /**
   * Returns the full readiness report, which the run stores for its own report.
   * @param down Defaults to the services currently marked as down.
   */
  checked?(runbook: Runbook, params: Params, down?: readonly string[]): ReadinessReport;
  /** Returns the latest results for a runbook id, which have the sizes of its backups. Defaults to none. */
  checksOf?: ((runbook: string) => readonly CheckResult[]) | undefined;
  /** Returns the checks that `checked` evaluates. */
  planChecks?(runbook: Runbook, params: Params): CheckPlan;
  /** If omitted, no restore points are offered. */
  offerRestorePoints?: OfferRestorePoints;
  /** Returns the backup faults from the runbook's last readiness checks. Defaults to none. */
  faults?(runbook: Runbook, params: Params): (ObservedFault & { check: string })[];
  /** The environment from which tools inherit allowlisted variables. */
  processEnv: Readonly<Record<string, string | undefined>>;
  /** The Node executable for child processes. Defaults to the current executable. */
  nodePath?: string;
  /** The value of `{{blackstart}}`: the path of the command-line executable. */
  blackstart: string;
  /** Defaults to the system keychain. */
  keychain?: Keychain;
  /** Access to recovery keys. If omitted, escrow sources return nothing. */
  escrow?: RecoveryKeyAccess;
  /** Returns generic injects that work with any runbook. Defaults to none. */
  stock?: () => readonly Inject[];
  /** If omitted, a rebuild raises no action items and leaves the system file unchanged. */
  rebuildRecords?: (of: { run: string; runbook: string; by: string }) => RebuildRecords;
  /** Only needed for a system with a standby. */
  standbys?: StandbyRecords;
  /** Prevents the laptop from sleeping during a run. Takes the run ID and returns a release function. */
  inhibitSleep?: (run: string) => () => void;
}
