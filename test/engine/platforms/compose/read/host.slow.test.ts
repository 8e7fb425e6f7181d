// @needs hosts
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { Deployment } from '../../../../../electron/contract/snapshot.ts';
import type { TargetOf, SnapshotSettings } from '../../../../../electron/contract/system.ts';
import type { Reading } from '../../../../../electron/engine/snapshots/store/source.ts';
import { discover } from '../../../../../electron/engine/platforms/discover.ts';
import { openSource } from '../../../../../electron/engine/platforms/open-source.ts';
import { subjectOfProject } from '../../../../../electron/engine/platforms/compose/read/subject.ts';
import { ProductionHost } from '../../../../../electron/engine/snapshots/sources/production-host.ts';
import { measureFiles } from '../../../../../electron/engine/platforms/compose/measure/files.ts';
import { commandFolder } from '../../../../support/command-folder.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../../../../support/hosts/host-lab.ts';
import type { Host } from '../../../../support/hosts/host.ts';
import { loadImage } from '../../../../support/hosts/images.ts';
import { measureServicesOn } from '../../../../support/hosts/measured-services.ts';
import { installBilling } from '../../../../support/hosts/projects/billing.ts';
import { installShop, SHOP } from '../../../../support/hosts/projects/shop.ts';
import { retried, runProgram } from '../../../../support/hosts/shell.ts';
import { rebuildFiles } from '../../../../support/rebuild-files.ts';
import { sourceFolder } from '../../../../support/source-folder.ts';

const { signal } = new AbortController();
const SLOW = { timeout: 240_000 };
let lab: HostLab;
let host: Host;
let server: TargetOf<'ssh'>;
beforeAll(async () => {
  lab = await startHostLab();
  host = await lab.startHost({ engine: 'docker' });
  server = { ssh: `root@${host.address}` };
  await installShop(lab, host);
}, FIRST_START_MS);
afterAll(() => lab.close(), 120_000);

const open = (compose: string, more: object = {}) =>
  openSource(sourceFolder(lab.env), {
    settings: { compose, on: 'server', ...more },
    definition: { places: { server } },
    baseDir: '/',
  });
const gapsOf = ({ deployment }: Reading): string[] =>
  deployment.gaps.map((one) => `${one.prerequisite} ${one.severity} ${one.text}`);
const withoutSizes = (reading: Reading): Reading => ({
  ...reading,
  started: {},
  fileTimes: new Map(),
  deployment: { ...reading.deployment, data: reading.deployment.data.map((item) => ({ ...item, size: null })) },
});

const onProject = <T>(compose: string, work: (production: ProductionHost) => Promise<T>): Promise<T> =>
  ProductionHost.use({ folder: sourceFolder(lab.env), place: server }, subjectOfProject({ compose }), signal, work);

const measureFilesOf = ({ deployment }: Reading, compose: string) =>
  onProject(compose, (production) =>
    measureFiles(production, {
      deployment,
      settings: { compose, on: 'server' },
      key: Buffer.alloc(32),
      site: 'production',
      references: [],
      addresses: new Map(),
      now: Date.now(),
      signal,
    }),
  );

/** Follows the steps that `system access` prints, and returns the path of the private key. */
async function installReadOnlyKey(on: Host, { deployment }: Reading, snapshot: SnapshotSettings): Promise<string> {
  const cli = commandFolder(lab.env);
  onTestFinished(() => cli.remove());
  const fields = {
    system: 'shop',
    targets: { rto: '4h' },
    places: { server: { ssh: `root@${on.address}` } },
    snapshot,
  };
  for (const [name, text] of Object.entries(rebuildFiles(deployment, fields, []))) cli.write(name, text);
  const printed = await cli.run('system', 'access', 'shop', '--json', '--runbooks', cli.folder);
  expect(printed.stderr).toBe('');
  const access = z
    .object({ script: z.string(), script_path: z.string(), authorized_keys: z.string(), identity: z.string() })
    .parse(JSON.parse(printed.stdout));
  expect((await cli.run('system', 'access', 'shop', '--runbooks', cli.folder)).stdout).toBe(access.script);
  await on.write(access.script_path, access.script, '755');
  await on.run('cat >>/root/.ssh/authorized_keys', { input: `\n${access.authorized_keys}\n` });
  return access.identity;
}

