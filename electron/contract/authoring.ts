/** Methods for adding a runbook: what kind of file it is, and the templates. */
import { z } from 'zod';

export const AUTHORING_METHODS = {
  'runbook.identify': { params: z.strictObject({ path: z.string() }), result: z.object({ needs_import: z.boolean() }) },
  'runbook.templates': {
    params: z.strictObject({}),
    result: z.object({ templates: z.array(z.object({ name: z.string(), title: z.string() })) }),
  },
} as const;
