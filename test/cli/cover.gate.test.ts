import { execFileSync } from 'node:child_process';
import { mkdirSync, utimesSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Coverage } from '../../electron/contract/cover.ts';
import { CheckResult } from '../../electron/contract/readiness.ts';
import { bySnapshot } from '../../electron/engine/features/coverage/by-snapshot.ts';
import { judgeCover } from '../../electron/engine/features/coverage/judge-cover.ts';
import { listKnownBackups } from '../../electron/engine/features/coverage/known-backups.ts';
import { readDeployment } from '../../electron/engine/features/coverage/read-deployment.ts';
import { SHOP_PROOF } from '../engine/reports/signed-pages/shop-restore-test.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { sampleKubernetesReading } from '../support/kubernetes-snapshots.ts';
import { storeSnapshot } from '../support/snapshots.ts';
import { systemText } from '../support/system-folder.ts';

const COMPOSE = `name: shop
services:
  db:
    image: postgres:16
    environment: { POSTGRES_DB: shop, POSTGRES_PASSWORD: '\${DB_PASSWORD}' }
    volumes: ['pg:/var/lib/postgresql/data']
  web:
    image: shop:\${TAG:-1}
    environment: ['API_TOKEN=pa$hunter2secret', 'REPORTS=mysql://u:hunter2@a/b@reports.invalid/r']
    volumes: ['./uploads:/uploads', './media:/media', './tls.key:/k:ro', '/etc/localtime:/etc/localtime']
`;

function deployment(files: Record<string, string>) {
  const place = commandFolder();
  onTestFinished(() => place.remove());
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(place.folder, name)), { recursive: true });
    utimesSync(place.write(name, text), 1e9, 1e9);
  }
  const cover = async (...argv: string[]) => {
    const { stdout, stderr, status } = await place.run('cover', ...argv, '--json');
    expect(stdout + stderr).not.toContain('hunter2');
    const coverage = Coverage.parse(JSON.parse(stdout));
    return { ...coverage, status, states: Object.fromEntries(coverage.items.map(({ id, state }) => [id, state])) };
  };
  return { ...place, cover };
}

test('files are covered by what a proven backup holds, and a person’s word does not overrule it', async () => {
  const { folder, run, write, cover } = deployment({
    'compose.yaml': COMPOSE,
    '.env': 'DB_PASSWORD=hunter2',
    'uploads/.x/y/.a': 'a',
    'media/b': 'b',
    'media/c': 'c',
    'media/d': 'd',
    'tls.key': 'ours',
    'other/tls.key': 'else',
  });
  execFileSync('tar', ['-czf', 'site.tgz', '.env', 'uploads', 'media/b', 'media/c', '-C', 'other', 'tls.key'], {
    cwd: folder,
  });
  await run('prove', 'site.tgz');
  expect((await cover('compose.yaml')).states).toEqual({
    'database:db': 'missing',
    'database:web/REPORTS': 'missing',
    'volume:pg': 'missing',
    'volume:./uploads': 'covered',
    'volume:./media': 'unproven',
    'env-file:./.env': 'covered',
    'secret:DB_PASSWORD': 'covered',
    'secret:web/API_TOKEN': 'missing',
    'secret:web/REPORTS': 'missing',
    'secret:./tls.key': 'missing',
    'file:./compose.yaml': 'missing',
    'image:postgres:16': 'missing',
    'image:shop:1': 'missing',
  });
  write(
    'blackstart-cover.yaml',
    '"secret:./tls.key": { backup: site }\ndatabase:db: { backup: site }\n"image:*": { ignore: public }\n"file:*": { elsewhere: git }\n',
  );
  expect(await cover('compose.yaml')).toMatchObject({
    status: 1,
    states: {
      'secret:./tls.key': 'unproven',
      'database:db': 'unproven',
      'image:shop:1': 'ignored',
      'secret:web/REPORTS': 'declared',
    },
  });
  execFileSync('tar', ['-czf', 'site.tgz', '.env', 'uploads'], { cwd: folder });
  expect((await cover('compose.yaml')).states['env-file:./.env']).toBe('missing');
  expect((await cover('compose.yaml', '--restore')).states['volume:./uploads']).toBe('covered');
});