it('reads a project twice with the same result, and changes nothing', SLOW, async () => {
  // The engine writes a temporary file for each health check and each exec.
  const state = (): Promise<string> =>
    host.run(
      `docker ps -aq; docker images -aq | sort; docker volume ls -q; find /srv /tmp /var/tmp /dev/shm /root /etc -mindepth 1 ! -name 'runc-process*' -printf '%p %T@\\n'`,
    );
  const before = await state();
  const reading = await open('shop').read(signal);
  expect(withoutSizes(await open('shop').read(signal))).toEqual(withoutSizes(reading));
  expect(await state()).toBe(before);
  expect(reading.started?.['db']).toBeGreaterThan(performance.timeOrigin);
  const { gaps, host: facts, database_servers, certificates } = Deployment.parse(reading.deployment);
  expect(gaps).toEqual([]);
  expect(facts?.host_keys).toContain(host.fingerprint);
  expect(database_servers[0]?.databases[0]?.extensions.map(({ name }) => name)).toContain('citext');
  expect(certificates).toMatchObject([{ key_matches: true }]);
  expect(reading.values.secrets['DB_PASSWORD']?.value).toBe(SHOP.databasePassword);
});

it('gives SQL that recreates roles with any name, and can be repeated', SLOW, async () => {
  const psql = (input: string) => host.run('docker exec -i shop-db-1 psql -XqU shop -v ON_ERROR_STOP=1', { input });
  const role = `"o'dd $do$ \\ ""x"""`;
  const database = `"my db='x' %"`;
  await psql(`CREATE ROLE ${role} LOGIN PASSWORD 'made-up'; CREATE DATABASE ${database}; GRANT pg_monitor TO ${role};
    ALTER ROLE ${role} SET search_path = "$user", app; ALTER ROLE ${role} IN DATABASE ${database} SET work_mem = '9MB';
    GRANT CREATE ON DATABASE ${database} TO ${role};`);
  const { values, deployment } = await open('shop').read(signal);
  expect(deployment.data.map(({ id }) => id)).toContain("database:db/my db='x' %");
  const sql = values.database_accounts['db']?.sql ?? '';
  await psql(`DROP DATABASE ${database}; DROP ROLE ${role};\n${sql}CREATE DATABASE ${database};\n${sql}`);
  expect((await open('shop').read(signal)).values.database_accounts).toEqual(values.database_accounts);
});

it('keeps the running image, and reports files that are not applied', SLOW, async () => {
  const before = await open('shop').read(signal);
  await loadImage(host, 'shop-next');
  expect((await open('shop').read(signal)).deployment.images).toEqual(before.deployment.images);
  await host.run('cd /srv/shop; cp .env /tmp/env; sed -i s/^APP_KEY=/APP_KEY=x/ .env');
  expect(gapsOf(await open('shop').read(signal))).toContainEqual(
    expect.stringMatching(/^keys warn The service web .*\(APP_KEY\)/u),
  );
  await host.run("cd /srv/shop; cp /tmp/env .env; cp compose.yaml /tmp; sed -i 's/retries: /retries: 1/' compose.yaml");
  expect(gapsOf(await open('shop').read(signal))).toEqual([expect.stringMatching(/^config warn The service db /u)]);
  await host.run('cp /tmp/compose.yaml /srv/shop');
  expect(gapsOf(await open('shop').read(signal))).toEqual([]);
});

