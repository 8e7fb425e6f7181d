/** Builds the reading of a Compose project from its services, whether they are running or only declared. */
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import type { ComposeProject, Deployment, SnapshotGap, Workload } from '../../../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../../../contract/system.ts';
import { parseEnvFile } from '../../../base/files/env-file.ts';
import { entriesAt, listAt, textAt } from '../../../base/files/foreign-yaml.ts';
import type { Reading } from '../../../snapshots/store/source.ts';
import { findCertificates } from '../../../snapshots/sources/certificates.ts';
import type { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import type { DatabaseReading, ExpectedServer } from '../../../databases/core/database-reading.ts';
import { sortGaps } from '../../../snapshots/sources/gaps.ts';
import type { HostFiles } from '../../../snapshots/sources/host-files.ts';
import { findSecrets } from '../../../snapshots/sources/secrets.ts';
import { addIncluded, searchData, textsOf } from '../../../snapshots/sources/text-files.ts';
import { engineOfFamily } from '../../../databases/registry.ts';
import { withNamedDatabaseFiles } from '../../../snapshots/sources/database-files.ts';
import { withDataDirectories } from '../../../snapshots/sources/data-directories.ts';
import { describeImage } from './inspect.ts';
import { type RoledService, sortMounts } from './mounts.ts';
import { bytesOf, type ProjectFiles } from './project-files.ts';
import { volumeKeys } from './services.ts';
import { findOutsideDatabases } from './outside-databases.ts';
import type { ExternalNetwork } from './external-networks.ts';
import { unmappedOwnerGaps } from './rootless.ts';
import { withOutsideAddresses } from '../../links/outside-addresses.ts';
import { usesGpu } from '../devices.ts';

export type ComposeSettings = Extract<SnapshotSettings, { compose: string }>;

export interface ProjectState extends Pick<
  ComposeProject,
  'engine_version' | 'namespace_ids' | 'profiles' | 'origin' | 'time_zone'
> {
  settings: ComposeSettings;
  measures: boolean;
  host: Deployment['host'];
  hostFiles: HostFiles;
  config: ConfigFiles;
  files: ProjectFiles;
  services: readonly RoledService[];
  /** Services that only run on demand. Their mounts count, but they are not rebuilt. */
  idle: readonly RoledService[];
  databases: readonly DatabaseReading[];
  networks: readonly ExternalNetwork[];
  gaps: readonly SnapshotGap[];
}

export const isExcludedBy =
  ({ exclude = {} }: ComposeSettings) =>
  (id: string): boolean =>
    Object.hasOwn(exclude, id);

export function expectedServer(service: RoledService): ExpectedServer | null {
  const { name, family, imageName, image } = service;
  const server = engineOfFamily(family)?.server;
  if (server === undefined) return null;
  const stated = server.versions.variables.filter((variable) => image?.Config?.Env.has(variable) === true);
  return { id: name, engine: server.productOf([imageName, ...stated].join(' ')), ...server.expect(service) };
}

export function networksOf({ model, project }: ProjectFiles): ComposeProject['networks'] {
  const usesDefault = [...model.services.values()].some(
    (parts) =>
      model.last(parts, 'network_mode') === undefined &&
      parts.every(({ value }) => listAt(value, 'networks').length === 0),
  );
  const keys = model.files.flatMap(({ value }) => entriesAt(value, 'networks').map(([key]) => key));
  return [...new Set([...keys, ...(usesDefault ? ['default'] : [])])].sort().map((key) => {
    const { name, isExternal } = model.resourceOf('networks', key, project);
    // Subnets that the engine assigned are left out, because a new host assigns its own.
    const pools = model.files.flatMap(({ value }) => listAt(value, 'networks', key, 'ipam', 'config'));
    const subnets = pools.flatMap((pool) => textAt(pool, 'subnet') ?? []).map((subnet) => model.expand(subnet));
    return { key, name, is_external: isExternal, subnets };
  });
}

export async function assembleReading(state: ProjectState): Promise<Reading> {
  const { settings, hostFiles, config, files, services, databases } = state;
  const isExcluded = isExcludedBy(settings);
  const isCopy = state.host === null;
  const gaps = [...state.gaps, ...files.gaps];
  const [found] = await Promise.all([
    sortMounts({ host: hostFiles, config, gaps, isExcluded, isCopy }, [...services, ...state.idle]),
    addIncluded(config, settings.include ?? []),
  ]);
  const data = await Promise.all(
    found.map(async ({ location: path, hasCertificates, ...item }) => {
      const isSearched = path !== null && item.files_of === null && !(isCopy && item.kind === 'volume');
      const [inside, size] = await Promise.all([
        isSearched ? searchData(hostFiles, { id: item.id, path, hasCertificates }) : { texts: [], gaps: [] },
        state.measures && path !== null && !isCopy && !isExcluded(item.id) ? hostFiles.size(path) : null,
      ]);
      return { item: { ...item, size }, ...inside };
    }),
  );
  const texts = [...textsOf(config), ...data.flatMap((one) => one.texts)];
  const tls = findCertificates(texts);
  const withText = <T extends { path: string }>(file: T): T & { text: string } => ({
    ...file,
    text: config.text(file.path) ?? '',
  });
  const environments = Object.fromEntries(
    services.map(({ name, environment }) => [
      name,
      Object.fromEntries([...environment].sort(([a], [b]) => compareCodeUnits(a, b))),
    ]),
  );
  const serviceEnvFiles = [...files.model.services.values()].flatMap((parts) => files.model.envFilesOf(parts));
  const secrets = findSecrets({
    environments,
    envFiles: [...serviceEnvFiles.map(({ path }) => path), ...files.variableFiles].map((path) => ({
      path,
      variables: parseEnvFile(bytesOf(config, path)),
    })),
    secretFiles: files.secretFiles.filter(({ path }) => config.get(path) !== null).map(withText),
    files: texts.filter(({ path }) => !files.envFiles.includes(path)),
  });
  const collected = await config.finish();
  gaps.push(...unmappedOwnerGaps(state.namespace_ids, collected));
  const uses = services.flatMap(({ image, imageName, otherImages }) => [{ image, name: imageName }, ...otherImages]);
  const byImage = Map.groupBy(uses, ({ image }) => image?.Id);
  const gpuUsers = services
    .map(({ name }) => name)
    .filter((name) => files.model.services.get(name)?.some(({ value }) => usesGpu(value)));
  const reading = withDataDirectories({
    deployment: {
      runtime: runtimeOf(state),
      host: state.host,
      workloads: services.map((service) => workloadOf(service, state)),
      images: [...byImage.values()].flatMap((users) => {
        const image = users[0]?.image ?? null;
        return image === null
          ? []
          : describeImage(
              image,
              users.map(({ name }) => name),
            );
      }),
      certificates: tls.certificates,
      data: [...data.map(({ item }) => item), ...databases.flatMap((one) => one.data)].sort((a, b) =>
        compareCodeUnits(a.id, b.id),
      ),
      database_servers: databases.map(({ server }) => server),
      links: {
        ...findOutsideDatabases(files, services, isExcluded),
        ...(gpuUsers.length > 0 && { gpu_users: gpuUsers }),
      },
      gaps: sortGaps([...gaps, ...config.gaps, ...tls.gaps, ...data.flatMap((one) => one.gaps)]),
    },
    files: collected,
    fileTimes: config.times(),
    textsInData: data.flatMap((one) => one.texts),
    values: {
      secrets,
      workloads: Object.fromEntries(
        services.map(({ name, command }) => [name, { command, environment: environments[name] ?? {} }]),
      ),
      database_accounts: Object.fromEntries(databases.map(({ server, accounts }) => [server.id, accounts])),
    },
  });
  return isCopy ? withOutsideAddresses(withNamedDatabaseFiles(reading)) : reading;
}

function runtimeOf({
  settings,
  files,
  engine_version,
  namespace_ids,
  profiles,
  origin,
  time_zone,
  networks,
}: ProjectState): ComposeProject {
  const { project, folder, model } = files;
  return {
    kind: 'compose',
    project,
    engine: settings.engine ?? 'docker',
    engine_version,
    ...(namespace_ids !== undefined && { namespace_ids }),
    folder,
    files: [...files.files],
    env_files: [...files.envFiles],
    profiles,
    ...(origin !== undefined && { origin }),
    ...(time_zone !== undefined && { time_zone }),
    networks: networksOf(files).map((network) => ({
      ...network,
      ...networks.find(({ name }) => name === network.name),
    })),
    volumes: [...volumeKeys(files)]
      .map(([name, key]) => {
        const remote = model.remoteOf(key);
        const { isExternal } = model.resourceOf('volumes', key, project);
        return { key, name, is_external: isExternal, ...(remote === undefined ? {} : { remote }) };
      })
      .sort((a, b) => compareCodeUnits(a.key, b.key)),
  };
}

function workloadOf(
  { name, role, container, image, imageName, otherImages, user, ports, mounts, privileges, relations }: RoledService,
  { host }: ProjectState,
): Workload {
  const others = otherImages.flatMap((use) =>
    use.image === null ? [] : { id: use.image.Id, name: use.name, container: use.usedBy },
  );
  return {
    name,
    role,
    is_running: container?.State.Running ?? (host === null && !relations.isInitialiser),
    image: image === null ? null : { id: image.Id, name: imageName },
    missing_image: image === null ? imageName : undefined,
    ...(others.length > 0 && { other_images: others }),
    user,
    ports,
    mounts: mounts.map(({ kind, source, target, is_read_only }) => ({ kind, source, target, is_read_only })),
    privileges,
  };
}
