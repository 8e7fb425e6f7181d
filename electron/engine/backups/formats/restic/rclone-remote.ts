/** Translates the location and the login of a restic repository for rclone, which can serve it to a target. */
import { isAbsolute } from 'node:path';
import { parseRepositoryAddress } from '../../../../contract/repository-address.ts';
import { GOOGLE_KEY_FILE } from '../../sources/repository/login-text.ts';
import type { ResticLocation } from './remote-location.ts';

const IN_S3 = /^s3:(?<scheme>https?:\/\/)?(?<server>[^/]+)\/(?<path>.*)$/su;

type Settings = Record<string, string | undefined>;

interface RcloneRemote {
  path: string;
  /** It has the secrets, which must not be in an argument. */
  env: Record<string, string>;
}

export function rcloneRemoteOf({ repository: at, env }: ResticLocation): RcloneRemote | null {
  if (isAbsolute(at)) return { path: at, env: {} };
  if (at.startsWith('rclone:')) return { path: at.slice('rclone:'.length), env: {} };
  const inS3 = IN_S3.exec(at)?.groups;
  if (inS3 !== undefined) return remoteOf('s3', inS3['path'] ?? '', settingsOfS3(inS3, env));
  const { backend, host: bucket = '', path = '' } = parseRepositoryAddress(at) ?? {};
  const inBucket = `${bucket}/${path.replace(/^\/+/u, '')}`;
  switch (backend) {
    case 'b2':
      return remoteOf('b2', inBucket, { ACCOUNT: env['B2_ACCOUNT_ID'], KEY: env['B2_ACCOUNT_KEY'] });
    case 'azure':
      return remoteOf('azureblob', inBucket, settingsOfAzure(bucket, env));
    case 'gs':
      return remoteOf('gcs', inBucket, {
        SERVICE_ACCOUNT_FILE: env[GOOGLE_KEY_FILE],
        ACCESS_TOKEN: env['GOOGLE_ACCESS_TOKEN'],
      });
    case 'swift':
      // Both programs read the same variables.
      return remoteOf('swift', inBucket, { ENV_AUTH: 'true' });
    default:
      return null;
  }
}

function remoteOf(backend: string, path: string, settings: Settings): RcloneRemote {
  const variables = Object.entries(settings).flatMap(([name, value]) =>
    value === undefined ? [] : [[`RCLONE_${backend.toUpperCase()}_${name}`, value] as const],
  );
  return { path: `:${backend}:${path}`, env: Object.fromEntries(variables) };
}

function settingsOfS3({ scheme = 'https://', server = '' }: Settings, env: Settings): Settings {
  return {
    PROVIDER: server.endsWith('.amazonaws.com') ? 'AWS' : 'Other',
    ENDPOINT: server === 's3.amazonaws.com' ? '' : `${scheme}${server}`,
    REGION: env['AWS_DEFAULT_REGION'] ?? '',
    ACCESS_KEY_ID: env['AWS_ACCESS_KEY_ID'] ?? '',
    SECRET_ACCESS_KEY: env['AWS_SECRET_ACCESS_KEY'] ?? '',
    SESSION_TOKEN: env['AWS_SESSION_TOKEN'] ?? '',
  };
}

function settingsOfAzure(container: string, env: Settings): Settings {
  const { AZURE_ACCOUNT_NAME: account = '', AZURE_ACCOUNT_KEY: key, AZURE_ACCOUNT_SAS: token } = env;
  const suffix = env['AZURE_ENDPOINT_SUFFIX'];
  const endpoint = `https://${account}.blob.${suffix ?? 'core.windows.net'}`;
  if (key === undefined && token !== undefined)
    return { SAS_URL: `${endpoint}/${container}?${token.replace(/^\?/u, '')}` };
  return {
    ACCOUNT: account,
    KEY: key,
    ENDPOINT: suffix && endpoint,
    TENANT: env['AZURE_TENANT_ID'],
    CLIENT_ID: env['AZURE_CLIENT_ID'],
    CLIENT_SECRET: env['AZURE_CLIENT_SECRET'],
  };
}
