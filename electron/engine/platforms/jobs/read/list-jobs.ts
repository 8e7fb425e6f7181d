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
import { releasedPathOf, STATE_FOLDER, recordOf } from '../paused-state.ts';
import { describeCronTimes, describeTimer } from './describe-schedule.ts';
import { entryOf, JobHost } from './job-host.ts';
import { nameOfCommand, withUniqueNames, toJobName } from './job-names.ts';
import type { JobListing, ListedJob } from './listed-job.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { proposeServices } from '../../systemd/read/discover-services.ts';
import { parseAssignments, parseEnvironmentFile, readService, type Service } from '../../systemd/read/read-service.ts';
import {
  credentialsOf,
  environmentFilesOf,
  referencesOf,
  valuesOf,
  workingDirectoryOf,
} from '../../systemd/read/references.ts';
import { isOsUnit } from '../../systemd/read/related-units.ts';
import { gapsOfUnit } from '../../systemd/read/unit-gaps.ts';
import { kindOfUnit, listUnits, type Unit } from '../../systemd/read/units.ts';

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

const isJobUnit = (unit: Unit): boolean =>
  unit.package === null ? !isOsUnit(unit) : /^(?:borgmatic|borgbackup|restic)$/u.test(unit.package);

/**
 * Lists the timers that neither a package nor a service owns, and those of the backup programs.
 * @param records The files of the paused jobs.
 */
export async function listTimers(on: JobHost, records: readonly string[]): Promise<JobListing> {
  let units: Unit[];
  try {
    units = (await listUnits(on.host))?.units ?? [];
  } catch (thrown) {
    if (!(thrown instanceof EngineError) || thrown.code !== 'refused') throw thrown;
    return { jobs: [], gaps: [gap('config', 'unknown', `${thrown.message} ${thrown.hint ?? ''}`)] };
  }
  const ofServices = proposeServices(units).flatMap(({ workloads }) => workloads);
  const isOwn = ({ name, isActive, isEnabled }: Unit): boolean =>
    records.includes(recordOf(toJobName(name))) || ((isActive || isEnabled) && !ofServices.includes(name));
  const timers = units.filter((unit) => kindOfUnit(unit.name) === 'timer' && isJobUnit(unit));
  const found = await Promise.all(timers.filter(isOwn).map((timer) => readTimer(on, timer, units)));
  return { jobs: found.flatMap(({ jobs }) => jobs), gaps: found.flatMap(({ gaps }) => gaps) };
}

async function readTimer(on: JobHost, unit: Unit, all: readonly Unit[]): Promise<JobListing> {
  const read = (member: Unit): Promise<Service> =>
    readService(on.host, { ...member, role: 'job', isScheduled: true }, new Map());
  const started = new Set(all.filter(({ name }) => unit.triggers.includes(name)));
  for (const { wants } of started)
    for (const other of all)
      if (wants.includes(other.name) && other.isOneShot && other.package === null && !isOsUnit(other))
        started.add(other);
  const [timer, ...services] = await Promise.all([read(unit), ...[...started].map(read)]);
  const [main = timer] = services;
  const variables: Record<string, string> = {};
  for (const service of services.toReversed()) {
    Object.assign(variables, parseAssignments(service.settings.words('Environment')));
    for (const { path } of environmentFilesOf(service))
      Object.assign(variables, parseEnvironmentFile((await on.text(path)) ?? ''));
  }
  const references = [timer, ...services].flatMap(referencesOf).filter(({ use }) => use === 'config');
  const job: ListedJob = {
    name: unit.name,
    kind: 'timer',
    file: unit.file,
    unit: unit.name,
    user: main.settings.text('DynamicUser') === 'yes' ? 'root' : main.user || 'root',
    schedule: describeTimer((directive) => valuesOf(timer, directive)),
    isPaused: !unit.isActive && !unit.isEnabled,
    commands: services.flatMap(({ commands }) => commands.map(asShellCode)),
    variables,
    folder: workingDirectoryOf(main) ?? '/',
    settings: [...references.map(({ path }) => path), ...services.flatMap(handlerFilesOf)],
    credentials: services.flatMap(credentialsOf),
    groups: services.flatMap(({ settings }) => settings.words('Group', 'SupplementaryGroups')),
  };
  // A packaged unit declares credentials whether or not the server has any.
  const own = [timer, ...services].filter((service) => unit.package === null || service.package === null);
  return { jobs: [job], gaps: own.flatMap((service) => gapsOfUnit(service, {}, [])) };
}

/** systemctl shows the arguments without their quotes, so everything after -c is the script, and a reason has no end. */
const asShellCode = (command: readonly string[]): string =>
  command
    .join(' ')
    .replace(/^\S*systemd-inhibit .*? (?=\/|borgmatic(?: -|$))/u, '')
    .replace(/^\S*\/(?:ba|da)?sh -\w*c /u, '');

function handlerFilesOf(service: Service): string[] {
  const units = ['OnFailure', 'OnSuccess']
    .flatMap((name) => valuesOf(service, name))
    .flatMap((list) => list.split(' '));
  return units.filter(Boolean).map((name) => `/etc/systemd/system/${name.replace(/@.*/u, '@.service')}`);
}
