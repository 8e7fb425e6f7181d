/** Reads everything on a server that is outside its containers. */
import { posix } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { type DataItem, SNAPSHOT_LIMITS, type WholeServer, type Workload } from '../../../../contract/snapshot.ts';
import { engineOfServer, engineOfUnit } from '../../../databases/registry.ts';
import type { SettingsOf } from '../../../runbooks/system-file/platforms/platform-model.ts';
import { withDataDirectories } from '../../../snapshots/sources/data-directories.ts';
import { withDatabaseFiles } from '../../../snapshots/sources/database-files.ts';
import { gap, sortGaps } from '../../../snapshots/sources/gaps.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { imagesOfLayers } from '../../../snapshots/store/layer-images.ts';
import type { ConfigFile, FetchFiles, Reading } from '../../../snapshots/store/source.ts';
import { jobsOf } from '../../jobs/paused-state.ts';
import { readJobs } from '../../jobs/read/read-jobs.ts';
import { withKnownNames, withLinks } from '../../links/read-links.ts';
import type { Service } from '../../systemd/read/read-service.ts';
import { findExternalDatabases, readServer } from '../../systemd/read/servers.ts';
import { describeValues } from '../../systemd/read/service-values.ts';
import { portsAmong } from '../../systemd/read/sockets.ts';
import { readStartTimes } from '../../systemd/read/start-times.ts';
import { privilegesOf } from '../../systemd/read/unit-gaps.ts';
import { fullUnitName, listUnits } from '../../systemd/read/units.ts';
import { describeAccounts, listUnmergedLines } from '../account-files.ts';
import { type Package, withDependencies } from '../dpkg/database.ts';
import { listServiceInstances } from '../instances.ts';
import { filesOn } from '../../../snapshots/sources/host-files.ts';
import { findOwnCertificates, readPemFiles } from './own-certificates.ts';
import { parseLayout } from './layout.ts';
import { PackageFiles, readPackageAnswers } from './package-files.ts';
import { readDisks } from './read-disks.ts';
import { asStandby, listPrimaries } from '../site/standbys.ts';
import { linksWith } from '../../links/merge-needs.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { readResolver } from './resolver.ts';
import { describeSetup, selectSwapFiles } from './server-setup.ts';
import { readServerUnits } from './server-units.ts';
import { listTexts } from './settings-files.ts';
import { timeZoneOf } from '../../../rebuild/time-zone.ts';
import { isSameHost } from '../../../snapshots/links/provides.ts';
import type { OtherSystem, ServerCopy } from '../../../snapshots/sources/source-request.ts';
import type { DatabaseReading } from '../../../databases/core/database-reading.ts';
import { sortedByPath } from '../../../snapshots/store/digest-reading.ts';
import { SLOW_ANSWER } from './disk-listing.ts';
import type { HostJob } from '../../../../contract/host-jobs.ts';
import { ancestorsOf } from './disk-classes.ts';

export interface ServerRequest {
  settings: SettingsOf<'server'>;
  places: SystemFile['places'];
  /** The container systems that may be on this server. */
  others: readonly OtherSystem[];
  fetchFiles: FetchFiles;
  copy?: ServerCopy | undefined;
  signal: AbortSignal;
}

/** With the essential packages, these are enough to boot and to run the steps of a rebuild. */
const BASE_PACKAGES = ['systemd', 'iproute2', 'mawk', 'gawk', 'mount', 'passwd', 'util-linux-extra'];

function listPackages(all: readonly Package[]): WholeServer['packages'] {
  const roots = all.filter(({ name, isEssential }) => isEssential || BASE_PACKAGES.includes(name));
  const base = withDependencies(roots, all);
  return all
    .filter(({ isOwn }) => !isOwn)
    .map((one) => ({ name: one.id, version: one.version, ...(base.has(one) && { is_base: true as const }) }));
}

