/** Installs the jobs of a host, paused. It needs neither cron nor systemd on the target. */
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { PausedJob } from '../../../../contract/rebuild.ts';
import type { HostPlatform } from '../../../rebuild/platform.ts';
import { createAccounts, withNewOwners } from '../../systemd/rebuild/accounts.ts';
import { jobsOf, pausedPathOf, releaseScriptOf } from '../paused-state.ts';
import { listInstalledFiles } from './installed-files.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { deviceOf } from '../../../snapshots/compose-file/bound-volumes.ts';
import { isInside } from '../../../snapshots/sources/host-files.ts';
import type { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { forEachInput } from '../../../rebuild/host.ts';
import { installFiles } from '../../../rebuild/install-files.ts';
import { installPrograms } from '../../systemd/rebuild/programs.ts';
import { inspectJobs, judgeJobs } from './inspect-jobs.ts';

const IF_SYSTEMD = '[ -d /run/systemd/system ] || exit 0';
const STOP_TIMER = forEachInput(1, [
  IF_SYSTEMD,
  'systemctl cat -- "$1" >/dev/null 2>&1 || exit 0',
  'systemctl disable --now -- "$1"',
]);
const RENAME_SCRIPT = forEachInput(2, ['[ ! -e "$1" ] || mv -f -- "$1" "$2"']);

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
  inspection: inspectJobs,
  judge: judgeJobs,
  paused: ({ snapshot }) => jobsOf(snapshot()).map(toPausedJob),

  async installSoftware(context) {
    const snapshot = context.snapshot();
    const isShared = findSharedPaths(context.store, snapshot);
    const programs = snapshot.images.filter(({ names }) => !names.some(isShared));
    await createAccounts(context);
    await installPrograms(context, programs);
  },

  async install(context) {
    const { host, store } = context;
    const snapshot = context.snapshot();
    const timers = jobsOf(snapshot).flatMap(({ unit }) => unit ?? []);
    await host.runWith('Stop the timers, if they exist', STOP_TIMER, timers);
    const scripts = jobsOf(snapshot).flatMap(({ kind, file }) =>
      kind === 'periodic' ? [file, pausedPathOf(file)] : [],
    );
    await host.runWith('Pause the periodic scripts, if they exist', RENAME_SCRIPT, scripts);
    const { files } = await context.open();
    const installed = listInstalledFiles(snapshot, files, findSharedPaths(store, snapshot));
    await installFiles(context, withNewOwners(context, installed));
    await host.run('Reload systemd, if it runs', ['sh', '-c', `${IF_SYSTEMD}; systemctl daemon-reload`]);
  },

  start({ host, snapshot }) {
    const scripts = jobsOf(snapshot()).map(({ name }) => releaseScriptOf(name));
    return host.runWith(
      'Verify that each job has its account and files',
      forEachInput(1, ['sh "$1" --verify']),
      scripts,
    );
  },
};