it('finds variables from the shell, links, stopped services and data outside volumes', SLOW, async () => {
  await loadImage(host, 'busybox');
  await host.write(
    '/srv/odd/stack.yaml',
    `services:
  app:
    image: busybox:\${TAG}
    init: true
    command: [sh, -c, 'mkdir -p /app/uploads; echo a >/app/uploads/a.pdf; echo a >/kept/a; sleep 900']
    environment: { URL: 'x://\${WHO:-me}/y', MASTER_KEY: '\${KEY}' }
    env_file: app.env
    volumes: [/kept, /unused, '/etc/letsencrypt/live/odd/fullchain.pem:/c.pem:ro', '/etc/letsencrypt/live/odd/privkey.pem:/k.pem:ro']
  once: { image: 'busybox:1', command: ['true'], profiles: [setup] }
  never: { image: 'absent:1', profiles: [other] }
`,
  );
  const key = `it's "$x" \\`;
  await host.write('/tmp/key', key);
  await host.run(`mkdir -p /etc/letsencrypt/{live,archive}/odd
    for one in fullchain privkey; do
      cp -p /srv/shop/certs/$one.pem /etc/letsencrypt/archive/odd/"$one"1.pem
      ln -s ../../archive/odd/"$one"1.pem /etc/letsencrypt/live/odd/$one.pem
    done
    cd /srv/odd; echo 'GREETING="a b"' >app.env
    TAG=1 WHO=you KEY=$(cat /tmp/key) docker compose -f stack.yaml --profile setup up -d`);
  await host.run(retried('docker exec odd-app-1 test -e /kept/a'));
  const reading = await open('odd').read(signal);
  const { runtime, workloads, data, certificates } = reading.deployment;
  expect(runtime).toMatchObject({ profiles: ['setup'], env_files: ['/srv/odd/blackstart.env'] });
  expect(workloads).toMatchObject([
    { name: 'app', is_running: true },
    { name: 'once', is_running: false },
  ]);
  expect(data.map(({ id }) => id)).toEqual(['volume:app/kept']);
  expect(certificates).toMatchObject([{ path: '/etc/letsencrypt/live/odd/fullchain.pem', key_matches: true }]);
  expect(gapsOf(reading)).toEqual([]);
  const baseline = await measureFilesOf(reading, 'odd');
  expect(baseline).toMatchObject([
    { item: 'volume:app/kept', files: 1, host: { detached: [] } },
    { item: 'container:app', folders: [{ path: '/app/uploads', bytes: 2, evidence: 'documents' }] },
    { item: 'container:once', folders: [] },
  ]);
  const id = (await host.run('docker ps -q --no-trunc --filter name=odd-app-1')).trim();
  const changed = await onProject('odd', (production) => production.ask('changed_files', [id]));
  expect(changed.stdout.toString()).toContain('/root/app/uploads/a.pdf');
  await host.run('cd /srv/odd; TAG=1 KEY=a docker compose -f stack.yaml up -d --timeout 0 --renew-anon-volumes app');
  await host.run(retried('docker exec odd-app-1 rm /kept/a'));
  expect((await measureFilesOf(reading, 'odd'))[0]).toMatchObject({ item: 'volume:app/kept', files: 0 });
  await host.write(
    '/tmp/recovered.env',
    Buffer.from(reading.files.find(({ path }) => path.endsWith('blackstart.env'))?.content ?? []),
  );
  const rendered = await host.run(
    'cd /srv/odd; docker compose -f stack.yaml --env-file /tmp/recovered.env config --format json',
  );
  expect(JSON.parse(rendered.replaceAll('$$', '$'))).toMatchObject({
    services: { app: { image: 'busybox:1', environment: { URL: 'x://you/y', MASTER_KEY: key } } },
  });
});

it('gives SQL that recreates MariaDB accounts, and certificates that a proxy keeps in a volume', SLOW, async () => {
  await loadImage(host, 'mariadb');
  await loadImage(host, 'busybox');
  await host.write(
    '/srv/maria/compose.yaml',
    `services:
  db: { image: 'mariadb:10.11', environment: { MARIADB_ROOT_PASSWORD: made-up, MARIADB_DATABASE: app } }
  proxy: { image: 'busybox:1', init: true, command: [sleep, '900'], volumes: ['tls:/data'] }
volumes: { tls: }
`,
  );
  await host.run(`cd /srv/maria; docker compose up -d
    to=/var/lib/docker/volumes/maria_tls/_data/caddy/certificates/acme/shop; mkdir -p $to
    cp /srv/shop/certs/fullchain.pem $to/shop.crt; cp /srv/shop/certs/privkey.pem $to/shop.key`);
  const client = 'docker exec -i -e MYSQL_PWD=made-up maria-db-1 mariadb -uroot';
  await host.run(retried(`${client} -h127.0.0.1 -e 'DO 0'`));
  const user = "`o'dd x`@'%'";
  const table = 'CREATE TABLE app.t (a int);\n';
  await host.run(client, {
    input: `${table}CREATE ROLE reader; GRANT SELECT ON app.* TO reader; CREATE USER ${user} IDENTIFIED BY 'made-up';
      GRANT reader TO ${user}; GRANT UPDATE ON app.t TO ${user};`,
  });
  const { values, deployment } = await open('maria').read(signal);
  expect(deployment.certificates).toMatchObject([{ in_data: 'volume:tls', key_matches: true }]);
  const { sql = '', hashes } = values.database_accounts['db'] ?? {};
  expect(hashes?.["o'dd x@%"]).toMatch(/^\*[\dA-F]{40}$/u);
  await host.run(client, { input: `DROP TABLE app.t; DROP USER ${user}; DROP ROLE reader;\n${sql}${table}${sql}` });
  expect((await open('maria').read(signal)).values.database_accounts).toEqual(values.database_accounts);
});

