/** What a platform reports about its services. The rest of their measurement is the same for all platforms. */
import { scriptFile } from '../../../../base/shell/script-file.ts';
import type { MeasuredMount, MeasuredService } from '../../../../comparison/services/measured.ts';
import type { SocketAddress } from '../../../../base/platform/socket-address.ts';
import type { Listener, ProcessUser } from './processes.ts';

export const SERVICE_VERBS = [
  scriptFile(new URL('./verbs.sh', import.meta.url)),
  scriptFile(new URL('../sites/verbs.sh', import.meta.url)),
  scriptFile(new URL('../../script/neighbour-verbs.sh', import.meta.url)),
].join('\n\n');

export const OUT_OF_SCOPE =
  'The script of the read-only key does not cover this. Install it again: blackstart system access NAME';

export interface InstanceMount extends Omit<MeasuredMount, 'access'> {
  /** Where its content is on the host. */
  path: string;
}

/** One container or unit. */
export interface Instance {
  /** Identifies it in requests, together with `pid`. */
  id: string;
  pid: number;
  status: Omit<MeasuredService, 'users' | 'mounts' | 'ports' | 'connected_to' | 'uses_internet' | 'log'>;
  users: ProcessUser[];
  mounts: InstanceMount[];
  /** Null if they could not be read. */
  listeners: Listener[] | null;
  peers: SocketAddress[];
  /** Null if it uses the host's network. */
  addresses: string[] | null;
  published: (SocketAddress & { inner_port: number })[];
  /** The host names under which its labels ask a proxy to serve it. */
  hostNames: string[];
  /** The container's own health check. It may contain secrets. */
  healthCommand?: string[];
  /** What the engine or the health check reports about a failure. It may contain secrets. */
  diagnosis: string;
}

export type Instances = Instance[] | { unmeasured: string };
