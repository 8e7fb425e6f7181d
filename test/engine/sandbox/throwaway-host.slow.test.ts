// @needs hosts
/** Tests the throwaway host on real machines: as root and as an ordinary user, with Docker, Podman and systemd. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { readGuest } from '../../../electron/engine/sandbox/rebuild-host.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../../support/hosts/host-lab.ts';
import type { Host, HostOptions } from '../../support/hosts/host.ts';
import { imageArchive } from '../../support/hosts/images.ts';
import { MAIL_PORT } from '../../support/hosts/mail-sink.ts';
import { quote } from '../../support/hosts/shell.ts';
import { isLongRun } from '../../support/property-seed.ts';
import type { HostSpec } from '../../../electron/engine/sandbox/throwaway-host.ts';
import { HostGroup } from '../../../electron/engine/sandbox/host-group.ts';
import { OFFICE_HOST } from '../../support/hosts/projects/office.ts';
import { ALLOW_SANDBOX } from '../../support/hosts/allow-sandbox.ts';
import { ADD_USER, leftOn, sandboxOn, START_SESSION } from './sandbox-on.ts';
import { SiteNetwork } from '../../../electron/engine/sandbox/site-network.ts';

const SLOW = { timeout: FIRST_START_MS };
const PROJECT = `services:
  web: { image: IMAGE, user: '999', command: [httpd, -f, -p, '8080', -h, /etc], ports: ['443:8080'], environment: [KEY=canary] }
  tool: { image: IMAGE, command: [sleep, '600'], cap_add: [ALL], volumes: ['/:/host', 'files:/files'] }
volumes: { files: {} }`;
/** The sandbox prefers Docker, so it must fall back to Podman. */
const BROKEN_DOCKER_STAND_IN = 'for name in docker dockerd containerd; do cp /bin/false /usr/local/bin/$name; done';
/** A server that tells each client its address. */
const TELL_PEER = String.raw`$server = IO::Socket::INET->new(LocalPort => 5432, Listen => 5) or die; exit if fork;
while ($client = $server->accept) { print $client $client->peerhost, "\n"; close $client }`;

let lab: HostLab;
beforeAll(async () => void (lab = await startHostLab()), FIRST_START_MS);
afterAll(() => lab.close());

async function startServer(options: HostOptions, user: string): Promise<Host> {
  // An extra package costs a new root. Only an ordinary user needs uidmap, and a Podman host already has it.
  const packages = user === 'root' || options.engine === 'podman' ? [] : ['uidmap'];
  const server = await lab.startHost({ packages, ...options });
  onTestFinished(() => server.destroy());
  await server.run(`${ADD_USER}; ${ALLOW_SANDBOX}; echo private >/srv/note`);
  return server;
}

const ENGINE_USERS = [
  { engine: 'podman', user: 'kim' },
  { engine: 'docker', user: 'kim' },
  { engine: 'docker', user: 'root' },
] as const;

