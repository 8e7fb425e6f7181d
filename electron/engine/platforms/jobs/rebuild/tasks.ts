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
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { deviceOf } from '../../../snapshots/compose-file/bound-volumes.ts';
import { isInside } from '../../../snapshots/sources/host-files.ts';
import type { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';

const forJobs = (wordsOf: (job: HostJob) => string[]): RebuildTask =>
  withWords(({ snapshot }) => jobsOf(snapshot()).flatMap(wordsOf));

/**
 * Finds the paths of a host's jobs that another system of that host brings back.
 * Installing such a path would make the target look occupied to that system, or replace its version.
 */
export function findSharedPaths(catalog: SnapshotCatalog, snapshot: Snapshot): (path: string) => boolean {
  // After a rebuild, the systems are not all refreshed at once, so an earlier host counts too.
  const hosts = new Set(catalog.list(snapshot.system).flatMap(identitiesOf));
  const others = catalog.systems().flatMap((system) => {
    const all = catalog.list(system).filter((other) => jobsOf(other).length === 0);
    const isNeighbour = system !== snapshot.system && all.flatMap(identitiesOf).some((one) => hosts.has(one));
    return isNeighbour ? all.slice(-1) : [];
  });
  const files = new Set(
    others.flatMap((other) => other.files.flatMap(({ kind, path }) => (kind === 'folder' ? [] : path))),
  );
  const folders = others
    .flatMap(({ data, images }) => [
      ...data.flatMap((item) => [item.path ?? '', deviceOf(item)]),
      ...images.flatMap(({ kind, names }) => (kind === 'program' ? names : [])),
    ])
    .filter((path) => path !== '');
  return (path) => files.has(path) || folders.some((folder) => isInside(path, folder));
}

const identitiesOf = ({ host }: Snapshot): string[] => (host === null ? [] : [host.address, ...host.host_keys]);

function withOwnPrograms(task: RebuildTask): RebuildTask {
  return (context) => {
    const snapshot = context.snapshot();
    const isShared = findSharedPaths(context.store, snapshot);
    const images = snapshot.images.filter(({ names }) => !names.some(isShared));
    return task({ ...context, snapshot: () => ({ ...snapshot, images }) });
  };
}

/** The scan only reads shell code, so it does not know what these programs run. */
const RUNS_OTHER_CODE = /(?:^|\/)(?:python|perl|php|ruby|node|java|docker|podman|kubectl|ssh)(?:-compose|[\d.]*)$/u;

export const isRoutine = ({ backup, programs }: Pick<HostJob, 'backup' | 'programs'>): boolean =>
  backup === null && programs.every((program) => program.package !== null && !RUNS_OTHER_CODE.test(program.name));

function toPausedJob(job: HostJob): PausedJob {
  const { name, schedule, backup } = job;
  const paused = { name, schedule, release: `sh ${releaseScriptOf(name)}` };
  if (backup === null) return isRoutine(job) ? { ...paused, is_routine: true } : paused;
  const destination = backup.destinations.join(', ') || null;
  return { ...paused, backup: { destination, may_prune: backup.may_prune, run: `${paused.release} --run` } };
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
