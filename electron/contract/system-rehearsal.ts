import { z } from 'zod';

/** The result of one system in a rehearsal. */
export const SystemRehearsal = z.object({
  system: z.string(),
  /** Null if it could not start. */
  run: z.string().nullable(),
  /** Nothing has failed. The run's own judgement says whether it was complete. */
  ok: z.boolean(),
  /** Together with `ok`, it says why only the data was restored. */
  problem: z.string().nullable(),
  /** It was only started for another system. */
  is_dependency: z.boolean(),
});
export type SystemRehearsal = z.infer<typeof SystemRehearsal>;
