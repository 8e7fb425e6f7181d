import { once } from 'node:events';
import { createServer } from 'node:https';
import { expect, it, onTestFinished } from 'vitest';
import { HEALTH_CERTIFICATE } from '../../../electron/contract/rebuild.ts';
import { DAY_MS } from '../../../electron/contract/wording.ts';
import { makeServerCertificate, type ServerCertificate } from '../../../electron/engine/base/secrets/certificates.ts';
import { checkCertificates } from '../../../electron/engine/rebuild/expired-certificates.ts';
import { sampleReading } from '../../support/snapshots.ts';
import { createLocalHost } from './local-host.ts';
import { runVerb } from '../../../electron/engine/platforms/run-verb.ts';
import type { RebuildContext } from '../../../electron/engine/rebuild/context.ts';
import { problemOf } from '../../support/rebuild-context.ts';

const issue = (daysAgo: number) =>
  makeServerCertificate({ names: ['wiki.test'], addresses: [], days: 30, now: Date.now() - daysAgo * DAY_MS });
const expired = await issue(40);
const renewed = await issue(0);

const stored = ({ certificate, ca }: ServerCertificate) => ({
  path: '/etc/wiki/tls.crt',
  chain: certificate + ca,
  key_path: '/etc/wiki/tls.key',
  key_matches: true,
  in_data: null,
});

async function serve({ certificate, key }: ServerCertificate) {
  const server = createServer({ cert: certificate, key }, (_, response) => response.end('Minutes'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = server.address();
  const host = await createLocalHost(() => sampleReading({ deployment: { certificates: [stored(expired)] } }));
  const http = `https://wiki.test:${typeof address === 'object' ? address?.port : ''}/`;
  const check = (contains = 'Minutes', more: Partial<RebuildContext> = {}) => {
    const page = { url: http, status: 200, contains, within: '0s' };
    return problemOf(runVerb({ do: 'request-page', page }, { ...host.context, ...more }));
  };
  return { ...host, check };
}

it('names the expiry and the files before the rebuild, unless the snapshot has the renewal', async () => {
  const { snapshot } = await serve(expired);
  expect(await checkCertificates(snapshot, Date.now())).toMatchObject([
    {
      outcome: 'warn',
      text: expect.stringContaining('wiki.test expired on'),
      fix: expect.stringMatching(/tls\.crt.*tls\.key/u),
    },
  ]);
  const certificates = [expired, renewed].map(stored);
  expect(await checkCertificates({ ...snapshot, certificates }, Date.now())).toEqual([]);
});

it('continues with a warning if the data is served, and hands over the renewal', async () => {
  const { check, values, handOver } = await serve(expired);
  expect(await check()).toBeUndefined();
  expect(values[HEALTH_CERTIFICATE]).toContain('expired on');
  expect((await handOver()).action_items).toContain('Renew the expired certificate for wiki.test in /etc/wiki/tls.crt');
});

it('fails without the data, and in a rehearsal', async () => {
  const { check } = await serve(expired);
  expect(await check('Agenda')).toMatch(/does not contain “Agenda”.*expired on/u);
  expect(await check('Minutes', { isLive: false })).toMatch(/the expected text.*expired on/u);
});

it('fails for an untrusted certificate, and asks for no renewal once a trusted one is served', async () => {
  const { check, snapshot, handOver } = await serve(renewed);
  expect(await check()).toMatch(/the expected text.*The certificate was rejected/u);
  const trusting = { ...snapshot, certificates: [stored(renewed)] };
  expect(await check('Minutes', { snapshot: () => trusting })).toBeUndefined();
  expect((await handOver()).action_items.join()).not.toContain('certificate');
});

it('shows the reason that curl gives before its advice', async () => {
  const { check, context, values } = await serve(renewed);
  await check();
  const { error } = await context.host.try(['curl', '-sS', '--noproxy', '*', `https://${values['health_endpoint']}/`]);
  expect(error).toMatch(/^curl: \(60\) SSL/u);
});
