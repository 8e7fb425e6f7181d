/** The tasks that rebuild a Compose project. */
import { BlockList, isIP } from 'node:net';
import { explainStart, judgeStart, judgeStopped } from '../../../rebuild/failed-services.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import type { HostPlatform } from '../../../rebuild/platform.ts';
import {
  nulSeparated,
  type RebuildTask,
  resultOf,
  type Runner,
  type Runners,
  type TaskContext,
} from '../../../rebuild/task.ts';
import { isStoredImage, loadImages, serviceImages, verifyImages } from './images.ts';
import { inspectEngine, judgeEngine } from './inspect-engine.ts';
import { archivingMark, oneShotServices, withOverrideFiles, wrappedServers } from './override-files.ts';
import { createTurns } from '../../../base/platform/turns.ts';
import { findProxySnapshots } from '../../../snapshots/links/stored-links.ts';
import { composeOptions, projectOf, standaloneNames } from './project.ts';
import { anonymousVolumes, createVolumes, createZoneFiles } from './resources.ts';
import { listPreparers } from './preparers.ts';
import { findValue, readValue } from '../../../runbooks/system-file/rebuild/task-values.ts';
import { NO_ARCHIVING_FILE } from '../own-files.ts';
import { createPaused, listPaused, markPaused, writeHolds } from './paused.ts';
import type { ComposeProject } from '../../../../contract/snapshot.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { DEFAULT_BRIDGE } from '../read/derive/networking.ts';
import { isNetworkOption } from '../read/external-networks.ts';

// Creates the external networks of a project.

const ADDRESS = /(?<![\w.])(\d{1,3}(?:\.\d{1,3}){3}|(?<!:)[\da-f]{1,4}(?::[\da-f]{0,4}){2,7})(?:\/(\d{1,3}))?/giu;
const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/** A wider range, such as all private addresses, does not depend on the subnet. */
function usesSubnet({ content }: ConfigFile, subnet: string): boolean {
  if (content.includes(0)) return false;
  const [base = '', bits] = subnet.split('/');
  const range = new BlockList();
  attempt(() => range.addSubnet(base, Number(bits), familyOf(base)));
  const addresses = [...Buffer.from(content).toString('latin1').matchAll(ADDRESS)];
  return addresses.some(
    ([, address = '', prefix = '128']) => Number(prefix) >= Number(bits) && range.check(address, familyOf(address)),
  );
}

/** Returns the arguments of create-network.sh. */
function planNetwork(network: ComposeProject['networks'][number], files: readonly ConfigFile[]): string[] {
  const subnets = network.subnets.filter((subnet) => /^[\da-f.:]+\/\d+$/iu.test(subnet));
  const options = [
    ...(subnets.some((subnet) => subnet.includes(':')) ? ['--ipv6'] : []),
    ...subnets.map((subnet) => `--subnet=${subnet}`),
    ...(network.create_options ?? []).filter(isNetworkOption),
  ];
  // Before Docker 27, the engine has no pool from which to assign an IPv6 subnet.
  const withoutIpv4 = options.filter((option) => !/^--(?:subnet|gateway|ip-range)=[\d./]+$/u.test(option));
  const user = files.find((file) => subnets.some((subnet) => usesSubnet(file, subnet)));
  return [network.name, options.join(' '), withoutIpv4.join(' '), subnets.join(', '), user?.path ?? ''];
}

const createNetworks: RebuildTask = async ({ snapshot, open, run, print }) => {
  const external = projectOf(snapshot()).networks.filter(({ is_external }) => is_external);
  if (external.length === 0) return {};
  const { files } = await open();
  const result = await run(nulSeparated(external.flatMap((network) => planNetwork(network, files))));
  for (const line of result.stdout.split('\n').filter(Boolean)) print(line);
  return resultOf(result);
};

const connectDefaultBridge: RebuildTask = async ({ snapshot, run }) => {
  const { project, networks } = projectOf(snapshot());
  const isNeeded = networks.some(({ name }) => name === DEFAULT_BRIDGE);
  return isNeeded ? resultOf(await run(nulSeparated([project]))) : {};
};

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

/** The systems behind one proxy are rebuilt in parallel. */
const takeTurn = createTurns();

/**
 * Gets an nginx container running while some of its upstreams have not been rebuilt, and reloads it after each one.
 * A failure is only a warning, because the health check and the comparison judge the result.
 */
const resolveUpstreams: RebuildTask = async ({ snapshot, store, isLive, run, print, signal }) => {
  const proxies = [snapshot(), ...findProxySnapshots(store, snapshot())].flatMap(({ links }) => links?.proxies ?? []);
  for (const { at, static_upstreams: all } of proxies) {
    // A name with a dot comes from DNS, which only a rehearsal lacks.
    const names = all.filter((name) => /^\w[\w.-]*$/u.test(name) && !(isLive && name.includes('.')));
    if (!('container' in at) || names.length === 0) continue;
    const input = nulSeparated([at.project, at.service, at.container, names.join(' ')]);
    const { ok, error } = await takeTurn(at.container, () => run(input), signal);
    if (!ok) print(`Warning: The proxy ${at.container} was not reloaded. ${error}`);
  }
  return {};
};

/** Compose waits for a service to become healthy without any limit, and Podman only runs health checks under systemd. */
const UP_MS = 10 * 60_000;

const up: Runner<'compose-up'> = async (context) => {
  const { args, values, open, run } = context;
  // Without a list of services, Compose would start all of them.
  if (args.services === '') return {};
  // An error message of Compose can quote a secret.
  await open();
  const result = await run(undefined, UP_MS);
  const services = args.services.split(' ');
  if (args.services !== findValue(values, 'compose_started')) return explainStart(context, result, services);
  // podman-compose also succeeds if it could not start a service.
  const isComplete = result.ok && projectOf(context.snapshot()).engine === 'docker';
  return { ...(await judgeStart(context, result, services)), captures: { compose_all_started: String(isComplete) } };
};

/** Compose gives up at the first service that fails. The others are started without it, as they are after a reboot. */
export const startRemaining: RebuildTask = async (context) => {
  const { values, services, open, print, run } = context;
  if (findValue(values, 'compose_all_started') === 'true') return {};
  let candidates = readValue(values, 'compose_started').split(' ');
  for (;;) {
    const listed = (await services?.list()) ?? [];
    // Compose only waits for the services that it is given, so those that are still starting stay in the list.
    const remaining = listed
      .filter(({ name, health }) => candidates.includes(name) && health !== 'unhealthy')
      .filter(({ state, restarts }) => state === 'stopped' || (state === 'running' && restarts === 0));
    const waiting = remaining.filter(({ state }) => state === 'stopped').map(({ name }) => name);
    if (waiting.length === 0 || remaining.length === candidates.length) return {};
    candidates = remaining.map(({ name }) => name);
    print(`Starting without the failed services: ${waiting.join(', ')}.`);
    await open();
    const result = await run(nulSeparated(candidates), UP_MS);
    const judged = await judgeStart(context, result, candidates);
    if (result.ok || judged.problem !== undefined) return judged;
  }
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
