/** The tasks that rebuild a Compose project. */
import { judgeStopped } from '../../../rebuild/failed-services.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import type { HostPlatform } from '../../../rebuild/platform.ts';
import { nulSeparated, type RebuildTask, resultOf, type Runners, type TaskContext } from '../../../rebuild/task.ts';
import { isStoredImage, loadImages, serviceImages, verifyImages } from './images.ts';
import { inspectEngine, judgeEngine } from './inspect-engine.ts';
import { archivingMark, oneShotServices, withOverrideFiles, wrappedServers } from './override-files.ts';
import { resolveUpstreams } from './resolve-upstreams.ts';
import { composeOptions, projectOf, standaloneNames } from './project.ts';
import { anonymousVolumes, createVolumes, createZoneFiles } from './resources.ts';
import { listPreparers } from './preparers.ts';
import { startRemaining, up } from './start-services.ts';
import { NO_ARCHIVING_FILE } from '../own-files.ts';
import { connectDefaultBridge, createNetworks } from './networks.ts';
import { createPaused, listPaused, markPaused, writeHolds } from './paused.ts';

const describeProject: RebuildTask = async ({ snapshot: get }) => {
  const snapshot = get();
  const { folder, project } = projectOf(snapshot);
  return {
    captures: {
      compose_folder: folder,
      compose_project: project,
      compose_options: composeOptions(snapshot),
    },
  };
};

function runningServices({ snapshot, settings }: TaskContext): string[] {
  const paused = pausedServices(snapshot(), settings);
  return snapshot()
    .workloads.filter(({ name, is_running }) => is_running && !paused.includes(name))
    .map(({ name }) => name);
}

const selectServices: RebuildTask = async (context) => {
  const snapshot = context.snapshot();
  const running = runningServices(context);
  const paused = pausedServices(snapshot, context.settings);
  const needed = oneShotServices(snapshot, await context.open(), running);
  const started = serviceImages(snapshot)
    .map(({ service }) => service)
    .filter((name) => running.includes(name) || (needed.includes(name) && !paused.includes(name)));
  context.print(`Starting: ${started.join(', ') || 'nothing'}. Paused: ${paused.join(', ') || 'nothing'}.`);
  return { captures: { compose_started: started.join(' ') } };
};

/** A server archives its first WAL segment within seconds, so asking it after it has started is too late. */
const requireArchivingOff: RebuildTask = async ({ snapshot, isLive, open, run }) => {
  const wrapped = isLive ? wrappedServers(snapshot(), (await open()).values) : [];
  if (wrapped.length === 0) return {};
  const file = `${projectOf(snapshot()).folder}/${NO_ARCHIVING_FILE}`;
  const result = await run(nulSeparated([file]));
  if (!result.ok) return resultOf(result);
  const service = wrapped.find((name) => result.stdout.split('\n').includes(archivingMark(name)));
  if (service === undefined) return {};
  return {
    problem: `${service} was not started, because it could write into the old WAL archive: a wrapper starts PostgreSQL, and may ignore archive_mode=off. On the target, turn archiving off in the wrapper, or set another command in ${file}. Then delete the line "${archivingMark(service)}" from that file, and retry.`,
  };
};

const setAsideContainer: RebuildTask = async ({ snapshot, run, print }) => {
  const args = standaloneNames(snapshot()).flatMap((name) => [projectOf(snapshot()).project, name]);
  if (args.length === 0) return {};
  const result = await run(nulSeparated(args));
  if (result.stdout !== '') print(result.stdout.trim());
  return resultOf(result);
};

const removeContainers: RebuildTask = async ({ snapshot, run }) => {
  const words = anonymousVolumes(snapshot()).flatMap(({ service }) => [projectOf(snapshot()).project, service]);
  return words.length === 0 ? {} : resultOf(await run(nulSeparated(words)));
};

const verifyRunning: RebuildTask = async (context) => {
  const result = await context.run();
  if (!result.ok) return resultOf(result);
  const snapshot = context.snapshot();
  const containers = result.stdout.split('\n').map((line) => line.split(' '));
  const running = runningServices(context);
  const paused = pausedServices(snapshot, context.settings);
  const problems = serviceImages(snapshot).flatMap(({ service, id }) => {
    const own = containers.filter(([, name]) => name === service);
    if (own.length === 0) return [];
    if (paused.includes(service)) return [`${service} is running, although it is paused. Stop it.`];
    return own.every(([image = '']) => isStoredImage(snapshot, id, image))
      ? []
      : [`${service} does not run the image in the snapshot. Remove its container, and retry.`];
  });
  // The services that have an image are started first, because they may be enough in an incident.
  const imageless = snapshot.workloads.filter(({ name, image }) => image === null && running.includes(name));
  for (const { name } of imageless)
    problems.push(
      `${name} was not started, because the snapshot has no image for it. Choose another snapshot, or start it manually and skip this step.`,
    );
  if (problems.length === 0 && running.length === 0 && paused.length === 0)
    problems.push('Nothing was started, because no service was running in this snapshot. Choose another snapshot.');
  if (problems.length > 0) return { problem: problems.join(' ') };
  const stopped = running.filter((service) => !containers.some(([, name]) => name === service));
  return judgeStopped(context, stopped);
};

export const COMPOSE: HostPlatform = {
  tasks: {
    'compose-project': describeProject,
    'compose-load': loadImages,
    'compose-loaded': verifyImages,
    'compose-pause': markPaused,
    'compose-create-paused': createPaused,
    'compose-holds': writeHolds,
    'compose-set-aside': setAsideContainer,
    'compose-zone-files': createZoneFiles,
    'compose-bridge': connectDefaultBridge,
    'compose-remove': removeContainers,
    'compose-archiving': requireArchivingOff,
    'compose-networks': createNetworks,
    'compose-volumes': createVolumes,
    'compose-services': selectServices,
    'compose-preparers': async (context) => ({ captures: { compose_preparers: listPreparers(context).join(' ') } }),
    'compose-up': up,
    'compose-remaining': startRemaining,
    'compose-upstreams': resolveUpstreams,
    'compose-running': verifyRunning,
  } satisfies Runners<'compose'>,
  inspection: inspectEngine,
  judge: judgeEngine,
  files: withOverrideFiles,
  paused: listPaused,
};
