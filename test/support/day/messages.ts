/**
 * Messages between a test and `day-engine.ts`. Commands are processed in sequence, and each is acknowledged with
 * `done`.
 */
import { z } from 'zod';

export const DayEngineCommand = z.union([
  z.object({ do: z.enum(['pass', 'suspend', 'jump']), ms: z.int() }),
  z.object({ do: z.enum(['open-window', 'close-window', 'measure']) }),
]);
export type DayEngineCommand = z.infer<typeof DayEngineCommand>;

/** `bytes` is the size of the objects and buffers that remain after a full garbage collection. */
export const Usage = z.object({ bytes: z.int(), openFiles: z.int() });
export type Usage = z.infer<typeof Usage>;

export const ToEngine = z.union([z.object({ order: DayEngineCommand }), z.object({ frame: z.unknown() })]);
export const FromEngine = z.union([
  z.object({ done: Usage.nullable() }),
  z.object({ window: z.int(), frame: z.unknown() }),
]);
