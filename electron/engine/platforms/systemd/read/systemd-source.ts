/** Takes snapshots of systemd services. */
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { DataItem, SnapshotGap, Workload } from '../../../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../../../contract/system.ts';
import { parseDotenv } from '../../../base/files/env-file.ts';
import { closestWord } from '../../../base/files/lint-finding.ts';
import type { Reading, SnapshotSource } from '../../../snapshots/store/source.ts';
import { findCertificates, type TextFile } from '../../../snapshots/sources/certificates.ts';
import { sortGaps } from '../../../snapshots/sources/gaps.ts';
import type { HostAccess } from '../../../snapshots/sources/host-access.ts';
import { readHostFacts } from '../../../snapshots/sources/host-facts.ts';
import { isInside } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { searchData, textsOf } from '../../../snapshots/sources/text-files.ts';
import { engineOfServer, engineOfUnit } from '../../../databases/registry.ts';
import { withDatabaseFiles } from '../../../snapshots/sources/database-files.ts';
import { withDataDirectories } from '../../../snapshots/sources/data-directories.ts';
import { withLinks } from '../../links/read-links.ts';
import { listUnitInstances } from '../measure/services.ts';
import { parseOwners, readAccounts } from './accounts.ts';
import { findPackages, listPackages } from './packages.ts';
import { identifyProgram, type Program, type ProgramRequest, sourceWithPrograms } from './programs.ts';
import type { Service } from './read-service.ts';
import { pathsIn, valuesOf } from './references.ts';
import { findExternalDatabases, readServer } from './servers.ts';
import { describeValues } from './service-values.ts';
import { ServiceWalk } from './service-walk.ts';
import { portsAmong } from './sockets.ts';
import { gapsOfUnit, privilegesOf } from './unit-gaps.ts';
import { fullUnitName, listUnits, type Unit } from './units.ts';
import { readFileTimes, readStartTimes } from './start-times.ts';
import { subjectOfUnits } from './subject.ts';
import { NO_LINKS } from '../../../../contract/links.ts';
import { withinLimits } from '../../links/merge-needs.ts';
import { recordOfPackage } from '../../../snapshots/store/date-changes.ts';

type Settings = Extract<SnapshotSettings, { systemd: string[] }>;

export function systemdSource(access: HostAccess, settings: Settings, measures: boolean): SnapshotSource {
  const subject = subjectOfUnits(settings.systemd);
  return sourceWithPrograms(access, subject, (host) => readServices(host, settings, measures));
}

function selectUnits(names: readonly string[], all: readonly Unit[], address: string): Unit[] {
  return names.map(fullUnitName).map((name) => {
    const unit = all.find((one) => one.name === name);
    if (unit !== undefined) return unit;
    const meant = closestWord(
      name,
      all.map((one) => one.name),
    );
    throw new EngineError('not-found', `The unit ${name} does not exist on ${address}, or is masked.`, {
      reason: 'nothing-deployed',
      hint: `Check the field "snapshot.systemd" in the system file.${meant === null ? '' : ` Did you mean ${meant}?`}`,
    });
  });
}

