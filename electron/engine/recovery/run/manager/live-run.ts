/**
 * A run owned by this process. It holds the run state, the only write path to the journal, and the effects in progress.
 *
 * Events are always processed in the same order: persist the event, apply it to the state, notify watchers, and only
 * then execute the next actions.
 */
import type { SandboxClient } from '../../../sandbox/host-group.ts';
import type { Company, FindAwaitedSystems } from '../state/awaited-systems.ts';
import { z } from 'zod';
import { errorMessage } from '../../../../contract/error-message.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { RunView } from '../../../../contract/run.ts';
import { type RunEvent, type RunEventBody, readRunEvent } from '../../../../contract/run/events.ts';
import type { RunState } from '../state/state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import { applyEvent } from '../state/reduce-run.ts';
import { runStatusOf } from '../state/view.ts';
import type { RunStatus } from '../../../../contract/vocabulary.ts';
import type { EventData, Journal, JournalEvent, JournalReader, NewEvent } from '../../../audit-log/journal/journal.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { createRedactor, type SecretRedactor } from '../../../base/secrets/create-redactor.ts';
import { withToolbox } from '../../../checks/readiness/readiness.ts';
import type { Clock } from '../../../base/platform/clock.ts';
import type { RecoveryKeyAccess } from '../../../audit-log/credentials/recovery-key-access.ts';
import type { Keychain } from '../../../base/secrets/keychain.ts';
import type { SecretStore } from '../../../base/secrets/secret.ts';
import type { RunTool } from '../../../base/tool/tool.ts';
import { ClockChanges } from './clock-changes.ts';
import { DISK_RETRY_MS, DiskRetry } from './disk-retry.ts';
import type { ExerciseSources } from '../../tabletop/resolve-act.ts';
import { findNextActions } from '../rules/next-actions.ts';
import { StepExecutor, type StepExecutorContext } from './step-executor.ts';
import type { BackgroundService } from '../steps/run-context.ts';
import {
  type TemplateVariables,
  evaluateCondition,
  exerciseRefusal,
  findFrozenRunbook,
  templateVariables,
} from '../rules/template-variables.ts';
import { guardClients } from './guard-clients.ts';
import type { SandboxResources } from './sandbox-resources.ts';
import { runInjectScheduler } from '../../tabletop/inject-scheduler.ts';
import { handleSurvivors } from './resume.ts';
import { findMissingAgreement } from '../steps/confinement.ts';
import { stopServices } from '../steps/background-services.ts';
import { createRunView } from './run-view.ts';
import { AdHocCommands } from '../ad-hoc/ad-hoc-commands.ts';
import { recordRestorePointsUsed } from '../steps/record-restore-points.ts';
import type { RestorePointOffer } from '../../point-selection/offer-restore-points.ts';
import type { OfferRestorePoints, RunManagerDeps } from './run-manager-deps.ts';
import { paramsOfScope } from './start.ts';
import type { CheckResult } from '../../../../contract/readiness.ts';

export interface LiveRunDeps {
  clock: Clock;
  runTool: RunTool;
  journal: Journal;
  folderJournal?: JournalReader;
  dataDir: string;
  nodePath: string;
  /** The value of `{{blackstart}}`: the command-line executable. */
  blackstart: string;
  processEnv: Readonly<Record<string, string | undefined>>;
  secrets: SecretStore;
  keychain: Keychain;
  escrow: RecoveryKeyAccess | null;
  scratch: SandboxResources;
  exerciseSources: ExerciseSources;
  watch: RunWatcher;
  offerRestorePoints: OfferRestorePoints;
  checksOf?: RunManagerDeps['checksOf'];
  rebuildRecords?: RunManagerDeps['rebuildRecords'];
  standbys?: RunManagerDeps['standbys'];
  /** Called after the end of the run is journaled. */
  ended(): void;
}

export interface RunWatcher {
  event(run: string, event: JournalEvent): void;
  output(run: string, step: string, offset: number, bytes: Uint8Array): void;
  fault(run: string, message: string): void;
}

/**
 * If a tool exits within this time, its start and result share one transaction, which halves the cost of a short step.
 */
const QUEUE_MS = 20;

