/** Network settings for the S3 client and the REST relay: proxy, trusted certificate authorities and timeouts. */
import { lookup } from 'node:dns';
import type { Agent } from 'node:http';
import type { Agent as HttpsAgent } from 'node:https';
import type { LookupFunction } from 'node:net';
import type { SecureContext } from 'node:tls';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import { networkVariablesOf } from '../../../base/platform/network-environment.ts';
import { readNamedFile } from '../../../base/files/read-text-file.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { BackupContext } from '../../core/context.ts';
import { findCertificates, readTrustedAuthorities } from '../../core/trusted-authorities.ts';
import { findFallbackAddress } from '../store-addresses.ts';
import { InconclusiveError } from '../../core/outcome.ts';

const CONNECT_MS = 10_000;
/** This is an idle timeout. A timeout for the whole request would also abort long transfers. */
const SILENT_MS = 30_000;

interface RequestHandler {
  connectionTimeout: number;
  socketTimeout: number;
  httpAgent: Agent;
  httpsAgent: HttpsAgent;
}

/** @param ca Path of a private CA to trust in addition to the others. */
export async function makeRequestHandler(
  context: Pick<BackupContext, 'env' | 'credentialsEnv'> & { dataDir?: string },
  needsTls: boolean,
  ca: string | undefined,
): Promise<RequestHandler> {
  const env = context.credentialsEnv ?? context.env;
  const [http, https] = await Promise.all([import('node:http'), import('node:https')]);
  const options = { keepAlive: true, proxyEnv: networkVariablesOf(env) };
  const trusted = needsTls ? { secureContext: await createTrust(env, ca) } : {};
  const fallback = context.dataDir === undefined ? {} : { lookup: withFallback(context.dataDir) };
  // Node's own error message would include the proxy URL with its password.
  const agents = attempt(() => ({
    httpAgent: new http.Agent(options),
    httpsAgent: new https.Agent({ ...options, ...trusted, ...fallback }),
  }));
  if (agents === null)
    throw new InconclusiveError(
      'refused',
      'HTTP_PROXY or HTTPS_PROXY is not a valid URL. Use the form http://HOST:PORT.',
    );
  return { connectionTimeout: CONNECT_MS, socketTimeout: SILENT_MS, ...agents };
}

/** Only for HTTPS, whose certificate shows that the remembered address is still the store's. */
function withFallback(dataDir: string): LookupFunction {
  return (host, options, callback) => {
    void findFallbackAddress(dataDir, host).then((address) => lookup(address ?? host, options, callback));
  };
}

/** Given a list of CAs instead, the agent would parse hundreds of certificates for each connection. */
async function createTrust(
  env: Readonly<Record<string, string | undefined>>,
  ca: string | undefined,
): Promise<SecureContext> {
  const { createSecureContext } = await import('node:tls');
  return createSecureContext({ ca: [await readAuthorities(env), readPrivateCa(ca)].flat() });
}

function readPrivateCa(path: string | undefined): string[] {
  if (path === undefined) return [];
  const text = attempt(() => readNamedFile(path, SIZE_LIMITS.text).toString());
  const certificates = findCertificates(text ?? '');
  if (certificates.length > 0) return certificates;
  throw new InconclusiveError(
    'tls',
    `The CA file ${path} ${text === null ? 'cannot be read' : 'contains no PEM certificate'}. Correct --ca, or the field ca of the backup.`,
  );
}

/** If AWS_CA_BUNDLE is set, it replaces all other certificate authorities, as in the AWS tools. */
async function readAuthorities(env: Readonly<Record<string, string | undefined>>): Promise<Buffer | string[]> {
  const named = env['AWS_CA_BUNDLE'] ?? '';
  if (named === '') return readTrustedAuthorities(env);
  const bundle = attempt(() => readNamedFile(named, SIZE_LIMITS.text));
  if (bundle !== null) return bundle;
  throw new InconclusiveError('refused', `The file ${named} in AWS_CA_BUNDLE cannot be read.`);
}
