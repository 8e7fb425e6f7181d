/**
 * Starts the run of each system when its dependencies have recovered, and repeats answers that were given once. The
 * runs are ordinary runs. What remains to be done is read from the journal, so another process can resume it.
 */
import { describeError, EngineError, toEnvelope } from '../../../contract/errors.ts';
import { type IncidentEvent, SystemPlan } from '../../recovery/incident/incident-schema.ts';
import type { IncidentHandover, IncidentResume, IncidentStart, SystemStart } from '../../../contract/incident-start.ts';
import type { IncidentView } from '../../../contract/incident-view.ts';
import { isWithinStep, readRunEvent } from '../../../contract/run/events.ts';
import type { JournalEvent } from '../../audit-log/journal/journal.ts';
import { admitRun } from '../../recovery/incident/admit-run.ts';
import { findIncident, requireOpenIncident, toEntry } from '../../recovery/incident/incidents.ts';
import { runsOf } from '../../recovery/incident/join-incident.ts';
import {
  correctionsOf,
  isRecovered,
  listCompany,
  listPendingPlans,
  listStartable,
  paramsOfNextAttempt,
  runsOfMember,
  findAwaitedSystems,
} from '../../recovery/incident/next-starts.ts';
import {
  type IncidentRecord,
  isJointRehearsal,
  type PlanRecord,
  createIncidentReader,
} from '../../recovery/incident/read-incidents.ts';
import type { RestorePointListings } from '../../recovery/point-selection/offer-restore-points.ts';
import { NONE_AWAITED, type ScriptOutcome } from '../../recovery/run/state/awaited-systems.ts';
import type { LiveRun } from '../../recovery/run/manager/live-run.ts';
import { describeOperator, Operator } from '../../../contract/run/operator.ts';
import { authenticateOperator, type StartRequest } from '../../recovery/run/manager/start.ts';
import { decideCommand } from '../../recovery/run/rules/decide-command.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { prepareHandover } from './hand-over-incident.ts';
import { recordStart, type StartOptions } from './record-start.ts';
import { SharedWork } from './shared-work.ts';
import { listDnsSharers } from '../../recovery/incident/dns-sharers.ts';
import type { HealthRow } from '../../../contract/health-results.ts';
import { SharedInputs } from './shared-inputs.ts';
import { findSiteAnswer, shareSiteAnswer } from './site-answers.ts';
import { JointRehearsals } from './joint-rehearsals.ts';
import { canOnlyBeAborted, requireResumable } from '../../recovery/run/state/plan-version.ts';

export interface ConductorOptions extends StartOptions {
  /** Attended runs go from stage to stage by themselves. */
  isContinuous?: boolean;
  /** The services that a system's rehearsal simulates as down. */
  deadOf?(system: string): readonly string[] | undefined;
  /** Called for each run that was started or resumed. */
  onRun?(live: LiveRun): void;
  /** Called when an incident has changed without an event of one of its runs. */
  onChange?(): void;
  /** Called with an error that no caller waits for. */
  onFault?(message: string): void;
}

/** Null if the run has started. */
type StartFailure = { runbook: string; thrown: unknown } | null;

const FAILURE_CHARACTERS = 2000;

export class IncidentConductor {
  readonly #folder: DataFolder;
  readonly #options: ConductorOptions;
  /** The incidents that an authenticated operator has started or resumed in this process. */
  readonly #conducted = new Map<string, SharedInputs>();
  /** Keyed by incident and runbook. */
  readonly #starting = new Map<string, Promise<StartFailure>>();
  readonly #resuming = new Set<string>();
  readonly #sharedChecks = new SharedWork<HealthRow[]>();
  readonly #sharedScripts = new SharedWork<ScriptOutcome>();
  readonly #rehearsals: JointRehearsals;
  readonly #readIncidents: () => readonly IncidentRecord[];
  readonly #news: JournalEvent[] = [];
  readonly #unsubscribe: () => void;
  #isDue = false;
  #isClosed = false;

