/** A backup whose check is only a warning does not block a recovery, but nothing says "Ready" while it has failed. */
import type { CheckResult } from './readiness.ts';

export const FAILED_BACKUP = 'A backup has failed';

export const isFailedBackup = ({ kind, outcome }: Pick<CheckResult, 'kind' | 'outcome'>): boolean =>
  kind === 'backup' && outcome === 'fail';
