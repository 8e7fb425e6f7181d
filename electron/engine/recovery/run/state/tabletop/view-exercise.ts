/** Builds the facilitator's and the participants' views from the exercise state. */
import type { RunView, StepView } from '../../../../../contract/run.ts';
import type { Runbook } from '../../../../../contract/runbook.ts';
import { durationSeconds } from '../../../../../contract/scalars.ts';
import type { PlannedStep } from '../plan.ts';
import type { RunState } from '../state.ts';
import type { ClockReading } from '../../../../../contract/run/clock-reading.ts';
import { isPassed } from '../../../../../contract/tabletop/result.ts';
import { maskContacts } from '../../../../../contract/tabletop/mask-contacts.ts';
import {
  toStoredExerciseTime,
  parseExerciseTime,
  type ExercisePlan,
  type NoteKind,
} from '../../../../../contract/tabletop/plan.ts';
import { scoreInject, scoreExercise, type ScoredExpectation } from './score.ts';
import { type ExerciseState, type InjectState, exerciseClockAt, type ExerciseMoment } from './state.ts';
import type {
  DebriefView,
  ExerciseClockView,
  ExerciseView,
  ExpectationView,
  InjectView,
} from '../../../../../contract/tabletop/view.ts';
import type { ParticipantsView } from '../../../../../contract/tabletop/participants.ts';
import { isFinalStepStatus } from '../../../../../contract/run/final-status.ts';
import { judgeExercise } from './judge-exercise.ts';
import { type ChecklistStep, toChecklistStep } from '../../../../../contract/run/checklist.ts';

/** @param restored when service is expected to be restored, in epoch milliseconds, if known */
export function viewExercise(
  run: RunState,
  exercise: ExerciseState,
  now: ClockReading,
  restored: number | null,
): ExerciseView {
  const { runbook } = run.plan.snapshot.root;
  const rto = runbook.front.targets?.rto;
  const clock = viewClock(run, exercise, now);
  const plan = exercise.plan ?? defaultExercisePlan(runbook);
  const objectives = plan.objectives.map(({ id, text }) => ({
    id,
    text,
    rating: exercise.ratings.get(id)?.rating ?? null,
    reason: exercise.ratings.get(id)?.reason ?? null,
  }));
  const score = scoreExercise(exercise, plan, clock.state === 'over');
  const injects = exercise.injects.map((one) => viewInject(run, exercise, one));
  const { outcome } = judgeExercise(
    { plan, objectives, injects, score, clock, ended: exercise.ended },
    run.aborted !== null,
  );
  return {
    plan,
    scenario: maskContacts(plan.story ?? runbook.front.scenario),
    is_planned: exercise.plan !== null,
    clock,
    changes: exercise.changes.map((change) => ({ ...momentView(change), speed: change.speed, why: change.why })),
    end_ms: plan.end.at === undefined ? null : parseExerciseTime(plan.end.at),
    in_debrief: exercise.inDebrief,
    target_ms: rto === undefined ? null : durationSeconds(rto) * 1000,
    forecast_ms:
      exercise.restored ?? (restored === null ? null : clock.h_ms + Math.max(0, Math.round(restored - now.wall))),
    injects,
    people: [...exercise.people.values()].map(({ id, name, role, organisation, presence, reason, changed }) => ({
      id,
      name,
      role,
      organisation: organisation ?? null,
      presence,
      reason,
      since_ms: changed.at(-1)?.h_ms ?? 0,
    })),
    notes: exercise.notes.map((note) => ({
      ...momentView(note),
      kind: note.kind,
      text: note.text,
      who: note.who,
      inject: note.inject,
      step: note.step,
      owner: note.owner,
      due: note.due,
      ...(note.corrected && { corrected: true }),
    })),
    objectives,
    score: { ...score, passed: clock.state === 'over' ? isPassed(outcome) === true : null },
    steps: [...exercise.steps].map(([id, { from, to }]) => ({ id, from_ms: from, to_ms: to })),
    alive: lifelines(run).filter((name) => !run.dead.includes(name)),
    ended:
      exercise.ended === null
        ? null
        : { ...momentView(exercise.ended), why: exercise.ended.why, reason: exercise.ended.reason },
  };
}

