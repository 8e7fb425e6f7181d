/** Mutates what is read from a whole server: its inventory, proxies, jobs and standalone containers. */
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { EngineError } from '../../../electron/contract/errors.ts';
import { DatabaseServer } from '../../../electron/contract/snapshot.ts';
import { parseMongoDb } from '../../../electron/engine/databases/mongodb/parse.ts';
import { parseRedis } from '../../../electron/engine/databases/redis/parse.ts';
import { deriveFile } from '../../../electron/engine/platforms/compose/read/derive/derive-file.ts';
import { parseContainers } from '../../../electron/engine/platforms/compose/read/inspect.ts';
import { parseNamespaceIds } from '../../../electron/engine/platforms/compose/read/rootless.ts';
import { parseCrontab, withPauses } from '../../../electron/engine/platforms/jobs/crontab.ts';
import { readBackupCommand } from '../../../electron/engine/platforms/jobs/read/backup-commands.ts';
import { expandWord } from '../../../electron/engine/platforms/jobs/read/expand-word.ts';
import { describeCronTimes } from '../../../electron/engine/platforms/jobs/read/describe-schedule.ts';
import { settingsInFile } from '../../../electron/engine/platforms/links/file-settings.ts';
import { POD_SIZES, withResources } from '../../../electron/engine/platforms/kubernetes/rebuild/pod-resources.ts';
import { parseNeighbours } from '../../../electron/engine/platforms/links/neighbours.ts';
import { readCaddy } from '../../../electron/engine/platforms/links/routes/caddy.ts';
import { readNginx } from '../../../electron/engine/platforms/links/routes/nginx.ts';
import type { ProxyReader } from '../../../electron/engine/platforms/links/routes/route.ts';
import { readTraefik } from '../../../electron/engine/platforms/links/routes/traefik.ts';
import { parseListing } from '../../../electron/engine/platforms/server/list-server.ts';
import { parseNetworkMounts } from '../../../electron/engine/snapshots/sources/network-mounts.ts';
import { listHostNames } from '../../../electron/engine/snapshots/sources/site/host-names.ts';
import { expectNoStrayValue, fuzz, fuzzText, type TextParser, withOtherJson } from '../../support/fuzz.ts';

const CRONTAB = '/etc/cron.d/shop';

/** A proxy with a single configuration file. */
const proxyWith = (path: string, text: string): ProxyReader => ({
  folder: '/',
  options: new Map([
    ['c', path],
    ['configfile', path],
  ]),
  files: async (pattern) => (pattern === path ? [{ path, text }] : []),
  variable: async () => '',
});

