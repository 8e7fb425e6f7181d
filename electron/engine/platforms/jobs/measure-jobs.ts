/** Measures which jobs a host has. One that is scheduled counts as running, and a paused one as stopped. */
import type { Deployment } from '../../../contract/snapshot.ts';
import type { Instance, Instances } from '../../snapshots/sources/measure/services/instance.ts';
import type { ProductionHost } from '../../snapshots/sources/production-host.ts';
import { jobsOf, recordOf } from './paused-state.ts';
import { entryOf, JobHost } from './read/job-host.ts';
import { listJobs } from './read/list-jobs.ts';
import type { ListedJob } from './read/listed-job.ts';

export async function listJobInstances(host: ProductionHost, deployment: Deployment): Promise<Instances> {
  const on = new JobHost(host);
  const { jobs, records } = await listJobs(host, on);
  const instances = jobs.map(toInstance);
  // A rehearsal host may have no systemd to ask, so the files of a paused timer must do.
  for (const job of jobsOf(deployment)) {
    const isUnlisted = job.kind === 'timer' && !jobs.some(({ name }) => name === job.name);
    if (isUnlisted && records.includes(recordOf(job.name)) && entryOf(await on.trace(job.file)) !== null)
      instances.push(toInstance({ ...job, isPaused: true }));
  }
  return instances;
}

function toInstance({ name, schedule, isPaused }: Pick<ListedJob, 'name' | 'schedule' | 'isPaused'>): Instance {
  return {
    id: name,
    pid: 0,
    status: {
      name,
      schedule,
      state: isPaused ? 'stopped' : 'running',
      exit_status: null,
      is_one_shot: true,
      health: null,
      restarts: 0,
      uptime_seconds: null,
      image: '',
    },
    users: [],
    mounts: [],
    listeners: [],
    peers: [],
    addresses: null,
    published: [],
    hostNames: [],
    diagnosis: '',
  };
}
