/** The tasks that rebuild systemd services. */
import { posix } from 'node:path';
import { shellWord } from '../../../../contract/quoting.ts';
import { type SiteHandover, WAL_ARCHIVE } from '../../../../contract/rebuild.ts';
import { isStandby, type Snapshot, type SnapshotImage } from '../../../../contract/snapshot.ts';
import { formatBytes } from '../../../../contract/wording.ts';
import { readChunks } from '../../../base/files/file-access.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';
import { archivingCapture } from '../../../runbooks/system-file/rebuild/database-actions.ts';
import { archiveOf } from '../../../snapshots/store/files-archive.ts';
import { parseAddressMap, withNewAddresses } from '../../../rebuild/addresses.ts';
import { explainStart, judgeStart, judgeStopped } from '../../../rebuild/failed-services.ts';
import { dataFolders } from '../../../rebuild/host-facts.ts';
import type { HostPlatform } from '../../../rebuild/platform.ts';
import {
  type CommandResult,
  nulSeparated,
  type RebuildTask,
  resultOf,
  type Runners,
  type TaskContext,
} from '../../../rebuild/task.ts';
import { POSTGRES_OVERRIDES } from '../../../databases/postgres/packaged.ts';
import { engineOfServer, engineOfUnit } from '../../../databases/registry.ts';
import { loadedServers, dataDirectories } from '../../../rebuild/database-tasks.ts';
import { createAccounts, createGroups, withNewOwners } from './accounts.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { inspectServices, judgeServices } from './inspect-services.ts';
import { pausedUnits, releasedUnits, type Unit, unitsOf } from './units.ts';
import { withProgress } from '../../../base/tool/transfer-meter.ts';
import { digestArchive, keepTask } from '../../../rebuild/kept-files.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/task-values.ts';
import { archivingJobOf } from '../../../databases/postgres/archive-release.ts';
import { copiedServersOf } from '../../../snapshots/checks/copied-servers.ts';
import { pauseFile } from '../../../runbooks/system-file/rebuild/paused-services.ts';

const namesOf = (units: readonly Unit[]): string[] => units.map(({ name }) => name);
const released = ({ snapshot, settings }: TaskContext): Unit[] => releasedUnits(unitsOf(snapshot()), settings);
const filesOf: HostPlatform['files'] = (context, { files }) =>
  withNewOwners(context, [...dataDirectories(context), ...withDatabaseSettings(context.snapshot(), files)]);

/** Passes the words to the action's command, and skips the command if there are none. */
export const withWords =
  (wordsOf: (context: TaskContext) => string[] | Promise<string[]>): RebuildTask =>
  async (context) => {
    const words = await wordsOf(context);
    return words.length === 0 ? {} : resultOf(await context.run(nulSeparated(words)));
  };

function extractProgram(
  { run, store, snapshot, clock, print }: TaskContext,
  { id, size, names: [path = ''] }: SnapshotImage,
): Promise<CommandResult> {
  async function* input(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(`${path}\n`);
    for (const layer of store.images.layerPaths(snapshot(), id)) yield* readChunks(layer);
  }
  return run({ stream: withProgress({ clock, print }, size, input()) });
}

export const keepPrograms = keepTask(async ({ store, snapshot }) => {
  const layers = snapshot().images.flatMap(({ id }) => store.images.layerPaths(snapshot(), id));
  return (await Promise.all(layers.map(digestArchive))).flat();
});

export const extractPrograms: RebuildTask = async (context) => {
  for (const program of context.snapshot().images) {
    const result = await extractProgram(context, program);
    if (!result.ok) return resultOf(result);
    context.print(`Installed ${program.names.join(', ')} (${formatBytes(program.size)}).`);
  }
  return {};
};

/** A restore replaces a folder entirely, including what was installed in it before. */
const putBack: RebuildTask = async (context) => {
  const folders = dataFolders(context.snapshot()).map(({ name }) => name);
  const isInData = (path = ''): boolean => folders.some((folder) => `${path}/`.startsWith(`${folder}/`));
  for (const program of context.snapshot().images.filter(({ names }) => isInData(names[0]))) {
    const result = await extractProgram(context, program);
    if (!result.ok) return resultOf(result);
  }
  if (!context.snapshot().files.some(({ path, kind }) => kind !== 'folder' && isInData(path))) return {};
  const addresses = parseAddressMap(readValue(context.values, 'address_map')) ?? {};
  const files = filesOf(context, await context.open()).map((file) => withNewAddresses(file, addresses));
  for (const folder of folders) {
    // The command expects names that start with "./", as in a program's archive.
    const own = files
      .filter(({ path }) => path.startsWith(`${folder}/`))
      .map((file) => ({ ...file, path: `/.${file.path}` }));
    const result =
      own.length === 0
        ? null
        : await context.run({ bytes: Buffer.concat([Buffer.from(`${folder}\n`), await archiveOf(own)]) });
    if (result?.ok === false) return resultOf(result);
  }
  return {};
};

/** A database server that the target already runs must stop before its directory is replaced. */
export function listUnitsToPause(context: TaskContext): string[] {
  const snapshot = context.snapshot();
  const copied = copiedServersOf(snapshot, context.system).filter(({ id }) => loadedServers(context).includes(id));
  return namesOf(
    unitsOf(snapshot).filter(({ name, role }) => role !== 'database' || copied.some(({ id }) => id === name)),
  );
}