it.each<TextParser>([
  {
    name: "nginx's configuration",
    sample: `http { include sites/*; upstream app { server web:8080; } # note
      server { listen [::]:443 ssl; server_name "shop.example.com"; set $to app;
        location / { auth_request /auth; proxy_pass http://$to; } location /auth { internal; proxy_pass http://sso; } } }`,
    finds: '"host":"web"',
    read: (text) => readNginx(proxyWith('/nginx.conf', text)),
  },
  {
    name: 'a Caddyfile',
    sample:
      '{\nhttps_port 8443\n}\n(app) {\nreverse_proxy {args[0]}:{$PORT:80}\n}\nshop.example.com, :81 {\ntls internal\n@api path /api/*\nhandle @api {\nimport app web\n}\n}\n',
    finds: '"host":"web"',
    regressions: [['8443', '{$UNSET}']],
    read: (text) => readCaddy(proxyWith('/Caddyfile', text)),
  },
  {
    name: "Traefik's YAML",
    sample:
      'providers: { file: { filename: t.yml } }\nentryPoints: { a: { address: ":443" } }\nhttp:\n  routers: { r: { rule: "Host(`a.example.com`)", service: s, tls: {} } }\n  services: { s: { loadBalancer: { servers: [{ url: "http://web" }] } } }\n',
    finds: '"host":"web"',
    read: (text) => readTraefik(proxyWith('/t.yml', text), []),
  },
  {
    name: "Traefik's TOML",
    sample:
      '[providers.file]\nfilename = "t.toml"\n[http.routers.r]\nrule = "Path(`/a`)"\nservice = "s"\n[[http.services.s.loadBalancer.servers]]\nurl = "http://web"\n',
    finds: '"host":"web"',
    read: (text) => readTraefik(proxyWith('/t.toml', text), []),
  },
  {
    name: 'a list of neighbours, with Traefik labels',
    sample: `process 7 1 nginx\nprocess 8 7 nginx\nunit 7 nginx.service\nlisten 00000000:0050 8
container ["a","/web","shop/web",9,"bridge",{"edge":{"IPAddress":"192.0.2.2","Aliases":["w"]}},{"80/tcp":[{"HostPort":"8080"}]}]
label ["traefik.http.routers.web.rule","Host(\`a.example.com\`)"]\n`,
    finds: 'a.example.com',
    regressions: [['80/tcp', 'x/tcp']],
    async read(text) {
      const neighbours = parseNeighbours(text, []);
      return [neighbours, await readTraefik(proxyWith('/t.toml', ''), neighbours)];
    },
  },
  {
    name: 'a crontab, in which every job can be paused,',
    sample:
      'MAILTO="kim"\n# note\n30 2 * * 7 root backup $(date +\\%F)%input\n*/5 * * * * www tidy\n@reboot root start\n',
    finds: 'every Sunday at 02:30',
    read(text) {
      const jobs = parseCrontab(CRONTAB, text);
      const paused = withPauses(CRONTAB, Buffer.from(text), () => 'job').toString();
      expect(parseCrontab(CRONTAB, paused)).toEqual(jobs.map((job) => ({ ...job, pausedAs: 'job' })));
      return jobs.map(({ times }) => describeCronTimes(times));
    },
  },
  {
    name: "a job's backup command",
    sample: ['-r', '${REPO:-$HOME/restic}', '-p', '$(dirname $HOME/key/a)', 'backup', '/srv'].join('\n'),
    finds: '/home/kim/restic',
    read(text) {
      const variables = new Map([['HOME', '/home/kim']]);
      const args = text.split('\n').map((word) => expandWord(word, variables));
      return readBackupCommand({ program: 'restic', args, index: 0, inside: [] }, variables, undefined);
    },
  },
  {
    name: 'an inventory',
    sample:
      'user|0\ncontainer|a|web|Up 2 days|shop/web|:::80-81->80-81/tcp|shop\nprocess|1|/a.service|yes|/opt/a\ncron|2|/etc/crontab\n',
    finds: '/opt/a',
    regressions: [['cron|2', 'cron|1e400']],
    read: (text) => parseListing(text, 'tcp 1 00000000:1538\n'),
  },
  {
    name: 'a list of network mounts',
    sample: '//kim:a@nas/files /mnt/a\\040b cifs\nnas:/backups /mnt/c nfs4\n',
    finds: '//nas/files',
    read: parseNetworkMounts,
  },
  {
    name: 'a rootless id map',
    sample: 'users 0 1000 1\nusers 1 100000 65536\ngroups 0 1000 1\ngroups 1 100000 65536\n',
    finds: '100000',
    read: parseNamespaceIds,
  },
  {
    name: "an application's settings file",
    sample: '[database]\nHOST = "db:5432" # note\ncache:\n  url: redis://cache\n',
    finds: 'database_cache_url',
    read: (text) => [...settingsInFile('app.ini', text)],
  },
  {
    name: 'a configuration with host names',
    sample: 'ROOT_URL = https://a.example.com/\nserver_name b.example.com c.example.com;\nHost(`d.example.com`)\n',
    finds: 'c.example.com',
    read: (text) => listHostNames([], text),
  },
  {
    name: "the quantities of a namespace's limits",
    sample: '100m 2 4 1.5e3 512Mi 1Gi',
    finds: '"cpu":"1000m"',
    read(text) {
      const [min, max, ratio, hard, used, memory] = text.split(' ');
      const range = { type: 'Pod', min: { cpu: min }, max: { cpu: max }, maxLimitRequestRatio: { cpu: ratio } };
      const objects = [
        { kind: 'LimitRange', spec: { limits: [range] } },
        {
          kind: 'ResourceQuota',
          spec: { hard: { cpu: hard, 'limits.memory': memory } },
          status: { used: { cpu: '0', 'limits.memory': used } },
        },
      ];
      return withResources({ kind: 'Pod', spec: { containers: [{}] } }, POD_SIZES.claim, { objects, leaving: [] });
    },
  },
  {
    name: "Redis's answer",
    sample: 'redis_version:7.0.15\nredis_mode:standalone\ntcp_port:6379\nrole:master\ndir:/data\nsave:\n',
    finds: '7.0.15',
    read: (text) => DatabaseServer.optional().parse(parseRedis('db', text)?.server),
  },
  {
    name: "MongoDB's answer",
    sample:
      '{"version":"8.0.1","login":"root","port":27017,"directory":"/data/db","databases":[{"name":"shop","size":1}],"users":[{"_id":"shop.kim"}],"roles":[]}',
    finds: 'shop.kim',
    read: (text) => DatabaseServer.optional().parse(parseMongoDb('db', text)?.server),
  },
])('$name gives usable values', fuzzText);

