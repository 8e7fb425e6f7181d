import { expect, it } from 'vitest';
import { NO_LINKS } from '../../../../electron/contract/links.ts';
import { findTlsEnd } from '../../../../electron/engine/snapshots/sources/survey-server.ts';
import { sampleReading } from '../../../support/snapshots.ts';

it('asks for no certificate if a proxy issues them with its local CA', async () => {
  const { deployment } = await sampleReading();
  const proxy = { workload: 'caddy', at: { unit: 'caddy' }, own_urls: null, static_upstreams: [] };
  const authority = { chain: '', path: '/data/caddy/pki/authorities/local/root.crt', names: ['wiki.example.com'] };
  const endOf = (more: object) =>
    findTlsEnd({ ...deployment, certificates: [], links: { ...NO_LINKS, proxies: [{ ...proxy, ...more }] } });
  expect(await endOf({ authority })).toBe('local-ca');
  expect(await endOf({})).not.toBe('local-ca');
});
