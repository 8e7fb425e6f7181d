/** Tests where the users of a service can write in its mounts. */
import { posix } from 'node:path';
import { type MeasuredMount, SERVICE_LIMITS, type WriteAccess } from '../../../../comparison/services/measured.ts';
import { isInside } from '../../host-files.ts';
import type { ProductionHost } from '../../production-host.ts';
import type { MeasureRequest } from '../request.ts';
import { shortDigest } from '../../../../comparison/short-digest.ts';
import type { Instance, InstanceMount } from './instance.ts';
import type { ProcessUser } from './processes.ts';

/** These belong to the host, and no rebuild restores them. */
const OF_HOST = /^\/(?:$|(?:dev|proc|sys|run|var\/run)(?:\/|$))/u;
/** Each of the verb's paths can be 4 kB long. */
const ANSWER = { maxBytes: 32 * 1024 ** 2 };

const depthOf = (path: string): number => path.split('/').length;

export function measureMounts(
  host: ProductionHost,
  request: MeasureRequest,
  instance: Instance,
): Promise<MeasuredMount[]> {
  const isProduction = request.site === 'production';
  const mounts = instance.mounts.slice(0, SERVICE_LIMITS.mounts);

  async function testAccess(mount: InstanceMount, user: ProcessUser): Promise<WriteAccess[]> {
    if (mount.is_read_only || OF_HOST.test(mount.path)) return [];
    const kind = user.isPrivileged ? 'privileged' : 'plain';
    const args = [mount.path, user.uid, user.groups, kind, isProduction ? 'writable' : 'denied'];
    const { status, stdout } = await host.ask('write_access', args, ANSWER);
    if (status !== 0) return [];
    // The service never sees what another mount covers.
    const nested = mounts.filter((other) => other !== mount && isInside(other.target, mount.target));
    const isCovered = (path: string): boolean =>
      nested.some(({ target }) => isInside(posix.join(mount.target, path), target));
    const entries = [...new Set(stdout.toString().split('\n'))]
      .filter((line) => line.startsWith('/') && line.length <= SERVICE_LIMITS.text && !isCovered(line))
      .toSorted((a, b) => depthOf(a) - depthOf(b))
      .slice(0, SERVICE_LIMITS.paths)
      .map((line) => ({ path: line.slice(1), digest: shortDigest(request.key, line) }));
    if (isProduction) return [{ user: user.name, writable: entries.map(({ digest }) => digest), denied: [] }];
    return [{ user: user.name, writable: [], denied: entries }];
  }

  return Promise.all(
    mounts.map(async (mount) => {
      const access = await Promise.all(instance.users.map((user) => testAccess(mount, user)));
      const { path: _, ...described } = mount;
      return { ...described, access: access.flat() };
    }),
  );
}
