// @needs hosts, docker
/** Two applications behind an nginx that names their containers, and then behind a proxy that nothing can read. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { needsOf } from '../../electron/contract/links.ts';
import { openSource } from '../../electron/engine/platforms/open-source.ts';
import { SnapshotCatalog } from '../../electron/engine/snapshots/store/catalog.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { loadImage } from '../support/hosts/images.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { composeUp } from '../support/hosts/projects/office/compose-up.ts';
import { installCertificate, openBrowser, UNTIL_UP } from '../support/hosts/projects/project.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { sourceFolder } from '../support/source-folder.ts';

const SLOW = { timeout: FIRST_START_MS };
const APPLICATIONS = ['rota', 'menu'];
const GATEWAY = {
  image: 'nginx:1.22',
  ports: ['443:443'],
  networks: ['front'],
  volumes: ['./sites:/etc/nginx/conf.d:ro', './certs:/certs:ro'],
};
const DEFAULT_SITE = `ssl_certificate /certs/fullchain.pem;
ssl_certificate_key /certs/privkey.pem;
server { listen 443 ssl default_server; return 404; }`;

let lab: HostLab;
let host: Host;
let cli: CommandFolder;

beforeAll(async () => {
  lab = await startHostLab();
  cli = commandFolder({ ...lab.env, ...OPERATOR_ENV, PATH: await pathWithCompose() });
  host = await lab.startHost({ engine: 'docker' });
  await loadImage(host, 'busybox');
  await loadImage(host, 'nginx');
  await host.run('docker network create front');
  for (const name of APPLICATIONS) {
    await host.write(`/srv/${name}/www/index.html`, `<title>${name}</title><h1>This week's ${name}</h1>`);
    const environment = name === 'rota' ? { SITE_URL: 'https://rota.example.com' } : {};
    const service = { image: 'busybox:1', init: true, command: 'httpd -f -p 8080 -h /www', volumes: ['./www:/www:ro'] };
    await composeUp(host, name, { [name]: { ...service, environment, networks: ['front'] } });
    const site = `server { listen 443 ssl; server_name ${name}.example.com; location / { proxy_pass http://${name}:8080; } }`;
    await host.write(`/srv/edge/sites/${name}.conf`, site);
  }
  await host.write('/srv/edge/sites/default.conf', DEFAULT_SITE);
  await installCertificate(lab, host, { hostName: '*.example.com', folder: '/srv/edge/certs' });
  await composeUp(host, 'edge', { gateway: GATEWAY });
}, FIRST_START_MS);

afterAll(async () => {
  await lab.close();
  cli.remove();
});

async function succeed(...args: string[]): Promise<void> {
  const { status, stdout, stderr } = await cli.run(...args, '--by', 'Kim', ...UNLOCK);
  expect(status, stdout + stderr).toBe(0);
}

async function add(name: string, ...options: string[]): Promise<string> {
  const args = ['system', 'add', name, '--from', host.url, '--yes', '--sign', '--no-rehearse', '--by', 'Kim'];
  const { stdout, stderr } = await cli.run(...args, ...options, ...UNLOCK);
  return stdout + stderr;
}

async function rowOfRota(): Promise<SystemRow | undefined> {
  const { systems } = z
    .object({ systems: z.array(SystemRow) })
    .parse((await cli.run('system', 'list', '--json')).json());
  return systems.find(({ system }) => system === 'rota');
}

it('is not ready until its proxy is a system', SLOW, async () => {
  const output = await add('rota', '--health-check', 'https://rota.example.com/');
  expect(await rowOfRota(), output).toMatchObject({
    verdict: 'not-ready',
    because: expect.stringContaining('edge-gateway-1'),
  });
  const ofEdge = await add('edge');
  expect((await rowOfRota())?.depends_on, ofEdge).toEqual(['edge']);
});

it('reads the same through a read-only key', SLOW, async () => {
  await succeed('system', 'access', 'rota', '--install');
  await succeed('system', 'refresh', 'rota');
  expect(new SnapshotCatalog(cli.data).ids('rota')).toHaveLength(1);
});

it('is rehearsed through the proxy, although another upstream is missing', SLOW, async () => {
  await succeed('rehearse', 'rota', '--answers', cli.write('none.yaml', '{}'));
  const row = await rowOfRota();
  expect(row, JSON.stringify(row)).toMatchObject({
    verdict: 'ready',
    because: expect.stringContaining('matched production'),
    prerequisites: { tls: { state: 'ok' } },
  });
});

it('finds an unknown proxy by a request, or else suspects it', SLOW, async () => {
  const entrypoint = ['sh', '-c', "cp /usr/sbin/nginx /tmp/doorman && exec /tmp/doorman -g 'daemon off;'"];
  await composeUp(host, 'edge', { gateway: { ...GATEWAY, entrypoint } });
  await openBrowser(lab, 'rota.example.com', host.address)('/', ...UNTIL_UP);
  const read = async (compose: string) => {
    const definition = { places: { server: { ssh: `root@${host.address}` } } };
    const source = openSource(sourceFolder(lab.env), { settings: { compose, on: 'server' }, definition, baseDir: '/' });
    return needsOf((await source.read(new AbortController().signal)).deployment);
  };
  expect(await read('rota')).toMatchObject([{ found_by: 'request', routes: [{ url: 'https://rota.example.com/' }] }]);
  expect(await read('menu')).toMatchObject([{ found_by: 'port', ports: [443] }]);
});
