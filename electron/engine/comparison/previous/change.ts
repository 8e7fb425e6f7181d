/** A change between two backups, and the threshold above which a loss is reported. */
import { posix } from 'node:path';
import type { ComparedCount, BackupChange } from '../../../contract/comparison.ts';

export interface FoundChange extends Omit<BackupChange, 'path'> {
  /** The file, folder or nested part that has changed, unless the change is about all of them. */
  file?: string;
  count?: Omit<ComparedCount, 'is_warning'>;
  /** The table whose old rows have changed or vanished. */
  table?: string;
  /** What happened in a database, unless that may have been encryption. */
  cause?: 'deletion' | 'update' | undefined;
}

export type LocatedChange = FoundChange & Pick<BackupChange, 'path'>;

/** Returns "." for the backup itself. */
export const pathOfChange = ({ path, file = '' }: LocatedChange): string => posix.join(...path, file);

/** Smaller losses are normal day-to-day variation, even if they amount to a quarter of the items. */
const MIN_LOST = 10;

export const isSignificantLoss = (before: number, now: number): boolean =>
  before - now >= Math.max(MIN_LOST, before / 4);

export const formatCount = (count: number): string => count.toLocaleString('en-US');
