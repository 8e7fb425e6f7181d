import { expect, it } from 'vitest';
import { compareReachability } from '../../../../electron/engine/comparison/host/compare-reachability.ts';
import type { MeasuredServer } from '../../../../electron/engine/comparison/host/measured.ts';
import { compareServer } from '../../../../electron/engine/platforms/server/measure/compare-server.ts';
import { parsePorts, parseFirewall } from '../../../../electron/engine/platforms/server/measure/read-state.ts';
import { isJob } from '../../../../electron/engine/snapshots/inventory/jobs.ts';
import { isTunnelUnit } from '../../../../electron/engine/snapshots/inventory/tunnels.ts';
import { sampleReading } from '../../../support/snapshots.ts';

const ANNA = { name: 'anna', groups: ['staff'], has_password: true };
const CRON = { name: 'cron.service', is_enabled: true, state: 'active' };
const SETUP = { ...CRON, name: 'shop-setup.service' };
const DATABASE = { protocol: 'tcp', address: '127.0.0.1', port: 3306, unit: 'db.service' } as const;
const PRODUCTION: MeasuredServer = {
  accounts: [ANNA],
  packages: [
    { name: 'cron', value: '3.9' },
    { name: 'linux-image-amd64', value: '6.1' },
  ],
  units: [CRON, SETUP, { ...CRON, name: 'report.timer' }],
  mounts: [{ name: '/srv/share', value: 'mounted' }],
  kernel: [{ name: 'net.ipv4.conf.eth0.rp_filter', value: '1' }],
  firewall: [{ name: 'ip filter INPUT', rules: ['-i eth0 -d 192.0.2.1/32 -j ACCEPT', '-j DROP'] }],
  ssh: [{ name: 'passwordauthentication', value: 'no' }],
  ports: [DATABASE],
  interfaces: ['eth0'],
  login: 'root',
  is_locked: false,
};
const RULES = ['-i ens3 -d 192.0.2.2/32 -j ACCEPT', '-j DROP'];
const REBUILT: MeasuredServer = {
  ...PRODUCTION,
  accounts: [ANNA, { ...ANNA, name: 'debian' }],
  packages: [{ name: 'cron', value: '3.10' }],
  units: [CRON, SETUP, { ...CRON, name: 'blackstart-recovery-mail.service' }],
  kernel: [{ name: 'net.ipv4.conf.ens3.rp_filter', value: '1' }],
  firewall: [{ name: 'ip filter INPUT', rules: RULES }],
  interfaces: ['ens3'],
  login_refusal: '',
};

async function listOpen(subject: 'live' | 'rehearsal', change: Partial<MeasuredServer>): Promise<string[]> {
  const { deployment } = await sampleReading();
  const addresses = new Map([['192.0.2.1', '192.0.2.2']]);
  const occasion = {
    reference: 'production',
    subject,
    deployment,
    excluded: [],
    paused: ['report.timer'],
    addresses,
  } as const;
  const rows = compareServer({ expected: PRODUCTION, found: { ...REBUILT, ...change }, history: [], occasion });
  return rows.flatMap(({ item, result }) =>
    result === 'matches' || result === 'expected' ? [] : `${item}: ${result}`,
  );
}

it("expects the target's own, replaced names, paused jobs and locked passwords", async () => {
  expect(await listOpen('live', {})).toEqual([]);
  expect(await listOpen('live', { is_locked: true, accounts: [{ ...ANNA, has_password: false }] })).toEqual([]);
});

