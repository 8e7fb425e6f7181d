import { z } from 'zod';

/** A step id, or `parent/child` for a step in a called runbook. */
export const StepPath = z.string().regex(/^[a-z][a-z0-9-]{0,63}(?:\/[a-z][a-z0-9-]{0,63})*$/u);
