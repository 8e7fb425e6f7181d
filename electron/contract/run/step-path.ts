import { z } from 'zod';

/** Child steps of a call are `parent/child`. */
export const StepPath = z.string().regex(/^[a-z][a-z0-9-]{0,63}(?:\/[a-z][a-z0-9-]{0,63})*$/u);
