/** Describes the jobs of a host to the layers below `platforms/`. */
import type { HostJobs } from '../../../../contract/snapshot.ts';
import { HOST_MODEL } from './host-model.ts';
import type { PlatformModel, SettingsOf } from './platform-model.ts';
import { describeMount } from '../../../../contract/host-jobs.ts';

export const HOST_JOBS = 'host-jobs';

export const JOBS_MODEL: PlatformModel<SettingsOf<'jobs'>, HostJobs> = {
  ...HOST_MODEL,
  sandbox: 'plain',
  software: 'program',
  hasContainers: false,
  keepsOwners: false,
  hasOnlyJobs: true,
  hasAliases: false,
  requiresImages: false,
  nameOf: () => HOST_JOBS,
  requirementsOf: ({ jobs, time_zone: zone }) => ({
    Software: jobs.some(({ kind }) => kind === 'timer') ? ['systemd'] : [],
    Packages: jobs.flatMap(({ programs }) => programs.map((program) => program.package ?? program.name)).sort(),
    'Network storage': jobs.flatMap(({ mounts }) => mounts.map(describeMount)),
    'Time zone': zone === undefined ? [] : [zone],
  }),
  factsOf: ({ jobs, accounts, groups }) => ({
    jobs,
    accounts,
    groups,
    definitionFiles: jobs.map(({ file }) => file),
    alwaysPaused: jobs.map(({ name }) => name),
  }),
};
