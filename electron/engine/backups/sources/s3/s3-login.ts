/**
 * Obtains object store credentials on demand from a login (SSO, OpenID Connect), a helper program, a role or the
 * current container. The instance metadata service is only queried if a profile requests it (`credential_source`).
 */
import type { S3ClientConfig } from '@aws-sdk/client-s3';
import type { KeyPair } from './key-pair.ts';
import { toS3Fault, isUnreachable } from './s3-faults.ts';
import { InconclusiveError } from '../../core/outcome.ts';

export type S3Login = { whose: string; advice: string } & (
  | { by: 'profile'; profile: string; filepath: string; configFilepath: string }
  | { by: 'token'; webIdentityTokenFile: string; roleArn: string; roleSessionName: string | undefined }
  | { by: 'container'; env: Readonly<Record<string, string | undefined>> }
);

type Keys = KeyPair & { expiration?: Date };

/**
 * Fetches the credentials once up front, so an expired login is reported before any request to the store. Throws
 * InconclusiveError `login` or `unreachable`.
 */
export async function logInToAws(
  login: S3Login,
  region: string,
  requestHandler: S3ClientConfig['requestHandler'],
): Promise<() => Promise<Keys>> {
  const provide = await providerOf(login, { clientConfig: { requestHandler }, parentClientConfig: { region } });
  let first: Keys | null;
  try {
    first = await provide();
  } catch (thrown) {
    const { message, code } = toS3Fault(thrown);
    if (isUnreachable(code))
      throw new InconclusiveError(
        'unreachable',
        `${login.whose} uses a credential service that is unreachable (${code}), so the object store was not contacted.`,
        { code },
      );
    throw new InconclusiveError(
      'login',
      `${login.whose} currently has no valid credentials${reasonIn(message)}. ${login.advice}.`,
    );
  }
  return async () => {
    const keys = first ?? (await provide());
    first = null;
    return keys;
  };
}

/** Providers are loaded lazily. */
async function providerOf(
  login: S3Login,
  shared: { clientConfig: object; parentClientConfig: { region: string } },
): Promise<() => Promise<Keys>> {
  switch (login.by) {
    case 'profile': {
      const { fromIni } = await import('@aws-sdk/credential-provider-ini');
      const { profile, filepath, configFilepath } = login;
      return fromIni({ ...shared, profile, filepath, configFilepath, ignoreCache: true });
    }
    case 'token': {
      const { fromTokenFile } = await import('@aws-sdk/credential-provider-web-identity');
      return fromTokenFile({
        ...shared,
        webIdentityTokenFile: login.webIdentityTokenFile,
        roleArn: login.roleArn,
        ...(login.roleSessionName === undefined ? {} : { roleSessionName: login.roleSessionName }),
      });
    }
    case 'container': {
      const { fromHttp } = await import('@aws-sdk/credential-provider-http');
      const {
        AWS_CONTAINER_CREDENTIALS_FULL_URI: full,
        AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: relative,
        AWS_CONTAINER_AUTHORIZATION_TOKEN: token,
        AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file,
      } = login.env;
      return fromHttp({
        ...(relative === undefined ? {} : { awsContainerCredentialsRelativeUri: relative }),
        ...(full === undefined ? {} : { awsContainerCredentialsFullUri: full }),
        ...(token === undefined ? {} : { awsContainerAuthorizationToken: token }),
        ...(file === undefined ? {} : { awsContainerAuthorizationTokenFile: file }),
      });
    }
  }
}

/**
 * Uses only the last line. The first line of a helper program error is the full command, which may contain a secret.
 */
function reasonIn(message: string): string {
  const last = message.trim().split('\n').at(-1)?.trim() ?? '';
  return last === '' || last.startsWith('Command failed') ? '' : ` (${last.replace(/\.$/u, '').slice(0, 200)})`;
}
