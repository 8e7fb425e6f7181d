/** Reads a dump without a temporary server: into the target of a restore, or only to count its rows. */
import { RehearsalNeeded } from '../../backups/contents/server-choice.ts';
import type { BackupInput } from '../../backups/core/backup-input.ts';
import { FaultError, prefixFault } from '../../backups/core/fault.ts';
import { type BackupInspection, DumpRejected } from '../../backups/core/inspection.ts';
import { levelUnverified, levelVerified } from '../../backups/core/levels.ts';
import type { ReadTask } from '../../backups/core/reading.ts';
import { drain, ExportNeeded } from '../../backups/formats/dump-pass.ts';
import { notListed } from '../../backups/formats/format.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { readOrDescribeFault } from '../../backups/layers/read-compressed.ts';
import { type DumpSummary, isCountedExactly } from '../../backups/core/dump-summary.ts';
import { verdictFromReadError } from '../../backups/core/finding-of.ts';
import { hasRoom } from '../../backups/core/with-free-space.ts';

/** Keyed by what keeps this laptop from loading it. */
export const NOT_LOADED = {
  directory:
    "The data directory was read, but no server was started on it. A rehearsal does that with production's own software",
  space:
    'The dump was read in full but not loaded, because this laptop lacks the disk space. To test the load, rehearse on a sandbox server',
  rehearsal: 'The dump was read in full but not loaded, because the rehearsal loads it',
  server:
    "The dump was read in full but not loaded, because this laptop lacks its database server. A rehearsal loads it with production's own software",
};
export type LoadObstacle = keyof typeof NOT_LOADED;

export const isNotLoadedWarning = (warning = ''): boolean => Object.values(NOT_LOADED).includes(warning);

export interface DumpTask extends ReadTask {
  input: BackupInput;
  /** Records the levels, and returns whether to continue. */
  note(inspection: BackupInspection): Promise<boolean>;
  date(inspection: BackupInspection): number | null;
}

export interface CountedDump {
  inspection: BackupInspection;
  dump: DumpSummary;
  warnings: readonly string[];
  obstacle: LoadObstacle;
}

/** Returns false if the dump must be exported from a temporary server instead. */
export async function readIntoTarget(task: DumpTask): Promise<boolean> {
  const { input, reading } = task;
  const sent = await attemptPass(task, async () => task.sendDump?.(input, (inspection) => task.date(inspection)));
  if (sent === undefined) return false;
  if (sent === null || !(await task.note(sent.inspection))) return true;
  const { restored, dump, counts, warnings, note } = sent;
  if (note !== undefined) reading.note({ note });
  reading.set('restored', {
    ...levelVerified('restore', 'into the target'),
    warning: warnings.join('. ') || undefined,
  });
  await task.use({ input, restored, dump, counts });
  return true;
}

/** Only applies to a restore test. A disk that is full even without the dump is reported as such. */
export function findLoadObstacle({ context, reading, sendDump }: ReadTask, thrown: unknown): LoadObstacle | null {
  if (sendDump !== undefined || reading.levels.restored !== undefined) return null;
  if (thrown instanceof RehearsalNeeded) return 'server';
  return verdictFromReadError(thrown, context).evidence.reason === 'no-space' && hasRoom(context, 0) ? 'space' : null;
}

/**
 * Verifies and counts a dump that this laptop cannot load.
 * @returns null if the dump has a fault, and undefined if the format has no such pass
 */
export function countDump(task: DumpTask, obstacle: LoadObstacle): Promise<CountedDump | null | undefined> {
  const { input, spec, context } = task;
  context.progress('counting the rows in the dump');
  return attemptPass(task, async () =>
    FORMATS[spec.engine].transfer?.(input, context, async (open) => {
      const pass = await open({ kind: 'none' });
      await drain(pass.data);
      return { inspection: pass.inspection(), dump: pass.findings(), warnings: pass.warnings?.() ?? [], obstacle };
    }),
  );
}

export async function useCountedDump(
  task: DumpTask,
  { inspection, dump, warnings, obstacle }: CountedDump,
): Promise<void> {
  const { input, reading } = task;
  if (!(await task.note(inspection))) return;
  // Too few rows are no fault of the backup if the count is uncertain.
  reading.note({ not_loaded: true, ...(isCountedExactly(dump) ? {} : { databases_not_restored: 1 }) });
  const warning = [NOT_LOADED[obstacle], ...warnings].join('. ');
  reading.set('restored', { ...levelUnverified('restore', 'read in full, but not loaded'), warning });
  await task.use({ input, restored: null, dump });
}

/** Returns null after it has recorded a fault of the dump, and undefined if there is no pass for it. */
async function attemptPass<T extends object>(
  task: DumpTask,
  work: () => Promise<T | undefined>,
): Promise<T | null | undefined> {
  try {
    const read = await readOrDescribeFault(async () => ({ result: await work() }), task.context.signal);
    if ('result' in read) return read.result;
    await task.note(notListed(read));
  } catch (thrown) {
    if (thrown instanceof ExportNeeded) return undefined;
    if (!(thrown instanceof FaultError)) throw thrown;
    if (thrown instanceof DumpRejected)
      task.reading.fail('restored', 'restore', prefixFault('the restore failed', thrown));
    else await task.note(notListed(thrown));
  }
  return null;
}
