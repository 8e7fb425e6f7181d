/**
 * Starts, resumes, takes over, controls and closes the runs in a data folder. Used by both the window and the command
 * line.
 *
 * With pace `step` (the window), the operator starts each command. With `auto` (unattended), commands start as soon as
 * they are ready. To read runs without locking the data folder, see `read-runs.ts`.
 */
import { supplyHeldKeys } from './supply-held-keys.ts';
import type { RunCommand, RunView } from '../../../../contract/run.ts';
import type { RunPace } from '../../../../contract/run/events.ts';
import type { RunState } from '../state/state.ts';
import type { RunSummary } from '../../../../contract/run/summary.ts';
import type { JournalEvent } from '../../../audit-log/journal/journal.ts';
import { createSystemKeychain } from '../../../base/secrets/keychain.ts';
import { type Answers, checkAnswers } from './answers.ts';
import { type CommandOptions, executeCommand } from './execute-command.ts';
import type { HostKeeper } from './kept-host.ts';
import { LiveRun } from './live-run.ts';
import {
  type FoundRunbook,
  type StartPreparation,
  type StartRequest,
  authenticateOperator,
  type StartContext,
} from './start.ts';
import { type TakeOverRequest, type TakeOverSource, prepareTakeOver, recordTakeOver } from './take-over.ts';
import { EngineError, describeError } from '../../../../contract/errors.ts';
import { summariseRun } from '../state/view.ts';
import { planRun } from '../state/plan.ts';
import type { ExerciseState } from '../state/tabletop/state.ts';
import { packageDigest } from '../../../base/tool/installation.ts';
import type { AdmittedRun } from '../../incident/admit-run.ts';
import { forecastLongestPath } from '../rules/longest-path.ts';
import { removeLeftoverSecretFiles } from '../../../audit-log/credentials/secret-file.ts';
import { createSecretStore } from '../../../base/secrets/secret-store.ts';
import { startTimeOf } from '../../../base/tool/process-table.ts';
import { RunbookEditTracker, requireUsableEdit } from './runbook-edit-tracker.ts';
import { createRunDir } from '../steps/programs.ts';
import { isOwnedByLivingProcess, runDirPath, createStoredRunView } from './read-runs.ts';
import { repeatLostSteps } from '../rules/repeat-steps.ts';
import type { StepProgress } from '../state/view-step.ts';
import { createStepProgress } from './run-view.ts';
import { RecentOutput, type OutputPart } from './recent-output.ts';
import { RunIndex } from './run-index.ts';
import { createResumeEvents, handleSurvivors, findStepSurvivors, type ResumeRequest, endedError } from './resume.ts';
import { createSandboxResources } from './sandbox-resources.ts';
import { createRunId } from '../../../audit-log/journal/run-id.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { isAtWork } from './edited-runbook.ts';
import type { StartCorrectionRequest } from '../../../../contract/start-correction.ts';
import { judgeStartCorrection, listCorrectionEvents } from './correct-incident-start.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import { pinAtStart } from '../steps/pin-targets.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { StartOutlook } from '../../../../contract/run-methods.ts';
import type { RestorePointListings } from '../../point-selection/offer-restore-points.ts';
import { findWhatHappened } from '../../incident/join-incident.ts';
import { createRun, keepReadiness, validateRun } from './create-run.ts';
import { closeOwnIncident, type Entering, enterIncident } from './incident-of-run.ts';
import { terminalName } from '../../../../contract/run/unplanned.ts';
import { sandboxAccessOf } from './throwaway-hosts.ts';
import { sizesOfRun } from './run-sizes.ts';
import type { RestorePointSlot } from '../../../../contract/restore-points.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import type { RecoverySizes } from '../../../rebuild/restored-sizes.ts';
import { recordSandboxRestore } from './record-sandbox-restore.ts';
import { previewStart } from './preview-start.ts';
import { RunEstimates } from './run-estimates.ts';
import { requireResumable } from '../state/plan-version.ts';

