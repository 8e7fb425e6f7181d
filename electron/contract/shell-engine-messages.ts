/**
 * Messages between the shell and the engine process. RPC frames from a page use their own MessagePort and bypass the
 * shell.
 */
import { z } from 'zod';
import { ErrorEnvelope } from './errors.ts';

/** Connection number of a page. A shell never reuses one. */
const PageNumber = z.int().positive();

export const ShellToEngineMessage = z.union([
  /**
   * Sent together with the page's port. `watch` marks a read-only page that receives the participants' view of this
   * run.
   */
  z.strictObject({ page: PageNumber, state: z.literal('open'), watch: z.string().nullable() }),
  z.strictObject({ page: PageNumber, state: z.literal('closed') }),
  z.strictObject({ end: z.literal(true) }),
]);
export type ShellToEngineMessage = z.infer<typeof ShellToEngineMessage>;

/** Notifications from the engine to the shell. */
export const ShellNotice = z.union([
  z.strictObject({ alive: z.literal(true) }), // first message: the process is running and IPC works
  z.strictObject({ ready: z.literal(true) }), // the engine now accepts pages
  z.strictObject({ failed: ErrorEnvelope }), // startup failed and the engine exits; with `locked` it waits and may become ready
  z.strictObject({ keepAwake: z.boolean() }), // a run is active: prevent sleep and do not quit when the window closes
]);
export type ShellNotice = z.infer<typeof ShellNotice>;

/** Options for the engine process, passed as JSON in its only argument. */
export const EngineProcessOptions = z.strictObject({
  dataDir: z.string(), // absolute path
  node: z.string(), // Node binary for child processes, because a utility process cannot fork
  electronCommand: z.array(z.string()), // executable and switches for the viewer of a rebuilt site
});
export type EngineProcessOptions = z.infer<typeof EngineProcessOptions>;
