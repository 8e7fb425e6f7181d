/** Parses the containers and listening processes of a host. No side effects. */

import { z } from 'zod';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { Location } from '../../../contract/links.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { Instance } from '../../snapshots/sources/measure/services/instance.ts';
import { portsOnHost } from '../../snapshots/sources/measure/sites/request-site.ts';
import { parseSocketAddress } from '../../base/platform/socket-address.ts';
import { isPartOfOs } from '../systemd/read/operating-system.ts';
import { isCreatedByCompose } from '../compose/read/container-labels.ts';
import { FORWARDERS, isForwarder } from '../../snapshots/inventory/tunnels.ts';

export interface Process {
  pid: number;
  parent: number;
  name: string;
  unit: string | undefined;
}

/** A container, a unit or a process. */
export interface Neighbour {
  name: string;
  at: Location;
  /** Set if it belongs to the system that is being read. */
  instance: Instance | undefined;
  isOfOs: boolean;
  image: string;
  /** Null if it uses the host's network. */
  networks: { name: string; address: string; gateway: string; aliases: string[] }[] | null;
  /** The id or name of the container whose network it uses. */
  networkOf?: string | undefined;
  /** Its TCP ports at the host's addresses. */
  ports: Instance['published'];
  /** Each one's parent is listed before it. */
  processes: Process[];
  labels: Map<string, string>;
}

/** These are only signs: a proxy of another name is found by its ports. */
export const PROXY_PROGRAM = new RegExp(
  `^(?:nginx|openresty|caddy|traefik|haproxy|envoy|apache2|varnishd|${FORWARDERS})$`,
  'u',
);

/** It connects to its provider, so a port of its own is only for monitoring. */
export const isTunnel = ({ processes }: Neighbour): boolean => processes.some(({ name }) => isForwarder(name));

/** Only a container is also listed while it is stopped. */
export const isRunning = ({ at, processes }: Neighbour): boolean => !('container' in at) || processes.length > 0;

const Text = z.string().max(255).catch('');
const Container = z.tuple([
  Text,
  Text,
  Text,
  z.int().catch(0),
  Text,
  z.record(z.string(), z.object({ IPAddress: Text, Gateway: Text, Aliases: z.array(Text).catch([]) })).catch({}),
  z.record(z.string(), z.array(z.object({ HostIp: Text, HostPort: Text })).catch([])).catch({}),
]);
const Label = z.tuple([z.string(), z.string()]);

export function parseNeighbours(listing: string, instances: readonly Instance[]): Neighbour[] {
  const processes = parseProcesses(listing);
  const children = Map.groupBy(processes, ({ parent }) => parent);
  const treeOf = (first: number): Process[] => {
    const tree = new Set(processes.filter(({ pid }) => pid === first));
    for (const { pid } of tree) for (const child of children.get(pid) ?? []) tree.add(child);
    return [...tree];
  };
  const containers = listing.split(/^container /mu).flatMap((text) => parseContainer(text, instances, treeOf));
  const units = instances
    .filter((instance) => !containers.some((container) => container.instance === instance))
    .map((instance) => ({
      ...onHost({ unit: instance.id }, treeOf(instance.pid)),
      instance,
      ports: portsOnHost(instance),
    }));
  const all: Neighbour[] = [...containers, ...units];
  addListeners(all, listing, processes);
  // A tunnel on the host need not listen at all.
  for (const owner of processes.map(ownerOf).filter(isTunnel)) {
    const isListed = all.some(
      (known) => known.name === owner.name || known.processes.some((one) => owner.processes.includes(one)),
    );
    if (!isListed) all.push(owner);
  }
  return all.toSorted((a, b) => compareCodeUnits(a.name, b.name));
}

function parseProcesses(listing: string): Process[] {
  const units = new Map([...listing.matchAll(/^unit (\d+) (.{1,255})$/gmu)].map(([, pid, unit]) => [pid, unit]));
  return [...listing.matchAll(/^process (\d+) (\d+) (.{1,64})$/gmu)].map(([, pid, parent, name = '']) => ({
    pid: Number(pid),
    parent: Number(parent),
    name,
    unit: units.get(pid),
  }));
}

