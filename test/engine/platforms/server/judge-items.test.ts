import { expect, it } from 'vitest';
import { judgeItems } from '../../../../electron/engine/platforms/server/judge-items.ts';
import { type PackageUse, parseListing } from '../../../../electron/engine/platforms/server/list-server.ts';
import { listFirewalls } from '../../../../electron/engine/platforms/server/read/server-units.ts';
import { findOwners, needsOwner, WHOLE_SERVER } from '../../../../electron/engine/platforms/server/server-item.ts';
import type { Unit } from '../../../../electron/engine/platforms/systemd/read/units.ts';

interface Sample {
  lines?: string[];
  units?: Unit[];
  /** The port, its cgroup and its program. A negative port is on loopback. */
  ports?: [number, string, string][];
  owners?: Record<string, string>;
  uses?: Record<string, Partial<PackageUse>>;
}

const unit = (name: string, owner: string | null, more: Partial<Unit> = {}): Unit => ({
  name,
  description: '',
  isActive: true,
  hasFailed: false,
  isEnabled: true,
  isOneShot: false,
  file: `${owner === null ? '/etc' : '/lib'}/systemd/system/${name}`,
  package: owner,
  user: '',
  triggers: [],
  wants: [],
  boundTo: [],
  after: [],
  ...more,
});

function judge({ lines = [], units = [], ports = [], owners = {}, uses = {} }: Sample) {
  const hex = (port: number): string => Math.abs(port).toString(16).toUpperCase().padStart(4, '0');
  const sockets = ports.map(([port], inode) => `tcp ${inode} ${port < 0 ? '0100007F' : '00000000'}:${hex(port)}`);
  const processes = ports.map(([, group, program], inode) => `process|${inode}|0::/${group} ||${program}`);
  const names = [...units.flatMap((one) => one.package ?? []), ...Object.values(owners)];
  return judgeItems({
    ...parseListing(['user|0', ...lines, ...processes].join('\n'), sockets.join('\n')),
    units,
    owners: new Map(Object.entries(owners)),
    packages: new Map(names.map((name) => [name, { isBase: false, changedConfig: [], data: [], ...uses[name] }])),
  });
}

const undecided = (sample: Sample): string[] =>
  judge(sample)
    .filter(needsOwner)
    .map(({ id }) => id);

it('judges a packaged service that it has never heard of by the signs of its use', () => {
  const units = [unit('tally.service', 'tally')];
  expect(undecided({ units })).toEqual([]);
  const signs: Sample[] = [
    { uses: { tally: { data: ['/var/lib/tally'] } } },
    { uses: { tally: { changedConfig: ['/etc/tally/main.conf'] } } },
    { lines: ['drop-in|/etc/systemd/system/tally.service.d/override.conf'] },
    { ports: [[-7100, 'system.slice/tally.service', '/usr/bin/python3']] },
  ];
  for (const sign of signs) expect(undecided({ units, ...sign })).toEqual(['unit:tally.service']);
});

it('does not let a familiar name hide a mail server, or a unit that no package owns', () => {
  const mail = { units: [unit('postfix.service', 'postfix')], uses: { postfix: { data: ['/var/lib/postfix'] } } };
  const on = (port: number): Sample => ({ ...mail, ports: [[port, 'postfix.service', '/usr/lib/postfix/master']] });
  expect([undecided(on(-25)), undecided(on(25))]).toEqual([[], ['unit:postfix.service']]);
  expect(undecided({ units: [unit('docker-wiki.service', null)] })).toEqual(['unit:docker-wiki.service']);
  expect(undecided({ units: [unit('rc-local.service', 'systemd')] })).toEqual(['unit:rc-local.service']);
});

it('finds programs that were started from an SSH session, and rootless containers', () => {
  const ports: Sample['ports'] = [
    [22, 'system.slice/ssh.service', '/usr/sbin/sshd'],
    [9100, 'system.slice/ssh.service', '/opt/meter/agent'],
    [8081, 'user.slice/user-1000.slice', '/usr/lib/podman/rootlessport'],
    [-41_234, 'user.slice/user-1000.slice', '/home/kim/editor'],
  ];
  const owners = { '/usr/sbin/sshd': 'openssh-server', '/usr/lib/podman/rootlessport': 'podman' };
  const units = [unit('ssh.service', 'openssh-server')];
  expect(undecided({ units, ports, owners })).toEqual(['port:9100', 'port:8081']);
});

