/** Keeps jobs and WAL archiving paused on a rebuilt server, and lists the commands that release them. */
import { shellCommand, shellWord } from '../../../../contract/quoting.ts';
import { type PausedJob, WAL_ARCHIVE } from '../../../../contract/rebuild.ts';
import { declaredImageOf, type Snapshot } from '../../../../contract/snapshot.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import { findServer } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { isBackupJob } from '../../../snapshots/inventory/jobs.ts';
import {
  defaultOverrideOf,
  type Hold,
  HOLD_MARK,
  holdComment,
  holdLine,
  IMAGES_FILE,
  VARIABLES_FILE,
} from '../own-files.ts';
import { serviceImages } from './images.ts';
import { upOptions, archivingServers, projectOf, upCommand, composeLine } from './project.ts';
import { anonymousVolumes } from './resources.ts';
import { script } from '../../../databases/core/load-target.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { nulSeparated, withAllInput, RebuildProblem } from '../../../rebuild/host.ts';
import { archivingCapture } from '../../../runbooks/system-file/rebuild/database-targets.ts';
import { FIND_MARKS } from '../../../runbooks/system-file/rebuild/paused-services.ts';
import { findValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

export const MARK_PAUSED = [FIND_MARKS, scriptFile(new URL('./mark-paused.sh', import.meta.url))];
const WRITE_HOLDS = scriptFile(new URL('./write-holds.sh', import.meta.url));

/** The project's own files stay as they are if Compose finds an override file by itself. */
function holdFileOf(snapshot: Snapshot): string {
  const [main = '', ...others] = projectOf(snapshot).files;
  return others.at(-1) ?? defaultOverrideOf(projectOf(snapshot).folder, main) ?? main;
}

function holdsOf({ snapshot: get, settings, system, values }: RebuildContext): Hold[] {
  const snapshot = get();
  const withCommand = Object.keys(system.places ?? {})
    .filter((name) => values[archivingCapture(name)] === 'true')
    .map((name) => findServer(snapshot, system, name)?.id);
  const archiving = archivingServers(snapshot).filter(
    ({ id, is_archiving }) => is_archiving ?? withCommand.includes(id),
  );
  return [
    ...pausedServices(snapshot, settings).map((service): Hold => ({ kind: 'service', service })),
    ...archiving.map(({ id }): Hold => ({ kind: 'archiving', service: id })),
  ];
}

export async function markPaused({ host, snapshot, settings, capture }: RebuildContext): Promise<void> {
  const names = [projectOf(snapshot()).project, ...pausedServices(snapshot(), settings)];
  const { stdout } = await host.run('Mark the paused services', script(MARK_PAUSED, ...names));
  capture({ compose_pause_folder: stdout.trim() });
}

/** A project without any container could not be refreshed. The engine never starts one that was only created. */
export async function createPaused({ host, snapshot, settings, open }: RebuildContext): Promise<void> {
  const paused = pausedServices(snapshot(), settings);
  const services = serviceImages(snapshot()).flatMap(({ service }) => (paused.includes(service) ? service : []));
  if (services.length === 0) return;
  // An error message of Compose can quote a secret.
  await open();
  await host.run('Create the containers without starting them', upCommand(snapshot(), '--no-start', services));
}

export async function writeHolds(context: RebuildContext): Promise<void> {
  const snapshot = context.snapshot();
  const { folder } = projectOf(snapshot);
  const file = holdFileOf(snapshot);
  const test = `${composeLine(snapshot, projectOf(snapshot).files.includes(file) ? [] : [file])} config`;
  const lines = holdsOf(context).map((hold) => holdLine(hold, folder));
  await context.begin('Keep a plain "docker compose up" from releasing what is paused');
  const input = nulSeparated([folder, file, HOLD_MARK, test, ...lines]);
  const { ok, stdout, error } = await context.host.try(withAllInput(script([WRITE_HOLDS])), input);
  if (stdout !== '') context.print(stdout.trim());
  if (!ok) throw new RebuildProblem(error);
}

function removeHold(snapshot: Snapshot, hold: Hold): string {
  const pattern = `/${holdComment(hold).replaceAll('.', '[.]')}$/d`;
  const find = `f=$(${shellCommand(['readlink', '-f', holdFileOf(snapshot)])})`;
  return `${find} && if [ -s "$f" ]; then sed -i ${shellWord(pattern)} "$f" && { [ -s "$f" ] || rm "$f"; }; fi`;
}

/** Replaces the copy under each "# From" line with that file, unless it cannot be read. */
const COPY_AGAIN = String.raw`/^# From "\//{print; f=substr($0,9,length($0)-9); n=f==FILENAME?-1:(getline l<f); skip=n>=0; for(;n>0;n=(getline l<f))print l; close(f); next} !skip`;

/** The file has copies of the project's env files, which may have been edited since, for example to rotate a secret. */
function updateVariables(snapshot: Snapshot): string[] {
  const { folder, env_files } = projectOf(snapshot);
  const file = `${folder}/${VARIABLES_FILE}`;
  if (!env_files.includes(file)) return [];
  return [
    `v=${shellWord(file)}`,
    'cp -p "$v" "$v.$$"',
    `awk ${shellWord(COPY_AGAIN)} "$v" >"$v.$$"`,
    'mv "$v.$$" "$v"',
  ];
}

function startService(snapshot: Snapshot, { kind, service }: Hold): string {
  const { engine } = projectOf(snapshot);
  // podman-compose 1.0 does not notice that the command has changed, and would keep the container.
  const recreate = engine === 'podman' && kind === 'archiving' ? ' --force-recreate' : '';
  const up = (...overrides: string[]): string =>
    `${composeLine(snapshot, overrides)} up --detach ${upOptions(engine)}${recreate} ${shellWord(service)}`;
  const isRenamed = serviceImages(snapshot).some((image) => image.service === service && image.isRenamed);
  const needsVolumes = anonymousVolumes(snapshot).some((volume) => volume.service === service);
  // If the image that the files name has been pulled by now, it may be newer than the loaded one.
  return isRenamed && !needsVolumes && engine === 'docker' ? `{ ${up()} || ${up(IMAGES_FILE)}; }` : up(IMAGES_FILE);
}

export function listPaused(context: RebuildContext): PausedJob[] {
  const snapshot = context.snapshot();
  const marks = findValue(context.values, 'compose_pause_folder');
  const backup = { destination: null };
  return holdsOf(context).map((hold) => {
    const { kind, service: name } = hold;
    const steps = [
      `cd ${shellWord(projectOf(snapshot).folder)}`,
      ...updateVariables(snapshot),
      removeHold(snapshot, hold),
      startService(snapshot, hold),
    ];
    if (kind === 'archiving')
      return { name: `WAL archiving of ${name}`, release: steps.join(' && '), backup: WAL_ARCHIVE };
    if (marks !== undefined) steps.push(shellCommand(['rm', '-f', `${marks}/${name}.paused`]));
    const writesBackups = snapshot.workloads.some(
      (one) => one.name === name && isBackupJob(name, declaredImageOf(one)),
    );
    return { name, release: steps.join(' && '), ...(writesBackups && { backup }) };
  });
}
