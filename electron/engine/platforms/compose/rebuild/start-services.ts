/** Starts the services of a Compose project, and verifies what runs. */
import { judgeStart, judgeStopped, requireStarted } from '../../../rebuild/failed-services.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import { isStoredImage, serviceImages } from './images.ts';
import { oneShotServices } from './override-files.ts';
import { projectOf, upCommand, OF_PROJECT } from './project.ts';
import { script } from '../../../databases/core/load-target.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { type CommandResult, RebuildProblem } from '../../../rebuild/host.ts';

/** Compose waits for a service to become healthy without any limit, and Podman only runs health checks under systemd. */
const UP_MS = 10 * 60_000;

async function up({ host, snapshot, open }: RebuildContext, services: readonly string[]): Promise<CommandResult> {
  // An error message of Compose can quote a secret.
  await open();
  return host.try(upCommand(snapshot(), '--detach', services), undefined, { timeoutMs: UP_MS });
}

/** Fails unless all of them start. */
export async function startSome(context: RebuildContext, title: string, services: readonly string[]): Promise<void> {
  await context.begin(title);
  await requireStarted(context, await up(context, services), services);
}

/** Returns the services that were to be started. */
export async function startUnpaused(context: RebuildContext): Promise<string[]> {
  await context.begin('Start the services that are not paused');
  const services = await selectServices(context);
  if (services.length === 0) return services;
  const result = await up(context, services);
  await judgeStart(context, result, services);
  // podman-compose also succeeds if it could not start a service.
  if (!result.ok || projectOf(context.snapshot()).engine !== 'docker') await startRemaining(context, services);
  return services;
}

/** Compose gives up at the first service that fails. The others are started without it, as they are after a reboot. */
export async function startRemaining(context: RebuildContext, all: readonly string[]): Promise<void> {
  let candidates = all;
  for (;;) {
    const listed = (await context.services?.list()) ?? [];
    // Compose only waits for the services that it is given, so those that are still starting stay in the list.
    const remaining = listed
      .filter(({ name, health }) => candidates.includes(name) && health !== 'unhealthy')
      .filter(({ state, restarts }) => state === 'stopped' || (state === 'running' && restarts === 0));
    const waiting = remaining.filter(({ state }) => state === 'stopped').map(({ name }) => name);
    if (waiting.length === 0 || remaining.length === candidates.length) return;
    candidates = remaining.map(({ name }) => name);
    context.print(`Starting without the failed services: ${waiting.join(', ')}.`);
    const result = await up(context, candidates);
    await judgeStart(context, result, candidates);
    if (result.ok) return;
  }
}

function runningServices({ snapshot, settings }: RebuildContext): string[] {
  const paused = pausedServices(snapshot(), settings);
  return snapshot()
    .workloads.filter(({ name, is_running }) => is_running && !paused.includes(name))
    .map(({ name }) => name);
}

export async function selectServices(context: RebuildContext): Promise<string[]> {
  const snapshot = context.snapshot();
  const running = runningServices(context);
  const paused = pausedServices(snapshot, context.settings);
  const needed = oneShotServices(snapshot, await context.open(), running);
  const started = serviceImages(snapshot)
    .map(({ service }) => service)
    .filter((name) => running.includes(name) || (needed.includes(name) && !paused.includes(name)));
  context.print(`Starting: ${started.join(', ') || 'nothing'}. Paused: ${paused.join(', ') || 'nothing'}.`);
  return started;
}

export async function verifyContainers(context: RebuildContext): Promise<void> {
  const snapshot = context.snapshot();
  const { engine, project } = projectOf(snapshot);
  const list = [
    'set -e',
    `ids=$(${engine} ps --quiet ${OF_PROJECT})`,
    `[ -z "$ids" ] || ${engine} inspect --format '{{.Image}} {{index .Config.Labels "com.docker.compose.service"}}' $ids`,
  ];
  const { stdout } = await context.host.run('Verify the running containers', script(list, project));
  const containers = stdout.split('\n').map((line) => line.split(' '));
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
  if (problems.length > 0) throw new RebuildProblem(problems.join(' '));
  const stopped = running.filter((service) => !containers.some(([, name]) => name === service));
  await judgeStopped(context, stopped);
}
