/**
 * A failed backup check with warning severity does not block a recovery, but this label is shown instead of "Ready".
 */
import type { CheckResult } from './readiness.ts';

export const FAILED_BACKUP = 'Backup check failed';

export const isFailedBackup = ({ kind, outcome }: Pick<CheckResult, 'kind' | 'outcome'>): boolean =>
  kind === 'backup' && outcome === 'fail';
