import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createNeed } from '../../../electron/contract/links.ts';
import { missingService } from '../../../electron/engine/comparison/services/judge-state.ts';
import { findClosedPorts } from '../../../electron/engine/platforms/links/closed-ports.ts';
import { outsideDatabase } from '../../../electron/engine/platforms/links/connection-settings.ts';
import { findServices } from '../../../electron/engine/platforms/links/find-services.ts';
import { linksWith, mergeNeeds } from '../../../electron/engine/platforms/links/merge-needs.ts';
import { parseNeighbours } from '../../../electron/engine/platforms/links/neighbours.ts';
import { RoutedProxy } from '../../../electron/engine/platforms/links/routed-proxy.ts';
import { readCaddy } from '../../../electron/engine/platforms/links/routes/caddy.ts';
import { readNginx } from '../../../electron/engine/platforms/links/routes/nginx.ts';
import type { ProxyReader } from '../../../electron/engine/platforms/links/routes/route.ts';
import { readTraefik } from '../../../electron/engine/platforms/links/routes/traefik.ts';
import { ServerMap } from '../../../electron/engine/platforms/links/server-map.ts';
import type { Instance } from '../../../electron/engine/snapshots/sources/measure/services/instance.ts';
import { sampleReading } from '../../support/snapshots.ts';
import { findOutsideRoutes } from '../../../electron/engine/platforms/links/read-links.ts';
import { withStoppedProxies } from '../../../electron/engine/platforms/links/stopped-proxies.ts';
import { linkSystems } from '../../../electron/engine/snapshots/links/link-systems.ts';

const published = (...pairs: [number, number][]) =>
  Object.fromEntries(pairs.map(([port, inner]) => [`${inner}/tcp`, [{ HostIp: '', HostPort: String(port) }]]));

function container(name: string, pid: number, program: string, networks: string[], ports = {}, labels = {}): string {
  const attached = networks.map((network) => [network, { IPAddress: `172.20.${network.length}.${pid}`, Aliases: [] }]);
  return [
    `container ${JSON.stringify([name, `/${name}`, 'own/image', pid, 'default', Object.fromEntries(attached), ports])}`,
    ...Object.entries({ 'com.docker.compose.project': name, 'com.docker.compose.config-hash': '0', ...labels }).map(
      (label) => `label ${JSON.stringify(label)}`,
    ),
    `process ${pid} 2 ${program}`,
  ].join('\n');
}

const LISTING = [
  container('edge', 10, 'nginx', ['front'], published([80, 80], [443, 443], [9443, 4430])),
  container('web', 11, 'node', ['front', 'back'], published([8100, 8000]), {
    'traefik.enable': 'true',
    'traefik.http.routers.Web.rule': 'Host(`shop.example.org`) || Host(`www.example.org`)',
    'traefik.http.routers.Web.middlewares': 'sso@file',
  }),
  container('wiki', 12, 'php', ['front'], {}, { 'traefik.http.routers.wiki.rule': 'Host(`off.example.org`)' }),
  container('login', 13, 'sso', ['front']),
  container('store', 14, 'postgres', ['back']),
  'listen 00000000:0CEA 20\nprocess 20 1 mariadbd\nunit 20 mariadb.service',
  'listen 00000000:0019 21\nprocess 21 1 master\nunit 21 postfix@-.service',
].join('\n');

function serverOf(own: string, peers: Instance['peers'] = [], listing = LISTING): ServerMap {
  const instance: Instance = {
    id: own,
    pid: 0,
    status: missingService(own),
    users: [],
    mounts: [],
    listeners: [],
    peers,
    addresses: [],
    published: [],
    hostNames: [],
    diagnosis: '',
  };
  return new ServerMap(parseNeighbours(listing, [instance]), { name: 'app1', ip_addresses: ['192.0.2.10'] }, []);
}

function standInProxy(files: Record<string, string>, options: Record<string, string> = {}): ProxyReader {
  return {
    folder: '/',
    options: new Map(Object.entries(options)),
    variable: async (name) => (name === 'ZONE' ? 'example.org' : ''),
    files: async (pattern) =>
      Object.entries(files).flatMap(([path, text]) => (posix.matchesGlob(path, pattern) ? { path, text } : [])),
  };
}

async function edgeFor(own: string, read: typeof readTraefik, reader: ProxyReader): Promise<RoutedProxy> {
  const server = serverOf(own);
  const edge = server.all.find(({ name }) => name === 'edge');
  if (edge === undefined) throw new Error('the listing has no proxy');
  return new RoutedProxy(server, edge, await read(reader, server.all), []);
}

