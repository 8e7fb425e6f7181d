/** Describes a Compose project to the layers below `platforms/`. */
import type { ComposeProject } from '../../../../contract/snapshot.ts';
import { HOST_MODEL } from './host-model.ts';
import type { PlatformModel, SettingsOf } from './platform-model.ts';

const ENGINES = { docker: 'Docker with the Compose plugin', podman: 'Podman with podman-compose' };

export const COMPOSE_MODEL: PlatformModel<SettingsOf<'compose'>, ComposeProject> = {
  ...HOST_MODEL,
  sandbox: 'containers',
  software: 'image',
  hasContainers: true,
  keepsOwners: true,
  hasAliases: true,
  requiresImages: true,
  requirementsOf: ({ engine, engine_version: version, volumes }) => ({
    Software: [`${ENGINES[engine]}${version === '' ? '' : ` (production: ${version})`}`],
    'Network storage': volumes.flatMap(({ name, remote }) =>
      remote === undefined ? [] : `volume ${name} (${remote})`,
    ),
  }),
  nameOf: ({ compose, container }) => container ?? compose,
  mayBeRootless: ({ engine }) => engine === 'podman',
  factsOf: ({ engine, project, folder, files, env_files, networks, namespace_ids }) => ({
    serverSoftware: { container_engine: ENGINES[engine] },
    namespaceIds: namespace_ids,
    definitionFiles: [...files, ...env_files],
    startupPaths: [folder, ...files, ...env_files],
    containerLookup: [engine, project],
    // Only rootless Podman keeps its volumes elsewhere.
    hasShiftedIds: ({ kind, path }) =>
      engine === 'podman' && kind === 'volume' && path?.startsWith('/var/lib/containers/') !== true,
    subnets: networks.flatMap(({ subnets }) => subnets),
  }),
};
