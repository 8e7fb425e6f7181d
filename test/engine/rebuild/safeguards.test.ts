import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { Snapshot } from '../../../electron/contract/snapshot.ts';
import { withNewSite } from '../../../electron/engine/data-folder/open/conclude-rebuild.ts';
import { ComposeModel } from '../../../electron/engine/snapshots/compose-file/compose-model.ts';
import { pauseGuards } from '../../../electron/engine/runbooks/system-file/rebuild/paused-services.ts';
import { script } from '../../../electron/engine/databases/core/load-target.ts';
import { optionalJobs } from '../../../electron/engine/features/system-plan/plan-added.ts';
import { withOverrideFiles } from '../../../electron/engine/platforms/compose/rebuild/override-files.ts';
import { projectOf } from '../../../electron/engine/platforms/compose/rebuild/project.ts';
import { listPaused } from '../../../electron/engine/platforms/server/rebuild/releases.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { SAMPLE_KEY, sampleFile, storeSnapshot } from '../../support/snapshots.ts';
import { sampleShop } from './sample-shop.ts';
import { COMPOSE_PLATFORM } from '../../../electron/engine/platforms/compose/platform.ts';
import { rebuildsAsRoot } from '../../../electron/engine/runbooks/system-file/rebuild/new-login.ts';
import { compareSnapshots, supersedes } from '../../../electron/engine/snapshots/store/changes.ts';
import { SITE_HANDOVER, SiteHandover } from '../../../electron/contract/rebuild.ts';
import { MARK_PAUSED } from '../../../electron/engine/platforms/compose/rebuild/paused.ts';
import type { RebuildContext } from '../../../electron/engine/rebuild/context.ts';
import { shellCommand } from '../../../electron/contract/quoting.ts';
import { checkOldSite } from '../../../electron/engine/platforms/check-target.ts';
import { requireArchivingOff } from '../../../electron/engine/platforms/compose/rebuild/rebuild-project.ts';
import { createVolumes } from '../../../electron/engine/platforms/compose/rebuild/resources.ts';
import { selectServices } from '../../../electron/engine/platforms/compose/rebuild/start-services.ts';
import { runVerb } from '../../../electron/engine/platforms/run-verb.ts';
import { sampleRebuildContext, standInHost, problemOf } from '../../support/rebuild-context.ts';

const home = mkdtempSync(join(tmpdir(), 'safeguards-'));
afterAll(() => rmSync(home, { recursive: true }));
const store = new SnapshotStore(home);
const shop = await storeSnapshot(home, await sampleShop());
const opened = await store.open(shop, SAMPLE_KEY);
const settings = { compose: 'shop', on: 'server' };
const env = { PATH: process.env['PATH'] ?? '', HOME: home };

const contextOf = (snapshot: Snapshot, more: Partial<RebuildContext> = {}): RebuildContext =>
  sampleRebuildContext({ settings, store, env, snapshot: () => snapshot, open: async () => opened, ...more });

describe('a remote volume', () => {
  it.each([
    [{ driver_opts: { type: 'nfs', o: 'addr=nas', device: ':/pg' } }, 'nfs'],
    [{ driver: 'rclone' }, 'rclone'],
    [{ driver: 'local', driver_opts: { type: 'none', o: 'bind', device: '/pg' } }, undefined],
    [{ driver_opts: { type: 'tmpfs', device: 'tmpfs' } }, undefined],
    [null, undefined],
  ])('is recognised in %j', (pg, expected) => {
    const files = [{ file: '/srv/compose.yaml', value: { volumes: { pg } } }];
    expect(new ComposeModel(files, { paths: posix, expand: String, read: () => null }).remoteOf('pg')).toBe(expected);
  });

  it('is replaced with a local one in a rehearsal', async () => {
    const volumes = [{ key: 'pg', name: 'shop_pg', is_external: false, remote: 'nfs' }];
    let input = '';
    const host = standInHost((given) => (input = given));
    await createVolumes(contextOf({ ...shop, runtime: { ...projectOf(shop), volumes } }, { isLive: false, host }));
    expect(input.split('\0').slice(0, 3)).toEqual(['shop_pg', expect.not.stringContaining('--opt'), '']);
  });
});

