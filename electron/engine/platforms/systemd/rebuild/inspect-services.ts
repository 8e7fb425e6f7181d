/** Checks that a target has systemd and the packages, and whether it already holds the services. */
import { shellCommand, shellWord } from '../../../../contract/quoting.ts';
import type { RebuildFinding } from '../../../../contract/rebuild.ts';
import type { DatabaseServer, Snapshot } from '../../../../contract/snapshot.ts';
import { STAND_INS } from '../../../sandbox/stand-ins.ts';
import { comparePackages, installCommand, packageQuery } from '../../../snapshots/store/packages.ts';
import { failed, lacking, passed, warning } from '../../../rebuild/findings.ts';
import type { Inspected, PlatformReport } from '../../../rebuild/platform.ts';
import { engineOfServer, engineOfUnit } from '../../../databases/registry.ts';
import { servicesOf, unitsOf, systemdOf } from './units.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';

const INSPECT_SYSTEMD = scriptFile(new URL('./inspect-services.sh', import.meta.url));

function inspectServer({ files }: Snapshot, server: DatabaseServer, index: number): string[] {
  const { id, databases } = server;
  const { packaged } = engineOfServer(server).server;
  if (packaged === undefined) return [];
  const config = packaged.mainConfig?.(files, id) ?? null;
  const list = packaged.listCommand(server);
  const usual = ['', ...packaged.initialDatabases, ...databases.map(({ name }) => name)];
  const listOthers = shellCommand(['grep', '-vxF', ...usual.flatMap((name) => ['-e', name])]);
  return [
    ...(config === null ? [] : [`[ -e ${shellWord(config)} ] || echo uninitialised ${index}`]),
    `names=$(${list}) || echo silent ${index}`,
    ...databases.map(
      ({ name }, at) => `printf '%s\\n' "$names" | grep -qxF -- ${shellWord(name)} && echo database ${index} ${at}`,
    ),
    `printf '%s\\n' "$names" | ${listOthers} | sed 's/^/other-database /'`,
  ];
}

export function inspectServices(snapshot: Snapshot): string[] {
  const { packages, other_packages: others } = servicesOf(snapshot);
  return [
    ...inspectUnits(snapshot),
    `[ ! -e ${STAND_INS} ] || echo sandbox`,
    packageQuery([...packages.map(({ name }) => name), ...others]),
    ...snapshot.images.map(({ names: [path = '/'] }, index) => `disk program-${index} ${shellWord(path)}`),
  ];
}

export function inspectUnits(snapshot: Snapshot): string[] {
  const units = unitsOf(snapshot);
  return [
    INSPECT_SYSTEMD,
    ...units.map(({ name }, index) => `inspect_unit ${index} ${shellWord(name)}`),
    ...(units.some(({ role }) => role === 'proxy') ? ['inspect_sites'] : []),
    ...snapshot.database_servers.flatMap((server, index) => inspectServer(snapshot, server, index)),
    'disk databases /var/lib',
  ];
}

export function judgeSystemd({ snapshot, facts }: Inspected): RebuildFinding[] {
  const [version = ''] = facts.all('systemd')[0] ?? [];
  const before = systemdOf(snapshot).version;
  const findings = facts.isRoot
    ? []
    : [
        failed(
          'login',
          'The login is not root, so accounts and units cannot be installed.',
          'Log in as root, or as an account with passwordless sudo.',
        ),
      ];
  if (version === '')
    return [
      ...findings,
      failed(
        'software',
        'The target does not run systemd.',
        `Use a host like production's: ${snapshot.host?.os ?? 'Linux with systemd'}.`,
      ),
    ];
  return [
    ...findings,
    Number(version) < Number(before)
      ? warning(
          'software',
          `systemd ${version} is older than production's ${before}, and ignores settings that it does not know.`,
          'Use a newer release if a unit fails.',
        )
      : passed('software', `systemd ${version} is running.`, `systemd ${version}`),
  ];
}

