/** Lists the timers that neither a package nor a service owns, and those of the backup programs. */
import { EngineError } from '../../../../contract/errors.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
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
import { recordOf } from '../paused-state.ts';
import { describeTimer } from './describe-schedule.ts';
import type { JobHost } from './job-host.ts';
import { toJobName } from './job-names.ts';
import type { JobListing, ListedJob } from './listed-job.ts';

const isJobUnit = (unit: Unit): boolean =>
  unit.package === null ? !isOsUnit(unit) : /^(?:borgmatic|borgbackup|restic)$/u.test(unit.package);

/** @param records The files of the paused jobs. */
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
