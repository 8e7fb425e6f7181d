/** Defines the schema of a run event: its type, and the payload that the journal stores in `data`. */
import { z } from 'zod';

export function defineEvent<T extends string, S extends z.ZodRawShape>(type: T, data: S) {
  return z.object({ type: z.literal(type), data: z.object(data) });
}