const startDatabases: RebuildTask = async (context) => {
  const snapshot = context.snapshot();
  const units = unitsOf(snapshot).filter(
    ({ name, role }) => (role === 'database' && !isStandby(snapshot, name)) || loadedServers(context).includes(name),
  );
  if (units.length === 0) return {};
  // A whole server has production's own file, which includes the overrides if there are any.
  const configToExtend = (unit: string): string =>
    modelOf(snapshot).isWholeServer ? '' : (mainConfigOf(snapshot, unit) ?? '');
  const start = (some: readonly Unit[]): Promise<CommandResult> =>
    context.run(
      nulSeparated(some.flatMap(({ name, is_enabled }) => [name, configToExtend(name), is_enabled ? 'enable' : ''])),
    );
  // systemd refuses a socket whose service already runs. The server then listens by itself.
  const servers = units.filter(({ name }) => !name.endsWith('.socket'));
  const sockets = units.filter((unit) => !servers.includes(unit) && unit.is_running);
  if (sockets.length > 0) await start(sockets);
  return explainStart(context, await start(servers), namesOf(servers));
};

const startUnits: RebuildTask = async (context) => {
  // A unit's log can quote a secret.
  await context.open();
  const started = namesOf(released(context).filter((unit) => unit.is_running || unit.is_enabled));
  const paused = pausedUnits(unitsOf(context.snapshot()), context.settings).map(({ unit }) => unit.name);
  context.print(`Starting: ${started.join(', ') || 'nothing'}. Paused: ${paused.join(', ') || 'nothing'}.`);
  return started.length === 0 ? {} : judgeStart(context, await context.run(nulSeparated(started)), started);
};

const verifyRunning: RebuildTask = async (context) => {
  const units = unitsOf(context.snapshot());
  const result = await context.run(nulSeparated(namesOf(units)));
  if (!result.ok) return resultOf(result);
  const states = result.stdout.split('\n').map((line) => line.split(' '));
  const started = namesOf(released(context));
  const stateOf = (unit: Unit): string => states.find(([name]) => name === unit.name)?.[1] ?? 'unknown';
  const isPaused = ({ name, role }: Unit): boolean => role !== 'database' && !started.includes(name);
  const problems = units
    .filter((unit) => isPaused(unit) && !['inactive', 'failed'].includes(stateOf(unit)))
    .map(({ name }) => `${name} is running, although it is paused. Stop it.`);
  if (problems.length > 0) return { problem: problems.join(' ') };
  const stopped = units.filter((unit) => !isPaused(unit) && unit.is_running && stateOf(unit) !== 'active');
  return judgeStopped(context, namesOf(stopped));
};

function listPaused({ snapshot: get, settings, system, values }: TaskContext): SiteHandover['paused'] {
  const snapshot = get();
  const units = pausedUnits(unitsOf(snapshot), settings).map(({ unit, jobs }) => ({
    name: unit.name,
    release: [
      `rm -f ${[unit.name, ...jobs].map((name) => shellWord(pauseFile(name))).join(' ')}`,
      'systemctl daemon-reload',
      `systemctl ${unit.is_enabled ? 'enable --now' : 'start'} ${shellWord(unit.name)}`,
    ].join(' && '),
  }));
  const isArchiving = Object.keys(system.places ?? {}).some((name) => values[archivingCapture(name)] === 'true');
  const archiving = snapshot.database_servers.flatMap(({ id, is_archiving: wasArchiving }) => {
    const config = isArchiving || wasArchiving === true ? mainConfigOf(snapshot, id) : null;
    if (config === null) return [];
    const file = shellWord(posix.join(posix.dirname(config), POSTGRES_OVERRIDES));
    return [
      {
        name: archivingJobOf(id),
        backup: WAL_ARCHIVE,
        release: `sed -i '/^archive_mode/s/off/on/' ${file} && systemctl restart ${shellWord(id)}`,
      },
    ];
  });
  return [...units, ...archiving];
}

export const SYSTEMD: HostPlatform = {
  tasks: {
    'systemd-pause': withWords(listUnitsToPause),
    'systemd-groups': createGroups,
    'systemd-accounts': createAccounts,
    'systemd-keep-programs': keepPrograms,
    'systemd-programs': extractPrograms,
    'systemd-defaults': withWords(({ snapshot }) =>
      namesOf(unitsOf(snapshot())).filter((name) => ['nginx.service', 'apache2.service'].includes(name)),
    ),
    // A package or a program's archive may have created a folder with another owner.
    'systemd-owners': withWords(async (context) =>
      filesOf(context, await context.open()).flatMap(({ kind, uid, gid, mode, path }) =>
        kind === 'folder' ? [`${uid}:${gid}`, mode.toString(8), path] : [],
      ),
    ),
    'systemd-tmpfiles': withWords(({ snapshot }) =>
      snapshot().files.flatMap(({ path }) => (path.startsWith('/etc/tmpfiles.d/') ? [path] : [])),
    ),
    'systemd-database': startDatabases,
    'systemd-put-back': putBack,
    'systemd-release': withWords((context) => namesOf(released(context))),
    'systemd-enable': withWords((context) => namesOf(released(context).filter((unit) => unit.is_enabled))),
    'systemd-start': startUnits,
    'systemd-running': verifyRunning,
  } satisfies Runners<'programs' | 'systemd'>,
  inspection: inspectServices,
  judge: judgeServices,
  files: filesOf,
  paused: listPaused,
};

function mainConfigOf({ files }: Snapshot, unit: string): string | null {
  return engineOfUnit(unit)?.server.packaged?.mainConfig?.(files, unit) ?? null;
}

/** Replaces the settings of the packaged database servers among the files that a rebuild installs. */
export function withDatabaseSettings(
  { database_servers: servers }: Pick<Snapshot, 'database_servers'>,
  given: readonly ConfigFile[],
): ConfigFile[] {
  return servers.reduce(
    (files, server) => engineOfServer(server).server.packaged?.withSettings(server, files) ?? files,
    [...given],
  );
}
