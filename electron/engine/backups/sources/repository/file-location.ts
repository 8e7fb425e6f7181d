/** Relates a repository's address to the `s3://`, `sftp://` and `rclone://` locations, at which its files can be read. */
import type { BackupSource } from '../../../../contract/restore-test.ts';
import { isOverSsh, type RepositoryAddress } from '../../../../contract/repository-address.ts';

/** Returns null for a backend that only restic can read. */
export function fileLocationOf(at: string, address: RepositoryAddress): Pick<BackupSource, 'at' | 'endpoint'> | null {
  const { backend, user, host, port } = address;
  const path = address.path.replace(/(?<=.)\/+$/u, '');
  const server = port === undefined ? host : `${host}:${port}`;
  if (backend === 'rclone') return { at: `rclone://${host}/${path}` };
  if (backend === 's3')
    return { at: `s3://${path}`, endpoint: `${at.startsWith('s3:http://') ? 'http' : 'https'}://${server}` };
  if (!isOverSsh(address)) return null;
  const absolute = path.replace(/^\/?[.~]\/|^(?!\/)/u, '/~/');
  return { at: `sftp://${user === undefined ? '' : `${user}@`}${server}${absolute}` };
}

/**
 * For restic, the path of an sftp:// URL is relative to the home folder unless it starts with a second slash. In a
 * location of files, it is always absolute. Returns the URL for the other meaning, or null for any other address.
 */
export function otherMeaningOf(at: string): string | null {
  const [, server, mark, path = ''] = /^(sftp:\/\/[^/]+\/)(\.?\/)?([^~*?][^*?]*)$/u.exec(at) ?? [];
  return server === undefined ? null : `${server}${mark === undefined ? './' : ''}${path}`;
}
