/**
 * Configures Ceph's object gateway with one monitor and one in-memory OSD. The caller is responsible for starting and
 * stopping the daemons.
 */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const CEPH_PACKAGES = ['ceph-mon', 'ceph-osd', 'ceph-common', 'radosgw'];
/** Daemon names, in startup order. */
export const CEPH_DAEMONS = ['mon.a', 'osd.0', 'client.rgw'] as const;
export type CephDaemon = (typeof CEPH_DAEMONS)[number];

export interface CephStore {
  /** An existing folder that is removed with the store. The daemons write nowhere else. */
  folder: string;
  /** Loopback ports of the monitor and the gateway. */
  monitor: number;
  gateway: number;
  /** Port range for the other daemons. */
  binds: readonly [from: number, to: number];
  /** Optional TLS endpoint of the gateway: its port and its certificate files. */
  tls?: { port: number; certificate: string; key: string };
  /** Starts a daemon that runs in the foreground. */
  start(name: CephDaemon, argv: readonly string[]): void;
  /** Resolves once the gateway responds at this URL. */
  answers(url: string): Promise<void>;
}

export interface CephUser {
  uid: string;
  key: string;
  secret: string;
}

/** Timeout for a single Ceph command. */
const STALL_TIMEOUT_MS = 40_000;

export async function startCeph(store: CephStore, users: readonly CephUser[]): Promise<void> {
  const { folder, gateway } = store;
  for (const name of ['mon', 'osd', 'rgw', 'run', 'log']) mkdirSync(join(folder, name), { recursive: true });
  const id = randomUUID();
  writeFileSync(join(folder, 'ceph.conf'), configuration(store, id));
  const run = (program: string, ...args: string[]): void => runCeph(folder, program, args);
  run('ceph-authtool', '--create-keyring', 'keyring', '--gen-key', '-n', 'mon.', '--cap', 'mon', 'allow *');
  run('monmaptool', '--create', '--fsid', id, '--addv', 'a', monitorOf(store), 'monmap');
  run('ceph-mon', '--mkfs', '-i', 'a', '--monmap', 'monmap', '--keyring', 'keyring');
  store.start('mon.a', ['ceph-mon', '-i', 'a', '-f']);
  const osd = randomUUID();
  run('ceph', 'osd', 'new', osd);
  // If the OSD adds itself to the CRUSH map, it may do so before it knows its cluster ID and be rejected with "wrong
  // fsid".
  run('ceph', 'osd', 'crush', 'add', 'osd.0', '1', 'root=default');
  run('ceph-osd', '-i', '0', '--mkfs', '--osd-uuid', osd);
  store.start('osd.0', ['ceph-osd', '-i', '0', '-f']);
  store.start('client.rgw', ['radosgw', '-n', 'client.rgw', '-f']);
  await store.answers(`http://127.0.0.1:${gateway}/`);
  for (const user of users) addCephUser(folder, user);
}

export function addCephUser(folder: string, { uid, key, secret }: CephUser): void {
  const account = ['--uid', uid, '--display-name', uid, '--access-key', key, '--secret-key', secret];
  runCeph(folder, 'radosgw-admin', ['user', 'create', ...account]);
}

export function addSwiftUser(folder: string, uid: string, secret: string): void {
  const account = ['--uid', uid, '--subuser', `${uid}:swift`, '--access', 'full', '--key-type', 'swift'];
  runCeph(folder, 'radosgw-admin', ['subuser', 'create', ...account, '--secret-key', secret]);
}

function runCeph(folder: string, program: string, args: readonly string[]): void {
  execFileSync(program, args, {
    cwd: folder,
    env: cephEnvironment(folder),
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: STALL_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
}

export function cephEnvironment(folder: string): Record<string, string> {
  return {
    PATH: `${process.env['PATH'] ?? ''}:/usr/sbin`,
    HOME: folder,
    CEPH_CONF: join(folder, 'ceph.conf'),
    LC_ALL: 'C',
  };
}

function monitorOf({ monitor }: CephStore): string {
  return `[v1:127.0.0.1:${monitor}]`;
}

/**
 * Configures a single replica and no authentication between the daemons, and keeps all of their files in one folder.
 */
function configuration(store: CephStore, id: string): string {
  const { folder, gateway, binds, tls } = store;
  const doors = [
    `endpoint=127.0.0.1:${gateway}`,
    ...(tls === undefined
      ? []
      : [`ssl_endpoint=127.0.0.1:${tls.port}`, `ssl_certificate=${tls.certificate}`, `ssl_private_key=${tls.key}`]),
  ];
  return `[global]
fsid = ${id}
mon host = ${monitorOf(store)}
auth cluster required = none
auth service required = none
auth client required = none
public addr = 127.0.0.1
cluster addr = 127.0.0.1
ms bind ipv6 = false
ms bind msgr2 = false
ms bind port min = ${binds[0]}
ms bind port max = ${binds[1]}
osd pool default size = 1
osd pool default min size = 1
osd pool default pg num = 1
osd pool default pgp num = 1
osd crush chooseleaf type = 0
mon allow pool size one = true
mon warn on pool no redundancy = false
mon pg warn min per osd = 0
mon max pg per osd = 10000
osd pool default pg autoscale mode = off
run dir = ${folder}/run
pid file = ${folder}/run/$type.$id.number
log file = ${folder}/run/$type.$id.log
admin socket = ${folder}/run/$type.$id.asok
keyring = ${folder}/keyring
[mon]
mon data = ${folder}/mon
mon initial members = a
mon data avail warn = 1
mon data avail crit = 1
[osd]
osd data = ${folder}/osd
osd crush update on start = false
osd class update on start = false
osd objectstore = memstore
memstore device bytes = 2147483648
[client.rgw]
rgw data = ${folder}/rgw
rgw frontends = beast tcp_nodelay=1 ${doors.join(' ')}
rgw dns name =
rgw enable ops log = false
rgw thread pool size = 64
`;
}
