/** Finds the jobs of a host that work on one of its systems. No side effects. */
import type { HostJob } from '../../../contract/host-jobs.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { isInside } from '../../snapshots/sources/host-files.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { jobsOf } from './paused-state.ts';

const CONTROLS_WORKLOAD = /\b(?:docker|podman|systemctl|service)\b/u;

/** Returns the jobs that name the system's folders, containers or units, or run as one of its accounts. */
export function jobsNaming({ deployment, files, values }: Reading, system: Deployment): HostJob[] {
  if (jobsOf(system).length > 0) return [];
  const { startupPaths = [], containerLookup: [, project] = [], accounts = [] } = runtimeFacts(system);
  const folders = [...startupPaths, ...system.data.flatMap(({ path }) => path ?? [])];
  const names = system.workloads.flatMap(({ name }) =>
    project === undefined
      ? [name, name.replace(/\.service$/u, '')]
      : [project, `${project}-${name}-1`, `${project}_${name}_1`, `${project}-${name}`],
  );
  const users = accounts.map(({ name }) => name).filter((name) => system.workloads.some(({ user }) => user === name));
  const isNamedIn = (line: string): boolean =>
    (line.match(/[\w./@-]+/gu) ?? []).some(
      (word) =>
        folders.some((folder) => isInside(word, folder)) || (names.includes(word) && CONTROLS_WORKLOAD.test(line)),
    );
  return jobsOf(deployment).filter((job) => {
    const scripts = files
      .filter(({ path }) => job.files.includes(path))
      .map(({ content }) => Buffer.from(content).toString());
    const lines = [...(values.workloads[job.name]?.command ?? []), ...scripts].flatMap((text) => text.split('\n'));
    return users.includes(job.user) || lines.some((line) => !line.trimStart().startsWith('#') && isNamedIn(line));
  });
}
