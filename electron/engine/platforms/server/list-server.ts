/** Lists every container, listening port, unit and cron file of a server, with the evidence about their packages. */
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { ProductionHost } from '../../snapshots/sources/production-host.ts';
import { findPackages } from '../systemd/read/packages.ts';
import { parseListeners, type Port } from '../systemd/read/sockets.ts';
import { kindOfUnit, listUnits, type Unit } from '../systemd/read/units.ts';
import { ROOT_HINT } from '../../comparison/root-hint.ts';

export interface ListedContainer {
  id: string;
  name: string;
  image: string;
  isRunning: boolean;
  /** Empty unless Compose has created it. */
  project: string;
  /** A range of ports is represented by its first and last. */
  published: { first: number; last: number; protocol: string }[];
}

export interface Listener extends Port {
  /** Null if the kernel has the socket, or its process cannot be seen. */
  process: { program: string; cgroups: string; hasConfig: boolean } | null;
  /** The socket unit for which systemd listens. */
  socketUnit: string | null;
}

export interface PackageUse {
  /** True if every installation of the distribution has it. */
  isBase: boolean;
  changedConfig: string[];
  data: string[];
}

export interface ServerListing {
  containers: ListedContainer[];
  listeners: Listener[];
  /** The services, timers and sockets that are enabled or running. */
  units: Unit[];
  dropIns: string[];
  /** The ids of the accounts whose own units start at boot. */
  lingering: string[];
  cron: { path: string; jobs: number }[];
  /** The package of each program, drop-in and cron file that has one. */
  owners: ReadonlyMap<string, string>;
  packages: ReadonlyMap<string, PackageUse>;
  /** What could not be listed. */
  problems: string[];
}

/** A rebuild starts from a server that has its own logins, network, disks and container engine, however they are configured. */
export const PROVIDED =
  /^(?:openssh|dropbear|systemd|udev|cloud|netplan|ifupdown|network-manager|NetworkManager|isc-dhcp-client|dhcp-client|dhcpcd|grub|lvm|mdadm|multipath|open-iscsi|apparmor|cron|cronie|anacron|docker|moby|containerd|podman|snapd)(?:$|[-.\d])(?!registry)/u;
/** These listen on behalf of a container. */
export const ENGINE_PROGRAM =
  /^(?:docker-proxy|dockerd|containerd|conmon|rootless(?:kit|port)|slirp4netns|pasta.*|aardvark-dns)$/u;
const MAX_LINE = 8_192;
/** cron skips the copies that editors and package managers leave. */
const LEFTOVER = /(?:~|\.(?:dpkg-\w+|ucf-\w+|rpm\w+|swp))$/u;

/** Returns the fields of the lines of one kind. Only the last field may contain the separator. */
function rowsOf(output: string, kind: string, fields: number): string[][] {
  return output
    .split('\n')
    .filter((line) => line.startsWith(`${kind}|`))
    .map((line) => line.slice(0, MAX_LINE).split('|'))
    .map((parts) => [...parts.slice(1, fields), parts.slice(fields).join('|')]);
}

const valuesOf = (output: string, kind: string): string[] => rowsOf(output, kind, 1).flat();

/** `docker run` without `--rm` leaves such containers: they are not running, and have no mount, port or restart policy. */
function listOneOffs(output: string): string[] {
  return rowsOf(output, 'exited', 4).flatMap(([id = '', mounts, ports, restart = '']) =>
    mounts === '0' && ports === '0' && ['', 'no'].includes(restart) ? id : [],
  );
}

function parseContainers(output: string): ListedContainer[] {
  const oneOffs = listOneOffs(output);
  const all = rowsOf(output, 'container', 6).map(
    ([id = '', names = '', status = '', image = '', ports = '', project = '']) => ({
      id,
      // A legacy link adds a name with a slash.
      name: names.split(',').find((name) => !name.includes('/')) ?? names,
      image,
      project: project === '<no value>' ? '' : project,
      isRunning: /^(?:Up|Restarting)/u.test(status),
      published: [...ports.matchAll(/:(\d{1,5})(?:-(\d{1,5}))?->[\d-]{1,11}\/(tcp|udp)/gu)].map(
        ([, first, last = first, protocol = '']) => ({ first: Number(first), last: Number(last), protocol }),
      ),
    }),
  );
  const lasting = all.filter(({ id, project }) => project !== '' || !oneOffs.includes(id));
  // Where `docker` is an alias of Podman, both list the same containers.
  return [...new Map(lasting.map((container) => [container.id, container])).values()];
}