/** Returns the default plan, which is based on the runbook's tabletop exercise definition. */
export function defaultExercisePlan({ front }: Runbook): ExercisePlan {
  const drill = front.drills?.find(({ kind }) => kind === 'tabletop');
  const texts = [...(drill?.objective === undefined ? [] : [drill.objective]), ...(drill?.success ?? [])];
  return {
    title: drill?.title ?? `Tabletop: ${front.title}`.slice(0, 200),
    scope: drill?.scope ?? front.scenario.slice(0, 2000),
    excluded: [],
    objectives: texts.slice(0, 20).map((text, index) => ({ id: `objective-${index + 1}`, text: text.slice(0, 1000) })),
    rules: [
      'No commands are run, and no one outside the room is contacted.',
      'Describe what you would do. The facilitator tells you the result.',
      'In a real emergency, the exercise ends immediately.',
    ],
    end: {
      ...(drill?.duration === undefined
        ? {}
        : { at: toStoredExerciseTime(durationSeconds(drill.duration) * 1000, 'never') }),
      when: 'Service is restored, or the facilitator ends the exercise.',
    },
    pass_percent: 75,
    observers: [],
  };
}

function momentView({ h_ms, at, by }: ExerciseMoment): { h_ms: number; at: string; by: string } {
  return { h_ms, at: new Date(at.wall).toISOString(), by };
}

function viewClock({ finished }: RunState, exercise: ExerciseState, now: ClockReading): ExerciseClockView {
  const { started, ended, clock } = exercise;
  const state =
    finished !== null || ended !== null
      ? 'over'
      : started === null
        ? 'planned'
        : clock.speed === 0
          ? 'held'
          : 'running';
  const started_at = started === null ? null : new Date(started.at.wall).toISOString();
  return {
    h_ms: exerciseClockAt(exercise, now),
    at: new Date(now.wall).toISOString(),
    speed: state === 'running' ? clock.speed : 0,
    state,
    started_at,
  };
}

function viewInject(run: RunState, exercise: ExerciseState, one: InjectState): InjectView {
  const { inject, fired, withdrawn, due_ms } = one;
  const planned_ms = one.moved === null ? due_ms : parseExerciseTime(inject.at);
  const expectations = scoreInject(one).map(viewExpectation);
  const before = findStepBefore(run, one);
  return {
    id: inject.id,
    title: maskContacts(inject.title),
    see: inject.see === undefined ? null : maskContacts(inject.see),
    text: inject.text === undefined ? null : maskContacts(inject.text),
    for: inject.for ?? [],
    questions: (inject.questions ?? []).map(maskContacts),
    hints: (inject.hints ?? []).map(maskContacts),
    note: inject.note === undefined ? null : maskContacts(inject.note),
    stock: inject.stock ?? null,
    state: withdrawn !== null ? 'withdrawn' : fired !== null ? 'fired' : 'to-come',
    due_ms,
    after: before === undefined ? null : { id: before.block.id, title: before.title },
    planned_ms,
    fired:
      fired === null
        ? null
        : {
            ...momentView(fired),
            timed: fired.timed,
            order: fired.order,
            early_ms: due_ms === null ? null : due_ms - fired.h_ms,
          },
    withdrawn: withdrawn === null ? null : { ...momentView(withdrawn), reason: withdrawn.reason },
    outcome: inject.outcome ?? null,
    affects: stepsAffectedBy(run, one).map(({ id, title, steps }) => ({
      id,
      title,
      over:
        steps.length > 0 &&
        steps.every(({ path }) => isOverBefore(exercise, path, fired?.h_ms ?? exerciseClockAt(exercise, run.last))),
    })),
    dead: inject.dead ?? [],
    absent: inject.absent ?? [],
    expectations,
    points: expectations.reduce((sum, { points }) => sum + points, 0),
    possible: expectations.reduce((sum, { score }) => sum + score, 0),
  };
}

function isOverBefore({ steps }: ExerciseState, path: string, h_ms: number): boolean {
  const to = steps.get(path)?.to ?? null;
  return to !== null && to <= h_ms;
}

/** Returns the steps whose outcome an inject forces. They are matched by step id, check id or check kind. */
export function stepsAffectedBy(
  { plan }: RunState,
  { inject }: InjectState,
): { id: string; title: string; steps: readonly PlannedStep[] }[] {
  const { checks, steps } = plan.snapshot.root.runbook;
  const kinds: readonly string[] = inject.affects_kinds ?? [];
  const ofKinds = [
    ...checks.filter(({ block }) => kinds.includes(block.kind)).map(({ id }) => id),
    ...steps
      .filter(
        ({ block }) => block.kind === 'check' && typeof block.check !== 'string' && kinds.includes(block.check.kind),
      )
      .map(({ id }) => id),
  ];
  return [...new Set([...(inject.affects ?? []), ...ofKinds])].map((id) => {
    const check = checks.find((known) => known.id === id);
    const touched = plan.steps.filter((step) => injectTargetNames(step).includes(id));
    return { id, title: check?.block.title ?? touched[0]?.title ?? id, steps: touched };
  });
}

