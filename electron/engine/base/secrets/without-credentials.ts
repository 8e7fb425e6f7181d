/** Removes the login from the address of a mount or a backup. */
import { parseRepositoryAddress } from '../../../contract/repository-address.ts';

/** Returns null if the address may still contain credentials, as an rclone connection string does. */
export function withoutCredentials(address: string): string | null {
  const scheme = /^(?:[a-z\d+]+:){0,2}\/\/|^sftp:/u.exec(address)?.[0] ?? '';
  const remote = parseRepositoryAddress(address);
  // A REST server names each private repository after its user, which may be an email address.
  const pathLength = remote?.backend === 'rest' ? remote.path.length : 0;
  const endOfLogin = address.lastIndexOf('@', address.length - pathLength);
  const rest = address.slice(Math.max(scheme.length, endOfLogin + 1)).replace(/\?.*/su, '');
  return /[=\n]/u.test(rest) || !/[/:]/u.test(scheme + rest) ? null : (scheme + rest).slice(0, 200);
}
