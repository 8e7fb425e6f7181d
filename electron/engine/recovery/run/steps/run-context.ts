/** What the parts of a running run share: its state, the way into the journal, and what effects need. */
import type { RunEventBody } from '../../../../contract/run/events.ts';
import type { RunState, StepState } from '../../../../contract/run/state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import type { Clock } from '../../../base/platform/clock.ts';
import type { Journal } from '../../../record/journal/journal.ts';
import type { EscrowAccess } from '../../../record/credentials/escrow-access.ts';
import type { Keychain } from '../../../base/secrets/keychain.ts';
import type { SecretStore } from '../../../base/secrets/secret.ts';
import type { Redactor } from '../../../base/secrets/redactor.ts';
import type { RunTool } from '../../../base/tool/tool.ts';
import type { TemplateVariables } from '../rules/template-variables.ts';

export interface RunContext {
  readonly id: string;
  readonly runState: RunState;
  readonly clock: Clock;
  readonly runTool: RunTool;
  readonly journal: Journal;
  readonly dataDir: string;
  readonly runDir: string;
  readonly nodePath: string;
  readonly secrets: SecretStore;
  readonly processEnv: Readonly<Record<string, string | undefined>>;
  readonly keychain: Keychain;
  /** Keys out of escrow; null where there is no register. */
  readonly escrow: EscrowAccess | null;
  /** Secrets changed: what masks them is made again. */
  secretsChanged(): void;
  /** Durable when it returns; the state has taken the events in. */
  append(events: readonly RunEventBody[], actor?: string): void;
  /**
   * Durable when it resolves: a disk that refuses is asked again until it takes the events, which are made again each time. It
   * rejects when the run is left meanwhile, or when `signal` aborts: of an intent that was never recorded nothing is tried.
   */
  record(events: () => readonly RunEventBody[], signal?: AbortSignal): Promise<void>;
  /**
   * For what only tells where an effect is, after its intent is durable: it becomes durable within milliseconds, or with the
   * next event. `refused` is called when the disk does not take it.
   */
  enqueueEvent(event: RunEventBody, refused: (thrown: unknown) => void): void;
  /** Live output of a step, masked, for those who watch. */
  publishOutput(step: string, offset: number, bytes: Uint8Array): void;
  templateVariables(scope: string): TemplateVariables;
  /** Environment of tools of a scope, before a step's own `env`. */
  toolEnvironment(scope: string): Record<string, string>;
  /** Masks every secret that this run holds. */
  redactor(): Redactor;
  now(): ClockReading;
  /** Something of ours failed outside any command: it is reported and, where possible, recorded. */
  fault(thrown: unknown): void;
  /** Where keystrokes for a step on a terminal go; null when it has ended. */
  setTerminalInput(step: string, type: ((text: string) => void) | null): void;
  /** Keeps a background service of a step until the end of the run. */
  registerService(step: string, service: BackgroundService): void;
}

/** One effect of a step while it lasts. */
export interface StepExecution {
  readonly step: StepState;
  readonly signal: AbortSignal;
}

export function processMarker(run: string, step: string, attempt: number): string {
  return `${run}/${step}/${attempt}`;
}

/** A program that goes on beside the run. */
export interface BackgroundService {
  /** Ends it with everything it started; resolves when it has ended. */
  stop(): Promise<void>;
  /** It goes on when this process ends. */
  detach(): Promise<void>;
}