export type RunUpdate =
  | { kind: 'event'; run: string; event: JournalEvent }
  /** The buffer is reused, so copy any bytes that you need to keep. */
  | { kind: 'output'; run: string; step: string; offset: number; bytes: Uint8Array }
  | { kind: 'fault'; run: string; message: string };

export class RunManager {
  readonly estimates: RunEstimates;
  readonly #deps: RunManagerDeps;
  readonly #liveRuns = new Map<string, LiveRun>();
  readonly #listeners = new Set<(update: RunUpdate) => void>();
  readonly #index: RunIndex;
  readonly #recentOutput = new RecentOutput();
  /** Cached views of finished runs, which no longer change. */
  readonly #finishedViews = new Map<string, RunView>();
  /** For each active run, a callback that releases the data folder lock and the sleep inhibitor. */
  readonly #releases = new Map<string, () => void>();
  /** Deduplicates concurrent requests to resume the same run. */
  readonly #resuming = new Map<string, Promise<LiveRun>>();
  readonly #edits: RunbookEditTracker;
  #hostKeeper: HostKeeper | null = null;

  constructor(given: RunManagerDeps) {
    this.#deps = given;
    this.#index = new RunIndex(given.journal);
    this.estimates = new RunEstimates(given, this.#index, this, () => this.#sources());
    this.#edits = new RunbookEditTracker(this.#sources(), given.clock);
    removeLeftoverSecretFiles(given.dataDir); // Left by a killed process.
    given.journal.subscribeToOthers((events) => {
      for (const [run, event] of new Map(events.map((one) => [one.run, one]))) {
        if (run === null) continue;
        this.#finishedViews.delete(run);
        if (attempt(() => this.stateOf(run)) !== null) this.#notify({ kind: 'event', run, event });
      }
    });
  }

  /** @param listings A cache. Pass the same one to several calls to query each store only once. */
  async prepare(request: StartRequest, listings?: RestorePointListings): Promise<StartPreparation & StartOutlook> {
    const surroundings = { sources: this.#sources(), incidentStates: () => this.incidentStates() };
    return previewStart(this.#deps, surroundings, request, listings);
  }

  /**
   * @param answers Validated against the runbook before the run is created.
   * @param found A runbook that is not in the library, such as one generated from a scenario.
   */
  async start(
    request: StartRequest,
    pace: RunPace,
    answers?: Answers,
    found: FoundRunbook = this.#deps.findRunbook(request.id),
  ): Promise<LiveRun> {
    const run = await createRun(
      this.#deps,
      {
        sources: this.#sources(),
        measured: this.estimates.expectDurations(found.runbook, request),
        engine: this.#engine(),
        transferOf: (runbook, sizes) => this.estimates.transferOf(runbook, sizes),
        admit: (...given) => this.#admit(...given),
      },
      { request, found, pace, answers },
    );
    return this.#startCreatedRun(run, request.placement);
  }

  sandboxAccess(): ReturnType<typeof sandboxAccessOf> {
    return sandboxAccessOf(this.#deps);
  }

  /** Defaults to the latest tested backups and the latest snapshot. */
  sizesOf(runbook: Runbook, slots?: readonly RestorePointSlot[], snapshot?: Snapshot): RecoverySizes {
    return sizesOfRun(this.#deps, runbook, slots, snapshot);
  }

  /** Without a keeper, every rehearsal removes its throwaway host. */
  keepHostsWith(keeper: HostKeeper | null): void {
    this.#hostKeeper = keeper;
  }

  /** See `validateRun`. */
  validate(request: StartRequest, answers?: Answers, listings?: RestorePointListings): Promise<Record<string, string>> {
    const wanted = { request, found: this.#deps.findRunbook(request.id), answers };
    return validateRun(this.#deps, { sources: this.#sources(), measured: {} }, wanted, listings);
  }

  async #startCreatedRun(run: string, placement?: StartRequest['placement']): Promise<LiveRun> {
    const live = this.#createLiveRun(run, placement);
    await this.#orRelease(live, async () => {
      live.signCheckpoint('run.created');
      await this.#startLiveRun(live);
    });
    return live;
  }

  #admit(
    request: Omit<Entering, 'run' | 'runbook' | 'by' | 'expected_ms'>,
    run: string,
    runbook: Runbook,
    by: string | null,
  ): AdmittedRun | null {
    if (request.incident === undefined && request.mode !== 'live') return null;
    const expected_ms = () => attempt(() => this.estimates.expectedRecoveryMs(runbook.path, request));
    const states = this.incidentStates();
    const admitted = enterIncident(this.#deps, { ...request, run, runbook, by, expected_ms }, states);
    return admitted === null ? null : { ...admitted, what: findWhatHappened(admitted.incident.id, states) };
  }

  /** Returns the states of the runs that belong to an incident, which callers must not modify. */
  incidentStates(): RunState[] {
    return this.#index.incidentIds().map((run) => this.#index.runState(run));
  }

  /**
   * Continues a run from another laptop, using its evidence bundle.
   * @throws EngineError `refused` if the run has finished or was already taken over here, `waiting` if the user must
   * accept a risk, `usage` for invalid parameters.
   */
  async takeOver(source: TakeOverSource, request: TakeOverRequest): Promise<LiveRun> {
    const { clock, journal, dataDir, people } = this.#deps;
    const run = createRunId(clock.now());
    const prepared = prepareTakeOver({ ...this.#sources(), readiness: this.#deps.readiness }, source, request, {
      runDir: runDirPath(dataDir, run),
      measured: this.estimates.measuredDurations(),
      known: this.summaries().flatMap(({ id, taken_over }) =>
        taken_over === undefined ? [] : this.#index.runState(id),
      ),
    });
    if (request.answers !== undefined) checkAnswers(request.answers, planRun(prepared.snapshot));
    const operator = await authenticateOperator(people, prepared.there.mode, request);
    const admitted = this.#admit(
      { ...request, mode: prepared.there.mode, outage_at: prepared.there.created.outage_at ?? undefined },
      run,
      prepared.runbook,
      operator?.name ?? null,
    );
    const run_dir = createRunDir(dataDir, run);
    journal.startRunKey(run);
    recordTakeOver(journal, {
      run,
      run_dir,
      prepared,
      source,
      request,
      operator,
      engine: this.#engine(),
      bundle: packageDigest(),
      checked: keepReadiness(
        journal,
        this.#deps.checked?.(prepared.runbook, request.params ?? {}, prepared.there.created.dead),
      ),
      incident: admitted?.incident ?? null,
    });
    return this.#startCreatedRun(run);
  }

  /** @param prepare Called before a suspended run starts any step. If it throws, the run is suspended again. */
  async resume(name: string, request: ResumeRequest, prepare?: (live: LiveRun) => Promise<void>): Promise<LiveRun> {
    const run = this.resolveId(name);
    const under =
      this.#resuming.get(run) ?? this.#resume(run, request, prepare).finally(() => this.#resuming.delete(run));
    this.#resuming.set(run, under);
    return under;
  }

  async #resume(run: string, request: ResumeRequest, prepare?: (live: LiveRun) => Promise<void>): Promise<LiveRun> {
    const here = this.live(run);
    if (here !== null) {
      if (request.runbook === 'new') this.#takeNewText(here);
      return here;
    }
    const runState = this.#index.runState(run);
    if (runState.finished !== null) throw endedError(run, runState.finished);
    if (request.abort === undefined) requireResumable(runState);
    if (request.answers !== undefined) checkAnswers(request.answers, runState.plan);
    const operator = await authenticateOperator(this.#deps.people, runState.mode, request);
    const edited = this.#edits.find(runState);
    if (request.runbook === 'new') requireUsableEdit(run, edited);
    removeLeftoverSecretFiles(createRunDir(this.#deps.dataDir, run));
    this.#deps.journal.startRunKey(run);
    const live = this.#createLiveRun(run);
    await this.#orRelease(live, async () => {
      const events = createResumeEvents(live, request, { operator, engine: this.#engine() });
      live.append(events, operator === null ? 'engine' : `person/${operator.id}`);
      if (edited !== null) this.#edits.record(live, edited, request.runbook ?? 'old');
      for (const step of live.runState.order)
        if (step.survivors.length > 0 && findStepSurvivors(live, step).length === 0)
          await handleSurvivors(live, step, 'look');
      live.signCheckpoint('run.resumed');
      await prepare?.(live).catch(async (thrown: unknown) => {
        await live.park('closed', 'The run could not be resumed');
        throw thrown;
      });
      await this.#startLiveRun(live);
    });
    return live;
  }

  #takeNewText(live: LiveRun): void {
    if (live.runState.order.some(isAtWork)) {
      throw new EngineError('refused', 'The edited runbook cannot be applied while a step is running.', {
        hint: 'Wait for the step to finish, or stop it.',
      });
    }
    this.#edits.record(live, requireUsableEdit(live.id, this.#edits.find(live.runState)), 'new');
  }

  /** Releases the run if `takeUp` fails, so that it can be resumed later. */
  async #orRelease(live: LiveRun, takeUp: () => Promise<void>): Promise<void> {
    try {
      await takeUp();
    } catch (thrown) {
      live.release();
      this.#releases.get(live.id)?.();
      this.#releases.delete(live.id);
      throw thrown;
    }
  }

  /** Starts the sandbox resources first, because a rehearsal cannot run without them. */
  async #startLiveRun(live: LiveRun): Promise<void> {
    const unlock = this.#deps.journal.lock.hold('run');
    const allowSleep = this.#deps.inhibitSleep?.(live.id);
    this.#releases.set(live.id, () => {
      unlock();
      allowSleep?.();
    });
    if (live.runState.mode === 'rehearsal') {
      try {
        const renewed = await live.scratchResources.start(live);
        await live.record(() => repeatLostSteps(live.runState, renewed));
      } catch (thrown) {
        await live.record(() => [
          {
            type: 'run.aborted',
            data: { reason: `The sandbox resources failed to start: ${describeError(thrown)}`.slice(0, 4000) },
          },
        ]);
      }
    }
    await pinAtStart(live);
    live.start();
  }

