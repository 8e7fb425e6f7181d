/**
 * An addition defers the test of a large repository to its rehearsal. The search reads only the listing and the samples.
 * The checks after the rehearsal read what it has not restored.
 */
import type { BackupContext } from './context.ts';
import type { RestoredFile } from './restored-files.ts';

export interface DeferredRead {
  /**
   * Reads the remaining files once the rehearsal has ended, and does nothing before that.
   * @returns false if they could not be read, so that the backup needs the usual test
   */
  complete(watcher: Pick<BackupContext, 'signal' | 'progress'>): Promise<boolean>;
  /** Returns true if the rehearsal loads this dump, so that this laptop only counts its rows. */
  defersLoad(dump: Pick<RestoredFile, 'name' | 'size'>): boolean;
}
