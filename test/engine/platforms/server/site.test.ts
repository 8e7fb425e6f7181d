import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { createNeed, type Links, NO_LINKS } from '../../../../electron/contract/links.ts';
import { fingerprintOf } from '../../../../electron/engine/base/tool/ssh/connect-failure.ts';
import type { MeasuredLinks, MeasuredServer } from '../../../../electron/engine/comparison/host/measured.ts';
import { parseResolver } from '../../../../electron/engine/platforms/server/read/resolver.ts';
import { compareLinks } from '../../../../electron/engine/platforms/server/site/compare-links.ts';
import { findCompiledFiles } from '../../../../electron/engine/platforms/server/site/join-site.ts';
import { moveKnownHosts } from '../../../../electron/engine/platforms/server/site/known-hosts.ts';
import { moveZones } from '../../../../electron/engine/platforms/server/site/zones.ts';
import { linkSystems } from '../../../../electron/engine/snapshots/links/link-systems.ts';
import { requestOf, TargetFolder, type Texts, toFiles } from '../../../support/merge-program.ts';
import { serverReading } from '../../../support/server-reading.ts';

const MOVES = { '10.0.1.5': '10.0.1.50', '10.0.1.6': '10.0.9.6', 'fd00::5': 'fd00::a5' };

it('compiles the tables that have an old address, and names other binary settings', () => {
  const files = toFiles({
    '/etc/postfix/main.cf': 'relay_domains = btree:/etc/postfix/relays\n',
    '/etc/postfix/clients': '10.0.1.5 OK\n',
    '/etc/postfix/clients.db': '\0',
    '/etc/postfix/relays': '10.0.1.6 OK\n',
    '/etc/postfix/relays.db': '\0',
    '/etc/postfix/senders': '10.0.1.55 OK\n',
    '/etc/postfix/senders.lmdb': '\0',
    '/etc/mail/access.db': '\0Connect:10.0.1.6\0',
  });
  expect(findCompiledFiles(files, MOVES)).toEqual({
    tables: ['hash:/etc/postfix/clients', 'btree:/etc/postfix/relays'],
    actionItems: ['Create /etc/mail/access.db again. It is no text file, and still has 10.0.1.6'],
  });
});

describe('zones', () => {
  const soa = (serial: number): string =>
    `@ IN SOA ns.mill.test. root.mill.test. ( ; since 2019\n  ${serial} ; serial\n  1 1 1 1 )\n`;
  function move(texts: Texts) {
    const { files, actionItems } = moveZones(toFiles(texts), MOVES);
    return { texts: files.map(({ content }) => Buffer.from(content).toString()), actionItems };
  }

  it('get the next serial only if an address has changed', () => {
    const { texts } = move({ '/etc/a': `${soa(4_294_967_295)}ns A 10.0.1.5\n`, '/etc/b': `${soa(7)}ns A 10.0.1.55\n` });
    expect(texts).toEqual([`${soa(0)}ns A 10.0.1.50\n`, `${soa(7)}ns A 10.0.1.55\n`]);
  });

  it.each([
    [
      '/etc/bind/named.conf',
      'zone "2.0.10.in-addr.arpa" { file "other"; };\nzone "1.0.10.in-addr.arpa" { file "/etc/z/lan"; };',
    ],
    ['/etc/nsd/nsd.conf', 'zone:\n  name: 1.0.10.in-addr.arpa\n  zonefile: lan\n'],
  ])('get new reverse records where %s names their origin', (path, settings) => {
    const { texts, actionItems } = move({
      '/etc/z/lan': `${soa(1)}5 60 IN PTR a.\n6 PTR b.\n15 PTR c.\n`,
      [path]: settings,
    });
    expect(texts[0]).toBe(`${soa(2)}50 60 IN PTR a.\n6 PTR b.\n15 PTR c.\n`);
    expect(actionItems).toEqual(['Create PTR records for 10.0.9.6. The old ones are in /etc/z/lan']);
  });

  it('follow $ORIGIN and IPv6', () => {
    const zeros = '0.'.repeat(26);
    const { texts } = move({
      '/etc/0.10.in-addr.arpa': `${soa(1)}$ORIGIN 1.0.10.in-addr.arpa.\n6 PTR b.\n`,
      '/etc/six': `$ORIGIN 0.0.d.f.ip6.arpa.\n${soa(1)}5.0.${zeros.slice(0, -1)} PTR a.\n`,
    });
    expect(texts[0]).toContain('\n6.9.0.10.in-addr.arpa. PTR b.');
    expect(texts[1]).toContain(`\n5.a.${zeros.slice(0, -1)} PTR a.`);
  });

  it('get the next serial if an address has changed in a file that they include', () => {
    const zone = (serial: number): string => `${soa(serial)}$INCLUDE "hosts/lan.inc" ; servers\n`;
    const { texts } = move({
      '/etc/bind/db.mill': zone(3),
      '/etc/bind/db.bakery': zone(8),
      '/etc/bind/db.other': `${soa(5)}$INCLUDE /etc/bind/absent\n`,
      '/etc/bind/hosts/lan.inc': '$INCLUDE /etc/bind/hosts/inner\n',
      '/etc/bind/hosts/inner': 'db A 10.0.1.5\n$INCLUDE hosts/lan.inc\n',
    });
    expect(texts.slice(0, 3)).toEqual([zone(4), zone(9), `${soa(5)}$INCLUDE /etc/bind/absent\n`]);
    expect(texts[4]).toContain('db A 10.0.1.50\n');
  });

  it('have their serial in an included file, or after an early parenthesis', () => {
    const head = (serial: number): string =>
      `@ IN SOA (\n  ns.mill.test. ; primary\n  root.mill.test.\n  ${serial} 1 1 1 1 )\n`;
    const { texts } = move({ '/etc/z/soa': head(41), '/etc/z/mill': '$INCLUDE /etc/z/soa\nns A 10.0.1.5\n' });
    expect(texts[0]).toBe(head(42));
  });

  it('get new reverse records in an included file, by the origin of the directive', () => {
    const top = (serial: number): string => `${soa(serial)}$INCLUDE lan 1\n`;
    const { texts } = move({ '/etc/0.10.in-addr.arpa': top(1), '/etc/lan': '5 PTR a.\n' });
    expect(texts).toEqual([top(2), '50 PTR a.\n']);
  });

  it('are an action item if their serial is not among the settings', () => {
    expect(move({ '/etc/mill': '$INCLUDE /var/named/soa\nns A 10.0.1.5\n' }).actionItems).toEqual([
      'Increase the serial of the zone in /etc/mill, because its addresses have changed',
    ]);
  });

  it('must be signed again', () => {
    expect(move({ '/etc/a': `${soa(1)}ns A 10.0.1.5\nns RRSIG A 13\n` }).actionItems).toEqual([
      expect.stringMatching(/^Sign/u),
    ]);
  });
});

