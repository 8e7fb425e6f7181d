/** How a paused job looks on a rebuilt server. A rebuild writes this form, and a refresh reads it. */
import { posix } from 'node:path';
import { HostJob } from '../../../contract/host-jobs.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';

export const STATE_FOLDER = '/var/lib/blackstart-jobs';
/** In a crontab, this and the job's name precede its line. */
export const PAUSED_LINE = '#blackstart-paused:';
/** run-parts ignores a name that starts with a dot. */
const PAUSED_SCRIPT = '.blackstart-paused-';

/** What a paused job needs, but the server may not have yet. Releasing the job removes this file. */
export const PausedRecord = HostJob.pick({ programs: true, mounts: true });

export const recordOf = (job: string): string => `${STATE_FOLDER}/${job}.json`;
export const releaseScriptOf = (job: string): string => `${STATE_FOLDER}/${job}.sh`;

export const pausedPathOf = (script: string): string =>
  posix.join(posix.dirname(script), PAUSED_SCRIPT + posix.basename(script));
export const releasedPathOf = (path: string): string => path.replace(`/${PAUSED_SCRIPT}`, '/');

export const jobsOf = (deployment: Pick<Deployment, 'runtime'>): readonly HostJob[] =>
  runtimeFacts(deployment).jobs ?? [];
