import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { EngineError } from '../../../electron/contract/errors.ts';
import { AbsolutePath, DatabaseServer, SnapshotImage, Workload } from '../../../electron/contract/snapshot.ts';
import { InconclusiveError } from '../../../electron/engine/backups/core/outcome.ts';
import { parseMountTable } from '../../../electron/engine/base/files/mount-table.ts';
import { judgeTls } from '../../../electron/engine/snapshots/checks/judge-tls.ts';
import { HostFacts } from '../../../electron/engine/rebuild/host-facts.ts';
import { comparePackages } from '../../../electron/engine/snapshots/store/packages.ts';
import { findCertificates } from '../../../electron/engine/snapshots/sources/certificates.ts';
import {
  describeImage,
  parseContainers,
  parseImages,
  parseSubnets,
  parseVolumes,
} from '../../../electron/engine/platforms/compose/read/inspect.ts';
import {
  openLocalProject,
  readLocalProject,
} from '../../../electron/engine/platforms/compose/read/read-local-project.ts';
import { declaredService, roleOf, runningService } from '../../../electron/engine/platforms/compose/read/services.ts';
import { findShellVariables } from '../../../electron/engine/platforms/compose/read/shell-variables.ts';
import { parseMysql } from '../../../electron/engine/databases/mysql/parse.ts';
import { parsePostgres } from '../../../electron/engine/databases/postgres/parse.ts';
import { parseEntries } from '../../../electron/engine/snapshots/sources/host-files.ts';
import { proposeServices } from '../../../electron/engine/platforms/systemd/read/discover-services.ts';
import { listPackages } from '../../../electron/engine/platforms/systemd/read/packages.ts';
import { findSites } from '../../../electron/engine/platforms/systemd/read/proxies.ts';
import { parseDirectives, parseEnvironmentFile } from '../../../electron/engine/platforms/systemd/read/read-service.ts';
import { pathsIn } from '../../../electron/engine/platforms/systemd/read/references.ts';
import { parseListen, parseListeners, portsAmong } from '../../../electron/engine/platforms/systemd/read/sockets.ts';
import { parseUnits } from '../../../electron/engine/platforms/systemd/read/units.ts';
import {
  damaged,
  damagedText,
  expectNoStrayValue,
  fuzz,
  inFolder,
  readSample,
  withOtherJson,
  withOtherValue,
  YAML_MARKS,
} from '../../support/fuzz.ts';
import { sampleReading } from '../../support/snapshots.ts';

const answer = (stdout: Buffer) => ({ status: 0, stdout, stderr: '', isRefused: false });

describe('a Compose project', () => {
  const settings = { compose: 'shop', on: 'server' };
  const compose = `services:
  web:
    image: "shop/web:\${TAG:-1}"
    extends: { file: base.yaml, service: base }
    command: "serve --port \${PORT}"
    env_file: [.env]
    environment: { DB_HOST: db, URL: "postgres://shop:\${PASSWORD}@db/shop" }
    ports: ["\${PORT}:80", "8000-8002:9000-9002/udp"]
    volumes: ["./site.conf:/etc/site.conf:ro", "uploads:/uploads"]
    secrets: [key]
    depends_on: { db: { condition: service_healthy } }
  db:
    image: postgres
    profiles: []
    volumes: [{ type: volume, source: data, target: /var/lib/postgresql/data }]
volumes:
  uploads: { driver_opts: { type: none, o: bind, device: ./uploads } }
  data: { name: shop-data, external: true }
secrets:
  key: { file: ./site.conf }
networks:
  default: { ipam: { config: [{ subnet: 192.0.2.0/24 }] } }
`;
  const others = { '.env': 'APP_KEY=a\n', 'site.conf': 'listen 80;', 'base.yaml': 'services: { base: { user: www } }' };
  const withCopy = <T>(text: Buffer | string, read: (copy: { file: string; folder: string }) => Promise<T>) =>
    inFolder({ ...others, 'compose.yaml': text }, (here) =>
      read({ file: join(here, 'compose.yaml'), folder: '/srv/shop' }),
    );

  it('is read or refused, whatever its file says', async () => {
    const read = (text: Buffer | string) => withCopy(text, (copy) => readLocalProject(copy, settings, async () => []));
    expect((await read(compose)).deployment.workloads).toHaveLength(2);
    const inputs = fc.oneof(
      damaged(Buffer.from(compose), [...YAML_MARKS, '${', '$', '../', ':']),
      withOtherValue(compose, ['web', 'compose.yaml', '"../../x"', '"9-1:9-1"', '"a\\0b"']).filter(
        // A message would rightly quote this value as NaN.
        (bytes) => !bytes.includes('.nan'),
      ),
    );
    await fuzz(inputs, { rounds: 40, refusals: [EngineError] }, async (bytes) => {
      const { deployment, files } = await read(bytes);
      expectNoStrayValue(deployment);
      for (const { path } of files) expect(AbsolutePath.parse(path)).toMatch(/^\/srv(?:\/shop(?:\/|$)|$)/u);
    });
  });

  it('has valid workloads, whatever the engine says of its containers', async () => {
    const container = {
      Id: 'a'.repeat(64),
      Name: '/web',
      Created: '2026-10-01T02:00:00Z',
      Image: 'b'.repeat(64),
      State: { Running: true },
      Config: {
        Image: 'shop/web:2',
        User: 'www',
        Cmd: ['serve', '--port', '8080'],
        Entrypoint: null,
        Env: ['URL=postgres://shop:a@db/shop'],
        Labels: { 'com.docker.compose.service': 'web' },
      },
      HostConfig: { PortBindings: { '80/tcp': [{ HostIp: '', HostPort: '8080' }] }, CapAdd: ['NET_ADMIN'] },
      Mounts: [{ Type: 'bind', Source: '/srv/shop/site.conf', Destination: '/etc/site.conf', RW: false }],
      NetworkSettings: { Networks: { shop_default: { Aliases: ['web'] } } },
    };
    const { files, config } = await withCopy(compose, (copy) => openLocalProject(copy, settings));
    const read = (bytes: Buffer) =>
      parseContainers(answer(bytes), 'docker', 'shop.example.com').map((one) => {
        const service = runningService(files, declaredService(files, config, 'web', null), one);
        const workload = Workload.parse({ ...service, ...roleOf(service, [service]), is_running: true, image: null });
        return { workload, shell: findShellVariables(files, config, [service]) };
      });
    const sample = Buffer.from(JSON.stringify([container]));
    expect(read(sample)[0]?.shell.get('PORT')).toBe('8080');
    const inputs = fc.oneof(damaged(sample), withOtherJson([container], ['volume', '9-1', '1-99999']));
    await fuzz(inputs, { rounds: 150, refusals: [EngineError] }, (bytes) => expectNoStrayValue(read(bytes)));
  });

  it('has valid images, volumes and networks, whatever the engine says of them', () => {
    const sample = {
      Id: 'b'.repeat(64),
      RepoDigests: ['shop/web@sha256:b'],
      Os: 'linux',
      Architecture: 'amd64',
      Size: 1,
      Config: { Env: ['A=1'] },
      Name: 'data',
      Mountpoint: '/data',
      IPAM: { Config: [{ Subnet: '192.0.2.0/24' }] },
    };
    return fuzz(withOtherJson([sample]).map(answer), { rounds: 100 }, (given) => {
      const images = parseImages(given).map((image) => SnapshotImage.parse(describeImage(image, [])));
      expectNoStrayValue([images, parseVolumes(given), parseSubnets(given)]);
    });
  });
});

