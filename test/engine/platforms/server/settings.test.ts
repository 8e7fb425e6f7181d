import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { type MergeRequest, settingsArchive } from '../../../../electron/engine/platforms/server/merge/request.ts';
import { archiveOf } from '../../../../electron/engine/snapshots/store/files-archive.ts';
import { requestOf, TargetFolder, type Texts, toFiles } from '../../../support/merge-program.ts';

const ROUTES = { '/proc/net/route': 'Iface\tDestination\tGateway\nens4\t0000000A\t0\nens3\t00000000\t0100000A\n' };

async function merge(own: Texts, request: MergeRequest) {
  const target = await TargetFolder.create(own, request);
  const staged = target.merge('stage-settings', await settingsArchive(request));
  return { target, staged, applied: target.merge('apply-settings') };
}

it('keeps a copy of each file that it replaces or deletes', async () => {
  const own = {
    '/etc/motd': 'Provider',
    '/etc/issue': 'Welcome',
    '/etc/same': '1',
    '/etc/web/sites-enabled/default': 'Default',
  };
  const production = { '/etc/motd': 'Depot', '/etc/same': '1', '/etc/web/sites-enabled/shop': 'Shop' };
  const { target } = await merge(own, requestOf(production, { deleted: ['/etc/issue'] }));
  expect(target.read('/etc/motd')).toBe('Depot');
  expect(existsSync(target.at('/etc/issue'))).toBe(false);
  expect(readdirSync(target.at('/etc/web/sites-enabled'))).toEqual(['shop']);
  const copies = globSync(target.at('/var/lib/blackstart-kept/depot/*/**/{motd,issue,same,default}'));
  expect(copies.map((path) => readFileSync(path, 'utf8')).toSorted()).toEqual(['Default', 'Provider', 'Welcome']);
  expect(readdirSync(target.root)).toEqual(['etc', 'usr', 'var']);
});

it("joins the hosts and debconf's answers, where the target's boot disk counts", async () => {
  const answers = '/var/cache/debconf/config.dat';
  const own = { '/etc/hosts': '::1 localhost\n127.0.1.1 new', [answers]: 'Name: grub\nValue: vda\n' };
  const production = {
    '/etc/hosts': '::1 localhost\n10.0.0.9 nas\n',
    [answers]: 'Name: grub\nValue: sda\n\nName: mail\n\n',
  };
  const { target } = await merge(own, requestOf(production));
  expect(target.read('/etc/hosts')).toBe('::1 localhost\n10.0.0.9 nas\n127.0.1.1 new\n');
  expect(target.read(answers)).toBe('Name: grub\nValue: vda\n\nName: mail\n\n');
});

it('replaces the main interface with that of the default route', async () => {
  const production = { '/etc/rules': 'eth0 eth0,veth0 eth01 conf.eth0.forwarding', '/etc/binary': '\0 eth0' };
  const { target } = await merge(ROUTES, requestOf(production, { interface: 'eth0' }));
  expect(target.read('/etc/rules')).toBe('ens3 ens3,veth0 eth01 conf.ens3.forwarding');
  expect(target.read('/etc/binary')).toBe('\0 eth0');
});

it("holds a package's cron file until its release, which fails if the file is gone", async () => {
  const request = requestOf(
    { '/etc/cron.d/mailer': '* * * * * root true' },
    {},
    { cron_files: ['/etc/cron.d/mailer'] },
  );
  const { target } = await merge({}, request);
  expect(readdirSync(target.at('/etc/cron.d'))).toEqual(['.blackstart-held-mailer']);
  target.merge('release package-cron-jobs /etc/cron.d/mailer');
  expect(readdirSync(target.at('/etc/cron.d'))).toEqual(['mailer']);
  expect(() => target.merge('release package-cron-jobs /etc/cron.d/gone')).toThrow('no longer exists');
});

it('only reports an interface whose name is an ordinary word', async () => {
  const { target, staged } = await merge(ROUTES, requestOf({ '/etc/mounts': 'nas.lan' }, { interface: 'lan' }));
  expect(target.read('/etc/mounts')).toBe('nas.lan');
  expect(staged('todo')).toEqual([expect.stringMatching(/ens3: \/etc\/mounts$/u)]);
});