it('reads the same through the read-only key, which can do nothing else', SLOW, async () => {
  const reading = await open('shop').read(signal);
  const identity = await installReadOnlyKey(host, reading, { compose: 'shop', on: 'server' });
  const source = open('shop', { identity });
  expect(withoutSizes(await source.read(signal))).toEqual(withoutSizes(reading));
  let size = 0;
  for await (const chunk of source.fetchImages(reading.deployment.images.slice(-1), signal)) size += chunk.length;
  expect(size).toBeGreaterThan(1e6);
  expect(gapsOf(await open('shop', { identity, include: ['/srv/odd'] }).read(signal))).toEqual([
    expect.stringMatching(/^config fail \/srv\/odd is outside the scope/u),
  ]);
  const foreign = (await open('odd').read(signal)).deployment.images;
  await expect(source.fetchImages(foreign, signal)[Symbol.asyncIterator]().next()).rejects.toMatchObject({
    code: 'bad',
  });
  await expect(open('odd', { identity }).read(signal)).rejects.toMatchObject({ reason: 'outdated-script' });
  await runProgram(['ssh', '-n', '-F', lab.sshConfig, '-i', identity, server.ssh, 'touch /tmp/ran']);
  expect(await host.run('ls /tmp')).not.toContain('ran');
});

it('measures a site through its proxy with the read-only key, with or without curl', SLOW, async () => {
  const settings = { compose: 'shop', on: 'server' };
  const reading = await open('shop').read(signal);
  const identity = await installReadOnlyKey(host, reading, settings);
  const access = { folder: sourceFolder(lab.env), place: server, identity };
  const { baseline } = await measureServicesOn(access, settings, reading);
  expect(baseline.sites[0]).toMatchObject({
    url: 'https://shop.example.com/',
    page: { status: 200 },
    certificate: { covers_name: true, is_self_signed: false },
  });
  await host.run('mv /usr/bin/curl /root/curl');
  onTestFinished(async () => void (await host.run('mv /root/curl /usr/bin/curl')));
  expect((await measureServicesOn(access, settings, reading)).baseline.sites).toEqual(baseline.sites);
  const [id = '', pid = ''] = (await host.run("docker inspect -f '{{.Id}} {{.State.Pid}}' shop-web-1"))
    .trim()
    .split(' ');
  const [nginx = ''] = /\d+/u.exec(await host.run('grep -slx nginx /proc/[0-9]*/comm || true')) ?? [];
  expect(nginx).not.toBe('');
  const answers = await ProductionHost.use(access, subjectOfProject(settings), signal, (restricted) =>
    Promise.all([
      restricted.ask('log', [id]),
      restricted.ask('processes', [id, '1']),
      restricted.ask('write_access', ['/root', '0', '0', 'plain', 'writable']),
      restricted.ask('site', [id, pid, '127.0.0.1', '22', 'localhost', 'http', 'localhost', '', '1']),
      restricted.ask('site', [':443/admin', '0', '127.0.0.1', '443', 'localhost', 'https', 'localhost', '', '1']),
      restricted.ask('proxy_files', ['nginx@host:/etc/hostname', nginx]),
      restricted.ask('proxy_variable', ['nginx:PATH', nginx]),
    ]),
  );
  expect(answers.filter(({ isRefused }) => !isRefused)).toEqual([]);
});

