/** Lists the cron jobs and timers of a host that belong to no package and no service. */
import { posix } from 'node:path';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import type { HostJob } from '../../../../contract/host-jobs.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { SNAPSHOT_LIMITS, type SnapshotGap } from '../../../../contract/snapshot.ts';
import { gap, unreadableGap } from '../../../snapshots/sources/gaps.ts';
import { parseEntries } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { findPackages } from '../../systemd/read/packages.ts';
import { isUserCrontab, parseCrontab } from '../crontab.ts';
import { releasedPathOf, STATE_FOLDER } from '../paused-state.ts';
import { describeCronTimes } from './describe-schedule.ts';
import { entryOf, JobHost } from './job-host.ts';
import { nameOfCommand, withUniqueNames } from './job-names.ts';
import { listTimers } from './list-timers.ts';
import type { JobListing, ListedJob } from './listed-job.ts';

const PERIODS = ['hourly', 'daily', 'weekly', 'monthly', 'yearly'];

/** A read-only key may read all of these, so that a refresh finds new jobs. */
export const JOB_PATHS = [
  '/etc/crontab',
  '/etc/cron.d',
  ...PERIODS.map((period) => `/etc/cron.${period}`),
  ...['', '/crontabs', '/tabs'].map((folder) => `/var/spool/cron${folder}`),
  STATE_FOLDER,
];

/** cron ignores other names, and Debian's is stricter than the others. */
const RUN_BY_DEBIAN = /^[\w-]+$/u;
const LEFTOVER = /^[.#]|^tmp\.|[~,]$|\.(?:rpm(?:save|orig|new)|swp)$/u;
const MAX_FILES = 1_000;

export async function listJobs(
  host: ProductionHost,
  on = new JobHost(host),
): Promise<JobListing & { records: string[] }> {
  const [listing, debian] = await Promise.all([host.ask('job_files', JOB_PATHS), on.trace('/etc/debian_version')]);
  const all = parseEntries(listing.stdout).map(({ path }) => path);
  const records = all.filter((path) => posix.dirname(path) === STATE_FOLDER);
  const packaged = await findPackages(host, all);
  const isRun = (path: string): boolean => {
    const name = posix.basename(releasedPathOf(path));
    return entryOf(debian) === null || isUserCrontab(path) ? !LEFTOVER.test(name) : RUN_BY_DEBIAN.test(name);
  };
  const own = all.filter((path) => !records.includes(path) && (path === '/etc/crontab' || !packaged.has(path)));
  const files = own.filter(isRun).slice(0, MAX_FILES);
  await on.tracer.trace(files);
  const found = await Promise.all([...files.map((path) => readCronFile(on, path)), listTimers(on, records)]);
  const jobs = found.flatMap((one) => one.jobs);
  const gaps: SnapshotGap[] = found.flatMap((one) => one.gaps);
  if (listing.stderr !== '')
    gaps.push(unreadableGap('A folder of cron', { fault: listing.isRefused ? 'refused' : 'denied', detail: '' }));
  if (jobs.length > SNAPSHOT_LIMITS.workloads || own.length > MAX_FILES)
    gaps.push(gap('config', 'fail', `Only ${SNAPSHOT_LIMITS.workloads} jobs are stored. Remove or merge the others.`));
  const named = withUniqueNames(jobs.slice(0, SNAPSHOT_LIMITS.workloads));
  return { jobs: named.sort((a, b) => compareCodeUnits(a.name, b.name)), gaps, records };
}

async function readCronFile(on: JobHost, path: string): Promise<JobListing> {
  const trace = await on.trace(path);
  const entry = entryOf(trace);
  if (entry?.kind !== 'file') return { jobs: [], gaps: [] };
  const period = PERIODS.find((name) => posix.dirname(path) === `/etc/cron.${name}`);
  if (period !== undefined) return { jobs: (entry.mode & 0o111) === 0 ? [] : [periodicJob(path, period)], gaps: [] };
  const content = await on.files.read(entry.path);
  if ('fault' in content) return { jobs: [], gaps: [unreadableGap(path, content)] };
  return { jobs: crontabJobs(path, content.toString()), gaps: [] };
}

function periodicJob(path: string, schedule: HostJob['schedule']): ListedJob {
  const file = releasedPathOf(path);
  return {
    name: posix.basename(file),
    kind: 'periodic',
    file,
    user: 'root',
    schedule,
    isPaused: path !== file,
    commands: [shellWord(path)],
    variables: {},
    folder: '/',
    settings: [],
  };
}

function crontabJobs(file: string, text: string): ListedJob[] {
  const entries = parseCrontab(file, text).slice(0, SNAPSHOT_LIMITS.workloads + 1);
  const nameOf = (command: string): string => {
    if (posix.dirname(file) !== '/etc/cron.d') return nameOfCommand(command);
    const parts = [posix.basename(file), ...(entries.length === 1 ? [] : [nameOfCommand(command)])];
    return [...new Set(parts)].join('-');
  };
  return entries.map(({ line, times, user, command, variables, pausedAs }) => ({
    name: pausedAs || nameOf(command),
    kind: 'crontab',
    file,
    line,
    user,
    schedule: describeCronTimes(times),
    // An excluded job has no name of its own to keep.
    isPaused: Boolean(pausedAs),
    commands: [command],
    variables,
    folder: null,
    settings: [],
  }));
}