it('names the settings that refer to an id that has changed', async () => {
  const production = {
    '/etc/imap': 'mail_uid = 104\n',
    '/etc/users': 'info:secret:104:8::/\n',
    '/etc/web': 'port = 104\nuid = 1040\n',
  };
  const { staged } = await merge({ '/var/lib/blackstart-server/moved-ids': '104\n' }, requestOf(production));
  expect(staged('todo')).toEqual([expect.stringMatching(/104.* in \/etc\/imap, \/etc\/users$/u)]);
});

it("pauses an account's timers, tunnels and containers until their release", async () => {
  const units = '/home/ida/.config/systemd/user';
  const production = {
    '/var/lib/systemd/linger/ida': '',
    [`${units}/rota.service`]: 'ExecStart=/usr/bin/rota',
    [`${units}/cloudflared.service`]: 'ExecStart=/usr/bin/cloudflared',
    [`${units}/stack.service`]: 'ExecStart=/usr/bin/podman-compose \\\n up',
    '/home/ida/.config/containers/systemd/wiki.container': '',
  };
  const { target, applied } = await merge({}, requestOf(production));
  const listPaused = () => globSync('*/*', { cwd: target.at('/etc/systemd/user') }).map((path) => path.split('.')[0]);
  expect(new Set(listPaused())).toEqual(new Set(['cloudflared', 'stack', 'timer', 'wiki']));
  expect(applied('todo')).toEqual([expect.stringContaining('cloudflared')]);
  target.merge('release user-jobs');
  expect(listPaused()).toEqual([]);
});

it('declares the files that it merges, adapts or pauses, and no other', async () => {
  const production = {
    '/etc/hosts': '10.0.0.9 nas\n',
    '/etc/rules': 'eth0',
    '/etc/cron.d/mailer': '',
    '/etc/motd': 'Depot',
  };
  const request = requestOf(production, { interface: 'eth0' }, { cron_files: ['/etc/cron.d/mailer'] });
  const { target } = await merge({ ...ROUTES, '/etc/hosts': '127.0.1.1 new\n' }, request);
  const declared = target.merge('list-deviations')('deviation');
  expect(declared.toSorted()).toEqual(['adapted /etc/rules', 'merged /etc/hosts', 'paused /etc/cron.d/mailer']);
});

it("names production's edits of the new server's own files, and keeps copies of them", async () => {
  const own_files = [
    { path: '/etc/netplan/60-floating.yaml', base64: btoa('addresses: [203.0.113.9/32]') },
    { path: '/etc/ssh/ssh_host_ed25519_key', base64: btoa('secret') },
  ];
  const { target, staged } = await merge({}, requestOf({ '/etc/motd': '' }, { own_files }));
  expect(staged('todo')).toEqual([expect.stringContaining(' /etc/netplan/60-floating.yaml if they fit')]);
  expect(readdirSync(target.at('/etc'))).toEqual(['motd']);
  expect(readdirSync(target.at('/var/lib/blackstart-kept/depot/production/etc'))).toEqual(['netplan']);
});

it("adds production's host names to the template from which cloud-init writes them", async () => {
  const template = '/etc/cloud/templates/hosts.debian.tmpl';
  const own = { '/etc/hosts': "# 'manage_etc_hosts' is True\n", [template]: '127.0.1.1 {{fqdn}}\n::1 localhost\n' };
  const { target } = await merge(own, requestOf({ '/etc/hosts': '# Ours\n::1 localhost\n10.0.0.9 nas\n' }));
  expect(target.read(template)).toBe('127.0.1.1 {{fqdn}}\n::1 localhost\n\n10.0.0.9 nas\n');
});

it("replaces all of the target's host keys with production's", async () => {
  const own = { '/etc/ssh/ssh_host_ed25519_key': 'new', '/etc/ssh/ssh_host_rsa_key': 'new' };
  const target = await TargetFolder.create(own, requestOf({}));
  target.merge('install-host-keys', await archiveOf(toFiles({ '/etc/ssh/ssh_host_rsa_key': 'old' })));
  expect(readdirSync(target.at('/etc/ssh'))).toEqual(['ssh_host_rsa_key']);
  expect(target.read('/etc/ssh/ssh_host_rsa_key')).toBe('old');
});