it(
  'names a crash loop, another mount source, a folder that a worker cannot write to, and an installer',
  SLOW,
  async () => {
    await loadImage(host, 'busybox');
    await host.write(
      '/srv/desk/compose.yaml',
      `services:
  web:
    image: busybox:1
    stop_signal: SIGKILL
    command: [sh, -c, 'httpd -f -u 1200:1200 -p 8000 -h /www -c /www/httpd.conf & wait']
    labels: ['traefik.http.routers.desk.rule=Host(\`desk.example.com\`)']
    volumes: ['./www:/www']
  signer:
    image: busybox:1
    stop_signal: SIGKILL
    restart: always
    command: [sh, -c, 'cat /keys/signing && sleep 900 | nc web 8000']
    depends_on: [web]
    volumes: ['./keys:/keys', /scratch]
  once: { image: 'busybox:1', command: ['true'] }
`,
    );
    await host.write(
      '/srv/desk/www/cgi-bin/index.cgi',
      '#!/bin/sh\nprintf "Status: 302 Found\\r\\nLocation: https://desk.example.com/login?state=one-time\\r\\n\\r\\n"',
      '755',
    );
    await host.write(
      '/srv/desk/www/login/index.html',
      '<title>Desk</title><input name=user><input name=pin type=password>',
      '644',
    );
    await host.run(`cd /srv/desk; mkdir -p keys www/files/scans; touch keys/signing www/httpd.conf; chown -R 1200 www
    docker compose up -d`);
    onTestFinished(async () => void (await host.run('cd /srv/desk; docker compose down')));
    const access = { folder: sourceFolder(lab.env), place: server };
    const { baseline, listFindings } = await measureServicesOn(
      access,
      { compose: 'desk', on: 'server' },
      await open('desk').read(signal),
    );
    expect(baseline.services).toMatchObject([
      { name: 'once', state: 'exited' },
      { name: 'signer', ports: [], connected_to: ['web'] },
      { name: 'web', ports: [{ port: 8000 }], users: ['0', '1200'] },
    ]);
    expect(JSON.stringify(baseline)).not.toContain('one-time');
    await host.run(`cd /srv/desk; chown 1300 www/files/scans; sed -i s/user/db_host/ www/login/index.html
    sed -i s,./keys:,./empty:, compose.yaml; docker compose up -d --renew-anon-volumes signer`);
    expect(await listFindings()).toEqual([
      expect.stringMatching(/^Service signer: Restarted \d+ times: cat: .*signing/u),
      'Mount /keys of signer: /srv/desk/empty',
      'Write access of web to /www: User 1200 cannot write to /www/files/scans',
      'http://desk.example.com:8000/: 302 to https://desk.example.com/login/, “Desk”, form with db_host, pin',
    ]);
  },
);

it('explains a refused login, a missing project, a denied socket and an unknown host key', SLOW, async () => {
  const from = (ssh: string) => discover(sourceFolder(lab.env), { host: { ssh } }, signal);
  await expect(from(`nobody@${host.address}`)).rejects.toMatchObject({ reason: 'login-refused' });
  await expect(open('absent').read(signal)).rejects.toMatchObject({ reason: 'nothing-deployed' });
  await host.run("useradd -m -p '*' guest; cp -r /root/.ssh /home/guest; chown -R guest /home/guest");
  await expect(from(`guest@${host.address}`)).rejects.toMatchObject({ code: 'refused', reason: 'no-engine' });
  const unknown = await lab.startHost({ isKnown: false });
  await expect(from(`root@${unknown.address}`)).rejects.toMatchObject({
    reason: 'host-key',
    key: { fingerprint: unknown.fingerprint },
  });
});

it('reads a systemd service through the read-only key', SLOW, async () => {
  const other = await lab.startHost({ systemd: true });
  await installBilling(lab, other);
  const settings = { systemd: ['billing.service'], on: 'server' };
  const request = { definition: { places: { server: { ssh: `root@${other.address}` } } }, baseDir: '/' };
  const installedAt = Date.now();
  const reading = await openSource(sourceFolder(lab.env), { ...request, settings }).read(signal);
  expect(reading.started?.['billing.service']).toBeGreaterThan(performance.timeOrigin);
  expect(reading.started?.['billing.service']).toBeLessThan(installedAt + 1000);
  const identity = await installReadOnlyKey(other, reading, settings);
  const source = openSource(sourceFolder(lab.env), { ...request, settings: { ...settings, identity } });
  const restricted = await source.read(signal);
  expect(withoutSizes(restricted)).toEqual(withoutSizes(reading));
  expect(restricted.started?.['billing.service']).toBeDefined();
  let size = 0;
  for await (const chunk of source.fetchImages(reading.deployment.images.slice(0, 1), signal)) size += chunk.length;
  expect(size).toBeGreaterThan(0);
  const access = { folder: sourceFolder(lab.env), place: request.definition.places.server, identity };
  const { baseline, listFindings } = await measureServicesOn(access, settings, reading);
  expect(baseline.sites[0]).toMatchObject({ url: 'https://billing.example.com/', page: { status: 200 } });
  expect(await listFindings()).toEqual([]);
  await other.write(
    '/etc/systemd/system/billing.service.d/broken.conf',
    '[Service]\nRestart=no\nExecStart=\nExecStart=sh -c "echo No licence; sleep 0.2; exit 3"\n',
  );
  await other.run('systemctl daemon-reload; systemctl restart billing');
  expect(await listFindings()).toContain('Service billing.service: Exited with status 3: No licence');
});
