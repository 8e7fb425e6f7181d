// @needs hosts
/** The real DNS servers are listed with their own programs, and Samba and PowerDNS accept the commands that correct them. */
import { beforeAll, describe, expect, it } from 'vitest';
import { parseZones, toServedZones, ZONE_VERBS } from '../../electron/engine/platforms/server/site/dns/read-zones.ts';
import { judgeServers } from '../../electron/engine/platforms/server/site/dns/search-servers.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import {
  POWERDNS_PACKAGES,
  SAMBA_PACKAGES,
  sambaDns,
  SET_UP_POWERDNS,
  setUpSamba,
} from '../support/hosts/projects/name-servers.ts';

const MOVES = { addresses: { '10.9.9.5': '10.9.9.15', 'fd00::5': 'fd00::15' }, production: [] };
const REVERSE = '9.9.10.in-addr.arpa';
const OTHERS = ['bind9', 'nsd', 'knot', 'unbound', 'dnsmasq'];

const SET_UP_OTHERS = `zone() { printf '%s\\n' '$TTL 60' '@ SOA ns root 1 1 1 1 1' '@ NS ns' 'ns A 10.9.9.5' ' AAAA fd00::5'; }
zone | tee /var/cache/bind/b.zone /etc/nsd/n.zone >/var/lib/knot/k.test.zone
echo 'zone "b.test" { type primary; file "b.zone"; update-policy local; };' >>/etc/bind/named.conf.local
echo 'options { directory "/var/cache/bind"; listen-on port 5301 { 127.0.0.1; }; listen-on-v6 { none; }; recursion no; dnssec-validation no; notify no; };' >/etc/bind/named.conf.options
printf '%s\\n' server: ' ip-address: 127.0.0.1@5302' zone: ' name: n.test' ' zonefile: n.zone' >/etc/nsd/nsd.conf.d/site.conf
printf '%s\\n' server: '  listen: 127.0.0.1@5303' '  rundir: /run/knot' zone: '  - domain: k.test' >/etc/knot/knot.conf
rm -f /etc/unbound/unbound.conf.d/root-auto*
printf '%s\\n' server: ' interface: 127.0.0.1@5304' ' local-zone: "." refuse' ' local-data: "nas.u.test. A 10.9.9.5"' >/etc/unbound/unbound.conf.d/site.conf
printf '%s\\n' port=5305 no-resolv address=/app.d.test/10.9.9.5 >/etc/dnsmasq.d/site.conf
systemctl start pdns named nsd knot unbound dnsmasq`;

/** @param suffix PowerDNS 5 takes absolute names. */
const addRecords = (suffix: (zone: string) => string): string => `pdnsutil create-zone ${REVERSE} ns.brook.test
pdnsutil add-record brook.test www${suffix('brook.test')} A 60 10.9.9.5 10.9.9.50
pdnsutil add-record brook.test '*${suffix('brook.test')}' AAAA 60 fd00::5
pdnsutil add-record brook.test mail${suffix('brook.test')} TXT 60 '"v=spf1 ip4:10.9.9.5 -all"'
pdnsutil add-record ${REVERSE} 5${suffix(REVERSE)} PTR 60 www.brook.test
pdnsutil create-zone copy.test ns.copy.test; pdnsutil add-record copy.test www${suffix('copy.test')} A 60 10.9.9.5
pdnsutil set-kind copy.test secondary`;

const CORRECTED_POWERDNS = [
  `15.${REVERSE} PTR www.brook.test`,
  '*.brook.test AAAA fd00::15',
  'mail.brook.test TXT "v=spf1 ip4:10.9.9.15 -all"',
  'www.brook.test A 10.9.9.15',
  'www.brook.test A 10.9.9.50',
];

const ask = async (host: Host, request: string) =>
  parseZones(await host.run('sh -s', { input: `${ZONE_VERBS}\n${request}\n` }));

/** Returns all records afterwards, and the names that still have an old address. */
async function correct(host: Host, request: string, program: string) {
  const judge = async () =>
    judgeServers(await ask(host, request), MOVES).find(({ server }) => server.program === program) ?? expect.fail();
  const { commands } = await judge();
  await host.run(commands.filter((command) => !command.startsWith('pdns_control')).join('\n'));
  const { server, stale } = await judge();
  return {
    records: server.records.map(({ name, type, value }) => `${name} ${type} ${value.replace(/\.$/u, '')}`),
    left: stale.map(({ record }) => record.name),
  };
}