async function readServices(
  host: ProductionHost,
  settings: Settings,
  measures: boolean,
): Promise<{ reading: Reading; programs: Program[] }> {
  const [facts, listed, installed] = await Promise.all([readHostFacts(host), listUnits(host), host.ask('packages')]);
  if (listed === null)
    throw new EngineError('not-found', `The host ${host.address} does not run systemd.`, {
      reason: 'nothing-deployed',
      hint: 'Check the address.',
    });
  const excluded = Object.keys(settings.exclude ?? {}).flatMap((name) => [name, fullUnitName(name)]);
  const paused = (settings.paused ?? []).map(fullUnitName);
  const selected = selectUnits(settings.systemd, listed.units, host.address);
  const walk = new ServiceWalk(host, {
    all: listed.units,
    selected,
    paused,
    excluded,
    include: settings.include ?? [],
    data: settings.data ?? [],
  });
  await walk.run(facts);
  const services = walk.services.toSorted((a, b) => compareCodeUnits(a.name, b.name));
  const names = services.map(({ name }) => name);
  const [servers, identified, folders] = await Promise.all([
    Promise.all(
      services.flatMap((service) => {
        const engine = service.name.endsWith('.service') ? engineOfUnit(service.name) : undefined;
        return engine === undefined ? [] : [readServer(host, service, engine, walk.settingsText)];
      }),
    ),
    Promise.all(listPrograms(walk).map((request) => identifyProgram(host, request, facts.platform))),
    listDataFolders(walk, measures),
  ]);
  const programs = identified.filter((one) => 'image' in one);
  const files = await walk.config.finish();
  const ofData = await Promise.all(folders.map(({ name }) => host.ask('ids', [name])));
  const owners = [
    ...files,
    ...programs.flatMap((one) => one.owners),
    ...ofData.flatMap(({ stdout }) => parseOwners(stdout.toString())),
  ];
  const users = services.flatMap(({ user, role, settings: own }) =>
    user === '' || role === 'database' || own.text('DynamicUser') === 'yes' ? [] : [user],
  );
  const groups = services.flatMap((one) => [
    ...one.settings.words('Group', 'SupplementaryGroups'),
    ...valuesOf(one, 'SocketGroup'),
  ]);
  const [accounts, inData] = await Promise.all([
    readAccounts(host, {
      runAs: users,
      owners: [...owners.map(({ uid }) => uid), ...services.flatMap((one) => valuesOf(one, 'SocketUser'))],
      groups: [...groups, ...owners.map(({ gid }) => gid)],
    }),
    Promise.all(folders.map(({ id, name }) => searchData(walk.files, { id, path: name, hasCertificates: false }))),
  ]);
  const texts = textsOf(walk.config);
  const all = [...texts, ...inData.flatMap((one) => one.texts).filter(({ path }) => walk.config.get(path) === null)];
  const values = describeValues(services, all, (path) => walk.config.text(path));
  const tls = findCertificates(
    [...all, ...(await certificatesInData(walk, folders, texts))],
    Object.values(values.workloads).flatMap(({ command }) => command),
  );
  const variables = [
    ...Object.values(values.workloads).flatMap(({ environment }) => Object.entries(environment)),
    ...all.filter(({ path }) => path.endsWith('.env')).flatMap(({ text }) => [...parseDotenv(text)]),
  ];
  const gaps: SnapshotGap[] = [
    ...services.flatMap((service) => gapsOfUnit(service, walk.environmentOf(service), names)),
    ...[walk.footprint, walk.config, tls, ...servers, ...inData].flatMap((one) => one.gaps),
    ...identified.filter((one) => 'severity' in one),
  ];
  const units = services.map(({ name, isEnabled, package: owner, triggers }) => ({
    name,
    is_enabled: isEnabled,
    is_packaged: owner !== null,
    triggers: triggers.filter((one) => names.includes(one)),
  }));
  const extensions = await findPackages(
    host,
    servers.flatMap(({ server }) => engineOfServer(server).server.packaged?.extensionFiles?.(server) ?? []),
  );
  for (const name of extensions.values()) walk.footprint.packages.programs.add(name);
  const packages = listPackages(installed.stdout.toString(), walk.footprint.packages);
  const records = packages.packages.map(({ name }) => recordOfPackage(name));
  const reading: Reading = {
    deployment: {
      runtime: { kind: 'systemd', version: listed.version, units, ...accounts, ...packages },
      host: facts,
      workloads: services.map((service) => toWorkload(service, programs, walk)),
      images: programs.map(({ image }) => image),
      certificates: tls.certificates,
      data: [...servers.flatMap(({ data }) => data), ...folders],
      database_servers: servers.map(({ server }) => server),
      gaps: sortGaps(gaps),
      links: findExternalDatabases(variables, [facts.name, ...facts.ip_addresses], excluded),
    },
    files,
    textsInData: inData.flatMap((one) => one.texts),
    values: { ...values, database_accounts: Object.fromEntries(servers.map((one) => [one.server.id, one.accounts])) },
    fileTimes: new Map([...walk.config.times(), ...(await readFileTimes(host, records))]),
    started: await readStartTimes(host, services),
  };
  const withData = await withDatabaseFiles(withDataDirectories(reading), host);
  const linked = await withLinks(host, withData, listUnitInstances, excluded);
  const others = servers.flatMap((server) => server.others ?? []);
  return { reading: withOtherDatabases(linked, others), programs };
}