/** Returns the step that triggers an inject. A time set by the facilitator overrides that trigger. */
export function findStepBefore({ plan }: RunState, { inject, moved }: InjectState): PlannedStep | undefined {
  if (moved !== null || inject.after === undefined) return undefined;
  return plan.byPath.get(inject.after) ?? plan.steps.find(({ block }) => block.id === inject.after);
}

/** Returns the ids by which an inject can refer to a step. */
export function injectTargetNames({ block }: PlannedStep): string[] {
  return [block.id, ...(block.kind === 'check' && typeof block.check === 'string' ? [block.check] : [])];
}

function viewExpectation({ expectation, due_ms, given, late, points, possible }: ScoredExpectation): ExpectationView {
  const within_s = expectation.within === undefined ? null : durationSeconds(expectation.within);
  return {
    action: expectation.action,
    within_s,
    score: possible,
    due_ms,
    verdict: given?.verdict ?? null,
    late,
    seen_ms: given?.seen_ms ?? null,
    points,
    note: given?.note ?? null,
    by: given?.by ?? null,
  };
}

/** Returns all services that the run's runbooks require, have a fallback for, or list as lost. */
function lifelines({ plan }: RunState): string[] {
  const { snapshot } = plan;
  const runbooks = [snapshot.root, ...Object.values(snapshot.calls)].map(({ runbook }) => runbook);
  const all = [
    ...plan.steps.flatMap(({ block }) => [...(block.needs_alive ?? []), ...(block.alternate?.when_dead ?? [])]),
    ...runbooks.flatMap(({ checks, front }) => [
      ...checks.flatMap(({ block }) => block.needs_alive ?? []),
      ...(front.lost ?? []),
    ]),
  ];
  return [...new Set(all)].sort();
}

function viewDebrief({ objectives, notes }: ExerciseView): DebriefView {
  const noted = (wanted: NoteKind) => notes.filter(({ kind }) => kind === wanted);
  return {
    objectives: objectives.map(({ text, rating }) => ({ text: maskContacts(text), rating })),
    decisions: noted('decision').map(({ text }) => maskContacts(text)),
    strengths: noted('strength').map(({ text }) => maskContacts(text)),
    lessons: noted('lesson').map(({ text, owner, due }) => ({ text: maskContacts(text), owner, due })),
  };
}

function projectStep(view: RunView, current: StepView): ChecklistStep {
  const step = toChecklistStep(view, current);
  return { ...step, details: step.details.map(maskContacts), command: step.command && maskContacts(step.command) };
}

/** Reduces the facilitator's view to what participants are allowed to see. */
export function viewParticipants(view: RunView, exercise: ExerciseView): ParticipantsView {
  const current = view.steps.find(({ id }) => id === view.current);
  return {
    run: view.id,
    title: view.title,
    exercise: maskContacts(exercise.plan.title),
    scenario: exercise.scenario,
    objectives: exercise.objectives.map(({ text }) => maskContacts(text)),
    rules: exercise.plan.rules.map(maskContacts),
    end_ms: exercise.end_ms,
    debrief: exercise.in_debrief ? viewDebrief(exercise) : null,
    day: exercise.clock.started_at ?? exercise.clock.at,
    clock: exercise.clock,
    target_ms: exercise.target_ms,
    step: current === undefined ? null : { ...projectStep(view, current), total: view.steps.length },
    phases: view.phases.map(({ id, title }) => {
      const steps = view.steps.filter(({ phase }) => phase === id);
      return {
        title,
        steps: steps.length,
        done: steps.filter(({ state }) => isFinalStepStatus(state)).length,
        current: current?.phase === id,
      };
    }),
    injects: exercise.injects
      .flatMap((one) =>
        one.fired === null
          ? []
          : [
              {
                order: one.fired.order,
                heading: one.see ?? one.title,
                text: one.text,
                for: one.for,
                questions: one.questions,
                h_ms: one.fired.h_ms,
                withdrawn: one.withdrawn !== null,
              },
            ],
      )
      .sort((a, b) => a.order - b.order)
      .map(({ order: _order, ...shown }) => shown),
    dead: view.dead,
    alive: exercise.alive,
    unknown: view.steps
      .filter(({ state }) => state === 'unknown')
      .map(({ number, title }) => `Step ${number}, ${title}`),
    absent: exercise.people.filter(({ presence }) => presence === 'absent').map(({ name }) => name),
    ended:
      exercise.ended === null ? null : { why: exercise.ended.why, h_ms: exercise.ended.h_ms, at: exercise.ended.at },
  };
}
