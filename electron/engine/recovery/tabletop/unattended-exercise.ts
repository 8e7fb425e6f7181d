/**
 * Runs an exercise unattended. No real time passes: each step consumes its budget on the exercise clock, which jumps
 * from event to event, so that timed injects fire between the correct steps.
 */
import { EngineError } from '../../../contract/errors.ts';
import type { StepState } from '../run/state/state.ts';
import { durationSeconds } from '../../../contract/scalars.ts';
import {
  type Assignment,
  parseExerciseTime,
  proposeDueDate,
  type FacilitatorAction,
} from '../../../contract/tabletop/plan.ts';
import {
  activeInjects,
  type ExerciseState,
  findInject,
  pendingTimedInjects,
  exerciseClockAt,
} from '../run/state/tabletop/state.ts';
import { isStepOver } from '../../../contract/run/final-status.ts';
import type { ExerciseRun } from './exercise-run.ts';
import type { ExerciseAnswers } from './exercise-answers.ts';
import { type Actor, applyExerciseAct } from './exercise-rules.ts';
import { resolveAct } from './resolve-act.ts';
import { withScenarioPlan } from './scenario/scenario-exercise.ts';

const NOBODY: Actor = { name: 'unattended' };

export class UnattendedExercise {
  readonly #run: ExerciseRun;
  readonly #exercise: ExerciseState;
  readonly #answers: ExerciseAnswers;
  /** The time at which each step was first seen waiting, keyed by step and attempt. */
  readonly #since = new Map<string, number>();

  constructor(run: ExerciseRun, exercise: ExerciseState, answers: ExerciseAnswers) {
    this.#run = run;
    this.#exercise = exercise;
    this.#answers = answers;
  }

  /** Applies the setup before H+0:00 and starts the exercise. Does nothing for a resumed exercise. */
  begin(): void {
    if (this.#exercise.started !== null) return;
    const { plan, reuse, participants = [], stock = [], injects = {} } = this.#answers;
    if (reuse !== undefined) this.#act({ act: 'reuse', run: reuse });
    if (plan !== undefined) this.#act({ act: 'plan', plan: withScenarioPlan(this.#exercise.plan, plan) });
    for (const { absent, ...person } of participants)
      this.#act({ act: 'person', ...person, presence: absent === undefined ? 'here' : 'absent', reason: absent });
    for (const { id, at } of stock) this.#act({ act: 'stock', stock: id, at });
    for (const [inject, coming] of Object.entries(injects)) {
      if ('withdraw' in coming) this.#act({ act: 'withdraw', inject, reason: coming.withdraw });
      else this.#act({ act: 'move', inject, to_ms: 'at' in coming ? parseExerciseTime(coming.at) : null });
    }
    this.#act({ act: 'start', held: true });
    this.#advanceClockTo(0);
  }

  /** Sorts the steps by deadline, earliest first. */
  sortByDeadline(steps: readonly StepState[]): StepState[] {
    const now = this.#now();
    const until = new Map(steps.map((step) => [step, this.#until(step, now)]));
    return [...steps].sort((a, b) => (until.get(a) ?? 0) - (until.get(b) ?? 0) || a.plan.index - b.plan.index);
  }

  /**
   * Advances the clock through a step's budget before it is answered, so that injects fired in that period affect it.
   */
  passTime(step: StepState): void {
    this.#advanceClockTo(this.#until(step, this.#now()));
  }

  /** Fires an inject that is scheduled after a finished step. Returns true if one fired. */
  fireInjectAfterStep(): boolean {
    for (const [inject, coming] of Object.entries(this.#answers.injects ?? {})) {
      const step = 'after' in coming ? this.#run.runState.steps.get(coming.after) : undefined;
      const known = findInject(this.#exercise, inject);
      if (
        step === undefined ||
        !isStepOver(step) ||
        known === undefined ||
        known.fired !== null ||
        known.withdrawn !== null
      )
        continue;
      this.#act({ act: 'fire', inject });
      return true;
    }
    return false;
  }

  /**
   * Once all steps have ended, fires the remaining injects, scores the responses and ends the exercise. Returns true if
   * it ended.
   */
  finish(): boolean {
    if (this.#exercise.ended !== null || !this.#run.runState.order.every(isStepOver)) return false;
    const { end } = this.#answers;
    if (end === undefined) {
      this.#advanceClockTo(pendingTimedInjects(this.#exercise).at(-1)?.due_ms ?? 0);
      this.#advanceClockTo(this.#lastAnswerTime());
    } else this.#advanceClockTo(parseExerciseTime(end) ?? 0);
    const assign = this.#assignment();
    this.#judge(assign);
    const hasSteps = this.#run.runState.order.length > 0;
    this.#act({ act: 'end', reason: hasSteps ? 'All steps have ended' : 'The scenario has ended', assign });
    return true;
  }

  /** Returns the time of the last scored response to a fired inject. */
  #lastAnswerTime(): number {
    const scores = activeInjects(this.#exercise).flatMap(({ inject }) => this.#answers.scores?.[inject.id] ?? []);
    return Math.max(0, ...scores.map(({ at }) => parseExerciseTime(at ?? '') ?? 0));
  }

  /** Nobody can be asked, and the report cannot be signed without owners and dates. */
  #assignment(): Assignment {
    const owner = this.#exercise.plan?.facilitator ?? this.#run.runState.operator?.name;
    const due = proposeDueDate(this.#run.now().wall);
    return { ...(owner !== undefined && { owner }), due, ...this.#answers.action_items };
  }

  #judge({ due }: Assignment): void {
    for (const note of this.#answers.notes ?? []) {
      const isActionItem = note.kind === 'lesson' && note.owner !== undefined;
      this.#act({ act: 'note', ...(isActionItem && { due }), ...note });
    }
    for (const [inject, scores] of Object.entries(this.#answers.scores ?? {})) {
      const known = findInject(this.#exercise, inject);
      if (known?.fired == null || known.withdrawn !== null) continue; // The inject never fired, so there is nothing to score.
      scores.forEach(({ verdict, at, note }, expectation) => {
        const seen_ms = at === undefined ? undefined : (parseExerciseTime(at) ?? undefined);
        this.#act({ act: 'score', inject, expectation, verdict, seen_ms, note });
      });
    }
    for (const [objective, { rating, reason }] of Object.entries(this.#answers.ratings ?? {}))
      this.#act({ act: 'rate', objective, rating, reason });
  }

  #now(): number {
    return exerciseClockAt(this.#exercise, this.#run.now());
  }

  /** Returns when the step's budget runs out, measured from when it was first seen waiting, or from now for a retry. */
  #until({ plan, state, attempts }: StepState, now: number): number {
    const budget = plan.block.budget === undefined ? 0 : durationSeconds(plan.block.budget) * 1000;
    if (state !== 'waiting') return now + budget;
    const key = `${plan.path} ${attempts}`;
    const since = this.#since.get(key) ?? now;
    this.#since.set(key, since);
    return since + budget;
  }

  #advanceClockTo(h_ms: number): void {
    if (h_ms > this.#now()) this.#act({ act: 'jump', to_ms: h_ms });
  }

  /** @throws EngineError `refused` if the rules reject the action. */
  #act(act: FacilitatorAction): void {
    const ruling = applyExerciseAct(
      this.#run.runState,
      resolveAct(act, this.#run.exerciseSources),
      NOBODY,
      this.#run.now(),
    );
    if (!ruling.ok)
      throw new EngineError('refused', `answers: exercise: ${ruling.reason}`, {
        hint: ruling.hint ?? 'Correct the answers file.',
      });
    this.#run.append(ruling.events, 'unattended');
  }
}
