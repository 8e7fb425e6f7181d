/** The tasks that install the jobs of a host. */
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { PausedJob } from '../../../../contract/rebuild.ts';
import type { HostPlatform } from '../../../rebuild/platform.ts';
import type { RebuildTask, Runners } from '../../../rebuild/task.ts';
import { createAccounts, createGroups, withNewOwners } from '../../systemd/rebuild/accounts.ts';
import { extractPrograms, keepPrograms, withWords } from '../../systemd/rebuild/tasks.ts';
import { jobsOf, pausedPathOf, releaseScriptOf } from '../paused-state.ts';
import { inspectJobs, judgeJobs } from './inspect-jobs.ts';
import { listInstalledFiles } from './installed-files.ts';
import { findSharedPaths } from './shared-paths.ts';

const forJobs = (wordsOf: (job: HostJob) => string[]): RebuildTask =>
  withWords(({ snapshot }) => jobsOf(snapshot()).flatMap(wordsOf));

function withOwnPrograms(task: RebuildTask): RebuildTask {
  return (context) => {
    const snapshot = context.snapshot();
    const isShared = findSharedPaths(context.store, snapshot);
    const images = snapshot.images.filter(({ names }) => !names.some(isShared));
    return task({ ...context, snapshot: () => ({ ...snapshot, images }) });
  };
}

function toPausedJob({ name, schedule, backup }: HostJob): PausedJob {
  const paused = { name, schedule, release: `sh ${releaseScriptOf(name)}` };
  if (backup === null) return paused;
  return { ...paused, backup: { destination: backup.destinations.join(', ') || null, may_prune: backup.may_prune } };
}

export const JOBS: HostPlatform = {
  tasks: {
    'systemd-groups': createGroups,
    'systemd-accounts': createAccounts,
    'systemd-keep-programs': withOwnPrograms(keepPrograms),
    'systemd-programs': withOwnPrograms(extractPrograms),
    'jobs-stop-timers': forJobs(({ unit }) => (unit === undefined ? [] : [unit])),
    'jobs-pause-scripts': forJobs(({ kind, file }) => (kind === 'periodic' ? [file, pausedPathOf(file)] : [])),
    'jobs-verify': forJobs(({ name }) => [releaseScriptOf(name)]),
  } satisfies Runners<'programs' | 'jobs'>,
  inspection: inspectJobs,
  judge: judgeJobs,
  files(context, { files }) {
    const snapshot = context.snapshot();
    return withNewOwners(context, listInstalledFiles(snapshot, files, findSharedPaths(context.store, snapshot)));
  },
  paused: ({ snapshot }) => jobsOf(snapshot()).map(toPausedJob),
};
