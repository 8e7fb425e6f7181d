/**
 * The reducer for run events. Only `applyEvent` mutates a `RunState`. The engine's rules and the renderer's view both
 * read this state, so they cannot disagree. It is incremental: the cost of an event does not depend on the length of
 * the run.
 */
import { recordSentMessage } from './cadence.ts';
import type { RunEventOf, RunEvent } from '../../../../contract/run/events.ts';
import {
  continueAfterHostKey,
  unblockAfterOutage,
  applyStepEvent,
  dropRemovedStep,
  type StepEvent,
} from './reduce-step.ts';
import { CLEANUP_STAGE, holdStages, INCIDENT_STAGE } from './stage-pace.ts';
import type { RunPlan } from './plan.ts';
import { type ExerciseState, pauseExerciseClock, newExerciseState, exerciseClockAt } from './tabletop/state.ts';
import {
  type RunState,
  type StepState,
  toClockReading,
  addPresentPerson,
  newStepState,
  requireStep,
  valuesInScope,
} from './state.ts';
import { type ClockReading, clockSetBackMs } from '../../../../contract/run/clock-reading.ts';
import {
  applyExerciseEvent,
  type ExerciseEvent,
  isExerciseEvent,
  recordStepOnExerciseClock,
} from './tabletop/reduce-exercise.ts';
import { describeStartCorrection, type StartCorrection } from '../../../../contract/start-correction.ts';
import {
  applyAdHocEvent,
  forgetRunningCommands,
  isAdHocEvent,
  markRunningCommand,
  type AdHocEvent,
} from './reduce-ad-hoc.ts';

/**
 * @param event the run's `run.created` event
 * @param readPlan loads the new plan if the runbook is edited during the run
 */
export function createRunState(
  id: string,
  plan: RunPlan,
  event: RunEvent & { type: 'run.created' },
  readPlan: RunState['readPlan'] = null,
): RunState {
  const { data } = event;
  const order = plan.steps.map(newStepState);
  return {
    id,
    plan,
    readPlan,
    created: data,
    first: event.seq,
    createdAt: toClockReading(event),
    outageCorrections: [],
    mode: data.mode,
    pace: data.pace,
    stepByStep: false,
    runningLines: new Set(data.continuous === true ? [INCIDENT_STAGE] : []),
    lineStarts: new Map(),
    engine: data.engine,
    operator: data.operator,
    operators: data.operator === null ? [] : [data.operator],
    seq: event.seq,
    last: toClockReading(event),
    before: toClockReading(event),
    steps: new Map(order.map((step) => [step.plan.path, step])),
    order,
    stretches: [],
    parked: null,
    aborted: null,
    teardown: false,
    finished: null,
    restoredAt: null,
    clockSetBack: { inAll: 0, untilRestored: 0 },
    rpos: new Map(),
    restoredCopies: new Map(),
    stepCommands: 0,
    sentImages: [],
    keptData: [],
    chosenCopies: new Map(),
    findings: new Map(),
    replacedCopies: [],
    createdRoles: [],
    changedValues: [],
    ownValues: new Map(),
    commands: [],
    statusUpdates: [],
    interruptions: 0,
    closing: null,
    approvalHistory: [],
    statedDataTime: null,
    dead: [...new Set([...(plan.snapshot.root.runbook.front.lost ?? []), ...(data.dead ?? [])])],
    pins: [],
    targetMarks: new Map(),
    resumedAt: null,
    scratch: new Map(),
    present: data.operator === null ? [] : [data.operator],
    notes: [],
    attachments: [],
    sent: [],
    tried: [],
    handovers: [],
    injects: [],
    exercise: data.mode === 'tabletop' ? newExerciseState(plan.snapshot.root.runbook, toClockReading(event)) : null,
    lookout: [
      ...(data.wrong_clock === undefined ? [] : [data.wrong_clock]),
      ...(data.mode === 'live' || (data.dead ?? []).length === 0
        ? []
        : [`Simulated as down in this exercise: ${(data.dead ?? []).join(', ')}`]),
      ...(data.acknowledged_unsigned === null
        ? []
        : [`This runbook has no trusted signature. Reason for accepting it: ${data.acknowledged_unsigned}`]),
      ...(data.proceeded_not_ready === null || data.readiness?.startsWith('READY') === true
        ? []
        : [
            `Started without passing the readiness checks (${(data.readiness ?? 'not ready').toLowerCase().replaceAll('_', ' ')}). Reason: ${data.proceeded_not_ready}`,
          ]),
      ...earlyStartWarnings(data),
      ...(data.short_of ?? []).map(
        ({ role, wanted, enrolled }) =>
          `Started with ${enrolled} of ${wanted} required people in the ${role} role. Reason: ${data.proceeded_not_ready ?? 'none given'}`,
      ),
    ],
  };
}

