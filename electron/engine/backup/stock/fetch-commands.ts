/** Standard commands for downloading a backup from another machine. */
import { posix } from 'node:path';
import type { StockCommand, StockCommandInputs } from './stock-command.ts';

export function awsCommand({ endpoint, region, ca }: StockCommandInputs['source']): string[] {
  return [
    'aws',
    ...(endpoint === undefined ? [] : [`--endpoint-url=${endpoint}`]),
    ...(region === undefined ? [] : [`--region=${region}`]),
    ...(ca === undefined ? [] : [`--ca-bundle=${ca}`]),
  ];
}

export const rcloneTarget = (address: string): string => address.replace(/^rclone:\/\/([^/]+)\/?/u, '$1:');

/**
 * @param prefix prefix for the local file name
 * @returns no commands for a local path
 */
export function fetchCommands(
  at: string,
  isFolder: boolean,
  source: StockCommandInputs['source'],
  prefix = '',
): { commands: StockCommand[]; file: string } {
  if (!/^\w+:\/\//u.test(at)) return { commands: [], file: at };
  const file = `./${prefix}${posix.basename(at)}`;
  if (at.startsWith('rclone://')) return { commands: [{ run: ['rclone', 'copyto', rcloneTarget(at), file] }], file };
  const recursive = (flag: string): string[] => (isFolder ? [flag] : []);
  const run = at.startsWith('s3://')
    ? [...awsCommand(source), 's3', 'cp', ...recursive('--recursive'), at, file]
    : ['scp', '-p', ...recursive('-r'), scpAddress(at), file];
  return { commands: [{ run }], file };
}

/** scp resolves a path relative to the home folder unless it starts with a second slash. */
export const scpAddress = (address: string): string =>
  address.replace(/^sftp:\/\/([^/]+)\/(~\/)?/u, (_, host: string, home?: string) =>
    home === undefined ? `scp://${host}//` : `scp://${host}/`,
  );
