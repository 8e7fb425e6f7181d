/** The schema of the `exercise:` section in `--answers FILE`. */
import { z } from 'zod';
import { InjectBlock } from '../../../contract/runbook.ts';
import { Day, Id } from '../../../contract/scalars.ts';
import {
  Assignment,
  ExerciseTime,
  NoteKind,
  Participant,
  ExercisePlan,
  Rating,
  ExpectationVerdict,
} from '../../../contract/tabletop/plan.ts';

/** When an inject fires: at a time on the exercise clock, manually after a step, or never. */
const InjectTiming = z.union([
  z.strictObject({ at: ExerciseTime }),
  z.strictObject({ after: z.string() }),
  z.strictObject({ withdraw: z.string().min(1) }),
]);

export const ExerciseAnswers = z.strictObject({
  plan: ExercisePlan.optional(),
  /** An earlier run whose plan, participants and injects are reused. */
  reuse: z.string().optional(),
  participants: z.array(Participant.extend({ absent: z.string().min(1).optional() })).optional(),
  stock: z.array(z.strictObject({ id: Id, at: InjectBlock.shape.at.optional() })).optional(),
  injects: z.record(Id, InjectTiming).optional(),
  /** Scores keyed by inject, in the order of its expected actions. */
  scores: z
    .record(
      Id,
      z.array(
        z.strictObject({ verdict: ExpectationVerdict, at: ExerciseTime.optional(), note: z.string().optional() }),
      ),
    )
    .optional(),
  ratings: z.record(Id, z.strictObject({ rating: Rating, reason: z.string().optional() })).optional(),
  notes: z
    .array(
      z.strictObject({
        kind: NoteKind.default('observation'),
        text: z.string().min(1),
        who: z.string().optional(),
        owner: z.string().optional(),
        due: Day.optional(),
      }),
    )
    .optional(),
  /** The owner and due date of the action items that have none. By default, the facilitator and 30 days. */
  action_items: Assignment.optional(),
  /** The end time. By default, the exercise ends after all steps, timed injects and scored responses. */
  end: ExerciseTime.optional(),
});
export type ExerciseAnswers = z.infer<typeof ExerciseAnswers>;