function earlyStartWarnings({ incident }: RunEventOf<'run.created'>['data']): string[] {
  if (incident?.despite == null) return [];
  const { by, reason, lacking } = incident.despite;
  return [
    `Started before ${lacking.join(' and ')} ${lacking.length === 1 ? 'was' : 'were'} recovered. Accepted by ${by}: ${reason}`,
  ];
}

/** Mutates `run`. Each event must be applied once, in `seq` order. */
export function applyEvent(run: RunState, event: RunEvent): void {
  if (event.seq <= run.seq) return;
  run.seq = event.seq;
  // These events do not show that the run is alive, so an interrupted run keeps its last-seen time.
  if (event.type === 'run.outage-corrected') return correctIncidentStart(run, { ...event.data, at: event.wall });
  if (event.type === 'run.concluded') {
    run.closing = { ...event.data, at: event.wall };
    return;
  }
  if (event.type === 'run.data-dated') {
    run.statedDataTime = event.data;
    return;
  }
  const at = toClockReading(event);
  run.clockSetBack.inAll += clockSetBackMs(run.last, at);
  if (run.restoredAt === null && run.finished === null) run.clockSetBack.untilRestored = run.clockSetBack.inAll;
  run.before = run.last;
  run.last = at;
  if (isExerciseEvent(event)) return applyExerciseEvent(run, event, at);
  if (isAdHocEvent(event)) return applyAdHocEvent(run, event);
  if (isStepEvent(event)) applyStepEvent(run, requireStep(run, event.data.step), event, at);
  else applyRun(run, event, at);
  if (event.type === 'step.waiting') markRunningCommand(run, requireStep(run, event.data.step));
  if (run.exercise !== null) onExerciseClock(run, run.exercise, at);
}

/**
 * Updates all steps, because a `goto` can skip any of them. If no process owns the run, the clock is paused at the
 * last-seen time.
 */
function onExerciseClock(run: RunState, exercise: ExerciseState, at: ClockReading): void {
  for (const step of run.order) recordStepOnExerciseClock(exercise, step, at);
  if (run.restoredAt !== null) exercise.restored ??= exerciseClockAt(exercise, at);
  if (run.parked !== null || run.finished !== null) pauseExerciseClock(exercise, at);
}

function isStepEvent(event: RunEvent): event is StepEvent {
  return event.type.startsWith('step.') || event.type === 'comms.sent';
}

