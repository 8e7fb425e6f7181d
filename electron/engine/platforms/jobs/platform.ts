/** The cron jobs and timers of a host that belong to no package and no service. */
import type { Deployment, HostJobs } from '../../../contract/snapshot.ts';
import { pluralize } from '../../../contract/wording.ts';
import { onHost } from '../../rebuild/on-host.ts';
import { HOST_JOBS, JOBS_MODEL } from '../../runbooks/system-file/platforms/jobs-model.ts';
import type { SettingsOf } from '../../runbooks/system-file/platforms/platform-model.ts';
import { type Candidate, type Discovery, HOST_TARGET } from '../../snapshots/sources/candidate.ts';
import type { HostAccess } from '../../snapshots/sources/host-access.ts';
import type { ProductionHost } from '../../snapshots/sources/production-host.ts';
import { type KeyRequest, prepareReadOnlyKey } from '../../snapshots/sources/read-only-key.ts';
import { accessTo } from '../../snapshots/sources/source-request.ts';
import type { SnapshotSource } from '../../snapshots/store/source.ts';
import type { Platform } from '../platform.ts';
import { SYSTEMD_PLANNING } from '../systemd/planning.ts';
import { sourceWithPrograms } from '../systemd/read/programs.ts';
import { listJobInstances } from './measure-jobs.ts';
import { JOB_PATHS, listJobs } from './read/list-jobs.ts';
import { JOB_VERBS, JOBS_SUBJECT } from './read/subject.ts';
import { ITEM_ID } from '../server/server-item.ts';
import { jobsOf } from './paused-state.ts';
import { measureOnHost } from '../measure-on-host.ts';
import { JOBS } from './rebuild/rebuild-jobs.ts';

/** A job that the system file does not list is paused too. */
const MAX_PAUSED = 100;

export const JOBS_PLATFORM: Platform<SettingsOf<'jobs'>, HostJobs> = {
  ...onHost(JOBS),
  model: JOBS_MODEL,
  discovery: { noun: 'set of jobs', onHost: { verbs: JOB_VERBS, find: discoverJobs, items: listItems } },
  planning: SYSTEMD_PLANNING,
  measuring: measureOnHost({
    access: accessTo,
    subject: () => JOBS_SUBJECT,
    instances: listJobInstances,
    files: async () => [],
    databases: async () => null,
  }),
  hostAccess: accessTo,
  openSource: (folder, request) => jobsSource(accessTo(folder, request), request.settings),

  async prepareReadOnlyAccess(folder, request, signal) {
    const key: KeyRequest = {
      system: request.system,
      access: accessTo(folder, request),
      subject: JOBS_SUBJECT,
      read: (access) => jobsSource(access, request.settings).read(signal),
      scope: (_, asked) => ({
        paths: [...JOB_PATHS, ...asked(['job_code', 'digest'])],
        images: [],
        units: asked(['unit']),
      }),
    };
    return prepareReadOnlyKey(key, signal);
  },

  claims: ({ system, runtime }) =>
    [system, ...runtime.jobs.map(({ name }) => `the job ${name}`)].map((name) => ({ name })),
};

function jobsSource(access: HostAccess, settings: SettingsOf<'jobs'>): SnapshotSource {
  return sourceWithPrograms(access, JOBS_SUBJECT, async (host) => {
    const { readJobs } = await import('./read/read-jobs.ts');
    return readJobs(host, settings);
  });
}

async function discoverJobs(host: ProductionHost): Promise<Discovery> {
  const { jobs } = await listJobs(host);
  const names = jobs.map(({ name }) => name);
  const candidate: Candidate = {
    kind: 'jobs',
    name: HOST_JOBS,
    detail: pluralize(jobs.length, 'job', 'jobs'),
    workloads: names,
    isRunning: true,
    isSecondary: true,
    settings: { jobs: 'all', on: HOST_TARGET, paused: names.slice(0, MAX_PAUSED) },
  };
  return { candidates: jobs.length === 0 ? [] : [candidate], problems: [] };
}

function listItems(_: SettingsOf<'jobs'>, deployment: Deployment | null): string[] {
  const jobs = deployment === null ? [] : jobsOf(deployment);
  return jobs.map(({ file, unit }) => (unit === undefined ? ITEM_ID.cron(file) : ITEM_ID.unit(unit)));
}
