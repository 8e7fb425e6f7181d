/** Converts an inject view back to its source form, for editing or printing. */
import { type ExerciseInject, toStoredExerciseTime } from './plan.ts';
import type { InjectView } from './view.ts';

export function toWrittenInject(view: InjectView): ExerciseInject {
  const { id, title, due_ms, after, see, text, questions, hints, note, outcome, affects, dead, absent, stock } = view;
  const expect = view.expectations.map(({ action, within_s, score }) => ({
    action,
    score,
    ...(within_s !== null && { within: within_s % 60 === 0 ? `${within_s / 60}m` : `${within_s}s` }),
  }));
  return {
    id,
    title,
    at: due_ms === null ? 'manual' : toStoredExerciseTime(due_ms, 'never'),
    ...(after !== null && { after: after.id }),
    ...(view.for.length > 0 && { for: view.for }),
    ...(see !== null && { see }),
    ...(text !== null && { text }),
    ...(questions.length > 0 && { questions }),
    ...(hints.length > 0 && { hints }),
    ...(note !== null && { note }),
    ...(outcome !== null && { outcome }),
    ...(affects.length > 0 && { affects: affects.map((target) => target.id) }),
    ...(dead.length > 0 && { dead }),
    ...(absent.length > 0 && { absent }),
    ...(expect.length > 0 && { expect }),
    ...(stock !== null && { stock }),
  };
}