function applyRun(
  run: RunState,
  event: Exclude<
    RunEvent,
    StepEvent | ExerciseEvent | AdHocEvent | RunEventOf<'run.outage-corrected' | 'run.concluded' | 'run.data-dated'>
  >,
  at: ClockReading,
): void {
  switch (event.type) {
    case 'run.created':
    case 'run.evidence':
      return;
    case 'run.resumed':
      if (run.exercise !== null) pauseExerciseClock(run.exercise, run.before);
      run.resumedAt = at;
      return resumed(run, event.data);
    case 'run.edited':
      return edited(run, event.data, at);
    case 'run.paced':
      run.stepByStep = event.data.pace === 'steps';
      run.runningLines.clear();
      return;
    case 'run.parked':
      run.parked = event.data.why;
      return;
    case 'run.restored':
      run.restoredAt ??= at;
      return;
    case 'run.aborted':
      run.aborted = event.data.by === undefined ? event.data.reason : `${event.data.reason} (${event.data.by})`;
      return;
    case 'run.teardown':
      run.teardown = true;
      run.runningLines.add(CLEANUP_STAGE);
      return;
    case 'run.finished':
      run.finished = { state: event.data.state, at };
      for (const stretch of run.stretches) stretch.to ??= at;
      return;
    case 'run.noted':
      run.notes.push({ at: event.wall, by: event.data.by, text: event.data.text, step: event.data.step });
      return;
    case 'run.attached':
      run.attachments.push({
        name: event.data.name,
        ...event.data.blob,
        at: event.wall,
        by: event.data.by,
        step: event.data.step,
      });
      return;
    case 'run.joined':
      addPresentPerson(run, event.data);
      return;
    case 'run.handed-over':
      run.operator = { ...event.data.to, role: 'operator' };
      run.operators.push(run.operator);
      addPresentPerson(run, run.operator);
      run.handovers.push({ at, from: event.data.from, to: event.data.to, statement: event.data.statement });
      return;
    case 'comms.told':
      return recordSentMessage(run, event.data, at);
    case 'comms.tried':
      run.tried.push({
        audience: event.data.audience,
        channel: event.data.channel,
        whom: event.data.whom,
        at,
        seq: run.seq,
      });
      return;
    case 'run.fault':
      run.lookout.push(event.data.reason);
      return;
    case 'time.attested':
      if (Math.abs(event.data.offset_ms) > 2000)
        run.lookout.push(
          `This laptop's clock differs from ${event.data.source} by ${Math.round(event.data.offset_ms / 1000)} s`,
        );
      return;
    case 'outage.marked':
      run.dead = event.data.dead;
      return unblockAfterOutage(run, at);
    case 'rpo.measured':
      return measured(run, event.data);
    case 'backup.restored':
      return noteRestored(run, event.data);
    case 'run.sent':
      run.sentImages.push(event.data);
      return;
    case 'run.findings':
      run.findings.set(event.data.of_step, event.data.findings);
      return;
    case 'run.compared':
      run.compared = event.data;
      return;
    case 'run.health-checked':
      run.healthChecked = { ...run.healthChecked, [event.data.step]: event.data };
      return;
    case 'host.accepted':
      return continueAfterHostKey(run, event.data, at);
    case 'target.marked':
      run.targetMarks.set(event.data.scope, event.data.mark);
      return;
    case 'place.pinned':
      run.pins.unshift(event.data);
      return;
    case 'scratch.started':
      run.scratch.set(event.data.name, {
        kind: event.data.kind,
        values: event.data.values,
        gone: false,
        checked: false,
      });
      if (event.data.isolated !== undefined) run.serverIsolated = event.data.isolated && run.serverIsolated !== false;
      return;
    case 'scratch.kept':
      // The run can no longer use the host, and is no longer responsible for removing it.
      return sandboxGone(run, { ...event.data, checked: true, detail: '' });
    case 'scratch.gone':
      return sandboxGone(run, event.data);
  }
}

/** Earlier releases credited the target check with the restore point if no restore ran. */
const isTargetCheck = ({ steps }: RunState, path: string): boolean =>
  steps.get(path)?.plan.block.at?.verb === 'check-target';

function noteRestored(run: RunState, restored: RunEventOf<'backup.restored'>['data']): void {
  const { step, kept } = restored;
  if (isTargetCheck(run, step)) return;
  run.restoredCopies.set(step, restored);
  // A later change of a parameter can point the step at another target.
  if (kept !== null)
    run.keptData.push({ step, copy: kept, values: valuesInScope(run, run.steps.get(step)?.plan.scope ?? '') });
}

function correctIncidentStart(run: RunState, correction: StartCorrection): void {
  run.created = { ...run.created, outage_at: correction.now };
  run.outageCorrections = [...run.outageCorrections, correction];
  for (const [scope, { newestAt, achievedMs }] of run.rpos) {
    const lostMs = Date.parse(correction.now) - Date.parse(newestAt);
    // The lag of an archive that a rehearsal has replayed does not depend on the incident start.
    const isLag = lostMs < 0 && Date.parse(newestAt) > Date.parse(correction.was);
    run.rpos.set(scope, { newestAt, achievedMs: isLag ? achievedMs : Math.max(0, lostMs) });
  }
  run.lookout.push(`Incident start corrected ${describeStartCorrection(correction)}`);
}

