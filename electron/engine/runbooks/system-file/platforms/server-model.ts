/** Describes a whole server to the layers below `platforms/`. */
import { describeMount } from '../../../../contract/host-jobs.ts';
import { REBUILD_PARAMS } from '../../../../contract/rebuild.ts';
import type { WholeServer } from '../../../../contract/snapshot.ts';
import { capitalize } from '../../../../contract/wording.ts';
import { HOST_MODEL } from './host-model.ts';
import type { PlatformModel, SettingsOf } from './platform-model.ts';

/** Returns for example "Debian 12 on amd64". */
export const describeRelease = (release: string): string => capitalize(release.replace(/ (?=\S+$)/u, ' on '));

export const SERVER_MODEL: PlatformModel<SettingsOf<'server'>, WholeServer> = {
  ...HOST_MODEL,
  params: {
    ...HOST_MODEL.params,
    revert: REBUILD_PARAMS.revert,
    host_keys: REBUILD_PARAMS.host_keys,
    renew: REBUILD_PARAMS.renew,
    correct_dns: REBUILD_PARAMS.correct_dns,
  },
  software: 'package',
  sandbox: 'server',
  hasContainers: false,
  keepsOwners: false,
  hasAliases: false,
  isWholeServer: true,
  requiresImages: false,
  nameOf: () => 'server',
  requirementsOf: ({ release, network_mounts: mounts }) => ({
    Software: [`${describeRelease(release)}, with an SSH login`],
    'Network storage': mounts.map(describeMount),
  }),
  factsOf: ({ accounts, capabilities = [], groups, jobs, packages, programs, release, units }) => ({
    serverSoftware: { release: describeRelease(release) },
    accounts,
    groups,
    jobs,
    storedPackages: packages,
    alwaysPaused: [...jobs, ...units.filter(({ name }) => /\.(?:timer|path)$/u.test(name))].map(({ name }) => name),
    siteSettings: [
      ...accounts.map(({ name, uid, groups: others, shell }) => ({
        name: `The account ${name}`,
        shown: [uid === 0 ? 'superuser' : [], shell, others].flat().join(', '),
      })),
      ...capabilities.map(({ path, value, digest }) => ({
        name: `The privileged program ${path}`,
        shown: `${value}, ${digest.slice(0, 12)}`,
      })),
      ...programs.map(({ path, digest }) => ({ name: `The software in ${path}`, shown: digest.slice(0, 12) })),
    ],
  }),
};