export class LiveRun implements StepExecutorContext {
  readonly id: string;
  readonly runState: RunState;
  readonly clock: Clock;
  readonly runTool: RunTool;
  readonly journal: Journal;
  readonly folderJournal: JournalReader;
  readonly dataDir: string;
  readonly nodePath: string;
  readonly secrets: SecretStore;
  readonly processEnv: LiveRunDeps['processEnv'];
  readonly keychain: Keychain;
  readonly escrow: RecoveryKeyAccess | null;
  readonly exerciseSources: ExerciseSources;
  readonly scratchResources: SandboxResources;
  readonly commands = new AdHocCommands(this);
  readonly #deps: LiveRunDeps;
  readonly #executor: StepExecutor;
  readonly #services = new Map<string, BackgroundService>();
  readonly #lastOutput = new Map<string, number>();
  readonly #terminalInputs = new Map<string, (text: string) => void>();
  #redactor: { made: SecretRedactor; of: string } | null = null;
  #isAdvancing = false;
  #advanceAgain = false;
  #ending: Promise<void> | null = null;
  #isReleased = false;
  readonly #releaseSignal = new AbortController();
  #isNotStarted = true;
  #isStopping = false;
  readonly #queuedEvents: RunEventBody[] = [];
  #killing: Promise<unknown> = Promise.resolve();
  readonly disk: DiskRetry;
  readonly #clockChanges: ClockChanges;
  /** The reason for a pending checkpoint. If writing it fails, it is retried with the next event. */
  #dueCheckpoint: string | null = null;
  #waiters: (() => void)[] = [];
  checkpointWords: string | null = null;
  findAwaitedSystems?: FindAwaitedSystems;
  company?: Company;