async function readDatabaseServer(host: ProductionHost, service: Service) {
  const engine = service.name.endsWith('.service') && !service.isOneShot ? engineOfUnit(service.name) : undefined;
  if (engine === undefined) return [];
  const read = await readServer(host, service, engine, '');
  if (engine.server.packaged === undefined) return [read];
  const folder = (await host.ask('working_folder', [service.name])).stdout.toString().trim();
  return [folder.length > 1 ? { ...read, server: { ...read.server, data_directory: folder } } : read];
}

/** The directory of a packaged server is only restored if a database has no dump. The databases have its size. */
function directoryOf({ server, data }: DatabaseReading): DataItem[] {
  const { id, data_directory: path } = server;
  if (path === undefined || data.length === 0 || engineOfServer(server).server.packaged === undefined) return [];
  return [
    { id: `folder:${path}`, kind: 'folder', name: path, path, workloads: [id], owner: null, size: null, files_of: id },
  ];
}

function withDumps({ server, data }: DatabaseReading, loaded: ServerCopy['loaded']): DataItem[] {
  return data.map((item) => {
    const dump = loaded.find(({ engine, name }) => engine === engineOfServer(server).id && name === item.name);
    return dump === undefined ? item : { ...item, loaded_from: dump.part };
  });
}

function toWorkload(service: Service): Workload {
  const { name, role, user, isActive, endpoints } = service;
  return {
    name,
    role,
    user,
    mounts: [],
    // A job is the same whether or not it is paused.
    is_running: isActive && role !== 'job',
    image: null,
    ports: role === 'job' ? [] : portsAmong(endpoints),
    privileges: privilegesOf(service),
  };
}

/** Of two files with one path, the later is kept. */
const distinct = (files: readonly ConfigFile[]): ConfigFile[] => [
  ...new Map(files.map((file) => [file.path, file])).values(),
];