describe('a job', () => {
  it('is only started if the system file says so', async () => {
    const started = (more: object) => selectServices(contextOf(shop, { settings: { ...settings, ...more } }));
    expect(await started({})).toEqual(['db', 'web', 'proxy']);
    expect(await started({ not_paused: optionalJobs(shop) })).toEqual(['db', 'web', 'worker', 'proxy']);
  });

  it('stays paused in a restore in place, until it has been seen running', () => {
    const bin = join(home, 'bin');
    mkdirSync(bin);
    // The stand-ins keep the marks in this test's folder, and report the containers in $IDS.
    writeFileSync(join(bin, 'id'), '#!/bin/sh\necho 1000\n', { mode: 0o755 });
    writeFileSync(join(bin, 'stand-in'), '#!/bin/sh\nif [ $1 = ps ]; then echo $IDS; else echo "$*"; fi\n', {
      mode: 0o755,
    });
    const run = ([program = '', ...args]: string[], IDS = ''): string =>
      execFileSync(program, args, { env: { ...env, PATH: `${bin}:${env.PATH}`, IDS }, encoding: 'utf8' }).trim();
    const { start, stop } = pauseGuards('stand-in', 'shop');
    expect(run(start('worker', ['echo', 'up']), 'a1')).toBe('up');
    run(script(MARK_PAUSED, 'shop', 'worker'));
    run(stop('worker', ['true']));
    expect(run(start('worker', ['echo', 'up']))).toBe('worker stays paused.');
    expect(run(start('db', ['echo', 'up']), 'b2')).toBe('start b2');
    run(stop('worker', ['true']), 'a1');
    expect(run(start('worker', ['echo', 'up']), 'a1')).toBe('start a1');
  });
});

it('keeps the stopped containers from starting at the next boot', async () => {
  const commands: string[] = [];
  await COMPOSE_PLATFORM.install(
    contextOf(shop, { host: standInHost((_input, argv) => String(commands.push(shellCommand(argv)))) }),
  );
  const [line = ''] = commands;
  // The stand-in is a shell function, so a wrapper that starts another shell would reach the real program.
  expect(line).toMatch(/^sh -c 'engine=docker;/u);
  const standInDocker = String.raw`docker() { case $1:$2 in ps:--all) echo a b c ;; ps:*) echo a b ;;
      inspect:*) printf 'always a\nno b\nalways c\n' ;; *) echo "$*" ;; esac; }`;
  const input = `${standInDocker}\nsh() { script=$2; shift 3; eval "$script"; }\n${line}`;
  expect(execFileSync('sh', { input, encoding: 'utf8' })).toBe('update --restart=unless-stopped a c\nstop a b\n');
});

it('probes every port that the old site publishes', async () => {
  const servers = Array.from({ length: 25 }, () => createServer((socket) => socket.destroy()).listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => {
    const address = server.address();
    const port = typeof address === 'object' ? (address?.port ?? 0) : 0;
    return { address: '', port, protocol: 'tcp', inner_port: port } as const;
  });
  const old = { destination: '127.0.0.1', host: '127.0.0.1', port: '' };
  const system = { system: 'shop', places: { server: { ssh: old.destination } } };
  const workloads = shop.workloads.map((workload) => ({ ...workload, ports }));
  const hosts = { old, now: { ...old, host: 'new' } };
  const problem = await problemOf(checkOldSite(contextOf({ ...shop, host: null, workloads }, { system, hosts })));
  for (const server of servers) server.close();
  expect(problem).toContain(`on port ${ports.map(({ port }) => port).join(', ')}.`);
});

it('only stops for an old site that answers, and does not call one down that it cannot probe', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const old = {
    destination: '127.0.0.1',
    host: '127.0.0.1',
    port: String(typeof address === 'object' && address?.port),
  };
  const check = async (place: object = {}, host = old.host, workloads: typeof shop.workloads = []) => {
    const system = { system: 'shop', places: { server: { ssh: old.destination, ...place } } };
    const hosts = { old: { ...old, host }, now: { ...old, host: 'new' } };
    const lines: string[] = [];
    const print = (line: string): void => void lines.push(line);
    const problem = await problemOf(
      checkOldSite(contextOf({ ...shop, host: null, workloads }, { system, hosts, print })),
    );
    expect(problem !== undefined).toBe(server.listening && workloads.length === 0);
    return problem ?? lines.join(' ');
  };
  expect(await check({ via: 'gate' })).toContain('still answers');
  const port = { address: '127.0.0.1', is_default_address: true, port: 81, protocol: 'tcp', inner_port: 81 } as const;
  const hidden = shop.workloads.map((workload) => ({ ...workload, ports: [port] }));
  expect(await check({}, old.host, hidden)).toContain('unknown, because its server is up');
  await once(server.close(), 'close');
  expect(await check()).toContain('does not answer');
  // The resolver rejects an empty label without a query.
  expect(await check({}, 'old..invalid')).toContain('unknown, because this laptop cannot resolve');
  expect(await check({}, '')).toContain('unknown, because the system file');
  expect(await check({ via: 'gate' })).toContain('unknown, because it is behind a jump host');
  mkdirSync(join(home, '.ssh'));
  writeFileSync(join(home, '.ssh', 'config'), 'Host 127.0.0.1\n  ProxyJump gate\n', { mode: 0o600 });
  expect(await check()).toContain('unknown, because it is behind a jump host');
});

