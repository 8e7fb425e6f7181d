// @needs restic
/** Tests connecting to an object store: region selection, proxies and an unresponsive store. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import type { ProbeResult } from '../../../electron/contract/readiness.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { makeBench } from '../../support/probe.ts';
import { proveOnce } from '../../support/prove.ts';
import { isLongRun } from '../../support/property-seed.ts';

const bench = makeBench({ password: 'the lamp is lit at nine' });
const KEYS = { AWS_ACCESS_KEY_ID: 'lantern', AWS_SECRET_ACCESS_KEY: 'a wick and some oil' };
const LISTING =
  '<ListBucketResult><Contents><Key>shop.sql</Key><Size>0</Size><LastModified>2026-01-02T03:04:05Z</LastModified></Contents></ListBucketResult>';
afterAll(() => bench.remove());

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${z.object({ port: z.number() }).parse(server.address()).port}`;
}

function check(endpoint: string, env: Record<string, string> = {}): Promise<ProbeResult> {
  const probe = { kind: 'backup', engine: 'tar', level: 'seen', at: 's3://lamps/shop*', endpoint } as const;
  return bench.probe(probe, { credentialsEnv: { ...KEYS, ...env } });
}

describe('an object store', () => {
  it('in another region reports it, and is read with --region', async () => {
    const endpoint = await serve(({ headers }, response) => {
      if (headers.authorization?.includes('/garage/s3/') === true) response.end(LISTING);
      else response.writeHead(400).end('<Error><Code>AuthorizationHeaderMalformed</Code></Error>');
    });
    expect(await check(endpoint)).toMatchObject({ outcome: 'unknown', evidence: { reason: 'region' } });
    const words = ['s3://lamps/shop.sql', '--endpoint', endpoint, '--region', 'garage'];
    const { proof } = await proveOnce({ ...KEYS, NO_PROXY: '127.0.0.1' }, ...words);
    expect(proof).toMatchObject({ evidence: { fault: 'empty' }, backup: { source: { region: 'garage' } } });
  });

  it('is reached through the proxy, unless NO_PROXY names it', async () => {
    const asked = new Set<string>();
    const noting =
      (name: string): RequestListener =>
      (_request, response) => {
        asked.add(name);
        response.writeHead(403).end();
      };
    const endpoint = await serve(noting('store'));
    const HTTP_PROXY = await serve(noting('proxy'));
    await check(endpoint, { HTTP_PROXY });
    expect([...asked]).toEqual(['proxy']);
    asked.clear();
    await check(endpoint, { HTTP_PROXY, NO_PROXY: '127.0.0.1' });
    expect([...asked]).toEqual(['store']);
  });

  it('that stops working terminates the waiting restic process', async () => {
    let asked = 0;
    const endpoint = await serve(({ headers }, response) => {
      const isOurs = headers['user-agent']?.includes('aws-sdk-js') === true;
      if (isOurs) response.writeHead((asked += 1) === 1 ? 200 : 503).end();
    });
    const system = systemClock();
    const clock = { ...system, sleep: (ms: number, signal?: AbortSignal) => system.sleep(ms / 100, signal) };
    const found = await bench.probe(
      { kind: 'backup', engine: 'restic', level: 'listed', at: 's3://lamps', endpoint, cipher: { secret: 'password' } },
      { credentialsEnv: KEYS, clock },
    );
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'server-error' } });
  });

  it.runIf(isLongRun).each<[string, RequestListener]>([
    ['at once', () => {}],
    ['in its answer', (_request, response) => void response.write(LISTING.slice(0, 40))],
  ])('that stops responding %s times out', { timeout: 150_000 }, async (_, listener) => {
    expect(await check(await serve(listener))).toMatchObject({
      outcome: 'unknown',
      evidence: { reason: 'unreachable' },
    });
  });
});