describe('name servers', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let host: Host;

  beforeAll(async () => {
    lab = await startHostLab();
    host = await lab.startHost({
      name: 'dc',
      debian: 13,
      systemd: 'bare',
      packages: [...SAMBA_PACKAGES, ...POWERDNS_PACKAGES, ...OTHERS],
    });
    await host.run('systemctl stop pdns named nsd knot unbound dnsmasq');
    await host.run([setUpSamba('10.9.9.5'), SET_UP_POWERDNS, addRecords(() => ''), SET_UP_OTHERS].join('\n'));
    return () => lab.close();
  }, FIRST_START_MS);

  it('are all listed', async () => {
    await host.run(sambaDns('add', 'ad.brook.test nas A 10.9.9.5'));
    const answer = await ask(host, 'do_state_zones');
    const names = toServedZones(answer).flatMap((zone) =>
      zone.names.map(({ name, addresses }) => `${zone.program} ${name} ${addresses.join(' ')}`),
    );
    expect(names).toEqual(
      expect.arrayContaining([
        'samba nas.ad.brook.test 10.9.9.5',
        'powerdns www.brook.test 10.9.9.5 10.9.9.50',
        'bind ns.b.test 10.9.9.5 fd00::5',
        'nsd ns.n.test 10.9.9.5 fd00::5',
        'knot ns.k.test 10.9.9.5 fd00::5',
        'unbound nas.u.test 10.9.9.5',
        'dnsmasq app.d.test 10.9.9.5',
      ]),
    );
    expect([answer, ...answer.servers].filter(({ isComplete }) => !isComplete)).toEqual([]);
  });

  it('are incomplete if a zone cannot be read', async () => {
    await host.run('echo broken >/etc/nsd/n.zone');
    const { servers } = await ask(host, 'do_state_zones');
    expect(servers.filter(({ isComplete }) => !isComplete)).toMatchObject([{ program: 'nsd' }]);
  });

  it('are corrected: Samba, without a password', async () => {
    await host.run(
      [
        sambaDns('zonecreate', REVERSE),
        sambaDns('add', `${REVERSE} 5 PTR dc.ad.brook.test`),
        sambaDns('add', 'ad.brook.test wiki.apps AAAA fd00::5'),
        sambaDns('add', 'ad.brook.test both A 10.9.9.5'),
        sambaDns('add', 'ad.brook.test both A 10.9.9.15'),
        sambaDns('add', 'ad.brook.test note TXT ip4:10.9.9.5'),
      ].join('\n'),
    );
    const { records, left } = await correct(host, 'do_state_zones', 'samba');
    expect(left).toEqual(['note.ad.brook.test']);
    expect(records).toEqual(
      expect.arrayContaining([
        'ad.brook.test A 10.9.9.15',
        'gc._msdcs.ad.brook.test A 10.9.9.15',
        'wiki.apps.ad.brook.test AAAA fd00::15',
        'both.ad.brook.test A 10.9.9.15',
        `15.${REVERSE} PTR dc.ad.brook.test`,
      ]),
    );
  });

  it('are corrected: PowerDNS 4, apart from a secondary zone', async () => {
    const { records, left } = await correct(host, 'do_state_zones', 'powerdns');
    expect(records).toEqual(expect.arrayContaining(CORRECTED_POWERDNS));
    expect(left).toEqual(['www.copy.test']);
  });

  it('are corrected: PowerDNS 5', async () => {
    // The systemd of sid does not boot here.
    const sid = await lab.startHost({ debian: 'sid', packages: POWERDNS_PACKAGES });
    await sid.run([SET_UP_POWERDNS, addRecords((zone) => `.${zone}`)].join('\n'));
    const request = "dns_deadline=9999999999; echo '@@ program powerdns'; zones_of_powerdns; echo '@@ end'";
    const { records, left } = await correct(sid, request, 'powerdns');
    expect(records).toEqual(expect.arrayContaining(CORRECTED_POWERDNS));
    expect(left).toEqual(['www.copy.test']);
  });
});