  #createLiveRun(run: string, placement?: StartRequest['placement']): LiveRun {
    const live: LiveRun = new LiveRun(this.#index.runState(run), {
      ...this.#deps,
      nodePath: this.#deps.nodePath ?? process.execPath,
      secrets: createSecretStore(),
      keychain: this.#deps.keychain ?? createSystemKeychain(),
      escrow: this.#deps.escrow ?? null,
      scratch: createSandboxResources((host) => this.#hostKeeper?.(host) ?? false, placement?.host),
      offerRestorePoints: this.#deps.offerRestorePoints ?? (() => Promise.resolve([])),
      ended: () => {
        this.takeRecorded(closeOwnIncident(this.#deps, live.runState, () => this.incidentViews()));
        recordSandboxRestore(this.#deps.journal, live.runState, this.#deps.journal.blobs);
      },
      exerciseSources: { stock: this.#deps.stock ?? (() => []), earlier: (name) => this.#exercise(name) },
      watch: {
        event: (id, event) => this.#event(id, event),
        output: (id, step, offset, bytes) => this.#output(id, step, offset, bytes),
        fault: (id, message) => this.#notify({ kind: 'fault', run: id, message }),
      },
    });
    this.#liveRuns.set(run, live);
    return live;
  }

  #exercise(name: string): { run: string; exercise: ExerciseState } {
    const run = this.resolveId(name);
    const { exercise } = this.#index.runState(run);
    if (exercise === null)
      throw new EngineError('refused', `Run ${run} is not a tabletop exercise.`, {
        hint: 'To see the mode of each run, run: blackstart runs',
      });
    return { run, exercise };
  }

  #event(run: string, event: JournalEvent): void {
    if (event.type === 'run.finished' || event.type === 'run.parked') {
      this.#releases.get(run)?.();
      this.#releases.delete(run);
    }
    const { step, purpose, output, number } = event.data;
    if (event.type === 'command.ended') this.#recentOutput.forget(run, terminalName(Number(number)));
    // A service keeps running after its result, which has no stored output, so keep its output buffered.
    const isStored = event.type === 'step.result' && output !== null;
    if (typeof step === 'string' && (isStored || (event.type === 'step.intent' && purpose === 'work')))
      this.#recentOutput.forget(run, step);
    this.#notify({ kind: 'event', run, event });
  }

  #output(run: string, step: string, offset: number, bytes: Uint8Array): void {
    this.#recentOutput.add(run, step, offset, bytes);
    this.#notify({ kind: 'output', run, step, offset, bytes });
  }