describe('the answer of a database server gives a valid server or none', () => {
  it('for PostgreSQL', () => {
    const flags = ['super', 'inherit', 'createrole', 'createdb', 'canlogin', 'replication', 'bypassrls'];
    const role = { rolname: 'shop', rolconnlimit: -1, rolpassword: 'md5a', rolvaliduntil: 'infinity' };
    const grants = [{ to: 'shop', privilege: 'CONNECT' }];
    const server = {
      version: '15.4 (Debian)',
      user: 'postgres',
      port: 5432,
      archiving: true,
      available: ['citext'],
      roles: [{ ...role, ...Object.fromEntries(flags.map((flag) => [`rol${flag}`, false])) }],
      members: [{ role: 'pg_monitor', member: 'shop', admin: false }],
      settings: [{ role: 'shop', database: 'shop', values: ['search_path=a, b', 'work_mem=4MB'] }],
      databases: [{ name: 'shop', owner: 'shop', encoding: 'UTF8', collation: 'C', size: 1, grants }],
    };
    const read = (first: Buffer | string) =>
      parsePostgres('db', `${String(first)}\n{"database":"shop","tables":1,"extensions":null}\n`);
    expect(read(JSON.stringify(server))?.data).toHaveLength(1);
    return fuzz(withOtherJson(server, ["'", '"', '\\', '$do$']), { rounds: 150 }, (bytes) => {
      const reading = read(bytes);
      expectNoStrayValue(reading);
      DatabaseServer.optional().parse(reading?.server);
    });
  });

  it('for MySQL', () => {
    const sample = [
      'server\t11.4.2-MariaDB\t3306\troot',
      'database\tshop\tutf8mb4\tutf8mb4_bin',
      'folder\told@002dshop',
      'role\treader',
      'account\tshop\t%',
      "CREATE USER `shop`@`%` IDENTIFIED WITH 'a' AS 0x2441 DEFAULT ROLE `reader`@`%` REQUIRE NONE",
      'GRANT SELECT ON `shop`.`orders` TO `shop`@`%`',
    ].join('\n');
    expect(parseMysql('db', sample)?.data).toHaveLength(2);
    return fuzz(damagedText(sample, [..."\t`'\\@"]), { rounds: 150 }, (text) => {
      const reading = parseMysql('db', text);
      expectNoStrayValue(reading);
      DatabaseServer.optional().parse(reading?.server);
    });
  });
});

