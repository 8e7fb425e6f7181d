/** The operator's answers when closing an incident. */
import { z } from 'zod';

const Line = z.string().trim().max(300);

export const HealthCheckAnswer = z.enum(['yes', 'partly', 'no']);
export type HealthCheckAnswer = z.infer<typeof HealthCheckAnswer>;

export const OpenWork = z.object({ title: Line.min(1), owner: Line.max(80), due: z.iso.date().nullable() });
export type OpenWork = z.infer<typeof OpenWork>;

export const ClosingAnswers = z.object({
  /** Keyed by system. A system is absent if no answer was given for it. */
  works: z.record(z.string(), HealthCheckAnswer),
  /** When service was restored, if the runs did not record the time or recorded it incorrectly. */
  works_at: z.string().nullable(),
  /** How the operator confirmed this. */
  note: Line,
  what: Line,
  open: z.array(OpenWork).max(12),
  /** Descriptions of the changes saved to the runbook for future runs. */
  kept: z.array(Line).max(12),
  /** Parameter corrections that were not saved to the runbook. */
  unkept: z.array(Line).max(12).exactOptional(),
});
export type ClosingAnswers = z.infer<typeof ClosingAnswers>;

export const NOTHING_SAID: ClosingAnswers = { works: {}, works_at: null, note: '', what: '', open: [], kept: [] };

export const Closing = ClosingAnswers.extend({ by: z.string(), at: z.string(), unattended: z.boolean() });
export type Closing = z.infer<typeof Closing>;
