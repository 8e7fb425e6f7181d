/** Compares this laptop's clock with that of a production host. */
import { dirname } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../../data-folder/open/own-system-files.ts';
import { recordClockComparison } from '../../audit-log/journal/judge-clock.ts';
import type { HostAccess } from '../../snapshots/sources/host-access.ts';
import { ProductionHost } from '../../snapshots/sources/production-host.ts';
import { platformOf } from '../../platforms/registry.ts';

/** Production may be down, which must not hold up the checks. */
const LOGIN_MS = 5_000;

/** A refresh can log in many times, and only the first comparison is recorded. */
export function createTimeRecorder({ journal, options }: DataFolder): HostAccess['onTime'] {
  let isRecorded = false;
  return (host, time) => {
    if (!isRecorded) recordClockComparison(journal, host, options.clock.now() - time);
    isRecorded = true;
  };
}

/**
 * After a restart, a clock that is ahead looks like time that has passed. So before a backup is tested whose result
 * has expired, or while the clock is in doubt, this asks the host of the system's snapshots. A failed login is ignored.
 * @param only The checks that are about to run. Defaults to all.
 */
export async function compareClockIfDue(folder: DataFolder, runbook: Runbook, only?: readonly string[]): Promise<void> {
  const settings = runbook.system?.definition.snapshot;
  if (settings === undefined) return;
  const { checks, wrong_clock: doubt } = folder.readiness.view(runbook);
  const backups = checks.filter(({ id, kind }) => kind === 'backup' && (only?.includes(id) ?? true));
  const isDue = backups.some(
    ({ expired, evidence }) => doubt !== undefined || expired || evidence['fault'] === 'too-old',
  );
  const file = isDue
    ? listOwnSystemFiles(folder.library).find((one) => one.definition.system === runbook.front.system)
    : undefined;
  if (file === undefined) return;
  const signal = AbortSignal.timeout(LOGIN_MS);
  try {
    const request = { settings, definition: file.definition, baseDir: dirname(file.path) };
    const access = platformOf(settings).hostAccess(folder, { ...request, onTime: createTimeRecorder(folder) });
    // The time arrives before a forced command's subject is compared, so none is needed.
    if (access !== null && access.place !== 'laptop')
      await ProductionHost.use(access, { verbs: '', variables: {} }, signal, async () => {});
  } catch (thrown) {
    if (!(thrown instanceof EngineError) && !signal.aborted) throw thrown;
  }
}
