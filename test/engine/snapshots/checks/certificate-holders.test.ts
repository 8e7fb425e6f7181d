import { expect, it } from 'vitest';
import { NO_LINKS } from '../../../../electron/contract/links.ts';
import { warnOfCertificates } from '../../../../electron/engine/snapshots/checks/certificate-holders.ts';
import { judgeCoverage } from '../../../../electron/engine/snapshots/checks/judge-coverage.ts';
import { sampleShop } from '../../rebuild/sample-shop.ts';

it('warns of the volume with a local CA and the folder with a private key, and of nothing else', async () => {
  const { deployment: shop } = await sampleShop();
  const mounts = [{ kind: 'volume' as const, source: 'uploads', target: '/data', is_read_only: false }];
  const authority = { chain: '', path: '/data/pki/root.crt', names: [] };
  const proxy = { workload: 'proxy', at: { program: '' }, own_urls: null, static_upstreams: [], authority };
  const deployment = {
    ...shop,
    workloads: shop.workloads.map((workload) => ({ ...workload, mounts })),
    links: { ...NO_LINKS, proxies: [proxy] },
    certificates: [
      { path: 'a.crt', chain: '', key_path: 'a.key', key_matches: true, in_data: 'folder:/srv/shop/media' },
    ],
  };
  expect(shop.data.map((item) => warnOfCertificates(deployment, item))).toEqual([
    undefined,
    expect.stringContaining('the local CA of proxy'),
    expect.stringContaining('a TLS certificate'),
  ]);
});

it('does not claim that excluded data needs no backup', async () => {
  const { deployment } = await sampleShop();
  const excluded = deployment.data.map(({ id }) => id);
  expect(judgeCoverage(deployment, [], excluded).text).toMatch(/^No data is backed up\. Excluded: /u);
});