function sandboxGone(run: RunState, { name, checked, detail }: RunEventOf<'scratch.gone'>['data']): void {
  const known = run.scratch.get(name);
  if (known !== undefined)
    run.scratch.set(name, { ...known, gone: true, checked, ...(checked ? {} : { left: detail }) });
  if (!checked) run.lookout.push(`The temporary resource ${name} may still exist: ${detail}`);
}

/** A runbook has only one `rpo_from`, but it can restore several backups. */
function measured(run: RunState, { step, newest_of, ...data }: RunEventOf<'rpo.measured'>['data']): void {
  if (isTargetCheck(run, step)) return;
  const key = newest_of === undefined ? requireStep(run, step).plan.scope : step;
  run.rpos.set(key, { newestAt: data.newest_at, achievedMs: data.achieved_ms });
}

function resumed(run: RunState, data: RunEventOf<'run.resumed'>['data']): void {
  if (run.parked === null) run.interruptions += 1;
  run.parked = null;
  run.pace = data.pace;
  run.engine = data.engine;
  if (data.operator !== null) {
    run.operator = data.operator;
    run.operators.push(data.operator);
    addPresentPerson(run, data.operator);
  }
  for (const step of run.order) {
    // A service exits with the process that owns the run, so it must be restarted unless it was adopted.
    if (step.service === null || step.service === 'running' || step.state !== 'succeeded') continue;
    Object.assign(step, { state: 'pending', released: true, service: null, finishedAt: null });
  }
  prepareToContinue(run);
  if (data.continuous === true && run.created.continuous === true) run.runningLines.add(INCIDENT_STAGE);
}

/**
 * Prepares a run to continue after a resume or takeover. A table step restarts from its first row if the earlier work
 * may be gone, for example after a rehearsal has cleaned up.
 * @param isLeftBehind returns true if the step's results are on another laptop
 */
export function prepareToContinue(run: RunState, isLeftBehind: (step: StepState) => boolean = () => false): void {
  for (const step of run.order) {
    const isUnfinished = step.state === 'failed' || step.state === 'unknown' || step.state === 'running';
    if ((run.mode === 'rehearsal' && isUnfinished) || isLeftBehind(step)) step.rowsDone = [];
  }
  forgetRunningCommands(run);
  resetTeardown(run);
  holdStages(run);
}

/** Existing steps keep their state. Steps that the new version no longer has are finished. */
function edited(
  runState: RunState,
  { runbooks, snapshot, dropped, signature, by }: RunEventOf<'run.edited'>['data'],
  at: ClockReading,
): void {
  const texts = runbooks
    .map(({ id, before, now }) => `${id} (checksum changed from ${before.slice(0, 12)} to ${now.slice(0, 12)})`)
    .join(', ');
  if (snapshot === null) {
    runState.lookout.push(
      `The runbook was edited after the run started: ${texts}. The run continues with the old version`,
    );
    return;
  }
  runState.lookout.push(
    `The runbook was edited after the run started: ${texts}. ${by} chose the new version for failed and pending steps${signature === 'signed' ? '' : '. The new version has no trusted signature'}`,
  );
  if (runState.readPlan !== null) follow(runState, runState.readPlan(snapshot));
  for (const path of dropped) dropRemovedStep(runState, requireStep(runState, path), at);
  holdStages(runState);
}

function follow(run: RunState, plan: RunPlan): void {
  run.plan = plan;
  run.order = plan.steps.map((step) => Object.assign(run.steps.get(step.path) ?? newStepState(step), { plan: step }));
  run.steps = new Map(run.order.map((step) => [step.plan.path, step]));
}

/** A teardown that ran because the run was left unfinished must run again when the run ends. */
function resetTeardown(run: RunState): void {
  if (!run.teardown || run.aborted !== null) return;
  run.teardown = false;
  for (const step of run.order) {
    if (step.plan.block.teardown === true && step.state !== 'unknown')
      Object.assign(step, newStepState(step.plan), { attempts: step.attempts });
  }
}