  constructor(runState: RunState, deps: LiveRunDeps) {
    this.id = runState.id;
    this.runState = runState;
    this.#deps = deps;
    this.disk = new DiskRetry(deps.clock, (thrown) => this.fault(thrown));
    this.#executor = new StepExecutor(this, () => {
      this.#wake();
      this.advanceUntilIdle();
    });
    this.#clockChanges = new ClockChanges(deps.journal, runState);
    this.clock = deps.clock;
    const occasion = runState.created.incident?.id ?? this.id;
    this.runTool = (request) => deps.runTool({ ...guardClients(this, deps.scratch.servers(), request), occasion });
    this.journal = deps.journal;
    this.folderJournal = deps.folderJournal ?? deps.journal;
    this.dataDir = deps.dataDir;
    this.nodePath = deps.nodePath;
    this.secrets = deps.secrets;
    this.processEnv = deps.processEnv;
    this.keychain = deps.keychain;
    this.escrow = deps.escrow;
    this.exerciseSources = deps.exerciseSources;
    this.scratchResources = deps.scratch;
  }

  sandboxClient(): SandboxClient | null {
    return this.#deps.scratch.client();
  }

  rebuildRecords(runbook: string): ReturnType<StepExecutorContext['rebuildRecords']> {
    return this.#deps.rebuildRecords?.({ run: this.id, runbook, by: this.runState.operator?.name ?? '' }) ?? null;
  }

  get standbys(): RunManagerDeps['standbys'] {
    return this.#deps.standbys;
  }

  get runDir(): string {
    return this.runState.created.run_dir;
  }

  /** Whether this process still owns the run. */
  get isOwned(): boolean {
    return !this.#isReleased;
  }

  /** True once the run has stopped starting new work. */
  get isStopping(): boolean {
    return this.#isStopping;
  }

  state(): RunStatus {
    return runStatusOf(this.runState, this.isOwned);
  }

  view(): RunView {
    return createRunView(this, this.isOwned);
  }

  clockChanges(): readonly string[] {
    return this.#clockChanges.read();
  }

  /** A description of the disk error that blocks journaling, or null if there is none. */
  get diskProblem(): string | null {
    return this.disk.problem;
  }

  append(bodies: readonly RunEventBody[], actor = 'engine'): void {
    if (bodies.length === 0) return;
    if (this.#isReleased)
      throw new EngineError('refused', `Run ${this.id} is no longer active in this process.`, {
        hint: 'Open the run again.',
      });
    const entry =
      (by: string) =>
      ({ type, data }: RunEventBody) => ({ type, run: this.id, actor: by, data: asEventData(data) });
    const passed = this.disk.describeRecovery();
    const notices: RunEventBody[] = passed === null ? [] : [{ type: 'run.fault', data: { reason: passed } }];
    const stored = this.#store([
      ...[...this.#queuedEvents, ...notices].map(entry('engine')),
      ...bodies.map(entry(actor)),
    ]);
    this.#queuedEvents.length = 0;
    this.disk.reset();
    this.applyRecorded(stored);
  }

  /** Applies entries of this run that are already in the journal. */
  applyRecorded(stored: readonly JournalEvent[]): void {
    for (const entry of stored) this.#applyEntry(entry);
    this.signCheckpoint();
    this.#wake();
    this.advanceUntilIdle();
  }

  #store(events: readonly NewEvent[]): JournalEvent[] {
    try {
      return this.journal.appendAll(events);
    } catch (thrown) {
      this.disk.noteDiskError(thrown);
      throw thrown;
    }
  }

  async record(events: () => readonly RunEventBody[], signal?: AbortSignal): Promise<void> {
    return this.retryOnDiskError(() => this.append(events()), signal);
  }

  /**
   * Retries `act` until it no longer fails with a disk error. Rejects if the run is stopped or released in the
   * meantime.
   */
  async retryOnDiskError<T>(act: () => T | Promise<T>, signal?: AbortSignal): Promise<T> {
    return this.disk.retry(act, () => this.#isReleased || this.#isStopping, signal);
  }

  /**
   * Signs the pending checkpoint, or a new one for `reason`. Events that are already durable are unaffected if the
   * write fails.
   */
  signCheckpoint(reason: string | null = this.#dueCheckpoint): void {
    this.#dueCheckpoint = reason;
    if (reason === null) return;
    // A locked device key must not block a recovery, so postpone the checkpoint. The locked state was already journaled
    // when the run key was due.
    if (this.journal.device.locked !== null) return;
    try {
      this.checkpointWords = this.journal.checkpoint(reason).words;
      this.#dueCheckpoint = null;
    } catch (thrown) {
      if (!this.disk.noteDiskError(thrown)) throw thrown;
    }
  }

  enqueueEvent(body: RunEventBody, refused: (thrown: unknown) => void): void {
    this.#queuedEvents.push(body);
    void this.clock
      .sleep(QUEUE_MS)
      .then(() => {
        if (!this.#queuedEvents.includes(body)) return; // Already flushed with another event.
        const due = this.#queuedEvents.splice(0);
        if (!this.#isReleased) this.append(due);
      })
      .catch(refused);
  }

  #applyEntry(entry: JournalEvent): void {
    const event: RunEvent | null = readRunEvent(entry);
    if (event !== null) applyEvent(this.runState, event);
    if (event?.type === 'step.intent' || event?.type === 'step.retried') this.#lastOutput.delete(event.data.step); // Discard the previous attempt's output.
    this.#deps.watch.event(this.id, entry);
    if (event?.type === 'step.approved' || event?.type === 'run.handed-over' || event?.type === 'run.finished')
      this.#dueCheckpoint = event.type;
    if (event?.type === 'run.aborted') this.#endEverything();
    if (event?.type === 'run.handed-over') this.commands.closeTerminal();
    if (event?.type === 'step.stopped') this.#executor.stop(event.data.step);
    if (event?.type === 'step.overridden' || event?.type === 'step.goto' || event?.type === 'step.done')
      this.#executor.stop(event.data.step);
  }

  /** Starts executing actions. Until this is called, events are only recorded. */
  start(): void {
    this.#isNotStarted = false;
    this.advanceUntilIdle();
    if (this.runState.mode === 'tabletop')
      runInjectScheduler(this, this.#releaseSignal.signal).catch((thrown: unknown) => this.#schedulerFailed(thrown));
  }

  #schedulerFailed(thrown: unknown): void {
    if (!this.#isReleased) this.fault(thrown);
  }

  /** True if any work is in progress that will complete without user input. */
  get isBusy(): boolean {
    return this.#executor.size > 0 || this.#ending !== null || this.#isAdvancing || this.diskProblem !== null;
  }

  /**
   * On abort, stops running steps and processes orphaned by a crash. Daemons that a step started on purpose keep
   * running.
   */
  #endEverything(): void {
    this.#executor.stopAll();
    this.commands.stop();
    const left = this.runState.order.filter(({ survivors }) => survivors.length > 0);
    this.#killing = Promise.all(
      left.map((step) => handleSurvivors(this, step, 'kill').catch((thrown: unknown) => this.fault(thrown))),
    );
  }

  /** Executes automatic actions until none remain. Safe to call at any time. */
  advanceUntilIdle(): void {
    this.#advanceAgain = true;
    if (this.#isAdvancing || this.#isReleased || this.#isNotStarted) return;
    this.#isAdvancing = true;
    try {
      while (this.#advanceAgain && !this.#isReleased) {
        this.#advanceAgain = false;
        this.#advanceOnce();
      }
    } catch (thrown) {
      if (!this.disk.noteDiskError(thrown)) this.fault(thrown);
      this.#advanceLater();
    } finally {
      this.#isAdvancing = false;
    }
  }

  #advanceLater(): void {
    this.clock
      .sleep(DISK_RETRY_MS, this.#releaseSignal.signal)
      .then(() => this.advanceUntilIdle())
      .catch((thrown: unknown) => this.fault(thrown));
  }

  #advanceOnce(): void {
    const { events, launch } = findNextActions(this.runState, {
      condition: (step) => evaluateCondition(this.runState, step),
      refusal: (step) => exerciseRefusal(this.runState, step),
      missingAgreement: (step) => findMissingAgreement(this, step),
    });
    if (events.some(({ type }) => type === 'run.finished')) return this.#finish(events);
    if (events.length > 0) this.append(events);
    if (this.#isStopping) return;
    for (const wanted of launch) this.#executor.start(wanted);
  }

  /** Stops services and removes sandbox resources before the run is recorded as finished. */
  #finish(events: readonly RunEventBody[]): void {
    this.#ending ??= this.#cleanUp('end')
      .then(async () => {
        await recordRestorePointsUsed(this);
        await this.record(() => events);
        await this.retryOnDiskError(() => this.#deps.ended());
        await this.retryOnDiskError(() => this.journal.endRunKey(this.id));
        this.release();
      })
      .catch((thrown: unknown) => {
        if (!this.disk.noteDiskError(thrown)) this.fault(thrown);
        this.#advanceLater();
      })
      .finally(() => {
        this.#ending = null;
        this.#wake();
      });
  }

  async #cleanUp(why: 'end' | 'left'): Promise<void> {
    await this.#killing;
    this.commands.closeTerminal();
    await this.commands.ended();
    await stopServices(this, this.#services);
    this.#services.clear();
    const { mode, aborted } = this.runState;
    if (mode === 'rehearsal') await this.#deps.scratch.stop(this, why);
    if (mode !== 'live' || aborted === null) return;
    const { discardUnusedWork } = await import('../steps/discard-work.ts');
    await discardUnusedWork(this);
  }

  /** Resolves when no effect or final cleanup is in progress. */
  async whenIdle(): Promise<void> {
    while (!this.#isReleased && (this.#executor.size > 0 || this.#ending !== null || this.#isAdvancing)) {
      await Promise.race(
        [this.#ending, ...this.#executor.completions(), this.nextChange()].filter((one) => one !== null),
      );
    }
  }

  #wake(): void {
    this.#waiters.splice(0).forEach((wake) => wake());
  }

  /** Resolves on the next event or when an effect completes. */
  nextChange(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  /**
   * Suspends the run so that it can be resumed later. Stops running steps and services, and tears down the resources of
   * a failed rehearsal.
   */
  async park(why: 'waiting' | 'failed' | 'closed', reason: string): Promise<void> {
    if (this.#isReleased) return;
    await this.stopSteps();
    if (
      why === 'failed' &&
      this.runState.mode === 'rehearsal' &&
      this.runState.aborted === null &&
      !this.runState.teardown &&
      this.runState.order.some(({ plan }) => plan.block.teardown === true)
    ) {
      this.#isStopping = false;
      this.append([{ type: 'run.teardown', data: { reason } }]);
      await this.whenIdle();
      await this.stopSteps();
    }
    if (this.#isReleased) return;
    await this.#cleanUp(why === 'failed' ? 'end' : 'left');
    // A parked run has no active effects. If a step's result could not be journaled, treat the run as interrupted
    // instead.
    if (this.runState.order.some(({ effect }) => effect !== null))
      throw new EngineError('disk', this.diskProblem ?? 'The run stopped because the audit log could not be written.', {
        hint: 'Free up space or repair the disk, then resume the run.',
      });
    this.append([{ type: 'run.parked', data: { why, reason } }]);
    this.signCheckpoint('run.parked');
    this.#endKey();
    this.release();
  }

  #endKey(): void {
    try {
      this.journal.endRunKey(this.id);
    } catch (thrown) {
      if (!this.disk.noteDiskError(thrown)) throw thrown; // It ends with this process anyway.
    }
  }

  /** Stops running steps and prevents new ones from starting. */
  async stopSteps(): Promise<void> {
    this.#isStopping = true;
    this.#executor.stopAll();
    this.commands.stop();
    await Promise.all([...this.#executor.completions(), this.commands.ended()]);
  }

  /** Discards all secrets. No events can be appended afterwards. */
  release(): void {
    this.#isReleased = true;
    this.#releaseSignal.abort();
    this.commands.closeTerminal();
    this.#wake();
    this.secrets.forgetAll();
    this.#redactor?.made.forget();
    this.#redactor = null;
  }

  publishOutput(step: string, offset: number, bytes: Uint8Array): void {
    this.#lastOutput.set(step, this.clock.now());
    this.#deps.watch.output(this.id, step, offset, bytes);
  }

  /** @param others Overrides for the current parameter values, keyed by path. */
  offerRestorePoints(
    others: Readonly<Record<string, string>> = {},
    signal?: AbortSignal,
  ): Promise<RestorePointOffer[]> {
    const valuesIn = (scope: string) => ({ ...this.templateVariables(scope).values, ...paramsOfScope(others, scope) });
    return this.#deps.offerRestorePoints(
      { ...this.runState.plan.snapshot, valuesIn },
      { secrets: this.secrets, signal },
    );
  }

  checksOf(runbook: string): readonly CheckResult[] {
    return this.#deps.checksOf?.(runbook) ?? [];
  }

  commandOutput(number: number): string | null {
    return this.commands.shownOutput(number);
  }

  lastOutputAt(step: string): string | null {
    const at = this.#lastOutput.get(step);
    return at === undefined ? null : new Date(at).toISOString();
  }

  templateVariables(scope: string): TemplateVariables {
    return templateVariables(this.runState, scope, {
      run_dir: this.runDir,
      data_dir: this.dataDir,
      blackstart: this.#deps.blackstart,
    });
  }

  toolEnvironment(scope: string): Record<string, string> {
    const pass = findFrozenRunbook(this.runState, scope).runbook.front.env_pass ?? [];
    return withToolbox(toolEnvironment(this.#deps.processEnv, pass), this.dataDir);
  }

  redactor(): SecretRedactor {
    const of =
      this.secrets
        .all()
        .map(({ name, length }) => `${name}:${length}`)
        .join(' ') + this.#generation;
    if (this.#redactor?.of !== of)
      this.#redactor = {
        made: createRedactor(this.secrets.all(), this.#deps.processEnv),
        of,
      };
    return this.#redactor.made;
  }

  #generation = 0;
  /** Invalidates the redactor after the secrets have changed. */
  secretsChanged(): void {
    this.#generation += 1;
  }

  now(): ClockReading {
    return { wall: this.clock.now(), boot: this.clock.bootId(), up: this.clock.uptime() };
  }

  fault(thrown: unknown): void {
    const message = errorMessage(thrown);
    if (process.env['BLACKSTART_DEBUG'] === '1')
      process.stderr.write(`${thrown instanceof Error ? (thrown.stack ?? message) : message}\n`);
    this.#deps.watch.fault(this.id, message);
  }

  setTerminalInput(step: string, type: ((text: string) => void) | null): void {
    if (type === null) this.#terminalInputs.delete(step);
    else this.#terminalInputs.set(step, type);
  }

  /** Sends keystrokes to a step's terminal. Returns false if the step has no open terminal. */
  type(step: string, text: string): boolean {
    const type = this.#terminalInputs.get(step);
    type?.(text);
    return type !== undefined;
  }

  registerService(step: string, service: BackgroundService): void {
    this.#services.set(step, service);
  }
}

const Json = z.record(z.string(), z.json());

/**
 * Converts event data to the journal's type, which is JSON with integers only. The contract schemas already guarantee
 * this.
 */
export function asEventData(data: RunEventBody['data']): EventData {
  return Json.parse(JSON.parse(JSON.stringify(data)));
}