  constructor(folder: DataFolder, options: ConductorOptions) {
    this.#folder = folder;
    this.#options = options;
    this.#rehearsals = new JointRehearsals(folder, options);
    this.#readIncidents = createIncidentReader(folder.journal);
    this.#unsubscribe = folder.runs.subscribe((update) => {
      if (update.kind !== 'event' || isWithinStep(update.event) || this.#conducted.size === 0) return;
      this.#news.push(update.event);
      this.advance();
    });
  }

  /**
   * If one system is selected and its run cannot be created, that error is thrown.
   * @param listings Those that the operator was shown. Each run lists its backups again.
   */
  async start(request: IncidentStart, listings?: RestorePointListings): Promise<IncidentView> {
    const started = await this.#folder.library.withOneListing(() =>
      recordStart(this.#folder, request, this.#options, listings),
    );
    const { incident, systems } = started;
    if (started.isJointRehearsal) this.#rehearsals.begin(incident, systems);
    const runbooks = systems.map(({ runbook }) => runbook.front.id);
    const failure = (await this.#conduct(incident)).find((one) => one?.runbook === runbooks[0]);
    if (runbooks.length === 1 && failure != null) throw failure.thrown;
    return this.show(incident);
  }

  /**
   * A run that cannot be resumed does not hold up the others. Its error is thrown when they are under way.
   * @param prepare Called for each resumed run before it continues.
   */
  async resume(
    { id, operator: named, passphrase, runbook }: IncidentResume,
    prepare?: (live: LiveRun) => Promise<void>,
  ): Promise<IncidentView> {
    const { journal, people, runs } = this.#folder;
    const { pace, isContinuous, answersOf } = this.#options;
    const incident = requireOpenIncident(journal, id);
    if (isJointRehearsal(incident)) {
      this.#rehearsals.closeInterrupted();
      throw new EngineError('refused', 'A rehearsal of several systems cannot be resumed.', {
        hint: 'Start it again.',
      });
    }
    const open = runsOf(incident, runs.incidentStates()).filter(({ finished }) => finished === null);
    open.forEach(requireResumable);
    const former = open.at(-1)?.operator?.id ?? incident.operator?.id;
    const person = await authenticateOperator(people, incident.mode, { operator: named ?? former, passphrase });
    const operator = person && Operator.parse(person);
    this.#append([
      {
        type: 'incident.resumed',
        data: { incident: incident.id, by: operator === null ? 'Blackstart' : describeOperator(operator), operator },
      },
    ]);
    for (const run of open) this.#resuming.add(run.id);
    const starts = this.#conduct(incident.id);
    const resumed = open
      .filter((run) => runs.live(run.id) === null)
      .map(async (run) => {
        const live = await runs.resume(
          run.id,
          {
            operator: incident.mode === 'live' ? operator?.id : named,
            isAuthenticated: operator?.is_authenticated,
            pace,
            isContinuous,
            answers: answersOf?.(run.created.system) ?? {},
            runbook: runs.view(run.id).edited === undefined ? undefined : runbook,
          },
          prepare,
        );
        this.#adopt(incident, live);
      });
    const failed = (await Promise.allSettled([...resumed, starts])).find(({ status }) => status === 'rejected');
    for (const run of open) this.#resuming.delete(run.id);
    if (failed?.status === 'rejected') throw failed.reason;
    return this.show(incident.id);
  }

  /** The run keeps the restore point and the target of the last attempt. A failure is shown in the view. */
  async startSystem({ id, runbook, ...reasons }: SystemStart): Promise<IncidentView> {
    const { journal, runs } = this.#folder;
    const incident = requireOpenIncident(journal, id);
    if (isJointRehearsal(incident))
      throw new EngineError('refused', 'This rehearsal starts each system once, after its dependencies.', {
        hint: 'To try a system again, start a new rehearsal.',
      });
    await this.#starting.get(`${incident.id}/${runbook}`);
    const states = runs.incidentStates();
    const plan = incident.plans.get(runbook);
    if (plan === undefined || isRecovered(incident, runbook, states))
      throw new EngineError('refused', `${runbook} is not waiting to start in incident ${incident.id}.`, {
        hint: 'Start a recovery for its system instead.',
      });
    if (!this.#conducted.has(incident.id))
      throw new EngineError('waiting', 'This incident is paused.', { hint: 'Resume the incident first.' });
    const by = incident.operator?.name ?? plan.by;
    const planned: SystemPlan = {
      ...SystemPlan.parse(plan),
      acknowledge_unsigned: reasons.acknowledge_unsigned ?? plan.acknowledge_unsigned,
      proceed_not_ready: reasons.proceed_not_ready ?? plan.proceed_not_ready,
      despite_dependencies: reasons.despite_dependencies ?? plan.despite_dependencies,
      params: paramsOfNextAttempt(incident, plan, states),
      earlier_runs: runsOfMember(incident, runbook, states).length,
    };
    const despite = planned.despite_dependencies;
    admitRun(journal, { incident: incident.id, runbook, mode: incident.mode, by, despite }, states);
    this.#append([{ type: 'incident.planned', data: { incident: incident.id, by, ...planned } }]);
    await this.#conduct(incident.id);
    return this.show(incident.id);
  }

  async handOver(request: IncidentHandover): Promise<IncidentView> {
    const commit = await prepareHandover(this.#folder, request);
    // A run that is being created would keep the outgoing operator.
    while (this.#starting.size > 0) await Promise.all(this.#starting.values());
    commit();
    this.#options.onChange?.();
    return this.show(request.id);
  }

  show(id: string): IncidentView {
    return this.#withNextSteps(this.#folder.incidents.show(id));
  }

  list(): IncidentView[] {
    return this.#folder.incidents.list().map((view) => this.#withNextSteps(view));
  }

  listCurrent(): IncidentView[] {
    return this.#folder.incidents.listCurrent().map((view) => this.#withNextSteps(view));
  }

  /** Resolves when no run is being created and no answer is due. Runs may still be at work. */
  async whenIdle(): Promise<void> {
    while (this.#isDue || this.#starting.size > 0) await Promise.all(this.#starting.values());
  }

  /** Starts nothing more. The runs stay active until their folder is closed. */
  stop(): void {
    this.#isClosed = true;
    this.#unsubscribe();
  }

  /** Also ends the joint rehearsals, and forgets the secrets. */
  async close(): Promise<void> {
    this.stop();
    await this.whenIdle();
    await this.#rehearsals.endAll();
    for (const inputs of this.#conducted.values()) inputs.forget();
    this.#conducted.clear();
  }

  /** Runs in a microtask, so that a host that waits for a run's next change never sees a question that has an answer. */
  advance(): void {
    if (this.#isDue || this.#conducted.size === 0) return;
    this.#isDue = true;
    queueMicrotask(() => {
      try {
        do this.#advanceOnce(this.#news.splice(0));
        while (this.#news.length > 0);
      } catch (thrown) {
        this.#options.onFault?.(describeError(thrown));
      } finally {
        this.#isDue = false;
      }
    });
  }

  #advanceOnce(news: readonly JournalEvent[]): void {
    if (this.#isClosed) return;
    for (const entry of news) this.#learn(entry);
    const { runs } = this.#folder;
    for (const incident of this.#readIncidents()) {
      const inputs = this.#conducted.get(incident.id);
      if (inputs === undefined) continue;
      const states = runsOf(incident, runs.incidentStates());
      const active = states.flatMap(({ id }) => runs.live(id) ?? []).filter((live) => live.runState.finished === null);
      for (const live of active) repeatAnswer(incident, live, inputs);
      void this.#startWhatMay(incident);
      this.#rehearsals.endIfDone(incident);
      if (active.length === 0 && listPendingPlans(incident, states).length === 0) inputs.forget();
      if (active.length === 0 && incident.closed !== null) this.#conducted.delete(incident.id);
    }
  }

  #learn(entry: JournalEvent): void {
    const live = this.#folder.runs.live(entry.run ?? '');
    const id = live?.runState.created.incident?.id ?? '';
    const inputs = this.#conducted.get(id);
    const event = readRunEvent(entry);
    if (live === null || inputs === undefined || event === null) return;
    inputs.remember(live, event);
    if (event.type === 'step.confirmed' || event.type === 'step.overridden')
      this.#append(shareSiteAnswer(findIncident(this.#folder.journal, id), live.runState, event));
  }

  #conduct(id: string): Promise<StartFailure[]> {
    if (!this.#conducted.has(id)) this.#conducted.set(id, new SharedInputs());
    this.#options.onChange?.();
    return this.#startWhatMay(findIncident(this.#folder.journal, id));
  }

  #startWhatMay(incident: IncidentRecord): Promise<StartFailure[]> {
    const plans = this.#isClosed ? [] : listStartable(incident, this.#folder.runs.incidentStates());
    return Promise.all(
      plans.map((plan) => {
        const key = `${incident.id}/${plan.runbook}`;
        const start =
          this.#starting.get(key) ?? this.#startRun(incident, plan).finally(() => this.#starting.delete(key));
        this.#starting.set(key, start);
        return start;
      }),
    );
  }

  async #startRun(incident: IncidentRecord, plan: PlanRecord): Promise<StartFailure> {
    const { pace, isContinuous, answersOf, deadOf } = this.#options;
    const { system = '' } = incident.members.find(({ runbook }) => runbook.id === plan.runbook) ?? {};
    const request = {
      ...toStartRequest(incident, plan),
      isContinuous: isContinuous === true && pace === 'step',
      isAttended: pace === 'step',
    };
    try {
      const placement = await this.#rehearsals.place(incident, system);
      if (this.#isClosed && placement !== undefined) return null;
      const placed = { ...request, placement, dead: deadOf?.(system) };
      const live = await this.#folder.exclusively(() => this.#folder.runs.start(placed, pace, answersOf?.(system)));
      this.#adopt(incident, live);
      return null;
    } catch (thrown) {
      this.#recordFailure(incident, plan, thrown);
      return { runbook: plan.runbook, thrown };
    }
  }

  #adopt({ id }: IncidentRecord, live: LiveRun): void {
    const { journal, runs } = this.#folder;
    const isActive = (run: { id: string }): boolean => runs.live(run.id) !== null || this.#resuming.has(run.id);
    live.findAwaitedSystems = (verb) =>
      this.#isClosed
        ? NONE_AWAITED
        : findAwaitedSystems(findIncident(journal, id), live.runState, verb, runs.incidentStates(), isActive);
    live.company = {
      list: () =>
        this.#isClosed ? [] : listCompany(findIncident(journal, id), live.runState, runs.incidentStates(), isActive),
      share: (key, work) => this.#sharedChecks.run(`${id} ${key}`, live.id, work),
      shareScript: (key, work) => this.#sharedScripts.run(`${id} ${key}`, live.id, work),
      listDnsSharers: (sha256) =>
        listDnsSharers(findIncident(journal, id), { run: live.runState, sha256 }, runs.incidentStates(), isActive),
    };
    this.#options.onRun?.(live);
  }

  #recordFailure({ id }: IncidentRecord, { runbook }: PlanRecord, thrown: unknown): void {
    const failure = { code: toEnvelope(thrown).code, text: describeError(thrown).slice(0, FAILURE_CHARACTERS) };
    try {
      this.#append([{ type: 'incident.start-failed', data: { incident: id, by: 'Blackstart', runbook, ...failure } }]);
      this.#options.onChange?.();
      // Another system may have waited for a service that they share.
      this.advance();
    } catch (unrecorded) {
      this.#options.onFault?.(`${runbook} could not start: ${failure.text} ${describeError(unrecorded)}`);
    }
  }

  #append(events: readonly IncidentEvent[]): void {
    if (events.length > 0) this.#folder.journal.appendAll(events.map(toEntry));
  }

  /** Adds what another attempt would keep, and whether the incident must be resumed. */
  #withNextSteps(stored: IncidentView): IncidentView {
    if (stored.state === 'closed') return stored;
    const { journal, runs } = this.#folder;
    const incident = findIncident(journal, stored.id);
    const states = runsOf(incident, runs.incidentStates());
    const members = stored.members.map((member) =>
      member.state === 'ended' ? { ...member, corrections: correctionsOf(incident, member.runbook, states) } : member,
    );
    const view = { ...stored, members };
    const open = states.filter(({ finished }) => finished === null);
    if (open.some(({ id }) => runs.live(id) === null && runs.isActiveElsewhere(id))) return view;
    if (open.some(canOnlyBeAborted)) return view;
    const hasUnstarted =
      listPendingPlans(incident, states).length > 0 ||
      view.members.some(({ needs_operator: need }) => need?.kind === 'ended-run');
    const isLeft = open.some(({ id }) => runs.live(id) === null) || (hasUnstarted && !this.#conducted.has(view.id));
    return isLeft ? { ...view, needs_resume: true } : view;
  }
}

function toStartRequest({ id, mode, what, operator }: IncidentRecord, plan: PlanRecord): StartRequest {
  const { params, acknowledge_unsigned, proceed_not_ready, despite_dependencies } = plan;
  return {
    id: plan.path ?? plan.runbook,
    mode,
    params,
    incident: id,
    what: plan.what ?? what,
    by: plan.by,
    fetch_on_target: plan.fetch_on_target,
    // The operator of a rehearsal need not be enrolled, and is then only known by name.
    operator: mode === 'live' ? operator?.id : operator?.name,
    isAuthenticated: operator?.is_authenticated !== false,
    acknowledge_unsigned,
    proceed_not_ready,
    despite_dependencies,
  };
}

/** Gives one answer. Its events cause the next round. */
function repeatAnswer(incident: IncidentRecord, live: LiveRun, inputs: SharedInputs): void {
  const { runState } = live;
  if (live.isStopping || runState.aborted !== null) return;
  for (const step of runState.order.filter(({ state }) => state === 'waiting' || state === 'failed')) {
    const answer = findSiteAnswer(incident, runState, step) ?? inputs.answer(live, step);
    if (answer === null) continue;
    const actor = { id: answer.unattended === true ? 'unattended' : 'engine', name: answer.by };
    const decision = decideCommand(runState, answer.command, actor);
    if (decision.ok) return live.append(decision.events);
  }
}
