/** Plans the targets and steps of systemd services. */
import type { SystemdServices } from '../../../contract/snapshot.ts';
import type { PlatformPlanning } from '../platform.ts';

export const SYSTEMD_PLANNING: PlatformPlanning<SystemdServices> = {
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
};
