/** Lists what stays paused on a rebuilt server, with the commands that release it. */
import { shellWord } from '../../../../contract/quoting.ts';
import type { PausedJob } from '../../../../contract/rebuild.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { listUserTimers, mayHaveUserJobs } from '../user-units.ts';
import { listSchedulers } from '../schedulers.ts';
import { serverOf, STATE_FOLDER } from './server-snapshot.ts';
import { isJobsOnly } from './jobs-only.ts';
import { pauseFile } from '../../../runbooks/system-file/rebuild/paused-services.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { JOBS } from '../../jobs/rebuild/rebuild-jobs.ts';
import { SYSTEMD } from '../../systemd/rebuild/rebuild-services.ts';

export const SMTP = 25;

/** The merge program writes a script for each. */
type Release = 'package-cron-jobs' | 'user-jobs' | 'outgoing-mail' | 'passwords-and-keys' | 'recovery-login';

const releaseScriptPath = (name: Release): string => `${STATE_FOLDER}/${name}.sh`;
const toPaused = (name: Release, args: readonly string[] = []): PausedJob => ({
  name,
  release: ['sh', releaseScriptPath(name), ...args].map(shellWord).join(' '),
});

const releaseScheduler = (unit: string): string =>
  `rm -f ${pauseFile(unit)} && systemctl daemon-reload && systemctl start ${unit}`;

export const hasMailServer = ({ workloads }: Snapshot): boolean =>
  workloads.some(({ ports }) => ports.some(({ port }) => port === SMTP));

export function listPaused(context: RebuildContext): PausedJob[] {
  if (isJobsOnly(context)) return JOBS.paused(context);
  const snapshot = context.snapshot();
  const paused = [...SYSTEMD.paused(context), ...JOBS.paused(context)];
  for (const { name, unit } of listSchedulers(snapshot))
    paused.push({ name, schedule: 'its overdue jobs at the release', release: releaseScheduler(unit) });
  const { cron_files: cronFiles } = serverOf(snapshot);
  if (cronFiles.length > 0) paused.push(toPaused('package-cron-jobs', cronFiles));
  if (mayHaveUserJobs(snapshot.files)) paused.push({ ...toPaused('user-jobs'), units: listUserTimers(snapshot.files) });
  if (hasMailServer(snapshot)) paused.push({ ...toPaused('outgoing-mail'), effect: 'mail' });
  if (context.records?.isAttack() === true) paused.push({ ...toPaused('passwords-and-keys'), effect: 'accounts' });
  return [...paused, { ...toPaused('recovery-login'), effect: 'login' }];
}
