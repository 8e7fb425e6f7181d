/** Builds the restic command for a manual restore. */
import { rcloneTarget } from '../../commands/fetch-commands.ts';
import type { StockCommandInputs } from '../../commands/stock-command.ts';
import { isRepositoryAddress } from '../../../../contract/repository-address.ts';

type Repository = Pick<StockCommandInputs, 'source' | 'folder' | 'copy'> & { at: string; keyFile: string | null };

export const NO_PASSWORD = '--insecure-no-password';

export function resticRestore({ at, source, keyFile, copy, folder }: Repository): string[] {
  return [
    'restic',
    `--repo=${resticAddress(at, source.endpoint)}`,
    keyFile === null ? NO_PASSWORD : `--password-file=${keyFile}`,
    '--no-lock',
    '--no-cache',
    ...(source.region === undefined ? [] : [`--option=s3.region=${source.region}`]),
    ...(source.ca === undefined ? [] : [`--cacert=${source.ca}`]),
    'restore',
    copy,
    `--target=${folder}`,
    '--verify',
  ];
}

function resticAddress(at: string, endpoint = 'https://s3.amazonaws.com'): string {
  if (isRepositoryAddress(at)) return at;
  if (at.startsWith('rclone://')) return `rclone:${rcloneTarget(at)}`;
  // restic resolves a path relative to the home folder unless it starts with a second slash.
  if (at.startsWith('sftp://'))
    return at.replace(/^(sftp:\/\/[^/]+\/)(~\/)?/u, (_, host: string, home?: string) =>
      home === undefined ? `${host}/` : host,
    );
  return at.replace(/^s3:\/\//u, () => `s3:${endpoint}/`);
}
