/**
 * The engine API for the window. It implements every contract method over the main and demo data folders, and routes
 * each call by its runbook or run.
 */
import { LongTasks } from './long-tasks.ts';
import { escrowSourcesOf } from '../../contract/front-matter.ts';
import type { FoundSecret } from '../audit-log/credentials/recovery-key-access.ts';
import { findEscrowSource } from '../recovery/run/steps/obtain-secrets.ts';
import { withCalledSecrets } from '../checks/readiness/plan-checks.ts';
import { basename } from 'node:path';
import { describeError } from '../../contract/errors.ts';
import type { EngineEvent } from '../../contract/methods.ts';
import type { Runbook } from '../../contract/runbook.ts';
import type { ParticipantsView } from '../../contract/tabletop/participants.ts';
import { readLinkedFacts } from '../features/status/linked-facts.ts';
import { viewParticipants } from '../recovery/run/state/tabletop/view-exercise.ts';
import type { Greeting, HomeView } from '../../contract/home.ts';
import type { DataFolderOptions } from '../data-folder/open/folder-options.ts';
import type { ExerciseCalendar } from '../../contract/exercises.ts';
import { writeReport } from '../reports/run-report/write-report.ts';
import { renderCalendarFile } from '../data-folder/exercises/calendar-file.ts';
import { createExerciseCalendar, listCalendarDates } from '../data-folder/exercises/calendar.ts';
import { listDueExercises } from '../data-folder/exercises/due-exercises.ts';
import { KeysHandlers, type KeyTarget } from './keys-handlers.ts';
import { readTimer } from '../data-folder/open/read-timer.ts';
import { judgeHome, toHomeView, type HomeFacts } from '../features/status/home-view.ts';
import { listEscrowedKeys } from '../features/status/read-escrowed-keys.ts';
import { readLaptopFacts } from '../features/status/read-laptop-facts.ts';
import { systemRow } from '../features/status/system-row.ts';
import { readServiceStatus } from '../audit-log/service-status/service-status.ts';
import { createSecretCache } from '../checks/readiness/secret-cache.ts';
import { lintPaths } from '../runbooks/format/lint.ts';
import { type LibraryEntry, listInvalidSystems, listUnloaded } from '../runbooks/format/library.ts';
import { AddSystemHandlers } from './add-system-handlers.ts';
import { addedRunbookHandlers } from './authoring-handlers.ts';
import { editorHandlers } from './editor-handlers.ts';
import { auditHandlers } from './audit-handlers.ts';
import { commsHandlers } from './comms-handlers.ts';
import { actionItemHandlers, createCombinedPlan } from './action-item-handlers.ts';
import { credentialHandlers } from './credential-handlers.ts';
import { CredentialPrompt } from './credential-prompt.ts';
import { demoHandlers } from './demo-handlers.ts';
import { incidentHandlers } from './incident-handlers.ts';
import { kitHandlers } from './kit-handlers.ts';
import { restoreTestHandlers } from './restore-test-handlers.ts';
import { timerHandlers } from './timer-handlers.ts';
import { keepSecret, readinessHandlers } from './readiness-handlers.ts';
import { auditLogHandlers } from './audit-log-handlers.ts';
import { recoveryPlanHandlers } from './recovery-plan-handlers.ts';
import { completeHome } from '../features/recovery-plan/complete-home.ts';
import { normalHandlers } from './normal-handlers.ts';
import { refreshHandlers } from './refresh-handlers.ts';
import { peopleHandlers, runHandlers } from './run-handlers.ts';
import { createPageRunView } from './resume-run.ts';
import { RunPublisher } from './run-publisher.ts';
import type { Handlers, PageEngine, EventPublisher } from './serve-page.ts';
import { RealAndDemoFolders } from './real-and-demo-folders.ts';
import { findFolderToLock } from './folder-to-lock.ts';
import { watchClock } from './watch-clock.ts';
import { watchOthers } from './watch-others.ts';
import { attempt } from '../base/platform/attempt.ts';
import { watchSurvivors } from './watch-survivors.ts';
import { areExamplesHidden, isExample, withoutHiddenExamples } from '../runbooks/format/examples.ts';
import { markServicesDown, viewServiceStatus } from '../features/status/service-status.ts';
import { summariseRunbook } from '../features/editing/runbooks.ts';
import { readRestoreTestMarks } from '../recovery/point-selection/test-results.ts';
import { viewSystem } from '../features/status/system-view.ts';
import { IncidentConductor } from '../features/start-incident/conductor.ts';
import { settingsHandlers } from './settings-handlers.ts';
import { scenarioHandlers } from './scenario-handlers.ts';
import { SiteHandlers } from './site-handlers.ts';
import { SheetHandlers } from './sheet-handlers.ts';
import { onlyOfSystem } from '../../contract/paper-alone.ts';
import { setSecretLocation, viewPaperAlone } from '../features/recovery-plan/paper-alone.ts';
import { compareTitles } from '../runbooks/format/compare-titles.ts';
import { compareCodeUnits } from '../../contract/compare-code-units.ts';
import { isRebuild } from '../../contract/step.ts';
import { readDependencies } from '../data-folder/open/system-dependencies.ts';
import { decideFindings } from '../features/status/decide-findings.ts';
import { imageServerHandlers } from './image-server-handlers.ts';
import { createPointTests, type PointTests } from './point-tests.ts';
import { type ProjectedRehearsal, projectRehearsal } from '../../contract/run/checklist.ts';

