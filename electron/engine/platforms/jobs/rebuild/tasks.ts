/** The tasks that install the jobs of a host. */
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { PausedJob, RebuildFinding } from '../../../../contract/rebuild.ts';
import type { HostPlatform, Inspected, PlatformReport } from '../../../rebuild/platform.ts';
import type { RebuildTask, Runners } from '../../../rebuild/task.ts';
import { createAccounts, createGroups, withNewOwners } from '../../systemd/rebuild/accounts.ts';
import { extractPrograms, keepPrograms, withWords } from '../../systemd/rebuild/tasks.ts';
import { jobsOf, pausedPathOf, releaseScriptOf } from '../paused-state.ts';
import { listInstalledFiles } from './installed-files.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { deviceOf } from '../../../snapshots/compose-file/bound-volumes.ts';
import { isInside } from '../../../snapshots/sources/host-files.ts';
import type { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { failed, orPassed, warning } from '../../../rebuild/findings.ts';
import { judgeTimeZone } from '../../../rebuild/time-zone.ts';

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

// Checks a target for the jobs of a host. They come back paused, so what they lack is only a warning.

function inspectJobs(snapshot: Snapshot): string[] {
  return [
    'PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin:/snap/bin',
    'require useradd',
    'if zone=$(readlink /etc/localtime || cat /etc/timezone); then echo "zone ${zone##*/zoneinfo/}"; fi',
    '[ ! -d /run/systemd/system ] || echo systemd',
    ...jobsOf(snapshot).flatMap(inspectJob),
    ...snapshot.images.map(({ names: [path = '/'] }, index) => `disk program-${index} ${shellWord(path)}`),
  ];
}

function inspectJob({ kind, file, programs, mounts }: HostJob, job: number): string[] {
  const isPresent =
    kind === 'crontab'
      ? `grep -v run-parts ${shellWord(file)} | grep -Eq '^[[:space:]]*([0-9*@]|#blackstart-paused)'`
      : `[ -e ${shellWord(file)} ] || [ -e ${shellWord(pausedPathOf(file))} ]`;
  return [
    `if ${isPresent}; then echo configured ${job}; fi`,
    ...programs.map(({ name }, index) => {
      const test = name.startsWith('/') ? 'test -e' : 'command -v --';
      return `${test} ${shellWord(name)} >/dev/null || echo uninstalled ${job} ${index}`;
    }),
    ...mounts.map(({ path }, index) => `is_mounted ${shellWord(path)} || echo unmounted ${job} ${index}`),
  ];
}

function judgeNeeds({ snapshot, facts }: Inspected): RebuildFinding[] {
  const jobs = jobsOf(snapshot);
  /** Groups what the target lacks, with the words that name the jobs which need it. */
  const lacking = <Need>(key: string, needsOf: (job: HostJob) => readonly Need[]): [Need, string][] => {
    const found = facts.all(key).flatMap(([at, index]) => {
      const job = jobs[Number(at)];
      const need = job && needsOf(job)[Number(index)];
      return job === undefined || need === undefined ? [] : [{ need, name: job.name }];
    });
    return [...Map.groupBy(found, ({ need }) => JSON.stringify(need)).values()].flatMap((same) =>
      same.slice(0, 1).map(({ need }): [Need, string] => [need, same.map(({ name }) => name).join(', ')]),
    );
  };
  const timers = jobs.filter(({ kind }) => kind === 'timer').map(({ name }) => name);
  return [
    ...lacking('uninstalled', ({ programs }) => programs).map(([program, names]) => ({
      ...warning(
        'software',
        `${program.package ?? program.name} is not installed.`,
        `Install it before you release ${names}.`,
      ),
      packages: program.package === null ? undefined : [program.package],
    })),
    ...lacking('unmounted', ({ mounts }) => mounts).map(([{ path, type, source }, names]) =>
      warning('disk', `Nothing is mounted at ${path}.`, `Mount ${source} (${type}) there before you release ${names}.`),
    ),
    ...(timers.length === 0 || facts.all('systemd').length > 0
      ? []
      : [warning('software', 'The target does not run systemd.', `Schedule ${timers.join(', ')} with cron instead.`)]),
  ];
}

function judgeJobs(inspected: Inspected): PlatformReport {
  const { snapshot, facts, isLive } = inspected;
  const notRoot = failed(
    'login',
    'The login is not root, so jobs cannot be installed.',
    'Log in as root, or allow sudo without a password.',
  );
  const present = facts.all('configured').flatMap(([index]) => jobsOf(snapshot)[Number(index)]?.file ?? []);
  return {
    findings: [
      ...(facts.isRoot ? [] : [notRoot]),
      // A rehearsal releases no job.
      ...(isLive
        ? [
            ...orPassed(judgeNeeds(inspected), 'software', 'The programs that the jobs run are installed.'),
            ...judgeTimeZone(inspected, 'jobs'),
          ]
        : []),
    ],
    present: [...new Set(present)],
    remote: [],
    ownPorts: [],
    diskNeeds: Object.fromEntries(snapshot.images.map(({ size }, index) => [`program-${index}`, size])),
  };
}