  #notify(update: RunUpdate): void {
    for (const listener of this.#listeners) listener(update);
  }

  /** Returns all runs, latest first, except those that this version cannot read. */
  list(): RunView[] {
    return this.#index
      .readableIds()
      .map((run) => this.view(run))
      .reverse();
  }

  /** Returns the summaries of all valid runs, latest first. This is cheap even with many runs. */
  summaries(): RunSummary[] {
    return this.#index.summaries((runState) => this.#summariseOpen(runState)).reverse();
  }

  /**
   * Returns the open runs and the latest finished run for each runbook, mode and result, unordered. Used by the start
   * page.
   */
  latestSummaries(): RunSummary[] {
    return this.#index.latestSummaries((runState) => this.#summariseOpen(runState));
  }

  /** Returns the views of the runs of the given incidents, or of all, latest first. */
  incidentViews(incidents?: readonly string[]): RunView[] {
    return this.#index
      .incidentIds(incidents)
      .map((run) => this.view(run))
      .reverse();
  }

  #summariseOpen(runState: RunState): RunSummary {
    const { clock } = this.#deps;
    const run = runState.id;
    const now = { wall: clock.now(), boot: clock.bootId(), up: clock.uptime() };
    return summariseRun(runState, {
      now,
      forecast: forecastLongestPath(runState, now),
      alive: this.live(run) !== null || this.isActiveElsewhere(run),
    });
  }

  idsActiveElsewhere(): string[] {
    return this.#index.openIds().filter((run) => this.isActiveElsewhere(run));
  }

  /** Returns true if another process currently owns the run. */
  isActiveElsewhere(run: string): boolean {
    const runState = this.stateOf(run);
    return !this.#wasReleased(run, runState) && isOwnedByLivingProcess(runState, this.#deps.clock.bootId());
  }

  /** Returns true if this process owned the run and has released it. */
  #wasReleased(run: string, { engine }: RunState): boolean {
    return engine.pid === process.pid && this.#liveRuns.has(run);
  }

  /** Returns true if a run with this exact ID exists. This is a cheap lookup. */
  has(run: string): boolean {
    return this.#liveRuns.has(run) || this.#index.has(run);
  }

  view(name: string): RunView {
    const run = this.resolveId(name);
    const live = this.live(run);
    if (live !== null) return { ...live.view(), ...this.#edits.view(live.runState) };
    const known = this.#finishedViews.get(run);
    if (known !== undefined) return known;
    const runState = this.#index.runState(run);
    const { journal, clock, dataDir } = this.#deps;
    const view = createStoredRunView(
      runState,
      journal,
      clock,
      dataDir,
      this.#wasReleased(run, runState) ? false : undefined,
    );
    if (runState.finished !== null) this.#finishedViews.set(run, view);
    return { ...view, ...this.#edits.view(runState) };
  }

  /** Returns the progress of a single step. Building the full view on every event would be quadratic for long runs. */
  stepProgress(run: string, step: string): StepProgress | null {
    const live = this.live(run);
    return live === null
      ? (this.view(run).steps.find(({ id }) => id === step) ?? null)
      : createStepProgress(live, step);
  }

  /** Returns the run if it is active in this process, or null. */
  live(run: string): LiveRun | null {
    const live = this.#liveRuns.get(run);
    return live?.isOwned === true ? live : null;
  }

  /** Returns all runs that are active in this process. */
  liveRuns(): LiveRun[] {
    return [...this.#liveRuns.values()].filter(({ isOwned }) => isOwned);
  }

  resolveId(name: string): string {
    return this.#index.resolveId(name);
  }

  /**
   * Returns the current run state, which callers must not modify. Throws EngineError `not-found` for an unknown run.
   */
  stateOf(name: string): Readonly<RunState> {
    const run = this.resolveId(name);
    return this.live(run)?.runState ?? this.#index.runState(run);
  }

  async executeCommand(name: string, command: RunCommand, options: CommandOptions = {}): Promise<RunView> {
    const run = this.resolveId(name);
    const live = this.live(run);
    if (live === null) {
      const { finished } = this.#index.runState(run);
      throw finished === null
        ? new EngineError('refused', `Run ${run} is not active. Resume it first.`)
        : endedError(run, finished);
    }
    await executeCommand(live, this.#deps.people, command, options);
    if (command.do === 'quorum' || command.do === 'secret')
      await supplyHeldKeys([...this.#liveRuns.values()], this.#deps.people);
    return live.view();
  }

  /** Corrects the incident start of an open or finished run. All runs in the same incident are updated in one write. */
  correctOutageTime(request: StartCorrectionRequest): RunView {
    const { journal, people, clock } = this.#deps;
    const named = this.stateOf(request.run);
    const reason = this.live(named.id)?.redactor().text(request.reason) ?? request.reason;
    const begun = new Date(named.createdAt.wall).toISOString();
    const { outage_at, declared_at } = named.created;
    const times = { mode: named.mode, outage_at: outage_at ?? begun, declared_at: declared_at ?? begun };
    const correction = judgeStartCorrection(times, { ...request, reason }, people, clock.now());
    const incident = named.created.incident?.id;
    const runs = incident === undefined ? [named] : this.summaries().filter((run) => run.incident?.id === incident);
    this.takeRecorded(journal.appendAll(listCorrectionEvents(correction, runs, { incident })));
    return this.view(named.id);
  }

  /** Passes entries that were written for several runs at once to the active runs and to watchers. */
  takeRecorded(events: readonly JournalEvent[]): void {
    for (const event of events) {
      if (event.run === null) continue;
      this.#finishedViews.delete(event.run);
      const live = this.live(event.run);
      if (live === null) this.#event(event.run, event);
      else live.applyRecorded([event]);
    }
  }

  /** Reads from the last megabyte of output while the tool is running, and from the stored output afterwards. */
  readOutput(name: string, step: string, offset: number, length: number): OutputPart {
    const run = this.resolveId(name);
    const recent = this.#recentOutput.read(run, step, offset, length);
    if (recent !== null) return recent;
    const stored = this.#index.runState(run).steps.get(step)?.output ?? null;
    if (stored === null || stored.size === 0) return { offset, bytes: new Uint8Array(), size: 0 };
    return { offset, bytes: this.#deps.journal.blobs.read(stored.sha256, offset, length), size: stored.size };
  }

  subscribe(listener: (update: RunUpdate) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Throws EngineError `disk` if a run cannot be parked. That run is released and later resumes as an interrupted run.
   */
  async close(): Promise<void> {
    const ends = this.liveRuns().map(async (live) => {
      try {
        await live.park('closed', 'Blackstart was closed');
      } finally {
        live.release();
      }
    });
    const fault = (await Promise.allSettled(ends)).find((end) => end.status === 'rejected');
    if (fault !== undefined) throw fault.reason;
    this.#index.save();
  }

  #sources(): StartContext {
    const { findRunbook, readiness, people, dataDir, blackstart } = this.#deps;
    return {
      findRunbook,
      readiness,
      people,
      builtIns: { data_dir: dataDir, blackstart },
      now: () => this.#deps.clock.now(),
    };
  }

  #engine(): { pid: number; start_time: string | null; boot: string } {
    return { pid: process.pid, start_time: startTimeOf(process.pid), boot: this.#deps.clock.bootId() };
  }
}
