/** The nightly test that every proposal includes. */
import { type AddedServer, NIGHTLY_TIME, type ServerProposal } from '../../../contract/add-server.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readTimer } from '../../data-folder/open/read-timer.ts';
import type { Progress } from '../system-plan/try-checks.ts';
import { setNightlyTimer, type TimerRequest } from '../nightly/schedule.ts';
import { report } from './report-progress.ts';

export function proposeNightly(folder: DataFolder): ServerProposal['nightly'] {
  const timer = readTimer(folder);
  return { at: timer?.job.at ?? NIGHTLY_TIME, is_scheduled: timer !== null };
}

/** Schedules the nightly run, unless there is one. Only call this if the user has agreed. */
export async function scheduleNightly(
  folder: DataFolder,
  work: Progress,
  files: Pick<TimerRequest, 'runbooks' | 'devicePassphraseFile' | 'vaultPassphraseFile'> = {},
): Promise<AddedServer['nightly']> {
  const { at, is_scheduled } = proposeNightly(folder);
  if (is_scheduled) return { at, is_scheduled, problems: [] };
  report(work, 'schedule', 'Scheduling the nightly test');
  try {
    const { warnings } = await setNightlyTimer(folder.options, { ...files, at, mail: [] });
    return { at, is_scheduled: true, problems: warnings };
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return { at, is_scheduled: false, problems: [describeError(thrown)] };
  }
}