it('a listing of files has only normalised paths', () => {
  const sample = Buffer.from('//41ed 0 0 4096 1790000000 /srv/shop\n//81a4 33 33 12 1790000000 /srv/shop/a\nb.conf\n');
  expect(parseEntries(sample)).toHaveLength(2);
  return fuzz(damaged(sample, ['/', '/..', '/.', '\n//']), { rounds: 200 }, (bytes) => {
    for (const { path } of parseEntries(bytes)) AbsolutePath.parse(path);
    expectNoStrayValue(parseEntries(bytes));
  });
});

describe('a host gives usable values, whatever it prints', () => {
  const fixture = (name: string): string =>
    readFileSync(new URL(`../../fixtures/systemd/${name}`, import.meta.url), 'utf8');
  const used = { programs: new Set(['nginx']), libraries: new Set(['libc6']), optional: new Set<string>() };
  const validPorts = (...[endpoints]: Parameters<typeof portsAmong>) =>
    Workload.shape.ports.parse(portsAmong(endpoints));

  it.each<[string, string, (text: string) => unknown]>([
    [
      'units',
      fixture('units.txt'),
      (text) => proposeServices(parseUnits(text).map((unit) => ({ ...unit, package: null }))),
    ],
    ['packages', fixture('packages.txt'), (text) => listPackages(text, used)],
    [
      'a unit file',
      '[Service]\n# note\nExecStart=/opt/app/run \\\n  --config "/etc/app/*.conf"\nLoadCredential=key:/etc/%p/key\n',
      (text) => [parseDirectives(text), pathsIn(text).map((path) => path === '/' || AbsolutePath.parse(path))],
    ],
    ['an environment file', `# A=0\nA=x#y $z \nB='it"s'\nC="two\nlines \\""\nD=one\\\nline\n`, parseEnvironmentFile],
    [
      'sockets',
      `tcp 1 0100007F:1538\nudp 2 ${'0'.repeat(31)}1:0035\nunix 3 /run/app.sock\n`,
      (text) => validPorts([...parseListeners(text).values()]),
    ],
    ['a socket unit', '[::1]:8080 (Stream)', (text) => validPorts(parseListen(text))],
    [
      'the sites of a proxy',
      '/etc/nginx/conf.d/a:upstream app { server unix:/run/app.sock; }\n/etc/nginx/conf.d/b:proxy_pass http://app;\n',
      (text) => findSites(text, ['/run/app.sock'], []),
    ],
    [
      'the facts of a target',
      'uid 0\nconnection 192.0.2.1 5 192.0.2.2 22\nip 192.0.2.2/24 eth0\ntcp 0100007F:1538\npackage nginx 1.22\ninspected\n',
      (text) => {
        const facts = new HostFacts(text);
        return [
          facts.addresses,
          facts.listeners,
          comparePackages([{ name: 'nginx', version: '2' }], facts.all('package')),
        ];
      },
    ],
    [
      'its mount table',
      '25 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw\n40 25 0:50 / /mnt/a\\040b rw - nfs4 nas:/backups rw\n',
      parseMountTable,
    ],
  ])('for %s', (_, sample, read) =>
    fuzz(damagedText(sample, [...'="\'\\:\t/', '\n\n', '\\777']), { rounds: 100 }, (text) =>
      expectNoStrayValue(read(text)),
    ),
  );
});

describe('a certificate', async () => {
  const pem = readSample('server.pem').toString();
  const [leaf = '', authority = '', key = ''] = pem.split(/(?=-----BEGIN)/u);
  const { deployment } = await sampleReading();
  const now = Date.parse(new X509Certificate(leaf).validFrom) + 86_400_000;
  const judge = async (path: string, text: string) => {
    const { certificates, gaps } = findCertificates([{ path, text, inData: null }]);
    const request = { snapshot: { ...deployment, certificates }, targets: [], now };
    const findings = [...(await judgeTls(request, ['shop.example.com'])), ...(await judgeTls(request, []))];
    expectNoStrayValue([gaps, findings]);
    return findings.map(({ outcome }) => outcome);
  };
  const damagedPem = (block: string): fc.Arbitrary<string> =>
    damaged(Buffer.from(block.replace(/-----.*/gu, ''), 'base64')).map((der) =>
      pem.replace(block, block.replace(/\n[^-]+/u, `\n${der.toString('base64').replace(/.{1,64}/gu, '$&\n')}`)),
    );

  it('gets a verdict if it, its issuer or its key is corrupt', async () => {
    expect(await judge('/etc/tls/server.pem', pem)).toEqual(['pass', 'pass']);
    const inputs = fc.oneof(...[leaf, authority, key].map(damagedPem));
    await fuzz(inputs, { rounds: 60, refusals: [InconclusiveError] }, (text) => judge('/etc/tls/server.pem', text));
  });

  it("gets a verdict whatever Traefik's acme.json contains", async () => {
    const stored = { domain: { main: 'shop.example.com' }, certificate: btoa(leaf + authority), key: btoa(key) };
    const sample = { resolver: { Certificates: [stored] } };
    expect(await judge('/acme.json', JSON.stringify(sample))).toEqual(['pass', 'pass']);
    await fuzz(withOtherJson(sample), { rounds: 15 }, (bytes) => judge('/acme.json', String(bytes)));
  });
});