// The rebuild tests rehearse with Docker and systemd, as root.
it.each(isLongRun ? ENGINE_USERS : ENGINE_USERS.slice(0, 1))(
  'runs a project on an empty $engine for $user, isolated from its machine',
  SLOW,
  async ({ user, ...options }) => {
    const server = await startServer(options, user);
    if (options.engine === 'podman') await server.run(BROKEN_DOCKER_STAND_IN);
    const { start, dataDir } = await sandboxOn(lab, server, user, 'containers');
    const sandbox = await start();
    const inside = (script: string, input?: Buffer): Promise<string> =>
      server.run(
        `cd /; runuser -u ${user} -- sh ${sandbox.path}/enter -- sh -ec ${quote(script)}`,
        input === undefined ? {} : { input },
      );
    expect(await inside('docker images -q; ls -A /srv /home /root | grep -v "^/\\|^$\\|^\\." || true')).toBe('');
    const image =
      /image: (\S+)/u.exec(await inside('docker load -q', readFileSync(await imageArchive('busybox'))))?.[1] ?? '';
    await inside(
      'mkdir /srv/shop; cd /srv/shop; cat >compose.yaml; docker compose up -d',
      Buffer.from(PROJECT.replaceAll('IMAGE', image)),
    );
    const tool = (script: string): Promise<string> =>
      inside(`docker exec $(docker ps -qf label=com.docker.compose.service=tool) sh -c ${quote(script)}`);
    expect(await tool('wget -qO- http://web:8080/passwd')).toContain('root:');
    expect(await inside('curl -sS http://192.0.2.10:443/passwd')).toContain('root:');
    // The server listens on port 22, but the host does not.
    expect(await sandbox.connect({ port: 22, addresses: ['127.0.0.1'] })).toBeNull();
    const published = { port: 443, addresses: ['127.0.0.1'] };
    // These are more than the ten sessions that sshd allows on one connection.
    const targets = [{ port: 8080, addresses: [], service: 'web' }, ...Array.from({ length: 9 }, () => published)];
    for (const socket of await Promise.all(targets.map(sandbox.connect))) {
      socket?.write('GET /passwd HTTP/1.0\r\n\r\n');
      expect(socket && (await text(socket))).toMatch(/^HTTP.*root:/su);
    }

    const mail = `${lab.address} ${MAIL_PORT}`;
    const sshd = `${server.address} 22`;
    expect(await server.run(`echo >/dev/tcp/${mail.replace(' ', '/')} && echo reached`)).toBe('reached\n');
    expect(await tool(`for at in '${mail}' '${sshd}'; do echo QUIT | nc -w 2 $at || echo cut off; done`)).toBe(
      'cut off\ncut off\n',
    );
    expect(await tool('cat /host/srv/note || echo hidden; touch /host/usr/bin/new || echo read-only')).toBe(
      'hidden\nread-only\n',
    );
    await tool('mkdir /files/own; touch /files/own/row; chown -R 999 /files/own');
    expect(Number(await server.run(`find ${sandbox.path} -name row -printf %U`))).toBeGreaterThan(65_536);
    expect(await server.run(`grep -rlF KEY=canary ${sandbox.path} || true`)).toBe('');

    if (user === 'kim') {
      // As after a power failure, only the files remain. The next host removes them.
      await server.run(
        `kill -KILL $(cat ${sandbox.path}/keeper); while sh ${sandbox.path}/enter -- true; do sleep 0.2; done`,
      );
      await expect(sandbox.stop()).rejects.toMatchObject({ code: 'disk' });
      await (await start()).stop();
    } else await sandbox.stop();
    expect(await leftOn(server)).toBe('');
    expect(await server.run('grep -l "^httpd" /proc/[0-9]*/comm || true')).toBe('');
    expect(readdirSync(join(dataDir, 'scratch'))).toEqual([]);
  },
);

it.runIf(isLongRun).each(['root', 'kim'])(
  'boots systemd for %s, without the services of its machine',
  SLOW,
  async (user) => {
    const server = await startServer({ systemd: true }, user);
    await server.run(START_SESSION);
    const sandbox = await (await sandboxOn(lab, server, user, 'systemd')).start();
    const script =
      'systemd-run --quiet --wait --pipe --property=User=postgres id -un; systemctl is-active postgresql nginx || true';
    expect(await server.run(`sh ${sandbox.path}/enter -- sh -c ${quote(script)} | cat`)).toBe(
      'postgres\ninactive\ninactive\n',
    );
    await sandbox.stop();
    expect(await leftOn(server)).toBe('');
  },
);

const SHARED_HOSTS: (HostOptions & { user: string })[] = [
  { ...OFFICE_HOST, user: 'root' },
  { engine: 'podman', systemd: false, user: 'kim' },
  { engine: 'docker', systemd: 'bare', user: 'kim' },
];

