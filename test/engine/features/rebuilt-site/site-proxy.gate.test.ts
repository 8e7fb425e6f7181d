/** Runs the proxy and real relays, with curl as the client. This machine's network stands in for a throwaway host. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { buffer } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { runTool } from '../../../../electron/engine/base/tool/run-tool.ts';
import { askProgram } from '../../../../electron/engine/base/tool/start-attached.ts';
import { type SiteProxy, startSiteProxy } from '../../../../electron/engine/features/rebuilt-site/site-proxy.ts';
import { type ConnectToHost, createConnector } from '../../../../electron/engine/sandbox/connect-to-host.ts';
import { formatPreviewCommands } from '../../../../electron/engine/features/rebuilt-site/live-site.ts';
import { startPreviewProxy } from '../../../../electron/engine/features/rebuilt-site/preview-site.ts';

const env = { PATH: process.env['PATH'] ?? '' };
const FILE = randomBytes(150_000);
const seen: IncomingMessage[] = [];
const application = createServer((incoming, response) => {
  seen.push(incoming);
  if (incoming.url === '/echo') incoming.pipe(response);
  else if (incoming.url === '/file') incoming.socket.end(FILE);
  else if (incoming.url === '/invalid') incoming.socket.end('HTTP/1.1 042 Odd\r\n\r\n');
  else response.end(`${String(incoming.headers['x-forwarded-proto'])}://${incoming.headers.host}${incoming.url}\n`);
}).on('upgrade', (_incoming, socket) => {
  socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
  socket.pipe(socket);
});
const relay = createConnector(
  { runTool, env, dataDir: tmpdir() },
  { inNetwork: (argv) => argv, shell: async () => ({ stdout: 'localhost' }) },
);
const addresses = ['127.0.0.1'];
let port: number;
let proxy: SiteProxy;

beforeAll(async () => {
  await once(application.listen(0, '127.0.0.1'), 'listening');
  port = z.object({ port: z.int() }).parse(application.address()).port;
  const standInHost: ConnectToHost = async (target) => (target.port === port ? relay(target) : null);
  proxy = await startSiteProxy(standInHost, {
    sites: [{ url: new URL('http://wiki.invalid:3000'), port, isTls: false }],
    addresses,
  });
});
afterAll(() => {
  proxy.close();
  application.close();
});

const login = (): string => `${proxy.access.user}:${proxy.access.password}`;
const curl = (...args: string[]) =>
  askProgram(['curl', '-sSk', '--proxy', `127.0.0.1:${proxy.access.port}`, ...args], env);

it.each(['http', 'https'])('refuses %s without the password', async (scheme) => {
  const before = seen.length;
  for (const credentials of [[], ['-U', 'rehearsal:wrong']])
    expect((await curl(...credentials, '--include', `${scheme}://wiki.invalid/`)).stdout).toContain('407');
  expect(seen).toHaveLength(before);
});

it('serves the public HTTPS address from a plain port, and reuses the connection', async () => {
  const urls = ['https://public.invalid/a?b=1', 'https://public.invalid/c', 'http://wiki.invalid:3000/'];
  expect((await curl('-U', login(), ...urls)).stdout).toBe(`${urls.join('\n')}\n`);
  expect(seen.at(-2)?.socket).toBe(seen.at(-3)?.socket);
  expect(seen.at(-1)?.headers).not.toHaveProperty('proxy-authorization');
});

it('reconnects after the application has closed an idle connection', async () => {
  const url = 'http://wiki.invalid:3000/';
  await curl('-U', login(), url);
  application.closeIdleConnections();
  expect((await curl('-U', login(), url)).stdout).toBe(`${url}\n`);
});

it('survives an invalid response, and names a closed port', async () => {
  await curl('-U', login(), 'http://wiki.invalid:3000/invalid');
  expect((await curl('-U', login(), 'http://wiki.invalid:81/')).stdout).toContain(
    'Nothing in it serves http://wiki.invalid:81.',
  );
});

it('carries a large binary body in both directions', async () => {
  const body = randomBytes(4_000_000);
  const headers = { 'Proxy-Authorization': `Basic ${btoa(login())}` };
  const options = {
    host: '127.0.0.1',
    port: proxy.access.port,
    method: 'POST',
    path: 'http://wiki.invalid:3000/echo',
    headers,
  };
  const answer = await new Promise<IncomingMessage>((resolve) => request(options, resolve).end(body));
  expect((await buffer(answer)).equals(body)).toBe(true);
});

it('carries a WebSocket', async () => {
  const socket = connect(proxy.access.port, '127.0.0.1');
  const exchange = async (text: string): Promise<string> => {
    socket.write(text);
    return String(await once(socket, 'data'));
  };
  await exchange(`CONNECT wiki.invalid:3000 HTTP/1.1\r\nProxy-Authorization: Basic ${btoa(login())}\r\n\r\n`);
  const upgrade = 'GET / HTTP/1.1\r\nHost: wiki.invalid:3000\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n';
  expect(await exchange(upgrade)).toContain('101');
  expect(await exchange('ping')).toBe('ping');
  socket.destroy();
});

it('keeps the end of a response for a slow reader', async () => {
  const socket = (await relay({ port, addresses })) ?? expect.fail('not connected');
  socket.write('GET /file HTTP/1.0\r\n\r\n');
  await delay(1_500);
  expect((await buffer(socket)).equals(FILE)).toBe(true);
});

it('does not look up a name that the host gives as an address', async () => {
  expect(await relay({ port, addresses, service: 'web' })).toBeNull();
});

it('reaches a live site at its new address, through the proxy and with the printed command', async () => {
  const site = { system: 'wiki', url: new URL('http://wiki.invalid'), address: '127.0.0.1', port, isTls: false };
  const live = await startPreviewProxy(site);
  const { user, password, port: own } = live.access;
  const proxied = await askProgram(['curl', '-x', `http://${user}:${password}@127.0.0.1:${own}`, site.url.href], env);
  live.close();
  expect(proxied.stdout).toContain('http://wiki.invalid/');
  expect((await askProgram(['sh', '-c', formatPreviewCommands(site).curl], env)).stdout).toContain('//wiki.invalid/');
  await expect(startPreviewProxy({ ...site, port: own })).rejects.toThrow('cannot reach wiki.invalid');
});
