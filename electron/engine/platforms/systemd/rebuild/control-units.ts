/** Pauses, starts and verifies the units of a snapshot. A whole server's rebuild uses this too. */
import { script } from '../../../databases/core/load-target.ts';
import { pausedUnits, releasedUnits, type Unit, unitsOf } from './units.ts';
import { judgeStart, judgeStopped, requireStarted } from '../../../rebuild/failed-services.ts';
import { posix } from 'node:path';
import { type SiteHandover, WAL_ARCHIVE } from '../../../../contract/rebuild.ts';
import { isStandby } from '../../../../contract/snapshot.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { archivingJobOf } from '../../../databases/postgres/archive-release.ts';
import { POSTGRES_INCLUSION, POSTGRES_OVERRIDES } from '../../../databases/postgres/packaged.ts';
import { engineOfUnit } from '../../../databases/registry.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { loadedServers } from '../../../rebuild/database-servers.ts';
import { withAllInput, forEachInput, type CommandResult, nulSeparated, RebuildProblem } from '../../../rebuild/host.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { archivingCapture } from '../../../runbooks/system-file/rebuild/database-targets.ts';
import { PAUSE_DROP_IN, pauseFile } from '../../../runbooks/system-file/rebuild/paused-services.ts';
import { copiedServersOf } from '../../../snapshots/checks/copied-servers.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';

const forAllUnits = (...lines: string[]): string[] => withAllInput(script(['set -e', ...lines]));

const PAUSE = forAllUnits(`drop_in=${PAUSE_DROP_IN}`, scriptFile(new URL('./pause-units.sh', import.meta.url)));
const RELEASE = forAllUnits(
  `for unit; do rm -f "${pauseFile('$unit')}"; rmdir "/etc/systemd/system/$unit.d" 2>/dev/null || true; done`,
  'systemctl daemon-reload',
);
const START = forAllUnits(scriptFile(new URL('./start-units.sh', import.meta.url)));
const SHOW_STATE = forAllUnits(
  'for unit; do state=$(systemctl is-active -- "$unit") || true; echo "$unit $state"; done',
);

/** Takes the unit, the path of postgresql.conf, and "enable" if it starts at boot. */
const START_SERVER = forEachInput(3, [
  `[ ! -e "${pauseFile('$1')}" ] || { rm "${pauseFile('$1')}"; systemctl daemon-reload; }`,
  `line="${POSTGRES_INCLUSION}"`,
  '[ -z "$2" ] || grep -qxF "$line" "$2" || echo "$line" >> "$2"',
  '[ "$3" != enable ] || systemctl enable -- "$1"',
  'systemctl restart -- "$1"',
]);

const namesOf = (units: readonly Unit[]): string[] => units.map(({ name }) => name);
const released = ({ snapshot, settings }: RebuildContext): Unit[] => releasedUnits(unitsOf(snapshot()), settings);

/** A database server that the target already runs must stop too if its directory will be replaced. */
export function pauseUnits(context: RebuildContext, others: readonly string[] = []): Promise<void> {
  const snapshot = context.snapshot();
  const copied = copiedServersOf(snapshot, context.system).filter(({ id }) => loadedServers(context).includes(id));
  const units = unitsOf(snapshot).filter(
    ({ name, role }) => role !== 'database' || copied.some(({ id }) => id === name),
  );
  return context.host.runWith('Stop and pause the units, if they exist', PAUSE, [...namesOf(units), ...others]);
}

export async function startDatabaseUnits(context: RebuildContext): Promise<void> {
  const snapshot = context.snapshot();
  const units = unitsOf(snapshot).filter(
    ({ name, role }) => (role === 'database' && !isStandby(snapshot, name)) || loadedServers(context).includes(name),
  );
  if (units.length === 0) return;
  await context.begin('Start the database');
  // A whole server has production's own file, which includes the overrides if there are any.
  const configToExtend = (unit: string): string =>
    modelOf(snapshot).isWholeServer ? '' : (mainConfigOf(snapshot, unit) ?? '');
  const start = (some: readonly Unit[]): Promise<CommandResult> => {
    const words = some.flatMap(({ name, is_enabled }) => [name, configToExtend(name), is_enabled ? 'enable' : '']);
    return context.host.try(START_SERVER, nulSeparated(words));
  };
  // systemd refuses a socket whose service already runs. The server then listens by itself.
  const servers = units.filter(({ name }) => !name.endsWith('.socket'));
  const sockets = units.filter((unit) => !servers.includes(unit) && unit.is_running);
  if (sockets.length > 0) await start(sockets);
  await requireStarted(context, await start(servers), namesOf(servers));
}

export const releaseUnits = (context: RebuildContext): Promise<void> =>
  context.host.runWith('Release the units that are not paused', RELEASE, namesOf(released(context)));

export function enableUnits(context: RebuildContext): Promise<void> {
  const enabled = namesOf(released(context).filter((unit) => unit.is_enabled));
  return context.host.runWith('Enable the units', withAllInput(['systemctl', 'enable', '--']), enabled);
}

export async function startUnits(context: RebuildContext): Promise<void> {
  await context.begin('Start the units');
  // A unit's log can quote a secret.
  await context.open();
  const started = namesOf(released(context).filter((unit) => unit.is_running || unit.is_enabled));
  const paused = pausedUnits(unitsOf(context.snapshot()), context.settings).map(({ unit }) => unit.name);
  context.print(`Starting: ${started.join(', ') || 'nothing'}. Paused: ${paused.join(', ') || 'nothing'}.`);
  if (started.length > 0) await judgeStart(context, await context.host.try(START, nulSeparated(started)), started);
}

export async function verifyUnits(context: RebuildContext): Promise<void> {
  const units = unitsOf(context.snapshot());
  const { stdout } = await context.host.run('Verify the state of the units', SHOW_STATE, nulSeparated(namesOf(units)));
  const states = stdout.split('\n').map((line) => line.split(' '));
  const started = namesOf(released(context));
  const stateOf = (unit: Unit): string => states.find(([name]) => name === unit.name)?.[1] ?? 'unknown';
  const isPaused = ({ name, role }: Unit): boolean => role !== 'database' && !started.includes(name);
  const problems = units
    .filter((unit) => isPaused(unit) && !['inactive', 'failed'].includes(stateOf(unit)))
    .map(({ name }) => `${name} is running, although it is paused. Stop it.`);
  if (problems.length > 0) throw new RebuildProblem(problems.join(' '));
  const stopped = units.filter((unit) => !isPaused(unit) && unit.is_running && stateOf(unit) !== 'active');
  await judgeStopped(context, namesOf(stopped));
}

export function listPausedUnits({ snapshot: get, settings, system, values }: RebuildContext): SiteHandover['paused'] {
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

function mainConfigOf({ files }: Snapshot, unit: string): string | null {
  return engineOfUnit(unit)?.server.packaged?.mainConfig?.(files, unit) ?? null;
}
