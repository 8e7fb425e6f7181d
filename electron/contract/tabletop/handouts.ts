import { z } from 'zod';

/** Printouts for running a tabletop without a projector: the facilitator guide and the participant handout. */
export const ExercisePaper = z.enum(['sheet', 'handout']);
export type ExercisePaper = z.infer<typeof ExercisePaper>;
