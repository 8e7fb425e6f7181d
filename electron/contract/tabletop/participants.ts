import { z } from 'zod';
import { ChecklistStep } from '../run/checklist.ts';
import { DebriefView, ExerciseClockView } from './view.ts';

/**
 * The projector view: story, clock, current step, fired injects and debrief. It must not contain answers, observations,
 * hints, expected actions, facilitator notes or the names of anything still to come.
 */
export const ParticipantsView = z.object({
  run: z.string(),
  title: z.string(),
  exercise: z.string(),
  scenario: z.string(),
  objectives: z.array(z.string()),
  rules: z.array(z.string()),
  day: z.string(),
  clock: ExerciseClockView,
  end_ms: z.int().nullable(),
  debrief: DebriefView.nullable(),
  target_ms: z.int().nullable(),
  step: ChecklistStep.extend({ total: z.int() }).nullable(),
  phases: z.array(z.object({ title: z.string(), steps: z.int(), done: z.int(), current: z.boolean() })),
  injects: z.array(
    z.object({
      heading: z.string(),
      text: z.string().nullable(),
      for: z.array(z.string()),
      questions: z.array(z.string()),
      h_ms: z.int(),
      withdrawn: z.boolean(),
    }),
  ), // latest last
  dead: z.array(z.string()),
  alive: z.array(z.string()),
  unknown: z.array(z.string()), // steps whose outcome is unknown
  absent: z.array(z.string()), // names of the people who are simulated as unreachable
  ended: z.object({ why: z.enum(['over', 'real-emergency']), h_ms: z.int(), at: z.string() }).nullable(),
});
export type ParticipantsView = z.infer<typeof ParticipantsView>;