/** A sandbox has compared the packages before it started. */
function judgePackages({ snapshot, facts }: Inspected): RebuildFinding[] {
  if (facts.all('sandbox').length > 0) return [passed('software', "The sandbox's programs stand in for the packages.")];
  const { packages, other_packages: others, package_manager: before } = servicesOf(snapshot);
  const manager = facts.text('manager');
  const { missing, different } = comparePackages(packages, facts.all('package'));
  const optional = comparePackages(
    others.map((name) => ({ name, version: '' })),
    facts.all('package'),
  ).missing;
  const fix = (wanted: typeof missing): string =>
    manager === before
      ? `On the target, run: ${installCommand(manager, wanted)}`
      : `The target has another package manager, so the names may differ. Use a host like production's: ${snapshot.host?.os ?? ''}.`;
  const listed = missing.map(({ name, version }) => `${name} (${version})`).join(', ');
  return [
    missing.length === 0
      ? passed(
          'software',
          packages.length === 0
            ? 'No packages are required.'
            : `The required packages are installed: ${packages.map(({ name }) => name).join(', ')}.`,
        )
      : lacking(
          missing.map(({ name }) => name),
          `Missing packages: ${listed}.`,
          fix(missing),
        ),
    ...different.map(({ name, version, found }) =>
      warning(
        'software',
        `${name} is ${found} on the target, but production ran ${version}.`,
        'Install the same major version if a step fails.',
      ),
    ),
    ...(optional.length === 0
      ? []
      : [
          warning(
            'software',
            'Production had other packages installed, which the services or their timers may call.',
            fix(optional),
          ),
        ]),
  ];
}

function judgeServers({ snapshot, facts }: Inspected): RebuildFinding[] {
  return facts.all('uninitialised').map(([index]) => {
    const id = snapshot.database_servers[Number(index)]?.id ?? '';
    const command = engineOfUnit(id)?.server.packaged?.initCommand?.(id) ?? '';
    return failed('software', `The cluster of ${id} does not exist.`, `On the target, run: ${command}`);
  });
}

export function judgeServices(inspected: Inspected): PlatformReport {
  const units = judgeUnits(inspected);
  const ofPackages = judgePackages(inspected);
  const ofPrograms = inspected.snapshot.images.map(({ size }, index) => [`program-${index}`, size] as const);
  return {
    ...units,
    // Installing the package usually creates the cluster.
    findings: [
      ...judgeSystemd(inspected),
      ...ofPackages,
      ...(ofPackages.some(({ outcome }) => outcome === 'fail') ? [] : judgeServers(inspected)),
    ],
    diskNeeds: { ...Object.fromEntries(ofPrograms), ...units.diskNeeds },
  };
}

/** A rebuild replaces the settings of a database server, and restarts it. The old server's other systems expect that. */
function listForeignDatabases({ snapshot, store, facts }: Inspected): string[] {
  const found = facts.all('other-database').map((words) => words.join(' '));
  if (found.length === 0) return [];
  const neighbours = store
    .systems()
    .flatMap((system) => store.latest(system) ?? [])
    .filter(({ host }) => host?.name === snapshot.host?.name);
  const known = neighbours.flatMap((one) => one.database_servers).flatMap(({ databases }) => databases);
  return found.filter((name) => !known.some((one) => one.name === name)).map((name) => `the database ${name}`);
}

export function judgeUnits(inspected: Inspected): Omit<PlatformReport, 'findings'> {
  const { snapshot, settings, facts } = inspected;
  const isUnlisted = facts.text('systemd') !== '' && facts.all('unit').some(([, load]) => load === undefined);
  const units = unitsOf(snapshot);
  const found = facts.all('unit').flatMap(([index, load, state]) => {
    const unit = units[Number(index)];
    return unit === undefined || load === 'not-found' || load === undefined
      ? []
      : [{ ...unit, isActive: state === 'active' }];
  });
  const serverAt = (index: string | undefined): DatabaseServer | undefined => snapshot.database_servers[Number(index)];
  const isThere = (index: string | undefined): boolean =>
    found.some(({ name }) => name === serverAt(index)?.id) &&
    !facts.all('uninitialised').some(([one]) => one === index);
  const sum = (items: readonly { size: number | null }[]): number =>
    items.reduce((all, { size }) => all + (size ?? 0), 0);
  return {
    present: [
      ...(isUnlisted ? ['possibly its units, because systemd does not answer'] : []),
      ...found.filter((unit) => !unit.is_packaged).map(({ name }) => `unit ${name}`),
      ...facts.all('database').map(([server, at]) => `database ${serverAt(server)?.databases[Number(at)]?.name ?? ''}`),
      ...facts
        .all('silent')
        .flatMap(([index]) =>
          isThere(index) ? [`possibly databases in ${serverAt(index)?.id ?? ''}, which does not answer`] : [],
        ),
      ...facts.all('site').map((words) => `site ${words.join(' ')}`),
    ],
    foreign: listForeignDatabases(inspected),
    running: found.filter((unit) => unit.isActive).map(({ name }) => name),
    remote: [],
    ownPorts: [
      ...facts.all('held').map(([port = '']) => Number.parseInt(port, 16)),
      ...found.flatMap(({ name, isActive, ports }) =>
        isActive && name.endsWith('.socket') ? ports.map(({ port }) => port) : [],
      ),
    ],
    diskNeeds: {
      databases: sum(
        snapshot.data.filter(({ id, kind }) => kind === 'database' && settings.exclude?.[id] === undefined),
      ),
    },
  };
}