function parseContainer(text: string, instances: readonly Instance[], treeOf: (pid: number) => Process[]): Neighbour[] {
  const fields = Container.safeParse(parseJson(text.split('\n', 1)[0] ?? '')).data;
  if (fields === undefined) return [];
  const [id, path, image, pid, mode, attached, bindings] = fields;
  const name = path.replace(/^\//u, '');
  const labels = new Map<string, string>();
  for (const [, json = ''] of text.matchAll(/^label (.*)$/gmu)) {
    const label = Label.safeParse(parseJson(json)).data;
    if (label !== undefined) labels.set(label[0].toLowerCase(), label[1]);
  }
  const isOfCompose = isCreatedByCompose([...labels.keys()]);
  const labelOf = (key: string): string => (isOfCompose ? Text.parse(labels.get(`com.docker.compose.${key}`)) : '');
  const networks = Object.entries(attached).map(([network, { IPAddress, Gateway, Aliases }]) => ({
    name: network,
    address: IPAddress,
    gateway: Gateway,
    aliases: [name, ...Aliases].flatMap((alias) => [alias, `${alias}.${network}`]).map((alias) => alias.toLowerCase()),
  }));
  const ports = Object.entries(bindings)
    .filter(([inner]) => /^\d{1,5}\/tcp$/u.test(inner))
    .flatMap(([inner, all]) =>
      all.map(({ HostIp, HostPort }) => ({
        address: HostIp,
        port: Number(HostPort),
        inner_port: Number.parseInt(inner, 10),
      })),
    );
  return [
    {
      name,
      at: { container: name, project: labelOf('project'), service: labelOf('service') },
      instance: instances.find((instance) => instance.id === id),
      isOfOs: false,
      image,
      networks: mode === 'host' ? null : networks,
      networkOf: /^container:(.+)/u.exec(mode)?.[1],
      ports: ports.filter(({ port }) => Number.isInteger(port) && port > 0),
      processes: treeOf(pid),
      labels,
    },
  ];
}

function onHost(at: { unit: string } | { program: string }, processes: Process[]): Neighbour {
  const name = 'unit' in at ? at.unit : at.program || 'unidentified';
  return {
    name,
    at,
    instance: undefined,
    isOfOs: false,
    image: '',
    networks: null,
    ports: [],
    processes,
    labels: new Map(),
  };
}

/** A program that was started from a login or by cron is in the unit of that service. */
function ownerOf(process: Process | undefined): Neighbour {
  if (process === undefined) return onHost({ program: '' }, []);
  const { name, unit } = process;
  if (unit !== undefined && !isPartOfOs(unit)) return onHost({ unit }, [process]);
  const isStartedByPerson = unit === undefined || /^(?:sshd?|crond?|rc-local)\./u.test(unit);
  return { ...onHost({ program: name }, [process]), isOfOs: isPartOfOs(name) || !isStartedByPerson };
}

function addListeners(all: Neighbour[], listing: string, processes: readonly Process[]): void {
  const running = all.filter((known) => known.instance !== undefined || known.processes.length > 0);
  const taken = running.flatMap(({ ports }) => ports);
  // Only root sees which process has a socket open.
  const likelyProxy = processes.find(({ name, parent }) => parent === 1 && PROXY_PROGRAM.test(name));
  for (const [local, lines] of Map.groupBy(listing.matchAll(/^listen (\S+) (\d+)$/gmu), ([, text = '']) => text)) {
    const socket = parseSocketAddress(local);
    if (socket === null) continue;
    const { address, port } = socket;
    if (taken.some((other) => other.port === port && ['', '0.0.0.0', '::', address].includes(other.address))) continue;
    const pids = new Set(lines.map(([, , pid]) => Number(pid)));
    const holders = processes.filter(({ pid }) => pids.has(pid));
    const first = holders.find(({ pid, parent }) => pid !== 1 && (parent === 1 || !pids.has(parent))) ?? holders[0];
    const process = first ?? ([80, 443].includes(port) ? likelyProxy : undefined);
    const created = ownerOf(process);
    const owner =
      all.find((known) => process !== undefined && known.processes.includes(process)) ??
      all.find(({ name, at }) => name === created.name && !('container' in at)) ??
      created;
    if (owner === created) all.push(created);
    owner.ports.push({ address, port, inner_port: port });
  }
}
