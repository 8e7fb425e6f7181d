/** Removes the login from the address of a mount or a backup. */

/** Returns null if the address may still contain credentials, as an rclone connection string does. */
export function withoutCredentials(address: string): string | null {
  const scheme = /^(?:[a-z\d+]+:){0,2}\/\/|^sftp:/u.exec(address)?.[0] ?? '';
  const rest = address.slice(Math.max(scheme.length, address.lastIndexOf('@') + 1)).replace(/\?.*/su, '');
  return /[=\n]/u.test(rest) || !/[/:]/u.test(scheme + rest) ? null : (scheme + rest).slice(0, 200);
}