/** Throws the same errors as `openDataFolder`. */
export function openConsoleEngine(options: DataFolderOptions): ConsoleEngine {
  return new ConsoleEngine(options);
}

export class ConsoleEngine implements PageEngine {
  readonly handlers: Handlers;
  readonly #options: DataFolderOptions;
  readonly #folders: RealAndDemoFolders;
  readonly #listeners = new Set<(event: EngineEvent) => void>();
  readonly #publisher: EventPublisher = {
    emit: (event) => this.#listeners.forEach((listener) => listener(event)),
    emitWithHomeChange: (event) => {
      this.#publisher.emit(event);
      this.#publisher.emit({ event: 'home.changed' });
    },
  };
  readonly #credentialPrompt = new CredentialPrompt(this.#publisher);
  readonly #runPublisher: RunPublisher;
  readonly #stopSurvivorWatch: () => void;
  readonly #stopOthersWatch: () => void;
  readonly #stopClockWatch: () => void;
  readonly #secrets = createSecretCache();
  readonly #escrow: KeysHandlers;
  readonly #sheets: SheetHandlers;
  readonly #prove: ReturnType<typeof restoreTestHandlers>;
  readonly #addSystem: AddSystemHandlers;
  readonly #pointTests: PointTests;
  readonly #sites: SiteHandlers;
  readonly #conductor: IncidentConductor;
  readonly #demo: ReturnType<typeof demoHandlers>;
  readonly #tasks: LongTasks;
  readonly #closing = new AbortController();

  constructor(options: DataFolderOptions) {
    this.#options = {
      ...options,
      isShared: true,
      askVaultPassphrase: this.#credentialPrompt.ask,
      onReadiness: (report) => this.#publisher.emitWithHomeChange({ event: 'readiness.changed', report }),
    };
    this.#tasks = new LongTasks(options.clock, this.#publisher);
    this.#runPublisher = new RunPublisher({
      view: (run) => createPageRunView(this.#folders.ofRun(run).runs, run),
      activeRunIds: () => (this.#listeners.size === 0 ? [] : this.#folders.liveRuns().map(({ id }) => id)),
      publisher: this.#publisher,
    });
    this.#folders = new RealAndDemoFolders(this.#options, (folder) => this.#runPublisher.watch(folder));
    this.#escrow = new KeysHandlers(
      this.#folders.real.escrow.host,
      {
        findSecretName: (run, step) =>
          this.#folders.ofRun(run).runs.live(run)?.runState.steps.get(step)?.waitingDetail ?? step,
        receiveKey: async (to, key, released) => this.#takeKey(to, key, released),
      },
      (view) => this.#publisher.emitWithHomeChange({ event: 'escrow.changed', view }),
    );
    this.#sheets = new SheetHandlers(this.#folders.real, () =>
      this.#publisher.emitWithHomeChange({ event: 'escrow.changed', view: this.#escrow.view() }),
    );
    this.#stopSurvivorWatch = watchSurvivors(() => this.#folders.liveRuns());
    this.#stopOthersWatch = watchOthers(this.#folders, this.#publisher);
    this.#stopClockWatch = watchClock(options.clock, this.#publisher);
    this.#prove = restoreTestHandlers(this.#folders.real, this.#publisher, this.#tasks);
    this.#addSystem = new AddSystemHandlers(this.#folders.real, this.#publisher, this.#prove.opener, this.#tasks);
    this.#conductor = new IncidentConductor(this.#folders.real, {
      pace: 'step',
      isContinuous: true,
      extendsNamedIncident: true,
      onChange: () => this.#publisher.emit({ event: 'home.changed' }),
      onFault: (text) => this.#publisher.emit({ event: 'notice', level: 'alarm', text }),
    });
    this.#demo = demoHandlers(this.#folders);
    this.#pointTests = createPointTests(this.#folders);
    this.#sites = new SiteHandlers(this.#folders.real, this.#publisher, this.#conductor);
    this.handlers = this.#createHandlers();
    void this.#unlockAtStart();
  }

  readonly around: PageEngine['around'] = async (method, params, answer) => {
    // Ignore errors here. The watcher reports an unreadable audit log, and this call may be the one that verifies it.
    attempt(() => this.#folders.catchUp());
    if (method.startsWith('report.')) await this.#sites.whenScreenshotsTaken();
    const folder = await findFolderToLock(this.#folders, method, params);
    return this.#credentialPrompt.around(method, () => (folder === null ? answer() : folder.exclusively(answer)));
  };

  async greeting(): Promise<Greeting> {
    return { event: 'greeting', home: await this.#home() };
  }

  subscribe(listener: (event: EngineEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      this.#credentialPrompt.setOffered(false);
      // The last window has disconnected, so wipe the secrets that the user entered.
      this.#secrets.forgetAll();
      this.#sheets.forget();
      this.#prove.forget();
      this.#addSystem.forget();
    };
  }

  /** Returns the view that participants are allowed to see, or null if the exercise does not exist. */
  participants(run: string): ParticipantsView | ProjectedRehearsal | null {
    const view = this.#folders.findRun(run)?.runs.view(run);
    if (view?.coverage?.walk !== undefined) return projectRehearsal(view);
    if (view?.exercise === undefined) return null;
    return viewParticipants(view, view.exercise);
  }

  async close(): Promise<void> {
    this.#credentialPrompt.setOffered(false);
    const tasksEnded = this.#tasks.cancel();
    this.#closing.abort();
    this.#runPublisher.close();
    this.#stopSurvivorWatch();
    this.#stopOthersWatch();
    this.#stopClockWatch();
    this.#secrets.forgetAll();
    this.#escrow.close();
    this.#sheets.forget();
    this.#prove.forget();
    const sitesRemoved = this.#sites.close();
    await this.#conductor.close();
    await tasksEnded;
    await this.#demo.close();
    await this.#pointTests.close();
    await this.#addSystem.close();
    await sitesRemoved;
    await this.#folders.close();
  }

  #createHandlers(): Handlers {
    const folders = this.#folders;
    const { real } = folders;
    const { clock, runbookDirs } = this.#options;
    const changedHome = (): void => this.#publisher.emit({ event: 'home.changed' });
    return {
      ...this.#createReadHandlers(),
      ...this.#tasks.handlers,
      ...kitHandlers(folders, this.#publisher, this.#tasks),
      ...editorHandlers(real, () => this.#publisher.emitWithHomeChange({ event: 'runbooks.changed' })),
      ...this.#prove.handlers,
      ...this.#addSystem.handlers,
      ...this.#sites.handlers,
      ...timerHandlers(real, this.#publisher, this.#closing.signal),
      ...addedRunbookHandlers(real, () => this.#publisher.emitWithHomeChange({ event: 'runbooks.changed' })),
      ...runHandlers(folders, runbookDirs),
      ...this.#pointTests.handlers,
      ...this.#demo.handlers,
      ...scenarioHandlers(real),
      ...recoveryPlanHandlers(real, changedHome),
      ...imageServerHandlers(real, this.#publisher),
      ...normalHandlers(real, this.#publisher, this.#tasks, this.#closing.signal),
      ...refreshHandlers(real, this.#publisher, this.#tasks),
      ...peopleHandlers(folders, changedHome),
      ...this.#escrow.handlers,
      ...this.#sheets.handlers,
      ...readinessHandlers({ folders, secrets: this.#secrets, publisher: this.#publisher, tasks: this.#tasks }),
      ...auditLogHandlers({
        real,
        clock,
        folders: () => folders.all(),
        folderOfRun: (run) => folders.findRun(run),
        tasks: this.#tasks,
      }),
      ...auditHandlers(real),
      ...commsHandlers({
        clock,
        exportPaper: real.exportPaper,
        library: real.library.inUse,
        runsOf: (run) => folders.ofRun(run).runs,
      }),
      ...credentialHandlers(real, this.#credentialPrompt, changedHome),
      ...incidentHandlers(real, this.#conductor, this.#tasks, () =>
        this.#publisher.emitWithHomeChange({ event: 'runbooks.changed' }),
      ),
      'system.view': async ({ system }) => {
        // A hidden example has a page too. The user's own system takes precedence over an example of the same name.
        const all = real.library.list().filter(({ runbook }) => runbook?.front.system === system);
        const own = all.filter((entry) => !isExample(entry));
        const row = systemRow(system, this.#homeFacts(own.length > 0 ? own : all));
        return viewSystem(folders.ofRunbook(row.runbooks[0] ?? ''), row);
      },
      'system.paper-alone': ({ system }) => onlyOfSystem(viewPaperAlone(real, clock.now()), system),
      'system.secret-kept': (said) => {
        setSecretLocation(real, said);
        changedHome();
        return {};
      },
      'findings.decide': async (decision) => {
        await decideFindings(real, decision);
        changedHome();
        return {};
      },
      ...settingsHandlers(real, this.#publisher, this.#tasks),
      ...actionItemHandlers(folders, (id) => this.#publishActionItems(id)),
    };
  }

  #publishActionItems(id: string): void {
    const folders = this.#folders;
    const runbook = folders.listRunbooks().find(({ front }) => front.id === id);
    if (runbook !== undefined) this.#publishReadiness(runbook);
    this.#publisher.emit({ event: 'home.changed' });
  }

  #publishReadiness(runbook: Runbook): void {
    this.#publisher.emit({
      event: 'readiness.changed',
      report: this.#folders.ofRunbook(runbook.front.id).readiness.view(runbook),
    });
  }

  #calendar(): ExerciseCalendar {
    const runbooks = this.#folders.real.library.inUse.runbooks();
    const runs = this.#folders.listRunSummaries();
    return createExerciseCalendar(runbooks, runs, this.#options.clock.now(), this.#escrow.view());
  }

  #createReadHandlers() {
    const { real } = this.#folders;
    return {
      'drill.calendar': () => this.#calendar(),
      'drill.export': ({ path }) => {
        const now = this.#options.clock.now();
        writeReport(path, renderCalendarFile(listCalendarDates(this.#calendar(), now), now));
        return { path };
      },
      'home.view': async () => this.#home(),
      'runbook.list': () => {
        const hidesExamples = areExamplesHidden(real.dataDir);
        const rows = real.library.list().map((entry) => runbookRow(entry, hidesExamples));
        return { runbooks: rows.sort((a, b) => compareCodeUnits(a.system, b.system) || compareTitles(a, b)) };
      },
      'runbook.get': ({ id }) => {
        const { runbook } = this.#folders.findRunbook(id);
        return { runbook, called: real.library.calledBy(runbook) };
      },
      'runbook.lint': ({ id }) =>
        lintPaths([this.#folders.findRunbook(id).path], {
          at: new Date(this.#options.clock.now()),
          installed: () => readDependencies(this.#folders.real.library),
        }),
      'outage.view': () => viewServiceStatus(real),
      'outage.mark': ({ dead, by }) => {
        const view = markServicesDown(real, dead, by);
        for (const runbook of real.library.runbooks()) this.#publishReadiness(runbook);
        this.#publisher.emit({ event: 'home.changed' });
        return view;
      },
    } satisfies Partial<Handlers>;
  }

  /** Passes a key released by a ceremony to a run or to the checks, as an in-memory handle. */
  async #takeKey(to: KeyTarget, key: string, released: FoundSecret): Promise<void> {
    if ('run' in to) {
      const { runs, escrow } = this.#folders.ofRun(to.run);
      const live = runs.live(to.run);
      const step = live?.runState.steps.get(to.step);
      const vault = live && step ? findEscrowSource(live, step, step.waitingDetail ?? '')?.vault : undefined;
      const { bytes, source } = await escrow.access.resolve(key, released, { run: to.run, vault });
      const value = Uint8Array.from(bytes);
      bytes.fill(0);
      await runs.executeCommand(to.run, { do: 'secret', step: to.step, value }, { source });
      return;
    }
    const { readiness, escrow } = this.#folders.ofRunbook(to.runbook);
    const plan = readiness.plan(this.#folders.findRunbook(to.runbook).runbook);
    const vault = escrowSourcesOf(withCalledSecrets(plan).front.secrets?.[to.secret])[0]?.vault;
    const { bytes, source } = await escrow.access.resolve(key, released, { run: null, vault });
    keepSecret(this.#secrets, plan, to.secret, bytes, source);
  }

  /** Unlocks the device key in the background, because the keyring may respond slowly or not at all. */
  async #unlockAtStart(): Promise<void> {
    const { real } = this.#folders;
    if (real.journal.device.locked === null) return;
    try {
      const { locked } = await real.deviceKey.unlock();
      if (locked !== null)
        this.#publisher.emit({
          event: 'notice',
          level: 'attention',
          text: `The device key is locked: ${locked}. Runs will continue but will not be signed. Unlock the key in Settings.`,
        });
    } catch (thrown) {
      if (!this.#closing.signal.aborted)
        this.#publisher.emit({ event: 'notice', level: 'attention', text: describeError(thrown) });
    }
    this.#publisher.emit({ event: 'home.changed' });
  }

  #home(): Promise<HomeView> {
    const { library, dataDir } = this.#folders.real;
    return library.withOneListing(async () => {
      const all = library.list();
      const examples = all.filter(isExample).flatMap(({ runbook }) => runbook ?? []);
      const home = judgeHome({
        ...this.#homeFacts(withoutHiddenExamples(dataDir, all)),
        examples: { hidden: areExamplesHidden(dataDir), runbooks: examples },
      });
      return toHomeView(await completeHome(this.#folders.real, home, this.#options.clock.now()));
    });
  }

  #homeFacts(entries: readonly LibraryEntry[]): Omit<HomeFacts, 'examples'> {
    const folders = this.#folders;
    const { journal, dataDir, escrow } = folders.real;
    const runbooks = entries.flatMap(({ runbook }) => runbook ?? []);
    const runs = folders.listLatestRunSummaries();
    const readinessOf = (runbook: Runbook) => folders.ofRunbook(runbook.front.id).readiness.view(runbook);
    const inUse = folders.real.library.inUse.list();
    const loaded = inUse.flatMap(({ runbook }) => runbook ?? []);
    return {
      ...readLaptopFacts(journal, dataDir, listEscrowedKeys(escrow.host.registerState(), this.#options.clock.now())),
      runbooks,
      unloaded: listUnloaded(entries),
      linked: readLinkedFacts(dataDir, runbooks, loaded, { invalid: listInvalidSystems(inUse), readinessOf }),
      runs,
      drills: listDueExercises(runbooks, runs, this.#options.clock.now()),
      findings: createCombinedPlan(folders, runbooks).findings,
      isKeyLocked: journal.device.locked !== null,
      hasTimer: readTimer({ dataDir }) !== null,
      marks: readRestoreTestMarks(journal),
      suspicions: folders.real.suspicions(),
      now: this.#options.clock.now(),
      dead: readServiceStatus(journal).dead,
      incidents: this.#conductor.listCurrent(),
      readiness: new Map(runbooks.map((runbook) => [runbook.front.id, readinessOf(runbook)])),
    };
  }
}

function runbookRow(entry: LibraryEntry, hidesExamples: boolean) {
  const row = summariseRunbook(entry);
  const name = basename(entry.path);
  return {
    ...row,
    id: row.id ?? name,
    title: row.title ?? name,
    system: row.system ?? listInvalidSystems([entry])[0] ?? '',
    severity: row.severity ?? '',
    scenario: entry.runbook?.front.scenario ?? '',
    is_rebuild: entry.runbook !== null && isRebuild(entry.runbook),
    example: isExample(entry),
    hidden: hidesExamples && isExample(entry),
    rto: entry.runbook?.front.targets?.rto ?? null,
  };
}