const DUMP = String.raw`docker exec shop-db-1 pg_dump -U app shop | gzip > /nas/shop-$(date +\%F).gz`;
const COPY = '/nas/shop-2026-09-22.gz';

test.each([
  [DUMP, COPY, 1, 'covered'],
  [DUMP.replace('docker exec shop-db-1', 'cd /srv/shop && docker-compose exec -T db'), COPY, 1, 'covered'],
  [DUMP, COPY, 40, 'unproven'],
  [DUMP, '/nas/shop-staging-2026-09-22.gz', 1, 'unproven'],
  [DUMP.replace('-U', '--schema-only -U'), COPY, 1, 'unproven'],
  [DUMP.replace('app shop', 'app postgres'), COPY, 1, 'missing'],
  [DUMP.replace('shop-db-1', 'db'), COPY, 1, 'missing'],
  [DUMP.replace('\\', ''), COPY, 1, 'missing'],
])('%s with %s, %i days old: %s', async (job, at, days, state) => {
  const { folder } = deployment({ 'compose.yaml': COMPOSE, crontab: `0 2 * * * ${job}\n` });
  const proof = { ...SHOP_PROOF, copy: { ...SHOP_PROOF.copy, at } };
  const backups = listKnownBackups([proof], [], Date.parse(proof.ended_at) + days * 86_400_000);
  const evidence = { backups, checks: [], kit: [], listings: [], images: [], local: new Map() };
  const { items } = judgeCover(await readDeployment([folder], { deployedAt: '/srv/shop' }), evidence, {});
  expect(items.filter(({ id }) => id === 'database:db' || id === 'volume:pg')).toMatchObject([{ state }, { state }]);
});

test('a crontab gives what its jobs and scripts need, and none of their passwords', async () => {
  const { folder, write, cover } = deployment({
    'b.sh':
      '#!/bin/sh\nexport RESTIC_PASSWORD=hunter2\nD=/srv/wiki\nrestic -r rest:https://u:hunter2@x.invalid backup "$D"\n',
  });
  write(
    'crontab',
    `@daily root mysqldump -uroot -p hunter2 wiki\n0 1 * * * root pg_dump postgres://u:hunter2@x.invalid/d\n0 2 * * * root ${folder}/b.sh hunter2\n`,
  );
  expect(Object.keys((await cover('crontab')).states)).toEqual([
    'database:MySQL/wiki',
    'database:./crontab:2',
    'volume:/srv/wiki',
    'secret:./b.sh/RESTIC_PASSWORD',
    'file:./b.sh',
    'file:./crontab',
  ]);
});

test('a script counts for what it runs, not for what it only prints, and not when it is no valid shell', async () => {
  const jobsOf = async (script: string) => {
    const { folder, write } = deployment({ 'b.sh': `#!/bin/sh\n${script}\n` });
    const { jobs, notes } = await readDeployment([write('crontab', `0 2 * * * ${folder}/b.sh\n`)], {});
    return { targets: jobs.map(({ target }) => target), notes: [...notes].length };
  };
  const dump = 'pg_dump shop | gzip > "/b/shop-$(date +%F).gz"';
  expect(await jobsOf(`if true; then ${dump}; fi`)).toEqual({ targets: ['/b/shop-*.gz'], notes: 0 });
  for (const wrapped of [`flock /run/b -c 'pg_dump shop' >/b/a`, 'DUMP="pg_dump shop"; pushd /b; $DUMP >a'])
    expect(await jobsOf(wrapped)).toEqual({ targets: ['/b/a'], notes: 0 });
  expect(await jobsOf('cd /b; cd "$OTHER"; pg_dump shop >a')).toEqual({ targets: ['${OTHER}/a'], notes: 0 });
  expect(await jobsOf('D=/b; docker run -e D=/c x; pg_dump shop >$D/a')).toEqual({ targets: ['/b/a'], notes: 0 });
  const beside = await jobsOf('pg_dump shop >"$(dirname "$0")/a"');
  expect(beside.targets).toEqual([expect.stringMatching(/^\/.+\/a$/u)]);
  expect(await jobsOf(`cat <<EOF\n${dump}\nEOF`)).toEqual({ targets: [], notes: 0 });
  expect(await jobsOf(`if true; then ${dump}`)).toEqual({ targets: [], notes: 1 });
});

