/** The tasks that rebuild a Compose project. */
import { shellWord } from '../../../../contract/quoting.ts';
import type { SiteHandover } from '../../../../contract/rebuild.ts';
import { composeProgram } from '../../definition/places/compose.ts';
import { upOptions } from '../../definition/rebuild/compose-target.ts';
import { archivingCapture } from '../../definition/rebuild/database-actions.ts';
import type { RebuildPlatform } from '../platform.ts';
import { type RebuildTask, resultOf, type TaskContext } from '../task.ts';
import { isStoredImage, loadImages, serviceImages, verifyImages } from './images.ts';
import { inspectEngine, judgeEngine } from './inspect-engine.ts';
import { oneShotServices, withOverrideFiles } from './override-files.ts';
import { composeOptions, pausedServices, projectOf } from './project.ts';
import { createNetworks, createVolumes } from './resources.ts';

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
  const [running, paused] = [runningServices(context), pausedServices(snapshot, context.settings)];
  const needed = oneShotServices(snapshot, await context.open(), running);
  const started = serviceImages(snapshot)
    .map(({ service }) => service)
    .filter((name) => running.includes(name) || (needed.includes(name) && !paused.includes(name)));
  context.print(`Starting: ${started.join(', ') || 'nothing'}. Paused: ${paused.join(', ') || 'nothing'}.`);
  return { captures: { compose_started: started.join(' ') } };
};

/** Compose waits for a service to become healthy without any limit, and Podman only runs health checks under systemd. */
const UP_MS = 10 * 60_000;

const up: RebuildTask = async ({ args, open, run }) => {
  // Without a list of services, Compose would start all of them.
  if (args['services'] === '') return {};
  // An error message of Compose can quote a secret.
  await open();
  return resultOf(await run(undefined, UP_MS));
};

const verifyRunning: RebuildTask = async (context) => {
  const result = await context.run();
  if (!result.ok) return resultOf(result);
  const snapshot = context.snapshot();
  const containers = result.stdout.split('\n').map((line) => line.split(' '));
  const [running, paused] = [runningServices(context), pausedServices(snapshot, context.settings)];
  const problems = serviceImages(snapshot).flatMap(({ service, id }) => {
    const own = containers.filter(([, name]) => name === service);
    if (own.length === 0) return running.includes(service) ? [`${service} is not running. Check its log.`] : [];
    if (paused.includes(service)) return [`${service} is running, although it is paused. Stop it.`];
    return own.every(([image = '']) => isStoredImage(snapshot, id, image))
      ? []
      : [`${service} does not run the image in the snapshot. Remove its container, and retry.`];
  });
  return problems.length === 0 ? {} : { problem: problems.join(' ') };
};

function listPaused({ snapshot: get, settings, system, values }: TaskContext): SiteHandover['paused'] {
  const snapshot = get();
  const project = projectOf(snapshot);
  const start = (service: string, isArchiving: boolean): string =>
    `cd ${shellWord(project.folder)} && ${composeProgram(project).join(' ')} ${composeOptions(snapshot, { isArchiving })} up --detach ${upOptions(project.engine)} ${service}`;
  const places = Object.entries(system.places ?? {});
  const archiving = places.flatMap(([name, place]) => {
    const parent = typeof place === 'object' && 'postgres' in place ? system.places?.[place.on ?? ''] : undefined;
    const isPaused = values[archivingCapture(name)] === 'true';
    return isPaused && typeof parent === 'object' && 'container' in parent ? (parent.container ?? []) : [];
  });
  return [
    ...pausedServices(snapshot, settings).map((name) => ({ name, release: start(name, false) })),
    ...archiving.map((name) => ({ name: `WAL archiving of ${name}`, release: start(shellWord(name), true) })),
  ];
}

export const COMPOSE: RebuildPlatform = {
  tasks: {
    'compose-project': describeProject,
    'compose-load': loadImages,
    'compose-loaded': verifyImages,
    'compose-networks': createNetworks,
    'compose-volumes': createVolumes,
    'compose-services': selectServices,
    'compose-up': up,
    'compose-running': verifyRunning,
  },
  inspection: inspectEngine,
  judge: judgeEngine,
  files: withOverrideFiles,
  paused: listPaused,
};