/** The small folders are still undecided; see `withBackedUp`. */
export async function readWholeServer(host: ProductionHost, request: ServerRequest): Promise<Reading> {
  const { settings, copy = { idleUnits: [], loaded: [], gaps: [] } } = request;
  const { exclude = {} } = settings;
  const [release, listed] = await Promise.all([host.ask('release'), listUnits(host)]);
  if (release.status !== 0 || listed === null)
    throw new EngineError('refused', `${host.address} cannot be read as a whole server.`, {
      hint: 'It needs dpkg and systemd, and a login as root or with --sudo.',
    });
  const { reading: ofJobs } = await readJobs(host, { jobs: 'all', on: settings.on, exclude });
  const { host: facts } = ofJobs.deployment;
  const jobs = [...jobsOf(ofJobs.deployment)];
  const excluded = Object.keys(exclude).flatMap((name) => [name, fullUnitName(name)]);
  const idle = new Set<string>(copy.idleUnits);
  const all = listed.units.map((unit) => (idle.has(unit.name) ? { ...unit, isActive: true } : unit));
  const units = await readServerUnits(host, all, [...excluded, ...jobs.flatMap(({ unit }) => unit ?? [])]);
  const { services } = units;
  const found = await Promise.all(services.map((service) => readDatabaseServer(host, service)));
  const databases = found.flat().map((read) => asStandby(read, request.places));
  const servers = databases.map(({ server }) => server);
  const foldersOf = (isDumped: boolean): string[] =>
    servers
      .filter((server) => (engineOfServer(server).server.packaged !== undefined) === isDumped)
      .flatMap(({ data_directory: folder }) => folder ?? []);

  const destinations = jobs.flatMap(({ backup }) => backup?.destinations ?? []).filter((path) => path.startsWith('/'));
  const layout = parseLayout((await host.ask('layout', destinations)).stdout.toString());
  const answers = await readPackageAnswers(host, layout.merged);
  const packages = new PackageFiles(answers);
  const fstab = (await host.ask('read', ['/etc/fstab'])).stdout.toString();
  const disks = await readDisks(host, {
    ...request,
    layout,
    packages,
    usedCaches: await findUsedCaches(host, services, jobs),
    swapFiles: selectSwapFiles(fstab),
    neighbours: request.others.filter((other) => isSameHost(other.host, facts)),
    databaseFolders: { dumped: foldersOf(true), copied: foldersOf(false) },
  });

  // The jobs' reader leaves out a crontab's group, which only a whole server is sure to bring along.
  const groups = new Map(disks.files.map(({ path, gid }) => [path, gid]));
  const files = distinct([...disks.files, ...ofJobs.files]).map((file) => ({
    ...file,
    gid: groups.get(file.path) ?? file.gid,
    ...request.copy?.largeOwners.get(file.path),
  }));
  const texts = listTexts(files);
  const tls = await findOwnCertificates(texts, portsAmong(services.flatMap(({ endpoints }) => endpoints)), () =>
    readPemFiles(filesOn(host), texts, { pemFiles: disks.classes.pemFiles, data: disks.data }),
  );
  const values = describeValues(services, texts, (path) => texts.find((file) => file.path === path)?.text ?? null);
  const variables = Object.values(values.workloads).flatMap(({ environment }) => Object.entries(environment));
  const folders = disks.data.map((item) => ({
    ...item,
    workloads: servers.filter(({ data_directory: folder }) => folder === item.path).map(({ id }) => id),
  }));
  const gaps = [disks, tls, copy, ...databases, ...services].flatMap((one) => one.gaps);
  for (const { summary, advice } of listUnmergedLines(files)) gaps.push(gap('config', 'warn', `${summary} ${advice}`));
  const { cronFiles, ...setup } = describeSetup({ ...disks, answers, packages, layout, units, jobs, fstab });
  const runtime: WholeServer = {
    kind: 'server',
    release: release.stdout.toString().trim(),
    version: listed.version,
    units: services.map(({ name, isEnabled, package: owner }) => ({
      name,
      is_enabled: isEnabled,
      is_packaged: owner !== null,
      triggers: [],
    })),
    firewalls: units.firewalls,
    cron_files: cronFiles,
    capabilities: await readCapabilities(host, disks.data),
    own_units: units.own,
    modified_programs: disks.classes.modifiedPrograms.toSorted().slice(0, SNAPSHOT_LIMITS.items),
    ...describeAccounts(files),
    packages: listPackages(packages.packages),
    programs: disks.programs,
    jobs,
    time_zone: timeZoneOf(ofJobs.deployment) || undefined,
    network_mounts: layout.networkMounts,
  };
  const named = findExternalDatabases(variables, facts === null ? [] : [facts.name, ...facts.ip_addresses], excluded);
  const reading: Reading = {
    deployment: {
      runtime,
      host: facts,
      workloads: [...services.map(toWorkload), ...ofJobs.deployment.workloads.map((job) => ({ ...job, image: null }))],
      images: imagesOfLayers(disks.layers, facts?.platform ?? ''),
      certificates: tls.certificates,
      data: [
        ...databases.flatMap((database) => withDumps(database, copy.loaded)),
        ...databases.flatMap(directoryOf),
        ...folders,
      ],
      database_servers: servers,
      gaps: sortGaps(gaps.filter(({ exclusion = '' }) => !Object.hasOwn(exclude, exclusion))),
      links: {
        ...linksWith([...named.needs, ...listPrimaries(servers)]),
        job_needs: ofJobs.deployment.links?.job_needs,
        // The copy of a lost server has the resolver of its sandbox.
        resolver: request.copy === undefined ? await readResolver(host) : request.copy.resolver,
      },
      storage: disks.storage,
    },
    files,
    layers: disks.layers,
    values: {
      secrets: { ...values.secrets, ...ofJobs.values.secrets },
      workloads: { ...values.workloads, ...ofJobs.values.workloads },
      database_accounts: Object.fromEntries(databases.map(({ server, accounts }) => [server.id, accounts])),
      server: setup,
    },
    fileTimes: disks.classes.times(),
    started: await readStartTimes(host, services),
    backupNames: ofJobs.backupNames ?? [],
    repositories: ofJobs.repositories ?? [],
  };
  const linked = await withLinks(
    host,
    await withDatabaseFiles(withDataDirectories(reading), host),
    listServiceInstances,
    excluded,
  );
  return request.copy === undefined ? linked : withKnownNames(linked, request.copy.resolve);
}

