/** Reads the users and sockets of a service's processes. */
import { SERVICE_LIMITS } from '../../../../comparison/services/measured.ts';
import type { ProductionHost } from '../../production-host.ts';
import { parseSocketAddress, type SocketAddress } from '../../../../base/platform/socket-address.ts';

export interface Listener extends SocketAddress {
  protocol: 'tcp' | 'udp';
}

export interface ProcessUser {
  /** Stays the same on another host, where `uid` may differ. */
  name: string;
  /** As the host sees them. The primary group comes first. */
  uid: string;
  groups: string;
  /** It has CAP_DAC_OVERRIDE. */
  isPrivileged: boolean;
}

export interface Processes {
  /** The host's Unix time in seconds, or 0 if it is unknown. */
  now: number;
  /** Null if the processes are not visible. */
  uptime: number | null;
  users: ProcessUser[];
  /** If false, the sockets are those of the whole network namespace. */
  ownsSockets: boolean;
  listeners: Listener[];
  peers: SocketAddress[];
}

const TICKS_PER_SECOND = 100;
const DAC_OVERRIDE = 2;
const DOCKER_DNS = '127.0.0.11';

const isCount = (text: string): boolean => /^\d{1,15}$/u.test(text);

function innerId(uid: number, ranges: readonly string[][]): number {
  for (const range of ranges) {
    const [inner = 0, outer = 0, count = 0] = range.map(Number);
    if (uid >= outer && uid < outer + count) return inner + uid - outer;
  }
  return uid;
}

export async function readProcesses(host: ProductionHost, id: string, pid: number): Promise<Processes> {
  const { stdout } = await host.ask('processes', [id, String(pid)]);
  return parseProcesses(stdout.toString());
}

export function parseProcesses(output: string): Processes {
  const lines = output.split('\n').map((line) => line.trim().split(/\s+/u));
  const valuesOf = (key: string): string[][] => lines.filter(([first]) => first === key).map((line) => line.slice(1));
  const [started, current] = valuesOf('ticks')[0] ?? [];
  const uptime = (Number(current) - Number(started)) / TICKS_PER_SECOND;
  const [now = ''] = valuesOf('now')[0] ?? [];
  const ranges = valuesOf('map').filter((range) => range.every(isCount));
  const users = valuesOf('user')
    .filter(([uid = '']) => isCount(uid))
    .slice(0, SERVICE_LIMITS.users)
    .map(([uid = '', groups = '', capabilities = '']) => ({
      name: String(innerId(Number(uid), ranges)),
      uid,
      groups,
      isPrivileged: (Number.parseInt(capabilities.slice(-1), 16) & DAC_OVERRIDE) !== 0,
    }));
  const listeners = valuesOf('listen').flatMap(([protocol, local = '']): Listener[] => {
    const socket = parseSocketAddress(local);
    if (socket === null || socket.address === DOCKER_DNS) return [];
    return [{ ...socket, protocol: protocol === 'udp' ? 'udp' : 'tcp' }];
  });
  return {
    now: isCount(now) ? Number(now) : 0,
    uptime: Number.isFinite(uptime) ? Math.max(0, uptime) : null,
    users,
    ownsSockets: valuesOf('owned').length > 0,
    listeners,
    peers: valuesOf('peer').flatMap(([remote = '']) => parseSocketAddress(remote) ?? []),
  };
}