const NGINX = standInProxy({
  '/etc/nginx/nginx.conf': `http { log_format json '{"a":1;}'; upstream pool { server web:8000; } include sites/*; }`,
  '/etc/nginx/sites/all': `
    server { listen 80; listen [::]:443 ssl; server_name shop.example.org www.example.org;
      auth_request /check; location = /check { internal; proxy_pass http://login/verify; }
      location / { proxy_pass http://pool; } location /api/ { proxy_pass http://192.0.2.10:8100; } }
    server { listen 4430 ssl; server_name docs.example.org; set $app wiki;
      # location / { proxy_pass http://web; }
      location /wiki/ { proxy_pass http://$app:80$request_uri; } }`,
});
const CADDY = standInProxy({
  '/Caddyfile':
    '{\n email it@example.org\n}\n(app) {\n forward_auth login:80\n reverse_proxy {args[0]}\n}\nimport sites/*',
  '/sites/all': `shop.{$ZONE},
    www.{$ZONE} {
      import app web:8000
    }
    *.example.org:4430 {
      @docs host docs.example.org
      handle @docs {
        reverse_proxy /wiki/* {
          to {$WIKI:wiki}:80
        }
      }
    }`,
});
const TRAEFIK = standInProxy({
  '/etc/traefik/traefik.yml': `
    entryPoints: { web: { address: ':80' }, secure: { address: ':443', http: { tls: {} } }, odd: { address: ':4430' } }
    providers: { docker: { exposedByDefault: false }, file: { directory: /rules } }`,
  '/rules/sso.yaml': 'http: { middlewares: { sso: { forwardAuth: { address: "http://login/verify" } } } }',
  '/rules/more/docs.toml': `[http.routers.docs]
    rule = "Host(\`docs.example.org\`) && PathPrefix(\`/wiki/\`)"
    entryPoints = ["odd"]
    service = "docs"
    [http.routers.docs.tls]
    [[http.services.docs.loadBalancer.servers]]
    url = "http://wiki"`,
});

describe('the routes of a proxy', () => {
  it.each<[string, typeof readTraefik, ProxyReader]>([
    ['nginx', readNginx, NGINX],
    ['Caddy', readCaddy, CADDY],
    ['Traefik', readTraefik, TRAEFIK],
  ])('give each application its own URLs: %s', async (_, read, reader) => {
    const needsOf = async (own: string) =>
      mergeNeeds((await edgeFor(own, read, reader)).listNeeds()).map(({ name, routes }) => [
        name,
        ...routes.map(({ url }) => url).toSorted(),
      ]);
    expect(await needsOf('web')).toEqual([
      ['edge', 'https://shop.example.org/', 'https://www.example.org/'],
      ['login'],
    ]);
    expect(await needsOf('wiki')).toEqual([['edge', 'https://docs.example.org:9443/wiki/']]);
    expect(await needsOf('store')).toEqual([]);
    expect((await edgeFor('web', read, reader)).routing.isComplete).toBe(true);
  });

  it('show what it serves alone, and the names without which it does not start', async () => {
    expect((await edgeFor('edge', readNginx, NGINX)).describeShared('edge')).toMatchObject({
      own_urls: ['https://docs.example.org:9443/'],
      static_upstreams: ['login', 'web'],
    });
  });

  it('give a whole server the sites of its units and programs, but not those of containers', async () => {
    const others = 'listen 00000000:0050 30\nprocess 30 1 nginx\nlisten 0100007F:0BB8 31\nprocess 31 1 node';
    const server = serverOf('none', [], `${LISTING.replace('"80"', '"81"')}\n${others}`);
    const nginx = server.all.find(({ at }) => 'program' in at && at.program === 'nginx') ?? expect.fail('no proxy');
    const sites = Object.entries({ notes: 3000, mail: 25, shop: 8100 }).map(
      ([name, port]) =>
        `server { server_name ${name}.example.org; location / { proxy_pass http://127.0.0.1:${port}; } }`,
    );
    const routing = await readNginx(standInProxy({ '/n': `http { ${sites.join(' ')} }` }, { c: '/n' }));
    expect(new RoutedProxy(server, nginx, routing, []).describeShared('nginx', true)?.own_urls?.toSorted()).toEqual([
      'http://mail.example.org/',
      'http://notes.example.org/',
    ]);
  });

  it.each<[string, typeof readTraefik, ProxyReader]>([
    [
      'an upstream from the request',
      readNginx,
      standInProxy({ '/n': 'http { server { location / { proxy_pass http://$host; } } }' }, { c: '/n' }),
    ],
    ['a circular include', readNginx, standInProxy({ '/n': 'include /n;' }, { c: '/n' })],
    ['a resumed configuration', readCaddy, standInProxy({ '/Caddyfile': ':80' }, { resume: '' })],
    ['another provider', readTraefik, standInProxy({}, { 'providers.consul': '' })],
  ])('are incomplete with %s', async (_, read, reader) => {
    expect((await read(reader, [])).isComplete).toBe(false);
  });
});