it.each([
  [['sh', '-c', 'exec postgres -c archive_mode=on'], true, true],
  [['/my-entrypoint.sh', 'postgres'], undefined, true],
  [['/wrapper'], false, false],
  [['docker-entrypoint.sh', 'postgres', '-c', 'archive_mode=on'], true, false],
])('holds back PostgreSQL behind a wrapper until archiving is off: %j', async (command, is_archiving, isHeld) => {
  const snapshot = { ...shop, database_servers: shop.database_servers.map((one) => ({ ...one, is_archiving })) };
  const own = { ...opened, values: { ...opened.values, workloads: { db: { command, environment: {} } } } };
  const file = Buffer.from(withOverrideFiles(contextOf(snapshot), own).at(-1)?.content ?? []).toString();
  expect(file.includes('keeps WAL archiving off')).toBe(is_archiving !== false);
  const check = (text: string) =>
    problemOf(requireArchivingOff(contextOf(snapshot, { open: async () => own, host: standInHost(() => text) })));
  expect(await check(file)).toEqual(isHeld ? expect.stringContaining('db was not started') : undefined);
  expect(await check(file.replace(/^# WAL.*\n/mu, ''))).toBeUndefined();
});

it('mounts an anonymous volume under a name', () => {
  const data = shop.data.map((item) => (item.kind === 'volume' ? { ...item, name: 'web/var/www/html' } : item));
  const file = withOverrideFiles(contextOf({ ...shop, data }), opened).at(-2);
  const key = expect.stringMatching(/^web_[0-9a-f]{64}$/u);
  expect(parse(Buffer.from(file?.content ?? []).toString())).toMatchObject({
    services: { web: { volumes: [{ source: key, target: '/var/www/html' }] } },
  });
});

it("drops the old host's read-only key from the system file", () => {
  const text = 'places:\n  server: { ssh: root@old }\nsnapshot:\n  compose: shop\n  identity: ssh/shop\n  on: server\n';
  const fields = [
    { path: ['places', 'server', 'ssh'], value: 'root@new' },
    { path: ['places', 'server', 'port'], value: 22, isDefault: true },
  ];
  expect(parse(withNewSite(text, fields))).toEqual({
    places: { server: { ssh: 'root@new' } },
    snapshot: settings,
  });
});

it.each([
  ['{ ssh: root@old }', 'ubuntu@new', '', true],
  ['{ ssh: kim@old, sudo: true }', 'root@new', '', false],
  ['{ ssh: root@old }', 'alias', 'ubuntu\n', true],
  ['{ ssh: root@old }', 'alias', '\n', undefined],
])('saves whether the new login needs sudo: from %s to %s', async (server, destination, sudoUser, sudo) => {
  const move = await COMPOSE_PLATFORM.move(
    contextOf(shop, {
      system: { system: 'shop', places: { server: { ssh: '{{server_login}}', sudo: true } } },
      hosts: { old: { destination: 'old', host: 'old', port: '' }, now: { destination, host: 'new', port: '' } },
      host: standInHost(() => sudoUser),
    }),
  );
  const text = withNewSite(`places:\n  server: ${server}\n`, typeof move === 'string' ? [] : move.fields);
  expect(parse(text)).toEqual({ places: { server: { ssh: destination, sudo } } });
});

it.each([
  ['10.0.0.1', 'http://10.0.0.1:8080/up', 'http://10.0.0.2:8080/up'],
  ['10.0.0.1', 'http://10.0.0.11/up', 'http://10.0.0.11/up'],
  ['shop.example.com', 'https://shop.example.com/', 'https://shop.example.com/'],
])('after a move from %s, saves the health check %s as %s', async (host, before, after) => {
  for (const checkOf of [(http: string) => ({ http }), (url: string) => ({ run: ['curl', url] })]) {
    const move = await COMPOSE_PLATFORM.move(
      contextOf(shop, {
        system: { system: 'shop', works: checkOf('{{health_check_address}}') },
        defaults: { health_check_address: before },
        values: { target_address: '10.0.0.2' },
        hosts: { old: { destination: host, host, port: '' }, now: { destination: 'new', host: 'new', port: '' } },
      }),
    );
    const text = `places:\n  server: { ssh: old }\nworks: ${JSON.stringify(checkOf(before))}\n`;
    const moved = withNewSite(text, typeof move === 'string' ? [] : move.fields);
    expect(parse(moved)).toMatchObject({ works: checkOf(after) });
  }
});

it('uses sudo on a new host, except for rootless Podman', () => {
  const asRoot = (ssh: string, engine: 'docker' | 'podman'): boolean =>
    rebuildsAsRoot({ places: { server: { ssh } }, snapshot: { ...settings, engine } });
  expect([asRoot('kim@old', 'docker'), asRoot('root@old', 'podman'), asRoot('kim@old', 'podman')]).toEqual([
    true,
    true,
    false,
  ]);
});

it('does not take the first reading of a time zone for drift', () => {
  const inZone = (time_zone: string) => ({ ...shop, runtime: { ...projectOf(shop), time_zone } });
  expect(compareSnapshots(shop, inZone('Asia/Seoul'))).toEqual([]);
  expect(supersedes(inZone('Asia/Seoul'), shop)).toBe(true);
  expect(compareSnapshots(inZone('UTC'), inZone('Asia/Seoul'))).toHaveLength(1);
});

it('takes an empty server at the old address for one without the read-only key', async () => {
  const host = { destination: 'root@old', host: 'old', port: '' };
  const move = (target_occupied: string) =>
    COMPOSE_PLATFORM.move(
      contextOf(shop, {
        settings: { ...settings, identity: '/key' },
        hosts: { old: host, now: host },
        values: { target_occupied },
      }),
    );
  expect(await move('false')).toMatchObject({ address: 'root@old' });
  expect(await move('true')).toBe('The address is unchanged.');
});

describe('the hand-over', () => {
  async function handOver(context: RebuildContext): Promise<SiteHandover> {
    await runVerb({ do: 'hand-over' }, context);
    return SiteHandover.parse(JSON.parse(context.values[SITE_HANDOVER] ?? ''));
  }

  it('says how many jobs do not fit, and still has all for "Return to normal"', async () => {
    const worker = shop.workloads.find(({ role }) => role === 'job') ?? expect.fail();
    const workloads = Array.from({ length: 60 }, (_, index) => ({ ...worker, name: `worker-${index}` }));
    const context = contextOf({ ...shop, workloads });
    const { paused, action_items } = await handOver(context);
    expect(action_items).toEqual([expect.stringContaining(`${60 - paused.length} more paused jobs`)]);
    expect(COMPOSE_PLATFORM.listRemainingWork?.(context).paused).toHaveLength(60);
  });

  it.each([
    ["#archive_command = ''\narchive_command = 'test ! -f /mnt/wal/%f && cp %p /mnt/wal/%f' # was /old/%f", '/mnt/wal'],
    [JSON.stringify({ args: ['archive_command=gzip <%p >/wal/%f.gz', 'restore_command=cp /in/%f %p'] }), '/wal'],
    ["archive_command = 'curl -T %p https://kim:hunter2@nas.example.com/wal/%f'", 'https://nas.example.com/wal'],
    ["archive_command = 'cp %p /a/%f'\narchive_command = 'wal-g wal-push %p'", null],
  ])('names the destination of %s', async (text, destination) => {
    const database_servers = shop.database_servers.map((one) => ({ ...one, is_archiving: true }));
    const open = async () => ({ ...opened, files: [sampleFile('/etc/postgresql.conf', text)] });
    const { paused } = await handOver(contextOf({ ...shop, database_servers }, { open }));
    expect(paused.at(-1)?.backup).toMatchObject({ destination });
  });

  it('releases a service with the current content of .env', async () => {
    const folder = mkdtempSync(join(home, 'project '));
    const file = join(folder, 'blackstart.env');
    const merged = (token: string): string =>
      `TAG='3'\n# From "${folder}/.env"\nTOKEN=${token}\n# From "${folder}/gone.env"\nZONE=eu\n`;
    writeFileSync(file, merged('stolen'));
    writeFileSync(join(folder, '.env'), 'TOKEN=rotated');
    const runtime = { ...projectOf(shop), folder, files: [join(folder, 'compose.yaml')], env_files: [file] };
    const { paused } = await handOver(contextOf({ ...shop, runtime }));
    const dockerStandIn = 'docker() { cp blackstart.env seen; }';
    execFileSync('sh', ['-c', `${dockerStandIn}; ${paused[0]?.release}`]);
    expect(readFileSync(join(folder, 'seen'), 'utf8')).toBe(merged('rotated'));
  });
});

it("holds a server's at jobs until their release, but not anacron with the package's own table", async () => {
  const runtime: typeof shop.runtime = {
    kind: 'server',
    release: 'debian 13 amd64',
    version: '257',
    units: [],
    firewalls: [],
    cron_files: [],
    accounts: [],
    groups: [],
    packages: ['at', 'anacron'].map((name) => ({ name, version: '1' })),
    programs: [],
    jobs: [],
    network_mounts: [],
  };
  const inputs: string[] = [];
  const context = contextOf(
    { ...shop, runtime },
    {
      settings: { server: 'all', on: 'server' },
      host: standInHost((input) => {
        inputs.push(input);
        return { ok: false };
      }),
    },
  );
  // The rebuild ends with its first command, which pauses the units.
  await problemOf(runVerb({ do: 'load-images' }, context));
  expect(inputs).toEqual(['atd.service\0']);
  expect(listPaused(context).map(({ name }) => name)).toContain('at-jobs');
});