test('manifests give what they refer to, and a file that cannot be read is never a success', async () => {
  const { cover } = deployment({
    'k/db.yaml': `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db, namespace: shop }
spec:
  volumeClaimTemplates: [{ metadata: { name: data } }]
  template: { spec: { containers: [{ image: 'mariadb:11', envFrom: [{ secretRef: { name: login } }] }] } }
---
{ apiVersion: v1, kind: Secret, type: kubernetes.io/tls, metadata: { name: web }, stringData: { tls.key: hunter2 } }`,
    'k/broken.yaml': 'apiVersion: v1\ndata: [hunter2: "',
    'k/blackstart-cover.yaml': '"*": { elsewhere: the other site }',
  });
  const { states, status, unread } = await cover('k');
  expect(Object.keys(states)).toEqual([
    'database:shop/db',
    'volume:shop/data-db',
    'secret:shop/login',
    'certificate:web',
    'file:./db.yaml',
    'image:mariadb:11',
  ]);
  expect([status, unread]).toEqual([1, ['./broken.yaml: line 2 is not valid YAML.']]);
  expect((await cover('k/db.yaml')).status).toBe(0);
});

test('a proof stops counting when a check fails on a later copy', () => {
  const checked_at = '2026-09-23T09:00:00.000Z';
  const check = CheckResult.parse({
    id: 'restores',
    title: '',
    kind: 'backup',
    severity: 'blocker',
    outcome: 'fail',
    expired: false,
    summary: '',
    evidence: { path: '/nas/shop/next.age' },
    checked_at,
    expires_at: null,
    duration_ms: 1,
    remedy: null,
    suspects: [],
    override: null,
  });
  const [proven] = listKnownBackups(
    [SHOP_PROOF],
    [{ ...check, name: 'shop/restores', system: 'shop', engine: null, aliases: [], isGood: false }],
    Date.parse(checked_at),
  );
  expect(proven?.fault).toBe('failed its last restore test');
});

const STACK = `name: blog
services:
  store: { image: 'postgres:17', command: [postgres, -c, jit=off], ports: ['127.0.0.1:5544:5432'], volumes: ['pg:/var/lib/postgresql/data'] }
  nightly: { image: 'postgres:17', entrypoint: [/bin/sh, -c, 'pg_dump -h store -U postgres > /out/a.sql'] }
  idle: { image: 'mariadb:11', command: sleep infinity }
  copier: { image: some/copier, volumes: ['pg:/var/lib/postgresql/data'] }
  web:
    image: blog
    environment: { APP_KEY: '\${APP_KEY}', MAIL_PASSWORD: hunter2 }
    volumes: ['./cache:/cache', './media:/media']
`;

test.each([
  'docker compose exec -T store pg_dump -U postgres > /nas/a.sql',
  'docker exec blog-nightly-1 pg_dump -h store postgres > /nas/a.sql',
  'pg_dump -h localhost -p 5544 postgres -f /nas/a.sql',
  `docker exec blog-store-1 sh -c 'pg_dump $POSTGRES_DB' > /nas/a.sql`,
  'docker exec blog-store-1 pg_dump -f /tmp/a.sql postgres && docker cp blog-store-1:/tmp/a.sql /nas/',
])('helpers and jobs add no database of their own: %s', async (job) => {
  const { folder } = deployment({ 'compose.yaml': STACK, crontab: `0 2 * * * cd /srv/blog && ${job}\n` });
  const { assets, jobs } = await readDeployment([folder], { deployedAt: '/srv/blog' });
  expect([...assets.keys()].filter((id) => id.startsWith('database:'))).toEqual(['database:store']);
  expect(jobs).toMatchObject([{ target: '/nas/a.sql', source: { database: 'database:store', isPartial: false } }]);
});

