/** Forwards HTTP requests and WebSockets to the port of a throwaway host that serves their URL. */
import {
  Agent,
  type ClientRequest,
  type ClientRequestArgs,
  type IncomingMessage,
  request,
  type ServerResponse,
} from 'node:http';
import { isIP } from 'node:net';
import { type Duplex, PassThrough, pipeline } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { errorMessage } from '../../../contract/error-message.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { ConnectToHost } from '../../sandbox/connect-to-host.ts';
import { type Endpoint, listEndpoints, type SiteRoutes } from './find-routes.ts';

/** Each connection costs several processes, and the page is untrusted. */
const MAX_CONNECTIONS = 64;
const MAX_IDLE_CONNECTIONS = 12;
const NOT_FORWARDED = /^(?:proxy-.*|x-forwarded-proto)$/iu;
const OF_CONNECTION = /^(?:connection|keep-alive|transfer-encoding)$/iu;

/** Reuses connections, because a new one takes several round trips to a sandbox server. `host` is a URL's origin. */
class RelayAgent extends Agent {
  readonly #open: (origin: URL) => Promise<Duplex>;

  constructor(open: (origin: URL) => Promise<Duplex>) {
    super({ keepAlive: true });
    this.#open = open;
  }

  override createConnection(
    { host }: ClientRequestArgs,
    done: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    this.#open(new URL(host ?? '')).then(
      (socket) => done(null, socket),
      (thrown: unknown) => done(new Error(errorMessage(thrown)), new PassThrough()),
    );
  }

  override keepSocketAlive(): boolean {
    return Object.values(this.freeSockets).flat().length < MAX_IDLE_CONNECTIONS;
  }
}

export class Forwarder {
  readonly #connect: ConnectToHost;
  readonly #routes: SiteRoutes;
  readonly #agent = new RelayAgent((origin) => this.#open(origin));
  #connections = 0;

  constructor(connect: ConnectToHost, routes: SiteRoutes) {
    this.#connect = connect;
    this.#routes = routes;
  }

  forward(url: URL | null, incoming: IncomingMessage, response: ServerResponse): void {
    const outgoing = this.#request(url, incoming);
    if (outgoing === null) return void response.writeHead(400).end();
    outgoing.on('error', (error) => {
      if (response.headersSent || response.destroyed) return void response.destroy();
      // The application may have closed an idle connection before its relay could report that.
      if (outgoing.reusedSocket && incoming.method === 'GET') return this.forward(url, incoming, response);
      response.writeHead(502, { 'Content-Type': 'text/plain; charset=utf-8' });
      response.end(`The rebuilt site did not answer. ${error.message}\n`);
    });
    outgoing.once('response', (answer) => {
      const headers = without(OF_CONNECTION, answer.rawHeaders);
      // Node parses some statuses and headers that it refuses to send.
      if (attempt(() => response.writeHead(answer.statusCode ?? 502, headers)) === null) response.destroy();
      else pipeline(answer, response, () => {});
    });
    response.once('close', () => response.writableFinished || outgoing.destroy());
    incoming.pipe(outgoing);
  }

  upgrade(url: URL | null, incoming: IncomingMessage, client: Duplex): void {
    const outgoing = this.#request(url, incoming);
    if (outgoing === null) return void client.destroy();
    client.on('error', () => client.destroy());
    client.once('close', () => outgoing.destroy());
    outgoing.on('error', () => client.destroy());
    outgoing.once('response', () => client.destroy());
    outgoing.once('upgrade', ({ rawHeaders }, upstream, head) => {
      const lines = rawHeaders.map((text, index) => (index % 2 === 0 ? `${text}: ` : `${text}\r\n`));
      client.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`, 'latin1');
      client.write(head);
      pipeline(client, upstream, () => client.destroy());
      pipeline(upstream, client, () => upstream.destroy());
    });
    outgoing.end();
  }

  close(): void {
    this.#agent.destroy();
  }

  /** Returns null if the request is invalid. */
  #request(url: URL | null, { method, rawHeaders }: IncomingMessage): ClientRequest | null {
    if (url === null || !['http:', 'https:'].includes(url.protocol)) return null;
    const headers = [...without(NOT_FORWARDED, rawHeaders), 'X-Forwarded-Proto', url.protocol.slice(0, -1)];
    const path = `${url.pathname}${url.search}`;
    // A browser accepts responses that the strict parser rejects, such as those with bare line feeds.
    const parsing = { insecureHTTPParser: true, maxHeaderSize: 256 * 1024 };
    return attempt(() => request({ agent: this.#agent, host: url.origin, method, path, headers, ...parsing }));
  }

  async #open(origin: URL): Promise<Duplex> {
    for (const endpoint of listEndpoints(this.#routes, origin)) {
      const socket = await this.#connectWithinLimit(endpoint);
      if (socket === null) continue;
      // The agent expects these methods of a TCP socket.
      if (!endpoint.isTls) return Object.assign(socket, { ref: () => socket, setTimeout: () => socket });
      const isName = isIP(origin.hostname.replace(/^\[|\]$/gu, '')) === 0;
      // The run's own steps judge the certificate, which a new site may only get after the cutover.
      const secured = connectTls({
        socket,
        rejectUnauthorized: false,
        ...(isName ? { servername: origin.hostname } : {}),
      });
      return secured.once('close', () => socket.destroy());
    }
    throw new Error(`Nothing in it serves ${origin.origin}.`);
  }

  async #connectWithinLimit({ port, service }: Endpoint): Promise<Duplex | null> {
    if (this.#connections >= MAX_CONNECTIONS) throw new Error('The page has opened too many connections.');
    const release = (): void => void (this.#connections -= 1);
    let socket: Duplex | null = null;
    this.#connections += 1;
    try {
      socket = await this.#connect({ port, service, addresses: this.#routes.addresses });
      return socket;
    } finally {
      if (socket === null) release();
      else socket.once('close', release);
    }
  }
}

/** @param rawHeaders Alternating names and values. */
function without(names: RegExp, rawHeaders: readonly string[]): string[] {
  return rawHeaders.filter((_, index) => !names.test(rawHeaders[index - (index % 2)] ?? ''));
}
