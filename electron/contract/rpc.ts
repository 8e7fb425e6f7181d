/** RPC frames between the renderer and the engine. The shell forwards them without parsing them. */
import { z } from 'zod';
import { ErrorEnvelope } from './errors.ts';

export const Request = z.object({ id: z.int(), method: z.string(), params: z.unknown() });
export type Request = z.infer<typeof Request>;
export const Response = z.union([
  z.object({ id: z.int(), result: z.unknown() }),
  z.object({ id: z.int(), error: ErrorEnvelope }),
]);
export type Response = z.infer<typeof Response>;
/** Events are batched, with at most one batch per display frame. */
export const EventBatch = z.object({ events: z.array(z.unknown()) });
export type EventBatch = z.infer<typeof EventBatch>;

/** The minimal transport that both sides use: a MessagePort, a child process's IPC channel, or a port pair in tests. */
export interface Port {
  post(frame: Request | Response | EventBatch): void;
  onFrame(listener: (frame: unknown) => void): void;
}