it('gives containers and their ports to their project', () => {
  const items = judge({
    lines: [
      `container|${'a'.repeat(64)}|wiki-web-1|Up 2 days|wiki:3|0.0.0.0:8000-8002->80-82/tcp|wiki`,
      `container|${'b'.repeat(64)}|meter|Up 1 hour|meter:1||`,
    ],
    ports: [
      [8001, 'system.slice/docker.service', '/usr/bin/docker-proxy'],
      [9100, `system.slice/docker-${'b'.repeat(64)}.scope`, '/meter'],
    ],
  });
  expect(items.filter(needsOwner).map(({ id }) => id)).toEqual(['project:wiki', 'container:meter']);
  const owned = findOwners(items, [['wiki', ['project:wiki']]]);
  expect([...owned.keys()]).toEqual(['project:wiki', 'container:wiki-web-1', 'port:8001']);
});

it('leaves out an exited container, unless it has a mount, a port or a restart policy', () => {
  const states = { once: '0|0|no', stored: '1|0|no', served: '0|1|', parked: '0|0|unless-stopped' };
  const lines = Object.entries(states).flatMap(([name, state]) => [
    `container|${name}|${name}|Exited (0) 2 days ago|tool:1||`,
    `exited|${name}|${state}`,
  ]);
  expect(undecided({ lines })).toEqual(['container:stored', 'container:served', 'container:parked']);
});

it('lists the jobs that somebody has added or configured, and a running timer only once', () => {
  const files = [
    '0|/etc/crontab',
    '2|/etc/cron.d/own',
    '2|/etc/cron.d/own~',
    '1|/etc/cron.d/trim',
    '1|/etc/cron.d/snap',
  ];
  expect(
    undecided({
      lines: files.map((file) => `cron|${file}`),
      owners: { '/etc/cron.d/trim': 'trim', '/etc/cron.d/snap': 'rsnapshot' },
      uses: { rsnapshot: { changedConfig: ['/etc/rsnapshot.conf'] } },
      units: [unit('sum.timer', null, { triggers: ['sum.service'] }), unit('sum.service', null, { isEnabled: false })],
    }),
  ).toEqual(['unit:sum.timer', 'cron:/etc/cron.d/own', 'cron:/etc/cron.d/snap']);
});

it('says what a login without root could not list', () => {
  const { problems, listeners } = parseListing('user|1000\nunlisted|docker', 'tcp 5 00000000:0016');
  expect([problems.length, listeners]).toEqual([2, []]);
});

it("gives the port of a lingering account's unit to the server system, unless a container has it", () => {
  const ofUser = 'user.slice/user-1000.slice/user@1000.service/app.slice';
  const ports: Sample['ports'] = [
    [4100, `${ofUser}/rota.service`, '/usr/bin/node'],
    [4103, `${ofUser.replaceAll('1000', '1001')}/rota.service`, '/usr/bin/node'],
    [4101, `${ofUser}/run-u7.service`, '/usr/bin/node'],
    [4102, `${ofUser}/docker.service`, '/usr/bin/rootlesskit'],
  ];
  expect([...findOwners(judge({ ports, lines: ['linger|1000'] }), [['yard', [WHOLE_SERVER]]]).keys()]).toEqual([
    'port:4100',
  ]);
});

it('starts an enabled firewall whose rules were loaded without its unit, but not one that has failed', () => {
  const early = { isActive: false, wants: ['network-pre.target'] };
  const units = [
    unit('ufw.service', 'ufw', { isActive: false }),
    unit('own-rules.service', null, early),
    unit('nftables.service', 'nftables', { ...early, hasFailed: true }),
    unit('nginx.service', 'nginx'),
  ];
  expect(listFirewalls(units)).toEqual(['ufw.service', 'own-rules.service']);
});
