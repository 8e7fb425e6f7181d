/** Plans the targets and steps of systemd services. */
import { posix } from 'node:path';
import type { DataItem, HostJobs, SystemdServices, WholeServer } from '../../../contract/snapshot.ts';
import type { PlatformPlanning } from '../platform.ts';
import { escapeTemplate } from '../../base/shell/template.ts';

export const SYSTEMD_PLANNING: PlatformPlanning<SystemdServices | HostJobs | WholeServer> = {
  // The files of a service belong to its accounts, so they cannot be installed before those exist.
  prepare: () => ({
    title: 'Install the program',
    steps: ['install-programs'],
    install: ['install'],
    start: 'start-database',
    beforeDatabase: [],
    beforeVerifying: [],
  }),
  canStop: () => true,
  applicationTarget: ({ site }) => site,
  filesTarget({ deployment, site, add }, item) {
    const owner = ownerOf(item, deployment.runtime);
    return add(posix.basename(item.name), { folder: escapeTemplate(item.name), owner, on: site });
  },
  databaseLogin: ({ site }) => ({ on: site }),
  ownerOf,
  pathOf: ({ path }) => path,
};

/** A name stays right when the account has another id on a rebuilt host. */
function ownerOf({ owner }: DataItem, runtime: SystemdServices | HostJobs | WholeServer): string | undefined {
  const account = runtime.accounts.find(({ uid }) => uid === owner?.uid);
  const group = runtime.groups.find(({ gid }) => gid === owner?.gid);
  return account && escapeTemplate(group === undefined ? account.name : `${account.name}:${group.name}`);
}