it.each(['docker', 'podman'] as const)('a container from "%s run" gives a readable Compose file', (engine) => {
  const container = {
    Id: 'a'.repeat(64),
    Name: '/wiki',
    Image: 'b'.repeat(64),
    State: { Running: true },
    Config: {
      Image: 'wiki:2',
      Cmd: ['serve'],
      Env: ['A=$b'],
      Labels: { a: 'b' },
      StopTimeout: 5,
      ExposedPorts: { '81/tcp': {} },
      Healthcheck: { Test: ['CMD', 'true'], Interval: 5e9 },
    },
    HostConfig: {
      PortBindings: { '80/tcp': [{ HostIp: '::1', HostPort: '8080' }] },
      RestartPolicy: { Name: 'on-failure', MaximumRetryCount: 3 },
      NetworkMode: 'edge',
      NanoCpus: 5e8,
      Binds: ['/srv/wiki:/data:ro,z'],
      Links: ['/db:/wiki/db'],
      Tmpfs: { '/run': 'size=1m' },
      Ulimits: [{ Name: 'nofile', Soft: 1, Hard: 2 }],
      Devices: [{ PathOnHost: '/dev/fuse', PathInContainer: '/dev/fuse', CgroupPermissions: 'rwm' }],
      LogConfig: { Type: 'local', Config: { 'max-size': '1m' } },
    },
    Mounts: [{ Type: 'bind', Source: '/srv/wiki', Destination: '/data', RW: false }],
    NetworkSettings: { Networks: { edge: { Aliases: ['w'], IPAMConfig: { IPv4Address: '192.0.2.2' } } } },
  };
  const defaults = { cgroupVersion: '2', logDriver: 'json-file', runtime: 'runc' };
  const read = (stdout: Buffer): unknown => {
    const containers = parseContainers({ status: 0, stdout, stderr: '', isRefused: false }, engine, 'shop.example.com');
    return parse(
      deriveFile({ project: 'wiki', engine, serverName: 'app', containers, images: new Map(), volumes: [], defaults })
        .text,
    );
  };
  expect(read(Buffer.from(JSON.stringify([container])))).toMatchObject({ services: { wiki: { image: 'wiki:2' } } });
  return fuzz(withOtherJson([container]), { rounds: 50, refusals: [EngineError] }, (bytes) =>
    expectNoStrayValue(read(bytes)),
  );
});
