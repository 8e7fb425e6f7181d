/** How the S3 client reaches a store: through which proxy, trusting which authorities, and how long it waits. */
import type { S3ClientConfig } from '@aws-sdk/client-s3';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import { networkVariablesOf } from '../../../../contract/network-environment.ts';
import { readNamedFile } from '../../../base/files/read-text-file.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { BackupContext } from '../../core/context.ts';
import { readTrustedAuthorities } from '../../core/trusted-authorities.ts';
import { InconclusiveError } from '../../core/outcome.ts';

const CONNECT_MS = 10_000;
/** Without a byte in either direction. A limit for the whole request would end a long transfer too. */
const SILENT_MS = 30_000;

export async function makeRequestHandler(
  context: Pick<BackupContext, 'env' | 'credentialsEnv'>,
  needsTls: boolean,
): Promise<NonNullable<S3ClientConfig['requestHandler']>> {
  const env = context.credentialsEnv ?? context.env;
  const [http, https] = await Promise.all([import('node:http'), import('node:https')]);
  const options = { keepAlive: true, proxyEnv: networkVariablesOf(env) };
  const trusted = needsTls ? { ca: await readAuthorities(env) } : {};
  // Node's own message would quote the address of the proxy, with its password.
  const agents = attempt(() => ({
    httpAgent: new http.Agent(options),
    httpsAgent: new https.Agent({ ...options, ...trusted }),
  }));
  if (agents === null)
    throw new InconclusiveError(
      'refused',
      'HTTP_PROXY or HTTPS_PROXY is not an address. Write it as http://HOST:PORT.',
    );
  return { connectionTimeout: CONNECT_MS, socketTimeout: SILENT_MS, ...agents };
}

/** AWS_CA_BUNDLE alone counts where it is set, as in AWS's own tools. */
async function readAuthorities(env: Readonly<Record<string, string | undefined>>): Promise<Buffer | string[]> {
  const named = env['AWS_CA_BUNDLE'] ?? '';
  if (named === '') return readTrustedAuthorities(env);
  const bundle = attempt(() => readNamedFile(named, SIZE_LIMITS.text));
  if (bundle !== null) return bundle;
  throw new InconclusiveError('refused', `The file ${named}, which AWS_CA_BUNDLE names, cannot be read.`);
}
