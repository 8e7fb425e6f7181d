import { supportFile } from './cache.ts';

const MOUNT_AND_RUN = `bash "$0" /proc "$1" net/ipv4/ip_forward
mount --make-rshared /
shift
exec "$@"`;

/**
 * Wraps a container daemon that runs outside a test host, so that it changes copies of the machine's kernel settings.
 * @param folder where the copies are kept
 */
export function withPrivateSettings(folder: string, argv: readonly string[]): string[] {
  return ['unshare', '--mount', 'sh', '-ec', MOUNT_AND_RUN, supportFile('private-settings.sh'), folder, ...argv];
}
