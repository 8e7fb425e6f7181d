/** The context shared by the modules of an active run: its state, journal access and the dependencies of effects. */
import type { SandboxClient } from '../../../sandbox/host-group.ts';
import type { Company, FindAwaitedSystems } from '../state/awaited-systems.ts';
import type { RestorePointSlot } from '../../../../contract/restore-points.ts';
import type { RunEventBody } from '../../../../contract/run/events.ts';
import type { RunState, StepState } from '../state/state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import type { Clock } from '../../../base/platform/clock.ts';
import type { Journal, JournalReader } from '../../../audit-log/journal/journal.ts';
import type { RecoveryKeyAccess } from '../../../audit-log/credentials/recovery-key-access.ts';
import type { Keychain } from '../../../base/secrets/keychain.ts';
import type { SecretStore } from '../../../base/secrets/secret.ts';
import type { Redactor } from '../../../base/secrets/redactor.ts';
import type { RunTool } from '../../../base/tool/tool.ts';
import type { TemplateVariables } from '../rules/template-variables.ts';
import type { CheckResult } from '../../../../contract/readiness.ts';
import type { RebuildRecords } from '../../../rebuild/context.ts';
import type { StandbyRecords } from './standby/standby-records.ts';

export interface RunContext {
  readonly id: string;
  readonly runState: RunState;
  readonly clock: Clock;
  readonly runTool: RunTool;
  readonly journal: Journal;
  /** The data folder's journal. It differs from `journal` in a nightly rehearsal. */
  readonly folderJournal: JournalReader;
  readonly dataDir: string;
  readonly runDir: string;
  readonly nodePath: string;
  readonly secrets: SecretStore;
  readonly processEnv: Readonly<Record<string, string | undefined>>;
  readonly keychain: Keychain;
  /** Access to recovery keys, or null if there is no key register. */
  readonly escrow: RecoveryKeyAccess | null;
  /** Lists the restore points of a live run. */
  offerRestorePoints(others: Readonly<Record<string, string>>, signal: AbortSignal): Promise<RestorePointSlot[]>;
  /** Returns the latest results of the readiness checks. */
  checksOf(runbook: string): readonly CheckResult[];
  /** Returns null if there is no data folder to record a rebuild in. */
  rebuildRecords(runbook: string): RebuildRecords | null;
  readonly standbys?: StandbyRecords | undefined;
  /** The conductor of an incident sets it. */
  findAwaitedSystems?: FindAwaitedSystems;
  company?: Company;
  /** Returns null unless the run's sandbox has a network for a client. */
  sandboxClient(): SandboxClient | null;
  /** Invalidates the redactor after the secrets have changed. */
  secretsChanged(): void;
  /** When this returns, the events are durable and applied to the state. */
  append(events: readonly RunEventBody[], actor?: string): void;
  /**
   * Resolves when the events are durable. After a disk error, the events are rebuilt and the write is retried. Rejects
   * if the run is suspended or `signal` aborts, so an effect never starts without a journaled intent.
   */
  record(events: () => readonly RunEventBody[], signal?: AbortSignal): Promise<void>;
  /**
   * Queues a progress event for an effect whose intent is already durable. It is flushed within milliseconds or with
   * the next event. `refused` is called if the write fails.
   */
  enqueueEvent(event: RunEventBody, refused: (thrown: unknown) => void): void;
  /** Streams a step's masked output to watchers. */
  publishOutput(step: string, offset: number, bytes: Uint8Array): void;
  templateVariables(scope: string): TemplateVariables;
  /** Returns the base environment for tools in a scope, without the step's own `env`. */
  toolEnvironment(scope: string): Record<string, string>;
  /** Returns a redactor that masks every secret held by this run. */
  redactor(): Redactor;
  now(): ClockReading;
  /** Reports an internal error that occurred outside a command, and journals it if possible. */
  fault(thrown: unknown): void;
  /** Sets the keystroke handler for a step's terminal. Pass null when the terminal closes. */
  setTerminalInput(step: string, type: ((text: string) => void) | null): void;
  /** Tracks a step's background service until the run ends. */
  registerService(step: string, service: BackgroundService): void;
}

/** An effect of a step that is in progress. */
export interface StepExecution {
  readonly step: StepState;
  readonly signal: AbortSignal;
}

export function processMarker(run: string, step: string, attempt: number): string {
  return `${run}/${step}/${attempt}`;
}

/** A process that runs in the background during the run. */
export interface BackgroundService {
  /** Stops the service and its child processes. Resolves when they have exited. */
  stop(): Promise<void>;
  /** Lets the service keep running after this process exits. */
  detach(): Promise<void>;
}