it.each(isLongRun ? SHARED_HOSTS : SHARED_HOSTS.slice(0, 1))(
  'connects a shared host with $engine to a second host for $user, and to nothing else',
  SLOW,
  async ({ user, ...options }) => {
    const server = await startServer(options, user);
    const hasSystemd = options.systemd !== false;
    if (hasSystemd) await server.run(START_SESSION);
    const { machine, dataDir } = await sandboxOn(lab, server, user, 'containers');
    const guest = (system: string, runs: HostSpec['runs']) => ({
      ...readGuest({ kind: 'host', system: 'shop', runs }, dataDir),
      system,
    });
    const group = new HostGroup(machine, [
      {
        guests: [guest('proxy', 'systemd'), guest('shop', 'containers')],
        addresses: ['203.0.113.5', '10.44.0.5'],
        names: [],
      },
      {
        guests: [guest('ledger', 'plain')],
        addresses: ['10.44.0.9'],
        names: [{ name: 'DB.internal', address: '10.44.0.9' }],
      },
    ]);
    const inside = async (system: string, script: string, input = Buffer.alloc(0)): Promise<string> => {
      const { path } = await group.hostOf(system);
      return server.run(`cd /; runuser -u ${user} -- sh ${path}/enter -- sh -ec ${quote(script)} | cat`, { input });
    };
    await inside('ledger', `perl -MIO::Socket -e ${quote(TELL_PEER)} </dev/null >/dev/null 2>&1`);
    const loaded = await inside('shop', 'docker load -q', readFileSync(await imageArchive('busybox')));
    const image = /image: (\S+)/u.exec(loaded)?.[1] ?? '';
    const outside = `${lab.address} ${MAIL_PORT}`;
    const probes = `for at in 'db.internal 5432' '10.44.0.9 5432' '${outside}'; do nc -w 2 $at || echo cut off; done`;
    const unit = hasSystemd ? 'systemd-run --quiet --wait --pipe --property=Requires=docker.service' : '';
    // A machine without systemd still runs the other systems.
    if (!hasSystemd) await expect(group.hostOf('proxy')).rejects.toThrow('systemd');
    await inside('shop', 'docker network create back; cat >/srv/probe', Buffer.from(probes));
    expect(
      await inside(
        hasSystemd ? 'proxy' : 'shop',
        `${unit} docker run --rm --network back -v /srv:/srv ${image} sh /srv/probe`,
      ),
    ).toBe('10.44.0.5\n10.44.0.5\ncut off\n');
    expect(await inside('ledger', 'ls /srv; ip route show default')).toBe('');
    await group.stop();
    expect(await leftOn(server)).toBe('');
  },
);

it('refuses production, an unidentified server, another processor and a server without an engine', SLOW, async () => {
  const server = await startServer({ systemd: true }, 'root');
  const refusal = async (keys?: string[]) => (await sandboxOn(lab, server, 'root', 'containers', keys)).start();
  await expect(refusal([server.fingerprint])).rejects.toThrow("It has production's host key.");
  await expect(refusal([])).rejects.toThrow('it may be production');
  await expect(refusal()).rejects.toThrow('A container engine on root@');
  const other = await sandboxOn(lab, server, 'root', 'systemd', undefined, 'linux/s390x');
  await expect(other.start()).rejects.toThrow('s390x processor');
  expect(await leftOn(server)).toBe('');
});

it('names everything that a machine lacks at once', SLOW, async () => {
  const server = await startServer({ packages: [] }, 'kim');
  const { start } = await sandboxOn(lab, server, 'kim', 'containers');
  await expect(start()).rejects.toThrow(/A container engine on kim@.* Program newuidmap on kim@/u);
});

it('connects the hosts on three machines through the laptop, and to nothing else', SLOW, async () => {
  const network = new SiteNetwork();
  const identities = [5, 6, 7].map((number) => ({ addresses: [`10.44.0.${number}`], names: [] }));
  const starts = identities.map(async (own) => {
    const server = await startServer({}, 'root');
    const { machine, dataDir } = await sandboxOn(lab, server, 'root', 'plain');
    const guests = [readGuest({ kind: 'host', system: 'shop', runs: 'plain' }, dataDir)];
    const hosts = identities.filter((other) => other !== own);
    const group = new HostGroup(machine, [{ ...own, guests }], undefined, { network, hosts });
    onTestFinished(() => group.stop());
    const { path } = await group.hostOf('shop');
    return (script: string) => server.run(`cd /; sh ${path}/enter -- bash -ec ${quote(script)} | cat`);
  });
  const [, ledger, shop] = await Promise.all(starts);
  const sendMuch = TELL_PEER.replace('close $client', 'print $client "x" x 20e6; close $client');
  await ledger?.(`perl -MIO::Socket -e ${quote(sendMuch)} </dev/null >/dev/null 2>&1`);
  const outside = `(: </dev/tcp/${lab.address}/${MAIL_PORT}) 2>/dev/null || echo cut off`;
  expect(await shop?.(`{ read peer; echo $peer; wc -c; } </dev/tcp/10.44.0.6/5432; ${outside}`)).toBe(
    '10.44.0.7\n20000000\ncut off\n',
  );
});
