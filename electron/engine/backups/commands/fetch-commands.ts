/** Standard commands for downloading a backup from another machine. */
import { posix } from 'node:path';
import type { StockCommand, StockCommandInputs } from './stock-command.ts';
import { isRepositoryAddress } from '../../../contract/repository-address.ts';

function awsCommand({ endpoint, region, ca }: StockCommandInputs['source']): string[] {
  return [
    'aws',
    ...(endpoint === undefined ? [] : [`--endpoint-url=${endpoint}`]),
    ...(region === undefined ? [] : [`--region=${region}`]),
    ...(ca === undefined ? [] : [`--ca-bundle=${ca}`]),
  ];
}

export const rcloneTarget = (address: string): string => address.replace(/^rclone:\/\/([^/]+)\/?/u, '$1:');

/**
 * @param prefix prefix for the local name of a file
 * @returns no commands for a local path, or a repository that its program reads in place
 */
export function fetchCommands(
  at: string,
  isFolder: boolean,
  source: StockCommandInputs['source'],
  prefix = '',
): { commands: StockCommand[]; file: string } {
  if (!/^\w+:\/\//u.test(at) || isRepositoryAddress(at)) return { commands: [], file: at };
  const file = `./${prefix}${posix.basename(at)}`;
  if (at.startsWith('rclone://')) return { commands: [{ run: ['rclone', 'copyto', rcloneTarget(at), file] }], file };
  if (at.startsWith('s3://'))
    return {
      commands: [{ run: [...awsCommand(source), 's3', 'cp', ...(isFolder ? ['--recursive'] : []), at, file] }],
      file,
    };
  // If the folder were named, a second attempt would copy into the first one's.
  return { commands: [{ run: ['scp', isFolder ? '-pr' : '-p', ...sshArguments(at), isFolder ? '.' : file] }], file };
}

/** Returns the port and path for scp and sftp. In a URL, they would decode a `+` or `%` in a file name. */
function sshArguments(address: string): string[] {
  const [, user, host = '', port, path = ''] =
    /^sftp:\/\/(?:([^/:]*)(?::[^/]*)?@)?(\[[^/]*\]|[^/:]+)(?::([^/]+))?(.*)$/su.exec(address) ?? [];
  const remote = `${user === undefined ? '' : `${user}@`}${host}:${path.replace(/^\/~(?:\/|$)/u, '')}`;
  return [...(port === undefined ? [] : ['-P', port]), '--', remote];
}
