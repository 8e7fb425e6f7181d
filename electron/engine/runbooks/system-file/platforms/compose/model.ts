/** Describes a Compose project to the layers below `platforms/`. */
import type { ComposeProject } from '../../../../../contract/snapshot.ts';
import { HOST_MODEL } from '../host-model.ts';
import type { PlatformModel, SettingsOf } from '../platform-model.ts';

export const COMPOSE_MODEL: PlatformModel<SettingsOf<'compose'>, ComposeProject> = {
  ...HOST_MODEL,
  sandbox: 'containers',
  software: 'image',
  hasContainers: true,
  requiresImages: true,
  nameOf: ({ compose }) => compose,
  factsOf: ({ folder, files, env_files, networks }) => ({
    definitionFiles: [...files, ...env_files],
    startupPaths: [folder, ...files, ...env_files],
    subnets: networks.flatMap(({ subnets }) => subnets),
  }),
};
