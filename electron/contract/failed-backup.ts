/**
 * A failed backup check with warning severity does not block a recovery, but this label is shown instead of "Ready".
 */
import { z } from 'zod';
import type { CheckResult } from './readiness.ts';

export const FAILED_BACKUP = 'Backup check failed';

export const isFailedBackup = ({ kind, outcome }: Pick<CheckResult, 'kind' | 'outcome'>): boolean =>
  kind === 'backup' && outcome === 'fail';

/** The restore tests that had failed when a recovery started, from its restore point on. */
export const FailedTests = z.object({ count: z.int(), latest: z.array(z.string()) });
export type FailedTests = z.infer<typeof FailedTests>;
