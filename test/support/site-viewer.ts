/** Drives the viewer of a rebuilt site, which a window under test has started. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { chromium, type Page } from 'playwright';
import { expect, onTestFinished, vi } from 'vitest';
import { z } from 'zod';

const SLOW = { timeout: 60_000, interval: 200 };
const Bound = z.object({ port: z.int() });

/** The window must already report the site as open, because the screenshot is taken by a viewer too. */
export async function attachToViewer(dataDir: string): Promise<{ frame: Page; site: Page }> {
  const file = await vi.waitUntil(() => globSync(join(dataDir, 'scratch/*/window/DevToolsActivePort'))[0], SLOW);
  const browser = await chromium.connectOverCDP(`http://127.0.0.1:${Number.parseInt(readFileSync(file, 'utf8'), 10)}`);
  const pages = (): Page[] => browser.contexts().flatMap((context) => context.pages());
  const pageAt = (prefix: string) => vi.waitUntil(() => pages().find((page) => page.url().startsWith(prefix)), SLOW);
  return { frame: await pageAt('data:'), site: await pageAt('http') };
}

/** Without a native key code, Chromium would only send the key to the page, and not to its window. */
export async function pressF6(page: Page): Promise<void> {
  const session = await page.context().newCDPSession(page);
  const key = { key: 'F6', code: 'F6', windowsVirtualKeyCode: 117, nativeVirtualKeyCode: 72 };
  await session.send('Input.dispatchKeyEvent', { type: 'rawKeyDown', ...key });
}

/** Makes the page try to reach Blackstart, and listeners that this test starts on the laptop. */
export async function expectConfined(site: Page, file: string): Promise<void> {
  const reached: string[] = [];
  const tcp = createServer((socket) => reached.push('tcp') && socket.destroy()).listen(0, '127.0.0.1');
  const udp = createSocket('udp4', () => reached.push('udp')).bind(0, '127.0.0.1');
  await Promise.all([once(tcp, 'listening'), once(udp, 'listening')]);
  onTestFinished(() => void tcp.close(() => udp.close()));
  const { port } = Bound.parse(tcp.address());
  const udpAddress = `127.0.0.1:${udp.address().port}`;
  const found = await site.evaluate(`(async () => {
    document.title = 'Production';
    const urls = ['stun:${udpAddress}', 'turn:127.0.0.1:${port}?transport=tcp'];
    const peer = new RTCPeerConnection({ iceServers: [{ urls, username: 'a', credential: 'b' }] });
    peer.createDataChannel('probe');
    await peer.setLocalDescription();
    new WebTransport('https://${udpAddress}').ready.catch(() => {});
    for (const host of ['127.0.0.1:${port}', 'localhost:${port}']) {
      document.head.append(Object.assign(document.createElement('link'), { rel: 'preconnect', href: 'https://' + host }));
      await fetch('http://' + host, { mode: 'no-cors' }).catch(() => {});
      await new Promise((resolve) => (new WebSocket('wss://' + host).onclose = resolve));
    }
    const canRead = (url) => fetch(url, { mode: 'no-cors' }).then(() => true, () => false);
    return {
      globals: ['blackstart', 'require', 'process'].filter((name) => name in window),
      reads: [await canRead('app://blackstart/index.html'), await canRead('file://${file}')],
      popup: window.open('app://blackstart/index.html'),
      permission: await Notification.requestPermission(),
    };
  })()`);
  expect(found).toEqual({ globals: [], reads: [false, false], popup: null, permission: 'denied' });
  await site.evaluate(`void window.open('http://127.0.0.1:${port}/')`);
  await site.getByText(`Nothing in it serves http://127.0.0.1:${port}.`).waitFor();
  expect(reached).toEqual([]);
}
