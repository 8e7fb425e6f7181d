/** Lists the containers of a project with their state, on Docker or Podman. */
import { isIP } from 'node:net';
import { posix } from 'node:path';
import { z } from 'zod';
import type { Deployment } from '../../../../contract/snapshot.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { type PublishedPort, SERVICE_LIMITS } from '../../../comparison/services/measured.ts';
import { isAnonymousName } from '../../../runbooks/system-file/targets/anonymous-volumes.ts';
import type { Instance, InstanceMount, Instances } from '../../../snapshots/sources/measure/services/instance.ts';
import { readProcesses } from '../../../snapshots/sources/measure/services/processes.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { listHostNames } from '../../../snapshots/sources/site/host-names.ts';
import { isLoopback, isWildcard } from '../../../base/platform/socket-address.ts';
import { labelOf } from '../read/container-labels.ts';
import { jsonOf } from '../read/inspect.ts';

export const HEALTH_VERB = scriptFile(new URL('./health.sh', import.meta.url));

const Text = z.string().max(SERVICE_LIMITS.text).catch('');
const Count = z.int().min(0).catch(0);
const Health = z
  .object({ Status: z.enum(['healthy', 'unhealthy', 'starting']), Log: z.array(z.object({ Output: Text })).catch([]) })
  .nullable()
  .catch(null);

const RunningContainer = z.object({
  Id: Text,
  Name: Text,
  RestartCount: Count,
  State: z.object({
    Status: Text,
    Pid: Count,
    ExitCode: z.int().catch(0),
    Error: Text,
    StartedAt: Text,
    Health,
    /** Podman 3 uses this name. */
    Healthcheck: Health,
  }),
  Config: z.object({
    Image: Text,
    Labels: z.record(z.string(), z.string()).catch({}),
    Healthcheck: z.object({ Test: z.array(z.string()) }).catch({ Test: [] }),
    Shell: z.array(z.string()).min(1).catch(['/bin/sh', '-c']),
  }),
  HostConfig: z.object({ NetworkMode: Text, RestartPolicy: z.object({ Name: Text }).catch({ Name: '' }) }),
  Mounts: z.array(z.object({ Type: Text, Name: Text, Source: Text, Destination: Text, RW: z.boolean() })).catch([]),
  NetworkSettings: z.object({
    Ports: z.record(z.string(), z.array(z.object({ HostIp: Text, HostPort: Text })).catch([])).catch({}),
    Networks: z.record(z.string(), z.object({ IPAddress: Text })).catch({}),
  }),
});
type RunningContainer = z.infer<typeof RunningContainer>;

const Volume = z.object({ Name: Text, Options: z.object({ o: Text, device: Text }).nullable().catch(null) });
type Volume = z.infer<typeof Volume>;

/** A volume's options never change, so a login that polls reads them once. */
const volumesOfLogin = new WeakMap<ProductionHost, Volume[]>();

async function listVolumes(host: ProductionHost): Promise<Volume[]> {
  const volumes =
    volumesOfLogin.get(host) ??
    z
      .array(Volume)
      .catch([])
      .parse(jsonOf(await host.ask('volumes')));
  volumesOfLogin.set(host, volumes);
  return volumes;
}

export async function listContainers(host: ProductionHost, { workloads }: Deployment): Promise<Instances> {
  const [answer, volumes] = await Promise.all([host.ask('containers'), listVolumes(host)]);
  const all = z.array(RunningContainer).safeParse(jsonOf(answer)).data;
  if (all === undefined) return { unmeasured: 'The container engine did not list the containers.' };
  const containers = all
    .filter((container) => labelOf(container, 'oneoff').toLowerCase() !== 'true')
    .filter((container) => workloads.some(({ name }) => name === labelOf(container, 'service')));
  return Promise.all(containers.map((container) => toInstance(host, container, containers, volumes)));
}

function stateOf({ State, RestartCount, HostConfig }: RunningContainer): Instance['status']['state'] {
  const { Status: status } = State;
  if (status === 'running' || status === 'restarting') return status;
  // Podman has no state for the time between two attempts. It passes through these instead.
  const hasPolicy = !['', 'no'].includes(HostConfig.RestartPolicy.Name);
  if (hasPolicy && (status === 'stopped' || (RestartCount > 0 && ['created', 'initialized'].includes(status))))
    return 'restarting';
  return ['exited', 'stopped', 'dead'].includes(status) || State.Error !== '' ? 'exited' : 'stopped';
}