it('fails a rebuild whose proxy does not listen, although no URL is known', async () => {
  const need = createNeed({ kind: 'proxy', name: 'edge', at: { unit: 'edge' }, found_by: 'route', ports: [443] });
  const { deployment } = await sampleReading({ deployment: { links: linksWith([need]) } });
  const stopped = LISTING.replace('process 10 2 nginx', '');
  expect(await findClosedPorts(deployment, [], async () => LISTING)).toEqual([]);
  expect(await findClosedPorts(deployment, [], async () => stopped)).toMatchObject([
    { difference: { effect: 'not-ready' } },
  ]);
});

describe('what an application uses', () => {
  async function found(variables: Record<string, string>, peers: Instance['peers'] = []): Promise<string[]> {
    const needs = findServices(serverOf('web', peers), await sampleReading({ secrets: variables }), []);
    return mergeNeeds(needs).map(({ kind, name, found_by, databases }) =>
      [kind, name, found_by, ...databases].join(' '),
    );
  }

  it("is not an application on the proxy's network, or the host's mail server", async () => {
    expect(await found({ THEME: 'wiki', SMTP_URL: 'smtp://192.0.2.10:25' })).toEqual(['database store network']);
  });

  it('is found in its settings', async () => {
    const variables = {
      DSN: 'postgres://u:p@store/orders',
      DB_HOST: 'host.docker.internal',
      DB_NAME: 'old',
      HELP_HOST: 'wiki',
    };
    expect(await found(variables)).toEqual([
      'database mariadb.service setting old',
      'database store setting orders',
      'service wiki setting',
    ]);
  });

  it('is found in its open connections', async () => {
    const peers = [
      { address: '172.20.4.14', port: 5432 },
      { address: '192.0.2.77', port: 3306 },
      { address: '192.0.2.78', port: 443 },
    ];
    expect(await found({}, peers)).toEqual(['database 192.0.2.77 connection', 'database store connection']);
  });

  it.each(['postgres://u:a@hidden/b@db/x', 'mysql://db/x?password=a@hidden', 'mongodb://db/x?password=a@hidden'])(
    'has no part of the password in %s',
    (url) => {
      expect(JSON.stringify(outsideDatabase(new Map([['URL', url]]), 'URL'))).not.toContain('hidden');
    },
  );
});

describe('the way to an application', () => {
  const through = (url: string) =>
    createNeed({
      kind: 'proxy',
      name: 'edge',
      at: { unit: 'edge' },
      found_by: 'route',
      routes: [{ url, address: '', workload: 'web' }],
    });

  it('is not a stopped container whose port another proxy has taken', () => {
    const old = container('old', 30, 'caddy', ['front'], published([443, 443])).replace('process 30 2 caddy', '');
    const namesIn = (listing: string) => serverOf('web', [], `${old}\n${listing}`).others.map(({ name }) => name);
    expect(namesIn(LISTING)).not.toContain('old');
    expect(namesIn(LISTING.replace('process 10 2 nginx', ''))).toContain('old');
  });

  it('stays open while its proxy is stopped, until that runs again or is excluded', async () => {
    const { deployment: before } = await sampleReading({
      deployment: { links: linksWith([through('https://shop.example.org/')]) },
    });
    const reading = { ...(await sampleReading({ deployment: { links: linksWith([]) } })), runningProxies: [] };
    const { deployment } = withStoppedProxies(reading, withStoppedProxies(reading, before).deployment);
    const unmetWith = (excluded: string[]) =>
      linkSystems([{ system: 'shop', deployment, excluded }]).get('shop')?.unmet;
    expect(unmetWith([])).toMatchObject([{ outcome: 'unknown', text: expect.stringContaining('was not running') }]);
    expect(unmetWith(['proxy:edge'])).toEqual([]);
    expect(withStoppedProxies({ ...reading, runningProxies: ['edge'] }, deployment).deployment.links?.needs).toEqual(
      [],
    );
  });

  it('leads outside the server if there is a tunnel, or HTTPS that nothing here serves', async () => {
    const reading = await sampleReading({ secrets: { APP_URL: 'https://shop.example.org' } });
    const found = (scheme: string, more = '') =>
      findOutsideRoutes(serverOf('web', [], LISTING + more), reading, [through(`${scheme}://shop.example.org/`)]);
    expect(found('https')).toEqual([]);
    expect(found('http')).toEqual([{ kind: 'https', name: 'shop.example.org' }]);
    expect(found('https', '\nprocess 40 1 frpc\nunit 40 frp.service')).toEqual([
      { kind: 'tunnel', name: 'frp.service' },
    ]);
  });
});

it('does not count a container as part of the project that only its image names', () => {
  const inherited = container('kiosk', 30, 'node', ['back'], {}, { 'com.docker.compose.project': 'web' });
  const { others } = serverOf('web', [], `${LISTING}\n${inherited.replace(/^.*config-hash.*\n/mu, '')}`);
  expect(others.map(({ name }) => name)).toContain('kiosk');
});
