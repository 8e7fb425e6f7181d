/** The `http` probe checks a server's response. An unreachable server is reported separately from a failing service. */
import type { IncomingMessage, RequestOptions } from 'node:http';
import { z } from 'zod';
import type { ProbeOf } from '../../../../contract/check.ts';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import { readNamedFile } from '../../../base/files/read-text-file.ts';
import { errorMessage } from '../../../../contract/error-message.ts';
import { errorCode } from '../../../base/platform/attempt.ts';
import type { CapturedText } from '../../../base/tool/tool.ts';
import { readCertificates } from '../certificates.ts';
import { judgeProgramOutput } from '../judge-program-output.ts';
import { isUnreachable, UNTRUSTED } from '../../../backups/sources/s3/s3-faults.ts';
import { readTrustedAuthorities } from '../../../backups/core/trusted-authorities.ts';
import { InconclusiveError, fail, unknown, pass } from '../../../backups/core/outcome.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';
import { answerTimeoutSignal } from '../../../base/platform/answer-timeout.ts';

type Http = ProbeOf<'http'>;

/** No health endpoint returns more than this. Assertions on a larger body fail. */
const BODY_BYTES = 16 * 1024 * 1024;

/**
 * Fails on a wrong status, body or certificate. Returns `unknown` if there is no response, because the network itself
 * may be down.
 */
export const probeHttp: ProbeRunner<'http'> = async (probe, context) => {
  const url = URL.canParse(probe.url) ? new URL(probe.url) : null;
  if (url === null || (url.protocol !== 'http:' && url.protocol !== 'https:'))
    return unknown('refused', `${probe.url} is not an HTTP or HTTPS URL.`);
  const evidence: Evidence = { url: probe.url };
  let answer: { status: number; body: CapturedText };
  try {
    answer = await ask(url, probe, context);
  } catch (thrown) {
    context.signal.throwIfAborted();
    return unanswered(thrown, url, probe, evidence);
  }
  evidence['status'] = answer.status;
  if (answer.status !== probe.status)
    return fail(`${probe.url} returned HTTP ${answer.status}; expected ${probe.status}.`, evidence);
  if (probe.verify === undefined) return pass(`${probe.url} returned HTTP ${answer.status}.`, evidence);
  const output = { name: probe.url, stdout: answer.body, stderr: { text: '', truncated: false } };
  const failed = await judgeProgramOutput(probe.verify, output, evidence, context);
  return failed ?? pass(`${probe.url} returned HTTP ${answer.status} with the expected content.`, evidence);
};

/** Distinguishes a timeout from a cancelled check, since both abort the request. */
class TimedOut extends Error {}

/** Sends one request without redirects or a proxy. Rejects with the connection error or `TimedOut`. */
async function ask(url: URL, probe: Http, context: ProbeContext): Promise<{ status: number; body: CapturedText }> {
  const options: RequestOptions & { ca?: string[]; cert?: Buffer; key?: Buffer } = {
    method: 'GET',
    headers: { accept: '*/*', 'user-agent': 'blackstart', connection: 'close' },
    agent: false,
    signal: AbortSignal.any([context.signal, answerTimeoutSignal(durationSeconds(probe.timeout) * 1000)]),
    ...(url.protocol === 'https:' && probe.ca === undefined
      ? { ca: await readTrustedAuthorities(context.env) }
      : await authorities(probe.ca, context)),
    ...material('cert', probe.cert, context),
    ...material('key', probe.key, context),
  };
  // Imported lazily, because these modules would slow down startup.
  const { request: send } = url.protocol === 'https:' ? await import('node:https') : await import('node:http');
  return new Promise((resolve, reject) => {
    const request = send(url, options, (response) => {
      readBody(response).then((body) => resolve({ status: response.statusCode ?? 0, body }), reject);
    });
    request.once('error', (error) =>
      reject(options.signal?.aborted === true && !context.signal.aborted ? new TimedOut() : error),
    );
    request.end();
  });
}

async function readBody(response: IncomingMessage): Promise<CapturedText> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response) {
    const bytes = z.instanceof(Buffer).parse(chunk);
    size += bytes.length;
    if (size > BODY_BYTES) {
      response.destroy();
      break;
    }
    chunks.push(bytes);
  }
  return { text: Buffer.concat(chunks).toString('utf8'), truncated: size > BODY_BYTES };
}

/**
 * Converts CA certificates from any supported format to PEM, the only format that Node accepts.
 * @throws InconclusiveError See `material`.
 */
async function authorities(path: string | undefined, context: ProbeContext): Promise<{ ca?: string[] }> {
  const { ca } = material('ca', path, context);
  if (ca === undefined) return {};
  const found = await readCertificates(ca).catch(() => []);
  if (found.length === 0)
    throw new InconclusiveError('refused', `${path ?? ''} does not contain a CA certificate, so no request was sent.`);
  return { ca: found.map((one) => one.toString()) };
}

/** @throws InconclusiveError if the file cannot be read, in which case no request is sent. */
function material(
  name: 'ca' | 'cert' | 'key',
  path: string | undefined,
  context: ProbeContext,
): Record<string, Buffer> {
  if (path === undefined) return {};
  try {
    return { [name]: readNamedFile(context.resolve(path), SIZE_LIMITS.text) };
  } catch {
    throw new InconclusiveError('refused', `Cannot read the TLS ${name === 'key' ? 'key' : 'certificate'} ${path}.`);
  }
}

/** A connection error decides nothing, but an invalid certificate is a service failure. */
function unanswered(thrown: unknown, url: URL, probe: Http, evidence: Evidence): ProbeResult {
  if (thrown instanceof InconclusiveError) throw thrown;
  if (thrown instanceof TimedOut)
    return unknown('unreachable', `${probe.url} did not respond within ${probe.timeout}.`, evidence);
  const codes = errorCodes(thrown);
  const code = codes.find(isUnreachable);
  if (code !== undefined) return unknown('unreachable', `${url.host} is unreachable (${code}).`, { ...evidence, code });
  const message = errorMessage(thrown);
  if (url.protocol === 'https:' && codes.some((one) => UNTRUSTED.test(one)))
    return fail(`The TLS connection to ${url.host} failed: ${message}.`, evidence);
  return unknown('unreachable', `Cannot read the response from ${url.host}: ${message}.`, evidence);
}

/** Includes the codes inside an AggregateError, which has one error per address tried. */
function errorCodes(thrown: unknown): string[] {
  return [errorCode(thrown), ...(thrown instanceof AggregateError ? thrown.errors.flatMap(errorCodes) : [])];
}