it.each<[string, Partial<MeasuredServer>, string]>([
  ['Accounts', { accounts: [{ ...ANNA, has_password: false }] }, 'different'],
  ['Accounts', { is_locked: true, accounts: [{ ...ANNA, groups: ['staff', 'sudo'] }] }, 'different'],
  ['Packages', { packages: [{ name: 'cron', value: '3.8' }] }, 'different'],
  ['Enabled units', { units: [] }, 'different'],
  ['Enabled units', { units: [{ ...CRON, state: 'failed' }, SETUP] }, 'not-compared'],
  ['Enabled units', { units: [CRON, { ...SETUP, state: 'failed' }] }, 'different'],
  ['Enabled units', { units: [CRON, { ...SETUP, state: 'failed', is_denied: true }] }, 'not-compared'],
  ['Start of job report', { jobs: [{ name: 'report', value: 'jq is not installed.' }] }, 'different'],
  ['Mounts', { mounts: [] }, 'not-compared'],
  ['Kernel settings', { kernel: [] }, 'not-compared'],
  ['Firewall rules', { firewall: [] }, 'different'],
  ['Firewall rules', { firewall: [{ name: 'ip filter INPUT', rules: RULES.toReversed() }] }, 'different'],
  ['SSH policy', { ssh: [{ name: 'passwordauthentication', value: 'yes' }] }, 'different'],
  ['Listening ports', { ports: [{ ...DATABASE, address: '' }] }, 'different'],
  ['Listening ports', { ports: [] }, 'different'],
])('reports %s with %j', async (item, change, inRehearsal) => {
  expect(await listOpen('live', change)).toEqual([`${item}: different`]);
  expect(await listOpen('rehearsal', change)).toEqual([`${item}: ${inRehearsal}`]);
});

it('reports rules that no unit loads, also in a sandbox without a firewall', async () => {
  expect(await listOpen('rehearsal', { firewall: null })).toEqual(['Firewall rules: different']);
});

it('reports a refused login in a rehearsal, and one that it could not try', async () => {
  const item = "A new SSH login under production's policy";
  expect(await listOpen('rehearsal', { login_refusal: 'Permission denied' })).toEqual([`${item}: different`]);
  expect(await listOpen('rehearsal', { login_refusal: undefined })).toEqual([`${item}: not-compared`]);
});

it('keeps only the static firewall rules', () => {
  const iptables = `family ip
*filter
:INPUT ACCEPT [4:200]
:DOCKER-USER - [0:0]
-A INPUT -p tcp -j f2b-sshd
-A FORWARD -j DOCKER-USER
-A FORWARD -i docker0 -j ACCEPT
-A DOCKER -d 172.17.0.2/32 -j ACCEPT
-A DOCKER-USER -o docker0 -m comment --comment "not for DOCKER" -j DROP
-A DOCKER-USER -j RETURN`;
  const nftables = `table ip filter {
\tchain DOCKER-USER {\n\t\tcounter return\n\t}\n}
table inet own {
\tset banned {\n\t\tflags dynamic\n\t\telements = { 192.0.2.7,\n\t\t\t 192.0.2.8 }\n\t}
\tset office {\n\t\telements = { 192.0.2.3,\n\t\t\t 192.0.2.4 }\n\t}\n}`;
  expect(parseFirewall(nftables, iptables)).toEqual([
    { name: 'ip filter DOCKER-USER', rules: ['-o docker0 -j DROP'] },
    { name: 'inet own set banned', rules: ['flags dynamic'] },
    { name: 'inet own set office', rules: ['elements = { 192.0.2.3, 192.0.2.4 }'] },
  ]);
});

it('leaves out the ports of containers', () => {
  const sockets = 'tcp 1 0100007F:0CEA\ntcp 2 00000000:1F90\nholder 1 10\nholder 2 20';
  expect(parsePorts(`${sockets}\ncgroup 10 /system.slice/db.service\nprogram 20 docker-proxy`)).toEqual([DATABASE]);
});

it('reports ports that are more open or more closed, and nothing for an earlier baseline', () => {
  const found = { open: [3306], closed: [443] };
  expect(compareReachability({ open: [443], closed: [3306] }, found)).toMatchObject([
    { item: 'Port 3306 from this laptop', production: 'Closed', result: 'different' },
    { item: 'Port 443 from this laptop', production: 'Open', result: 'different' },
  ]);
  expect(compareReachability({ unmeasured: 'it is behind a jump host' }, found)).toMatchObject([
    { result: 'not-compared' },
  ]);
  expect(compareReachability(undefined, found)).toEqual([]);
});

it('pauses a tunnel unless another service needs it', () => {
  const vpn = { name: 'vpn', image: 'tailscale/tailscale:latest', command: [], hasPorts: true };
  expect([isJob(vpn), isJob({ ...vpn, isContacted: true })]).toEqual([true, false]);
  expect(isJob({ name: 'edge', image: 'cloudflare/cloudflared:2026.9.1', command: [], hasPorts: false })).toBe(true);
  const units = ['wg-quick@wg0.service', 'openvpn.service', 'cloudflared-update.service'];
  expect(units.filter(isTunnelUnit)).toEqual(['wg-quick@wg0.service']);
});