describe('known_hosts', () => {
  const keyOf = (byte: number): string =>
    Buffer.concat([Buffer.from('\0\0\0\u000Bssh-ed25519\0\0\0 '), Buffer.alloc(32, byte)]).toString('base64');
  const server = (name: string, byte: number) => ({
    fingerprints: [fingerprintOf(keyOf(1))],
    names: [name],
    ports: [2222],
    key: `ssh-ed25519 ${keyOf(byte)}`,
  });

  /** OpenSSH hashes the names, and looks them up afterwards. */
  async function listTrusted(isAttack: boolean, name: string): Promise<number[]> {
    const lines = [
      `10.0.1.5 ssh-ed25519 ${keyOf(1)}`,
      `[10.0.1.5]:2222 ssh-ed25519 ${keyOf(1)}`,
      `clone ssh-ed25519 ${keyOf(1)}`,
      `outside ssh-ed25519 ${keyOf(4)}`,
      '',
    ];
    const target = await TargetFolder.create({ '/hosts': lines.join('\n') }, requestOf({}));
    execFileSync('ssh-keygen', ['-H', '-f', target.at('/hosts')], { stdio: 'ignore' });
    const moves = { addresses: MOVES, servers: [server('10.0.1.5', 2), server('clone', 3)], isAttack };
    target.write({ '/hosts': moveKnownHosts(target.read('/hosts'), moves) });
    const found = execFileSync('ssh-keygen', ['-F', name, '-f', target.at('/hosts')]).toString();
    return [1, 2, 3, 4].filter((byte) => found.includes(keyOf(byte)));
  }

  it.each([
    [false, '10.0.1.50', [1, 2]],
    [false, '[10.0.1.50]:2222', [1, 2]],
    [false, 'clone', [1, 3]],
    [true, '10.0.1.50', [2]],
    [true, 'outside', [4]],
  ])('trusts the right keys (attack: %s, %s)', async (isAttack, name, keys) => {
    expect(await listTrusted(isAttack, name)).toEqual(keys);
  });
});

describe('the merge', () => {
  it('offers the login files of all accounts once, and follows no link', async () => {
    const files = {
      '/etc/passwd': 'copy:x:900:900::/srv/copy:/bin/sh\neve:x:901:901::/home/eve:/bin/sh\n',
      '/srv/copy/.ssh/authorized_keys': 'from="10.0.1.5" key\n',
      '/home/eve/.ssh/other': '',
    };
    const target = await TargetFolder.create(files, requestOf({}));
    symlinkSync(target.at('/etc/passwd'), target.at('/home/eve/.ssh/config'));
    expect(target.merge('list-logins')('file')).toEqual([
      expect.stringMatching(/ \/srv\/copy\/.ssh\/authorized_keys$/u),
    ]);
    target.merge('replace-logins', Buffer.from('6e6577 /srv/copy/.ssh/authorized_keys\n'));
    expect(target.read('/srv/copy/.ssh/authorized_keys')).toBe('new');
    expect(target.merge('list-logins')('file')).toEqual([]);
    expect(() => target.merge('replace-logins', Buffer.from('00 /home/eve/.ssh/config\n'))).toThrow('no login file');
  });

  it.each([
    ['nameserver 9.9.9.9\n', '/etc/resolv.conf', 'nameserver 10.0.1.50\nnameserver 9.9.9.9\nsearch mill.test\n', 0],
    ['# Generated by dhcpcd\n', '/etc/resolv.conf', 'nameserver 10.0.1.50\nnameserver 9.9.9.9\nsearch mill.test\n', 1],
    [
      'nameserver 127.0.0.53\n',
      '/etc/systemd/resolved.conf.d/site.conf',
      '[Resolve]\nDNS=10.0.1.50 9.9.9.9\nDomains=mill.test ~.\n',
      0,
    ],
  ])('sets the resolver of a target with %j', async (own, path, text, items) => {
    const target = await TargetFolder.create({ '/etc/resolv.conf': own }, requestOf({}));
    expect(target.merge('use-resolver 10.0.1.50 9.9.9.9 search mill.test')('todo')).toHaveLength(items);
    expect(target.read(path)).toBe(text);
  });
});

