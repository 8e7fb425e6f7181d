/** Creates a URL that reads one version of one object, with the signer of the S3 client. */
import { z } from 'zod';
import { storeSettingsOf } from '../../../contract/prove.ts';
import type { BackupContext } from '../core/context.ts';
import type { BackupSpec } from '../core/spec.ts';
import { readS3Address } from '../sources/s3/s3-address.ts';
import { connectS3, type ObjectHead, type S3Connection } from '../sources/s3/s3-store.ts';
import { CannotFetch } from './work-folder.ts';

/** The store only checks this at the start of a request, so a download can take longer. */
const VALID_SECONDS = 12 * 3600;

const Request = z.object({
  protocol: z.string(),
  path: z.string(),
  query: z.record(z.string(), z.string()),
  headers: z.object({ host: z.string(), authorization: z.string().optional() }),
});
type Request = z.infer<typeof Request>;

interface Presigner {
  presign(request: object, options: object): Promise<unknown>;
}

const canPresign = (signer: object): signer is Presigner => 'presign' in signer;

export async function presignObject(spec: BackupSpec, head: ObjectHead, context: BackupContext): Promise<string> {
  const connection = await connectS3({ bucket: readS3Address(spec.at).bucket, ...storeSettingsOf(spec) }, context);
  try {
    // Reading a version is a permission of its own. Without it, only the ETag pins the content.
    const request =
      (await locate(connection, head, context)) ?? (await locate(connection, { ...head, versionId: null }, context));
    if (request === null) throw new CannotFetch('the store did not confirm the URL of the archive');
    const { protocol, headers, path, query } = await sign(connection, request);
    const parameters = Object.entries(query).map((pair) => pair.map(encodeURIComponent).join('='));
    return `${protocol}//${headers.host}${path}?${parameters.join('&')}`;
  } finally {
    connection.client.destroy();
  }
}

/** Returns a request that the store has accepted, so it has the right host, region and addressing style. */
async function locate(
  { sdk, client, facts }: S3Connection,
  { key, versionId }: ObjectHead,
  { signal }: BackupContext,
): Promise<Request | null> {
  const command = new sdk.HeadObjectCommand({ Bucket: facts.bucket, Key: key, VersionId: versionId ?? undefined });
  let sent: unknown;
  command.middlewareStack.add(
    (next) => (args) => {
      sent = args.request;
      return next(args);
    },
    { step: 'deserialize' },
  );
  const answer = await client.send(command, { abortSignal: signal }).catch(() => null);
  signal.throwIfAborted();
  return answer === null ? null : Request.parse(sent);
}

async function sign({ client: { config } }: S3Connection, request: Request): Promise<Request> {
  const { host, authorization } = request.headers;
  if (authorization === undefined) return request;
  const signingRegion = /\/([^/]+)\/s3\/aws4_request/u.exec(authorization)?.[1];
  const signer = await config.signer();
  if (signingRegion === undefined || !canPresign(signer)) throw new CannotFetch('the store has no presigned URLs');
  const unsigned = { ...request, method: 'GET', headers: { host, 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD' } };
  const signingDate = new Date(Date.now() + config.systemClockOffset);
  const options = { signingRegion, signingService: 's3', signingDate, expiresIn: VALID_SECONDS };
  return Request.parse(await signer.presign(unsigned, options));
}
