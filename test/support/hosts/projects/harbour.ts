/** A made-up server for a harbour office: its own DNS, a web site, mail and PostgreSQL behind a firewall. */
import type { HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';
import { psql, SHRINK } from './mill.ts';

export const CLERK_PASSWORD = 'made-up-clerk-4Tq';

const PACKAGES = ['nginx', 'bind9', 'postgresql', 'postfix', 'dovecot-imapd', 'dovecot-pop3d', 'nftables'];

function setUp(address: string): string {
  const network = address.replace(/\d+$/u, '0/24');
  const head = `'@ 60 SOA quay.harbour.test. root.harbour.test. 1 60 60 60 60' '@ 60 NS quay.harbour.test.'`;
  return `${SHRINK}
cd /etc/bind
echo 'options { directory "/var/cache/bind"; recursion no; dnssec-validation no; notify no; };' >named.conf.options
echo 'zone "harbour.test" { type master; file "/etc/bind/harbour"; };' >named.conf.local
printf '%s\\n' ${head} {quay,berths,db}' 60 A ${address}' >harbour
printf 'search harbour.test\\nnameserver ${address}\\n' >/etc/resolv.conf
echo "listen_addresses = '*'" >/etc/postgresql/17/main/conf.d/harbour.conf
echo 'host berths all ${network} scram-sha-256' >>/etc/postgresql/17/main/pg_hba.conf
mkdir -p /srv/www/office; echo '<title>Berths</title>' >/srv/www/index.html
echo 'server { listen 80; server_name berths.harbour.test; root /srv/www; location /office/ { deny all; } }' >/etc/nginx/sites-enabled/default
postconf myhostname=quay.harbour.test
printf '%s\\n' 'flush ruleset' 'table inet filter { chain input { type filter hook input priority 0; policy drop' \\
  'iif lo accept; ct state established,related accept' 'ip saddr ${network} accept' '}' '}' >/etc/nftables.conf
systemctl enable --now nftables; systemctl restart named postgresql@17-main nginx postfix dovecot
${psql(`create role clerk login password '${CLERK_PASSWORD}'; create database berths;
\\c berths
create table ships as select generate_series(1, 40) id; create table wages as select 1 id; grant select on ships to clerk;`)}`;
}

export async function startHarbour(lab: HostLab): Promise<Host> {
  const host = await lab.startHost({ name: 'quay', debian: 13, systemd: 'bare', packages: PACKAGES });
  await host.run(setUp(host.address));
  return host;
}

/** It finds the server by name, and expects the database to refuse one query. */
export const SMOKE_TEST = `#!/bin/bash
ask() { psql -qAt -h db.harbour.test -U clerk berths -c "$1"; }
report() { if [ "$1" = 0 ]; then echo "ok - $2"; else echo "not ok - $2"; fi; }
curl -fsS http://berths.harbour.test/ | grep -qFf expected.txt; report $? 'The berth plan opens'
[ "$(ask 'select count(*) from ships')" = 40 ]; report $? 'A clerk sees the ships'
ask 'select * from wages' 2>&1 | grep -q 'permission denied'; report $? 'A clerk cannot see the wages'
`;