const RECORD = /^([\da-f]{64})\t([\w=][\w,=+ -]{1,999})\t(\/.{1,1000})$/gmu;

/** Reads the file capabilities in data folders. A restore never takes them from a backup, which is untrusted. */
async function readCapabilities(
  host: ProductionHost,
  data: readonly DataItem[],
): Promise<NonNullable<WholeServer['capabilities']>> {
  const folders = data.flatMap(({ path }) => path ?? []);
  if (folders.length === 0) return [];
  const { stdout } = await host.ask('file_capabilities', folders, SLOW_ANSWER);
  const records = [...stdout.toString().matchAll(RECORD)];
  const files = records.map(([, digest = '', value = '', path = '']) => ({ path, value, digest }));
  return sortedByPath(files).slice(0, SNAPSHOT_LIMITS.items);
}

const OF_SERVICE = /^\/var\/cache\/(?:private\/)?[^/]+/u;
/** An environment, such as one of Poetry's, is needed without the downloads beside it. */
const OF_ACCOUNT = /^\/(?:root|home\/[^/]+)\/\.(?:cache|npm)\/(?:.+?(?=\/(?:bin|lib|node_modules)\/)|[^/]+)/u;

export const cacheAround = (path: string): string | undefined => (OF_SERVICE.exec(path) ?? OF_ACCOUNT.exec(path))?.[0];

const CACHE_TAG = 'CACHEDIR.TAG';
const OF_PACKAGES = /^\/(?:s?bin|etc|lib\w*|usr(?!\/local\/))\//u;
const IN_ENVIRONMENT = /^(?:bin|lib|node_modules)\//u;

/** A program needs its whole environment, such as one of uv's, but not the rest of a build folder, such as Cargo's. */
export const partOfTagged = (folder: string, path: string): string =>
  IN_ENVIRONMENT.test(posix.relative(folder, path)) ? folder : path;

/** Backup programs have an option that leaves out each folder with a tag. */
async function findTagged(host: ProductionHost, used: readonly string[]): Promise<string[]> {
  const paths = used.filter((path) => path.startsWith('/') && !OF_PACKAGES.test(path) && !cacheAround(path));
  const tagged = new Set<string>();
  const look = async (folder: string): Promise<void> => {
    const { entries } = await filesOn(host).list(`${folder}/${CACHE_TAG}`, 0);
    if (entries.length > 0) tagged.add(folder);
  };
  // A job can have thousands of source files, and none of those is an environment.
  const folders = [...paths.flatMap(ancestorsOf), ...paths.filter((path) => posix.extname(path) === '')];
  await Promise.all([...new Set(folders)].map(look));
  return paths.flatMap((path) => {
    const folder = [...ancestorsOf(path), path].find((one) => tagged.has(one));
    return folder === undefined ? [] : partOfTagged(folder, path);
  });
}

/** What a service merely writes is no evidence, because that is what a real cache has too. */
async function listUsedPaths(host: ProductionHost, { name, commands, process }: Service): Promise<string[]> {
  const programs = commands.flatMap((command) => command.slice(0, 1));
  if (process === null) return programs;
  const { stdout } = await host.ask('working_folder', [name]);
  return [...programs, process.program, stdout.toString().trim()];
}

/** Finds the folders that are called a cache, although a service, job, process or setting uses them. */
async function findUsedCaches(
  host: ProductionHost,
  services: readonly Service[],
  jobs: readonly HostJob[],
): Promise<string[]> {
  const ofServices = await Promise.all(services.map((service) => listUsedPaths(host, service)));
  const used = (await host.ask('used_caches')).stdout.toString();
  const code = used.match(/(?<=^code )\/.+/gmu) ?? [];
  const named = used.match(/(?<=^named )\/.+/gmu) ?? [];
  const paths = [...ofServices.flat(), ...jobs.flatMap(({ files }) => files), ...code];
  const tagged = await findTagged(host, paths);
  return [...new Set([...paths.flatMap((path) => cacheAround(path) ?? []), ...tagged, ...named])].sort();
}