function parseProcesses(output: string, sockets: string): Listener[] {
  const processes = new Map(
    rowsOf(output, 'process', 4).map(([inode, cgroups = '', config, program = '']) => [
      inode,
      { program, cgroups, hasConfig: config === 'yes' },
    ]),
  );
  const activations = rowsOf(output, 'activation', 2);
  return [...parseListeners(sockets)].flatMap(([inode, endpoint]) => {
    if (typeof endpoint === 'string') return [];
    const socketUnit = activations.find(([address]) => address?.endsWith(`:${endpoint.port}`))?.[1] ?? null;
    return { ...endpoint, process: processes.get(inode) ?? null, socketUnit };
  });
}

/** Parses the answers to `inventory` and `sockets`. */
export function parseListing(output: string, sockets: string): Omit<ServerListing, 'units' | 'owners' | 'packages'> {
  const isRoot = valuesOf(output, 'user')[0] === '0';
  const containers = parseContainers(output);
  const problems = valuesOf(output, 'unlisted').map(
    (engine) => `The containers of ${engine} could not be listed. Check that it runs, and that the login may use it.`,
  );
  if (!isRoot) problems.push(`The ports and cron jobs of other accounts were not listed. ${ROOT_HINT}`);
  return {
    containers,
    listeners: parseProcesses(output, sockets).filter(({ process }) => isRoot || process !== null),
    lingering: valuesOf(output, 'linger').filter(Boolean),
    dropIns: valuesOf(output, 'drop-in'),
    cron: rowsOf(output, 'cron', 2)
      .map(([jobs, path = '']) => ({ path, jobs: Number(jobs) }))
      .filter(({ path, jobs }) => Number.isInteger(jobs) && jobs > 0 && !LEFTOVER.test(path)),
    problems,
  };
}

async function readPackageUse(host: ProductionHost, name: string): Promise<[string, PackageUse]> {
  const output = (await host.ask('package_use', [name])).stdout.toString();
  const isBase = ['required', 'important', 'standard'].includes(valuesOf(output, 'priority')[0] ?? '');
  return [name, { isBase, changedConfig: valuesOf(output, 'config'), data: valuesOf(output, 'data') }];
}

async function listUnitsInUse(host: ProductionHost): Promise<Pick<ServerListing, 'units' | 'problems'>> {
  try {
    const all = (await listUnits(host))?.units ?? [];
    const inUse = all.filter(({ isEnabled, isActive }) => isEnabled || isActive);
    return { units: inUse.filter(({ name }) => kindOfUnit(name) !== 'target'), problems: [] };
  } catch (thrown) {
    if (!(thrown instanceof EngineError) || thrown.code !== 'refused') throw thrown;
    return { units: [], problems: [describeError(thrown)] };
  }
}

export async function listServer(host: ProductionHost): Promise<ServerListing> {
  const [sockets, inventory] = await Promise.all([host.ask('sockets'), host.ask('inventory')]);
  const listed = parseListing(inventory.stdout.toString(), sockets.stdout.toString());
  const { units, problems } = await listUnitsInUse(host);
  const programs = listed.listeners.flatMap(({ process }) => process?.program ?? []);
  const cronFiles = listed.cron.map(({ path }) => path);
  const owners = await findPackages(host, [...programs, ...listed.dropIns, ...cronFiles]);
  const ofUnits = units.map((unit) => unit.package).filter((name) => !PROVIDED.test(name ?? ''));
  const names = new Set([...ofUnits, ...cronFiles.map((path) => owners.get(path))]);
  const asked = [...names].filter((name) => typeof name === 'string');
  const packages = new Map(await Promise.all(asked.map((name) => readPackageUse(host, name))));
  return { ...listed, units, owners, packages, problems: [...listed.problems, ...problems] };
}
