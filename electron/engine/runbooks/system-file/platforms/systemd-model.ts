/** Describes systemd services to the layers below `platforms/`. */
import type { SystemdServices } from '../../../../contract/snapshot.ts';
import { HOST_MODEL } from './host-model.ts';
import type { PlatformModel, SettingsOf } from './platform-model.ts';

export const SYSTEMD_MODEL: PlatformModel<SettingsOf<'systemd'>, SystemdServices> = {
  ...HOST_MODEL,
  sandbox: 'systemd',
  software: 'program',
  hasContainers: false,
  keepsOwners: false,
  hasAliases: false,
  searchesForData: true,
  requiresImages: false,
  nameOf: ({ systemd }) => systemd.join(', '),
  requirementsOf: ({ version, packages, other_packages: others }) => ({
    Software: [`systemd (production: ${version})`],
    Packages: packages.map(({ name }) => name),
    'Optional packages': others,
  }),
  factsOf({ packages, units, accounts, groups }) {
    const schedulers = units.filter(({ name }) => /\.(?:timer|path)$/u.test(name));
    return {
      packages,
      accounts,
      groups,
      sharedServices: units.filter(({ is_packaged }) => is_packaged).map(({ name }) => name),
      alwaysPaused: schedulers.flatMap(({ name, triggers }) => [name, ...triggers]),
    };
  },
};
