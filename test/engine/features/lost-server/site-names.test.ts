import { expect, it } from 'vitest';
import { lookUp, readSiteNames } from '../../../../electron/engine/features/lost-server/site-names.ts';

const read = (files: Record<string, string>) =>
  readSiteNames(Object.entries(files).map(([path, text]) => ({ path, text })));

it('reads a zone under the name that its server gives it', () => {
  const names = read({
    '/etc/bind/named.conf.local':
      'zone "other.test" { file "/etc/bind/other"; };\nzone "Mill.test" { file "/etc/bind/mill"; };',
    '/etc/bind/mill': [
      '@ IN SOA hub root 1 1 1 1 1',
      'hub 60 IN A 10.0.1.5 ; the first',
      '; old A 10.0.1.9',
      'desk TXT "on the left"',
      '     A 10.0.1.6',
      'ldap CNAME hub',
      'loop CNAME loop',
      'www A 10.0.1.5',
      'www A 10.0.1.6',
      '$ORIGIN lab.mill.test.',
      'db CNAME desk.mill.test.',
    ].join('\n'),
  });
  expect(Object.fromEntries(names)).toEqual({
    'hub.mill.test': '10.0.1.5',
    'desk.mill.test': '10.0.1.6',
    'ldap.mill.test': '10.0.1.5',
    'db.lab.mill.test': '10.0.1.6',
  });
  expect(lookUp(names, 'Desk', ['other.test', 'mill.test'])).toEqual(['10.0.1.6']);
  expect(lookUp(names, 'desk', [])).toEqual([]);
});

it('reads the settings of dnsmasq and Unbound, and hosts files', () => {
  const names = read({
    '/etc/dnsmasq.d/mill.conf':
      'address=/mail.mill.test/10.0.1.7\ncname=sql.mill.test,db.mill.test\n#address=/a.test/10.0.1.1',
    '/etc/unbound/unbound.conf': '  local-data: "wiki.mill.test. 60 IN A 10.0.1.8"',
    '/etc/mill.hosts': '10.0.1.6\tdb.mill.test # ours\n127.0.1.1 db.mill.test',
    '/etc/hosts.allow': '10.0.1.9 sshd',
  });
  expect(Object.fromEntries(names)).toEqual({
    'mail.mill.test': '10.0.1.7',
    'sql.mill.test': '10.0.1.6',
    'wiki.mill.test': '10.0.1.8',
    'db.mill.test': '10.0.1.6',
  });
});
