/** What shell and engine process say to each other. A page's frames travel over a MessagePort of their own, past the shell. */
import { z } from 'zod';
import { ErrorEnvelope } from './errors.ts';

/** Number of a page's connection; never used twice by one shell. */
const PageNumber = z.int().positive();

export const ShellToEngineMessage = z.union([
  /** Comes with the page's port. `watch`: a page that only listens, to the participants' view of this run. */
  z.strictObject({ page: PageNumber, state: z.literal('open'), watch: z.string().nullable() }),
  z.strictObject({ page: PageNumber, state: z.literal('closed') }),
  z.strictObject({ end: z.literal(true) }),
]);
export type ShellToEngineMessage = z.infer<typeof ShellToEngineMessage>;

/** What the engine tells the shell itself. */
export const ShellNotice = z.union([
  z.strictObject({ alive: z.literal(true) }), // its first word: it runs, and what it says arrives
  z.strictObject({ ready: z.literal(true) }), // it serves pages from now on
  z.strictObject({ failed: ErrorEnvelope }), // it cannot start and is about to end; with the code `locked` it waits, and may be ready later
  z.strictObject({ keepAwake: z.boolean() }), // a run is under way: no sleep, and no end when the window closes
]);
export type ShellNotice = z.infer<typeof ShellNotice>;

/** What the engine process is started with, as JSON in its one argument. */
export const EngineProcessOptions = z.strictObject({
  dataDir: z.string(), // absolute
  node: z.string(), // the Node that children run in; a utility process cannot fork
});
export type EngineProcessOptions = z.infer<typeof EngineProcessOptions>;