/** They are stored with the links, because a change to another application's databases is no drift of this system. */
function withOtherDatabases(reading: Reading, names: readonly string[]): Reading {
  if (names.length === 0) return reading;
  const { deployment } = reading;
  const links = { ...NO_LINKS, ...deployment.links, other_databases: withinLimits(names.toSorted()) };
  return { ...reading, deployment: { ...deployment, links } };
}

/** If a program's file was replaced while it runs, the running version is the one that fits the data. */
function listPrograms(walk: ServiceWalk): ProgramRequest[] {
  const roots = [...walk.footprint.programs.keys()].sort();
  const replaced = new Map(
    walk.services.flatMap(({ name, process }) =>
      process?.isReplaced === true && roots.some((root) => isInside(process.program, root))
        ? [[process.program, name] as const]
        : [],
    ),
  );
  return [
    ...roots
      .filter((path) => !replaced.has(path))
      .map((path) => ({
        path,
        without: [...walk.notPartOf(path), ...[...replaced.keys()].filter((one) => isInside(one, path))],
      })),
    ...[...replaced].map(([path, runningIn]) => ({ path, runningIn })),
  ];
}

async function listDataFolders({ footprint, files }: ServiceWalk, measures: boolean): Promise<DataItem[]> {
  const paths = [...footprint.data.keys()].sort();
  const traceOf = await footprint.tracer.trace(paths);
  return Promise.all(
    paths.map(async (path): Promise<DataItem> => {
      const { target } = traceOf(path);
      return {
        id: `folder:${path}`,
        kind: 'folder',
        name: path,
        path,
        files_of: null,
        workloads: [...(footprint.data.get(path) ?? [])].sort(),
        owner: 'uid' in target ? { uid: target.uid, gid: target.gid, mode: target.mode } : null,
        size: measures ? await files.size(path) : null,
      };
    }),
  );
}

/** Only the certificates that the configuration names are read, because uploads may contain other people's. */
async function certificatesInData(
  walk: ServiceWalk,
  folders: readonly DataItem[],
  texts: readonly TextFile[],
): Promise<TextFile[]> {
  const named = new Set(texts.flatMap(({ text }) => pathsIn(text)).filter((path) => /\.(?:crt|key|pem)$/u.test(path)));
  const found = await Promise.all(
    [...named].map(async (path) => {
      const folder = folders.find(({ name }) => isInside(path, name));
      const content = folder === undefined || walk.config.get(path) !== null ? null : await walk.files.read(path);
      return content === null || 'fault' in content
        ? []
        : [{ path, text: content.toString(), inData: folder?.id ?? null }];
    }),
  );
  return found.flat();
}

function toWorkload(service: Service, programs: readonly Program[], { footprint }: ServiceWalk): Workload {
  const { name, role, user, process } = service;
  const own = programs.filter(({ request }) =>
    [...footprint.programs].some(([root, users]) => users.has(name) && isInside(request.path, root)),
  );
  const program = own.findLast(({ request }) => isInside(process?.program ?? '', request.path)) ?? own[0];
  return {
    name,
    role,
    user,
    mounts: [],
    is_running: service.isActive && !service.isScheduled,
    image: program === undefined ? null : { id: program.image.id, name: program.request.path },
    ports: portsAmong(service.endpoints),
    privileges: privilegesOf(service),
  };
}
