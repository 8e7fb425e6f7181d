/**
 * Passes restic's reads on to a REST server, which no other program can serve again. restic sends them as HTTP/2 on a
 * pipe, as it does to rclone.
 */
import { request as requestHttp } from 'node:http';
import { createServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { request as requestHttps } from 'node:https';
import { duplexPair, pipeline } from 'node:stream';
import type { BackupContext } from '../core/context.ts';
import type { RestServer } from '../core/repository-source.ts';
import { makeRequestHandler } from '../sources/s3/s3-network.ts';
import { RefusedRequest } from './refused-request.ts';

const OF_RESTIC = /^\/(?:config|(?:data|index|keys|locks|snapshots)\/[\da-f]*)$/u;
/** restic asks for such a file to see whether the server has started. */
const PROBE = /^\/file-\d+$/u;
const REQUEST_HEADERS = new Set(['accept', 'range']);
const RESPONSE_HEADERS = new Set(['content-type', 'content-length', 'content-range']);
const MAX_OPEN_REQUESTS = 32;
const NOT_FOUND = 404;
const BAD_GATEWAY = 502;

const pick = <Value>(headers: Record<string, Value>, names: ReadonlySet<string>): Record<string, Value> =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => names.has(name)));

/** @throws RefusedRequest before the server sees such a request */
export async function* serveRestReads(
  requests: AsyncIterable<Buffer>,
  { url, ca }: RestServer,
  context: BackupContext,
): AsyncGenerator<Buffer> {
  const isTls = url.startsWith('https:');
  const { httpAgent, httpsAgent, socketTimeout: timeout } = await makeRequestHandler(context, isTls, ca);
  const agent = isTls ? httpsAgent : httpAgent;
  const [outer, inner] = duplexPair();

  const forward = (request: Http2ServerRequest, response: Http2ServerResponse): void => {
    const { method, url: path } = request;
    if (PROBE.test(path)) return void response.writeHead(NOT_FOUND).end();
    if (!['GET', 'HEAD'].includes(method) || !OF_RESTIC.test(path)) return void outer.destroy(new RefusedRequest());
    const options = { method, agent, timeout, headers: pick(request.headers, REQUEST_HEADERS) };
    const asked = (isTls ? requestHttps : requestHttp)(`${url.replace(/\/+$/u, '')}${path}`, options, (answer) => {
      response.writeHead(answer.statusCode ?? BAD_GATEWAY, pick(answer.headers, RESPONSE_HEADERS));
      pipeline(answer, response, () => {});
    });
    // restic repeats a request that has failed.
    asked.on('error', () => response.destroy());
    asked.on('timeout', () => asked.destroy());
    asked.end();
  };

  createServer({ settings: { maxConcurrentStreams: MAX_OPEN_REQUESTS } }, forward).emit('connection', inner);
  inner.once('close', () => outer.push(null));
  pipeline(requests, outer, () => {});
  try {
    for await (const chunk of outer) if (Buffer.isBuffer(chunk)) yield chunk;
  } finally {
    inner.destroy();
    agent.destroy();
  }
}
