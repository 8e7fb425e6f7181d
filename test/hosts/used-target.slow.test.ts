// @needs hosts
/** Which targets count as in use for a whole server: not a provider's image, but any database, service or open port. */
import { beforeAll, expect, it } from 'vitest';
import { FIND_USE, listForeignUses } from '../../electron/engine/platforms/server/rebuild/inspect-server.ts';
import { HostFacts } from '../../electron/engine/rebuild/host-facts.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Host, USE_SSH_SOCKET } from '../support/hosts/host.ts';

const LONG = { timeout: FIRST_START_MS };
let lab: HostLab;

beforeAll(async () => {
  lab = await startHostLab();
  return () => lab.close();
}, FIRST_START_MS);

async function usesOf(host: Host, before = ''): Promise<string[]> {
  return listForeignUses(new HostFacts(await host.run('sh 2>/dev/null', { input: [before, ...FIND_USE].join('\n') })));
}

const listenOn = (address: string, port: number): string =>
  `/usr/bin/perl -MIO::Socket::INET -e "sleep if our @s = IO::Socket::INET->new(LocalAddr => q(${address}), LocalPort => ${port}, Listen => 1)"`;

async function enable(host: Host, name: string, settings: string, port?: number): Promise<void> {
  const unit = `[Service]\n${settings}\n[Install]\nWantedBy=multi-user.target\n`;
  await host.write(`/etc/systemd/system/${name}.service`, unit);
  await host.run(`systemctl enable ${port === undefined ? '' : '--now'} ${name}`);
  if (port !== undefined) await expect.poll(() => host.run(`ss -Hltn sport = :${port}`)).not.toBe('');
}

it("accepts what a provider's image has", LONG, async () => {
  const packages = ['chrony', 'exim4-daemon-light', 'rpcbind'];
  const host = await lab.startHost({ systemd: 'bare', engine: 'docker', packages });
  await host.run(`${USE_SSH_SOCKET}; systemctl start exim4 rpcbind`);
  await enable(host, 'droplet-agent', `ExecStart=${listenOn('0.0.0.0', 8123)}`, 8123);
  await enable(host, 'first-boot', 'Type=oneshot\nExecStart=/bin/true');
  expect(await host.run('ss -Hltn')).toMatch(/127\.0\.0\.1:25\b/u);
  expect(await usesOf(host)).toEqual([]);
  await host.destroy();
});

it('accepts an empty database server and web server, and finds each sign of use', LONG, async () => {
  const host = await lab.startHost({ systemd: true });
  expect(await usesOf(host)).toEqual([]);
  // The probes of a broken host print nothing.
  expect(await usesOf(host, 'grep() { case $1 in -[hH]) return 2 ;; esac; command grep "$@"; }')).toEqual([
    'services that cannot be listed',
    'ports that cannot be listed',
  ]);

  await host.run('cd /; runuser -u postgres -- createdb ledger; systemctl stop postgresql');
  await enable(host, 'invoices', 'ExecStart=/bin/sleep infinity');
  await host.run(`systemd-run ${listenOn('127.0.0.1', 3000)}`);
  await host.write('/etc/nginx/conf.d/intranet.conf', 'server { server_name intranet; }\n');
  await expect
    .poll(() => usesOf(host))
    .toEqual([
      'a database in /var/lib/postgresql/15/main',
      'the service invoices.service',
      'the open port 3000/tcp (perl)',
      'the site /etc/nginx/conf.d/intranet.conf',
    ]);
  await host.destroy();
});