test('the places of a system file are items, each once, and what is not covered is ranked by its loss', async () => {
  const places = {
    server: { ssh: 'root@blog.invalid' },
    app: { compose: '/srv/blog', on: 'server' },
    box: { container: 'store', on: 'app' },
    db: { postgres: 'blog', on: 'box' },
    media: { folder: 'media', on: 'app' },
    mail: { folder: '/var/mail/cache', on: 'server' },
  };
  const { cover, run } = deployment({
    'compose.yaml': STACK,
    '.env': 'APP_KEY=hunter2',
    'system.yaml': systemText({ places }),
  });
  const { items } = await cover('compose.yaml');
  expect(items.filter(({ kind }) => kind !== 'image').map(({ id, loss }) => `${loss} ${id}`)).toEqual([
    'data database:store',
    'data volume:pg',
    'data volume:./media',
    'data volume:/var/mail/cache',
    'key env-file:./.env',
    'key secret:APP_KEY',
    'setting secret:web/MAIL_PASSWORD',
    'setting file:./compose.yaml',
    'time volume:./cache',
  ]);
  expect((await run('cover', 'compose.yaml')).stdout).toMatch(
    /lost permanently.*\.\/media.*keys.*APP_KEY.*delays recovery.*\.\/cache/su,
  );
  expect((await cover('system.yaml')).unread).toEqual([expect.stringContaining('/srv/blog is not on this laptop')]);
});

test('a system file joins the manifests to its database target and to its snapshot', async () => {
  const places = {
    cluster: { kubernetes: 'prod', namespace: 'shop' },
    'db-server': { ssh: 'root@db.invalid' },
    db: { postgres: 'shop', on: 'db-server' },
    uploads: { volume: 'uploads', on: 'cluster' },
  };
  const { folder, data, cover } = deployment({
    'system.yaml': systemText({ places, snapshot: { kubernetes: 'shop', on: 'cluster' } }),
    'web.yaml': `apiVersion: v1
kind: Pod
metadata: { name: web }
spec:
  volumes: [{ name: files, persistentVolumeClaim: { claimName: uploads } }]
  containers:
    - image: registry.example.com/shop/web:1.4.1
      env: [{ name: DATABASE_URL, value: 'postgres://db.invalid/shop' }]
      envFrom: [{ secretRef: { name: shop-secrets } }, { secretRef: { name: newer } }]`,
  });
  expect((await cover('web.yaml')).notes.join()).toContain('blackstart system add shop --from kubernetes://');
  const snapshot = await storeSnapshot(data, await sampleKubernetesReading());
  const { states, items } = await cover('web.yaml');
  expect(items.filter(({ used_by }) => used_by.includes('system shop')).map(({ id }) => id)).toEqual([
    'database:web/DATABASE_URL',
    'volume:uploads',
  ]);
  expect(states).toMatchObject({ 'secret:shop-secrets': 'unproven', 'secret:newer': 'missing' });

  const inventory = await readDeployment([folder], {}, { env: {}, latestSnapshot: () => snapshot });
  const passed = { system: 'shop', id: 'snapshot-keys', isGood: true };
  const stateOf = (id: string) => bySnapshot(inventory.assets.get(id) ?? expect.fail(id), [snapshot], [passed])?.state;
  expect(stateOf('secret:shop-secrets')).toBe('covered');
  expect(stateOf('image:registry.example.com/shop/web:1.4.1')).toBe('unproven');
});

test('a certificate is no backup, and leaves no restore test behind', async () => {
  const { folder, run } = deployment({});
  const request =
    '-x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop -keyout tls.key -out tls.crt';
  const names = ['-addext', 'subjectAltName=DNS:shop.example.com'];
  execFileSync('openssl', ['req', ...request.split(' '), ...names], { cwd: folder, stdio: 'ignore' });
  expect(errorOf(await run('prove', 'tls.crt', '--json')).message).toContain('TLS certificate for shop.example.com');
  expect(errorOf(await run('prove', 'tls.key', '--json')).message).toContain('a private key');
  expect(JSON.parse((await run('prove', '--list', '--json')).stdout)).toMatchObject({ proofs: [] });
});