it('reads a resolver with comments and several search lines', () => {
  const text =
    '# nameserver 1.1.1.1\r\ndomain old.test\nnameserver\t10.0.1.5 ; ours\nnameserver dns\nsearch a.test b.test\n';
  expect(parseResolver(text)).toEqual({ servers: ['10.0.1.5'], search: ['a.test', 'b.test'] });
});

it('orders servers that need each other by names first, and keeps the unknown addresses outside', async () => {
  const use = (host: string, port: number, ...addresses: string[]) =>
    createNeed({ kind: 'service', name: host, at: { host, port, addresses }, found_by: 'setting' });
  async function server(system: string, address: string, links: Partial<Links>) {
    const host = {
      address: `root@${address}`,
      name: system,
      platform: '',
      os: '',
      host_keys: [],
      ip_addresses: [address],
    };
    const { deployment } = await serverReading({ host, links: { ...NO_LINKS, ...links } });
    return { system, deployment };
  }
  const resolver = { servers: ['10.0.1.5', '9.9.9.9'], search: [] };
  const links = linkSystems([
    await server('names', '10.0.1.5', { resolver, addresses: [use('ldap.mill.test', 636, '10.0.1.6')] }),
    await server('logins', '10.0.1.6', {
      resolver,
      addresses: [use('mail.mill.test', 25, '10.0.1.7'), use('api.test', 443)],
    }),
    await server('mail', '10.0.1.7', { addresses: [use('ldap.mill.test', 636, '10.0.1.6')] }),
  ]);
  expect([...links.values()].map(({ depends_on: names }) => names)).toEqual([[], ['names'], ['logins']]);
  expect(links.get('logins')).toMatchObject({ unmet: [], outside_addresses: [{ name: 'api.test' }] });
  expect(links.get('logins')?.unknown_servers).toEqual([]);

  const alone = linkSystems([
    await server('mail', '10.0.1.7', {
      resolver,
      addresses: [use('ldap.mill.test', 636, '10.0.1.6'), use('printer.mill.test', 631, '10.0.1.8')],
    }),
  ]);
  expect(alone.get('mail')?.unknown_servers?.toSorted()).toEqual(['10.0.1.5', 'ldap.mill.test']);
});

describe('the links of a rebuilt server', () => {
  const linksWith = (address: string, state: string, accounts: string[]): MeasuredLinks => ({
    names: [{ name: 'ldap.mill.test', value: address }],
    connections: [{ name: 'ldap.mill.test:636', value: state }],
    accounts,
  });
  const withLinks = (links: MeasuredLinks): MeasuredServer => {
    const unread = {
      accounts: null,
      packages: null,
      units: null,
      mounts: null,
      kernel: null,
      firewall: null,
      ssh: null,
      ports: null,
    };
    return { ...unread, interfaces: [], login: 'root', is_locked: false, links };
  };
  const down = linksWith('', 'closed', []);

  it.each([
    ['match under the new address', '10.0.1.5', linksWith('10.0.9.6', 'open', ['bo']), 'matches'],
    ['differ without the resolver', '10.0.1.5', down, 'different'],
    ["differ if the site's zone has the old address", '10.0.1.5', linksWith('10.0.1.6', 'closed', []), 'different'],
    ['wait for a record on an outside DNS server', '9.9.9.9', linksWith('10.0.1.6', 'closed', []), 'not-compared'],
    ['are unknown in a rehearsal without that server', '10.0.1.5', { ...down, reachable: [] }, 'not-compared'],
    ['differ in a rehearsal with it', '10.0.1.5', { ...down, reachable: ['10.0.1.6'] }, 'different'],
  ])('%s', async (_, resolver, found: MeasuredLinks, result) => {
    const { deployment } = await serverReading({
      links: { ...NO_LINKS, resolver: { servers: [resolver], search: [] } },
    });
    const subject = found.reachable === undefined ? 'live' : 'rehearsal';
    const occasion = {
      reference: 'production',
      subject,
      deployment,
      excluded: [],
      paused: [],
      addresses: new Map(Object.entries(MOVES)),
    } as const;
    const expected = withLinks(linksWith('10.0.1.6', 'open', ['al', 'bo']));
    const rows = compareLinks({ expected, found: withLinks(found), history: [], occasion });
    expect(rows.map((row) => row.result)).toEqual([result, result, result]);
  });
});