function mountsOf({ Mounts }: RunningContainer, volumes: readonly Volume[]): InstanceMount[] {
  const mounts = Mounts.flatMap(({ Type, Name, Source, Destination, RW }): InstanceMount[] => {
    const path = posix.resolve('/', Source);
    const common = { target: posix.resolve('/', Destination), is_read_only: !RW, path };
    if (Type === 'bind') return [{ ...common, kind: 'bind', source: path }];
    if (Type !== 'volume') return [];
    const isAnonymous = isAnonymousName(Name);
    const options = volumes.find((volume) => volume.Name === Name)?.Options;
    const bound = options?.o.includes('bind') === true ? { device: posix.resolve('/', options.device) } : {};
    return [{ ...common, ...bound, kind: isAnonymous ? 'anonymous' : 'volume', source: Name }];
  });
  return mounts.toSorted((a, b) => a.target.localeCompare(b.target, 'en'));
}

function publishedPorts({ NetworkSettings }: RunningContainer): Instance['published'] {
  return Object.entries(NetworkSettings.Ports)
    .filter(([inner]) => /^\d{1,5}\/tcp$/u.test(inner))
    .flatMap(([inner, bindings]) =>
      bindings
        .filter(({ HostPort }) => /^\d{1,5}$/u.test(HostPort))
        .map(({ HostIp, HostPort }) => ({
          address: HostIp,
          port: Number(HostPort),
          inner_port: Number.parseInt(inner, 10),
        })),
    );
}

function scopeOf(address: string): PublishedPort['scope'] {
  if (isWildcard(address)) return 'all addresses';
  return isLoopback(address) ? 'loopback' : 'selected addresses';
}

function measureScopes({ NetworkSettings }: RunningContainer): PublishedPort[] {
  const all = Object.entries(NetworkSettings.Ports).flatMap(([inner, bindings]) =>
    bindings.map(({ HostIp, HostPort }) => ({ inner, port: Number(HostPort), scope: scopeOf(HostIp) })),
  );
  return all
    .filter(({ inner, port }) => /^\d{1,5}:\d{1,5}\/\w{3,4}$/u.test(`${port}:${inner}`))
    .slice(0, SERVICE_LIMITS.ports);
}

/** Traefik has a rule in a label, and caddy-docker-proxy a list of names. */
function hostNamesOf({ Config }: RunningContainer): string[] {
  const lines = Object.entries(Config.Labels).map(([name, value]) =>
    /^caddy(?:_\d+)?$/u.test(name) ? `${value} {` : value,
  );
  return listHostNames([], lines.join('\n'));
}

function healthCommandOf({ Config }: RunningContainer): string[] {
  const [form, ...args] = Config.Healthcheck.Test;
  if (form === 'CMD-SHELL') return [...Config.Shell, args.join(' ')];
  return form === 'CMD' ? args : [];
}

async function toInstance(
  host: ProductionHost,
  container: RunningContainer,
  all: readonly RunningContainer[],
  volumes: readonly Volume[],
): Promise<Instance> {
  const { Id: id, State, HostConfig, NetworkSettings } = container;
  const name = labelOf(container, 'service');
  const state = stateOf(container);
  const processes = state === 'running' ? await readProcesses(host, id, State.Pid) : null;
  const health = state === 'running' ? (State.Health ?? State.Healthcheck) : null;
  const sharesNetwork =
    /^(?:host$|container:)/u.test(HostConfig.NetworkMode) ||
    all.some((other) => other.HostConfig.NetworkMode === `container:${id}`);
  const hasSockets = processes !== null && processes.uptime !== null && (processes.ownsSockets || !sharesNetwork);
  const conditions = all.flatMap((other) => labelOf(other, 'depends_on').split(','));
  const addresses = Object.values(NetworkSettings.Networks).map(({ IPAddress }) => IPAddress);
  const secondsSinceStart = (now: number): number => Math.max(0, now - Date.parse(State.StartedAt) / 1000) || 0;
  return {
    id,
    pid: State.Pid,
    status: {
      name,
      state,
      exit_status: state === 'exited' || state === 'restarting' ? State.ExitCode : null,
      is_one_shot: conditions.some((condition) => condition.startsWith(`${name}:service_completed_successfully`)),
      health: health?.Status ?? null,
      restarts: container.RestartCount,
      uptime_seconds: processes === null ? null : (processes.uptime ?? secondsSinceStart(processes.now)),
      image: container.Config.Image,
      published: measureScopes(container),
    },
    users: processes?.users ?? [],
    mounts: mountsOf(container, volumes),
    listeners: hasSockets ? processes.listeners : null,
    peers: hasSockets ? processes.peers : [],
    addresses: HostConfig.NetworkMode === 'host' ? null : addresses.filter((address) => isIP(address) !== 0),
    published: publishedPorts(container),
    hostNames: hostNamesOf(container),
    healthCommand: healthCommandOf(container),
    diagnosis: health?.Status === 'unhealthy' ? (health.Log.at(-1)?.Output ?? '') : State.Error,
  };
}
