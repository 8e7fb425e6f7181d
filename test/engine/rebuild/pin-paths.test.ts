/** Tests that a rebuilt Compose project has production's paths, under any account. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { withPinnedPaths } from '../../../electron/engine/platforms/compose/rebuild/pin-paths.ts';
import { projectOf } from '../../../electron/engine/platforms/compose/rebuild/project.ts';
import { storeSnapshot } from '../../support/snapshots.ts';
import { sampleShop } from './sample-shop.ts';

const home = mkdtempSync(join(tmpdir(), 'pin-paths-'));
afterAll(() => rmSync(home, { recursive: true }));
const shop = await storeSnapshot(home, await sampleShop());

/** @param source What production mounts at /in. */
function pin(compose: string, source: string, env = ''): string {
  const runtime = { ...projectOf(shop), folder: '/srv/a', files: ['/srv/a/compose.yaml'], env_files: [] };
  const mounts = [{ kind: 'bind' as const, source, target: '/in', is_read_only: false }];
  const ports = [9100, 0].map((port) => ({ address: '127.0.0.1', port, protocol: 'tcp' as const, inner_port: 91 }));
  const workloads = shop.workloads.map((workload) => ({ ...workload, mounts, ports }));
  const files = Object.entries({ 'compose.yaml': compose, '.env': env }).map(([name, text]) => ({
    path: `/srv/a/${name}`,
    kind: 'file' as const,
    uid: 0,
    gid: 0,
    mode: 0o644,
    content: Buffer.from(text),
  }));
  return Buffer.from(withPinnedPaths({ ...shop, runtime, workloads }, files)[0]?.content ?? []).toString();
}

const mounting = (mount: string): string => `services:\n  web:\n    volumes:\n      - ${mount} # Inbox\n`;

it.each([
  ['~/in/:/in:ro', '', '/home/ann/in', '"/home/ann/in/:/in:ro"'],
  ['${HOME}/in:/in', "HOME='/home/ann'", '/home/ann/in', '"/home/ann/in:/in"'],
  ['${DATA}/in:/in', 'DATA=$HOME/data', '/home/a $b/data/in', '"/home/a $$b/data/in:/in"'],
  ['${DATA:-~/in}:/in', '', '/home/ann/in', '"/home/ann/in:/in"'],
  ['./$USER:/in', '', '/srv/a/ann', '"./ann:/in"'],
  ['$PWD/in:/in', '', '/srv/in', '"/srv/in:/in"'],
  ['$PWD/in:/in', '', '/srv/a/in', '$PWD/in:/in'],
  ['${DATA}:/in', 'DATA=/mnt/in', '/mnt/in', '${DATA}:/in'],
  ['{ type: bind, source: ~/in, target: /in }', '', '/opt/in', '{ type: bind, source: "/opt/in", target: /in }'],
])('pins %s with the variables %j, if needed for %s', (written, env, source, pinned) => {
  expect(pin(mounting(written), source, env)).toBe(mounting(pinned));
});

it('pins every path on the host, and nothing else', () => {
  const compose = (path: (name: string) => string): string => `x-base: &base
  env_file: [${path('ä.env')}]
services:
  web:
    <<: *base
    command: ~/run
    environment: { file: ~/own }
    volumes: [${path('in:/in')}]
secrets: { key: { file: ${path('key')} } }
configs: { site: { file: ${path('site')} } }
volumes: { data: { driver_opts: { o: bind, device: ${path('data')} } } }
`;
  const written = compose((name) => `$HOME/${name}`);
  expect(pin(written, '/home/ann/in')).toBe(compose((name) => `"/home/ann/${name}"`));
});

it.each([
  ['9100:91', '"127.0.0.1:9100:91"'],
  ['${PORT}:91/tcp', '"127.0.0.1:${PORT}:91/tcp"'],
  ['${UNSET:-}:9100:91', '"127.0.0.1:9100:91"'],
  ['91', '"127.0.0.1::91"'],
  ['{ target: 91, published: 9100 }', '{ host_ip: "127.0.0.1", target: 91, published: 9100 }'],
  ['target: 91', 'host_ip: "127.0.0.1"\n        target: 91'],
  ['127.0.0.1:9100:91', '127.0.0.1:9100:91'],
  ['9100:91/udp', '9100:91/udp'],
])("keeps the port %s on production's address", (written, pinned) => {
  const publishing = (port: string): string => `services:\n  web:\n    ports:\n      - ${port} # Metrics\n`;
  expect(pin(publishing(written), '/in', 'PORT=9100')).toBe(publishing(pinned));
});
