/** Rebuilds a Compose project on Docker or Podman. Nothing is pulled or built. */
import type { HostPlatform } from '../../../rebuild/platform.ts';
import { loadImages, selectImages } from './images.ts';
import { inspectEngine, judgeEngine } from './inspect-engine.ts';
import { archivingMark, withOverrideFiles, wrappedServers } from './override-files.ts';
import { projectOf, standaloneNames, withEngine } from './project.ts';
import { anonymousVolumes, createVolumes, createZoneFiles } from './resources.ts';
import { listPreparers } from './preparers.ts';
import { NO_ARCHIVING_FILE } from '../own-files.ts';
import { createPaused, listPaused, markPaused, writeHolds } from './paused.ts';
import { script } from '../../../databases/core/load-target.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { listServerTargets } from '../../../rebuild/database-servers.ts';
import { nulSeparated, forEachInput, RebuildProblem } from '../../../rebuild/host.ts';
import { installFiles, reinstallFiles } from '../../../rebuild/install-files.ts';
import { listImports } from '../../../runbooks/system-file/rebuild/database-targets.ts';
import { STOP_KEPT, serviceContainers } from '../../../runbooks/system-file/targets/compose.ts';
import { createNetworks, resolveUpstreams, connectDefaultBridge } from './networks.ts';
import { startSome, startUnpaused, verifyContainers } from './start-services.ts';

const STOP_PROJECT = scriptFile(new URL('./stop-project.sh', import.meta.url));
const SET_ASIDE_CONTAINER = scriptFile(new URL('./set-aside-container.sh', import.meta.url));
const IMPORT_BACKUP = scriptFile(new URL('./import-backup.sh', import.meta.url));

export const COMPOSE: HostPlatform = {
  inspection: inspectEngine,
  judge: judgeEngine,
  paused: listPaused,

  loadDatabaseImages: (context) =>
    loadImages(context, selectImages(context.snapshot(), listDatabaseServices(context), 'database')),
  installSoftware: (context) =>
    loadImages(context, selectImages(context.snapshot(), listDatabaseServices(context), 'others')),

  async install(context) {
    await stopProject(context);
    await markPaused(context);
    await removeAnonymousContainers(context);
    await installFiles(context, withOverrideFiles(context, await context.open()));
    await createZoneFiles(context);
    await createNetworks(context);
    await createVolumes(context);
  },

  async startDatabases(context) {
    const databases = listDatabaseServices(context);
    if (databases.length === 0) return;
    await reinstallFiles(context, withOverrideFiles, 'database');
    await requireArchivingOff(context);
    await startSome(context, 'Start the database', [...databases, ...listPreparers(context)]);
  },

  async importBackups(context) {
    const { engine, project } = projectOf(context.snapshot());
    await reinstallFiles(context, withOverrideFiles, 'all');
    await requireArchivingOff(context);
    for (const { service, start = [], folder, path, ready, run } of listImports(context.targets)) {
      await startSome(context, `Start ${service} without its data`, [...start, service].map(context.fill));
      const args = [service, folder, path, ready, run.join('\n')].map(context.fill);
      const command = script([IMPORT_BACKUP], engine, project, ...args);
      await context.host.run(`Import the backup into ${service}`, command, undefined, { isShown: true });
    }
  },

  async start(context) {
    await reinstallFiles(context, withOverrideFiles, 'all');
    const started = await startUnpaused(context);
    await resolveUpstreams(context);
    // podman-compose can neither merge several documents in a file, nor create a container that stays stopped at boot.
    if (projectOf(context.snapshot()).engine === 'docker') {
      if (started.length === 0) await createPaused(context);
      await writeHolds(context);
    }
    await connectDefaultBridge(context);
    await verifyContainers(context);
  },
};

const listDatabaseServices = (context: RebuildContext): string[] =>
  listServerTargets(context)
    .flatMap(({ parent }) => parent?.behaviour.fields['container'] ?? [])
    .map(context.fill);

async function stopProject({ host, snapshot }: RebuildContext): Promise<void> {
  const { project } = projectOf(snapshot());
  const stop = script(withEngine(snapshot(), STOP_PROJECT), project);
  await host.run("Stop the project's containers, if there are any", stop, undefined, { isShown: true });
  const setAside = forEachInput(2, withEngine(snapshot(), `${STOP_KEPT}\n${SET_ASIDE_CONTAINER}`));
  const title = 'Stop and rename a container with the same name, if there is one';
  for (const name of standaloneNames(snapshot()))
    await host.run(title, setAside, nulSeparated([project, name]), { isShown: true });
}

function removeAnonymousContainers({ host, snapshot }: RebuildContext): Promise<void> {
  const { engine, project } = projectOf(snapshot());
  const remove = forEachInput(2, [`ids=$(${serviceContainers(engine, 'all')})`, `[ -z "$ids" ] || ${engine} rm $ids`]);
  const services = anonymousVolumes(snapshot()).flatMap(({ service }) => [project, service]);
  return host.runWith('Remove containers that have anonymous volumes, and keep the volumes', remove, services);
}

/** A server archives its first WAL segment within seconds, so asking it after it has started is too late. */
export async function requireArchivingOff({ host, snapshot, isLive, open }: RebuildContext): Promise<void> {
  const wrapped = isLive ? wrappedServers(snapshot(), (await open()).values) : [];
  if (wrapped.length === 0) return;
  const file = `${projectOf(snapshot()).folder}/${NO_ARCHIVING_FILE}`;
  const { stdout } = await host.run('Check that no wrapper can turn WAL archiving on', ['cat', '--', file]);
  const service = wrapped.find((name) => stdout.split('\n').includes(archivingMark(name)));
  if (service === undefined) return;
  throw new RebuildProblem(
    `${service} was not started, because it could write into the old WAL archive: a wrapper starts PostgreSQL, and may ignore archive_mode=off. On the target, turn archiving off in the wrapper, or set another command in ${file}. Then delete the line "${archivingMark(service)}" from that file, and retry.`,
  );
}
