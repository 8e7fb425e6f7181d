/** A made-up site of two servers. Hub has DNS and PostgreSQL. Desk resolves names through it, has a standby, and logs in to it. */
import type { HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';

export interface Mill {
  hub: Host;
  desk: Host;
}

const CLUSTER = 'postgresql@17-main';
const SETTINGS = '/etc/postgresql/17/main';
/** These are large, and nothing here uses them. */
export const SHRINK =
  'rm -rf /usr/lib/*/lib{LLVM,z3}* /usr/lib/postgresql/*/lib/{bitcode,llvmjit*} /usr/share/{locale,man}/* /var/lib/apt/lists/*';

export const psql = (sql: string): string =>
  `cd /; runuser -u postgres -- psql -qAt -v ON_ERROR_STOP=1 <<'SQL'\n${sql}\nSQL`;

function setUpHub(hub: string, desk: string): string {
  const octets = hub.split('.');
  const reverse = `${octets.slice(0, 3).toReversed().join('.')}.in-addr.arpa`;
  const head = `'@ 60 SOA hub.mill.test. root.mill.test. 1 60 60 60 60' '@ 60 NS hub.mill.test.'`;
  return `cd /etc/bind
echo 'options { directory "/var/cache/bind"; recursion no; dnssec-validation no; notify no; };' >named.conf.options
echo 'zone "mill.test" { type master; file "/etc/bind/mill"; }; zone "${reverse}" { type master; file "/etc/bind/lan"; };' >named.conf.local
printf '%s\\n' ${head} 'hub 60 A ${hub}' 'desk 60 A ${desk}' >mill
printf '%s\\n' ${head} '${desk.split('.')[3]} 60 PTR desk.mill.test.' >lan
echo "listen_addresses = '*'" >${SETTINGS}/conf.d/mill.conf
printf 'host %s ${desk}/32 scram-sha-256\\n' 'replication copy' 'flour miller' >>${SETTINGS}/pg_hba.conf
systemctl restart named ${CLUSTER}
useradd --system --create-home --home /srv/archive --password '*' --shell /bin/sh archive
${psql(`create role copy login replication password 'made-up-copy-7Rw'; create role miller login password 'made-up-first';
create database flour owner miller;
\\c flour
set role miller; create table sacks as select generate_series(1, 50) id;`)}`;
}

const SET_UP_DESK = `systemctl disable --now named; systemctl stop ${CLUSTER}; cd /; rm -r /var/lib/postgresql/17/main
runuser -u postgres -- pg_basebackup -c fast -R -C -S desk -D /var/lib/postgresql/17/main -d 'host=hub.mill.test user=copy password=made-up-copy-7Rw'
systemctl start ${CLUSTER}
useradd --system --create-home --home /srv/orders orders
echo PGPASSWORD=made-up-first >/etc/orders.env
runuser -u orders -- sh -ec 'cd; mkdir .ssh; ssh-keygen -qt ed25519 -N "" -f .ssh/id_ed25519; ssh-keyscan -H hub.mill.test >.ssh/known_hosts'`;

export async function startMill(lab: HostLab): Promise<Mill> {
  const start = (name: string): Promise<Host> =>
    lab.startHost({ name, debian: 13, systemd: 'bare', packages: ['bind9', 'postgresql'] });
  const hub = await start('hub');
  const desk = await start('desk');
  for (const host of [hub, desk])
    await host.run(`${SHRINK}\nprintf 'search mill.test\\nnameserver ${hub.address}\\n' >/etc/resolv.conf`);
  await hub.run(setUpHub(hub.address, desk.address));
  await desk.run(SET_UP_DESK);
  const key = await desk.run('cat /srv/orders/.ssh/id_ed25519.pub');
  const input = `from="${desk.address}" ${key}`;
  await hub.run('runuser -u archive -- sh -ec "cd; mkdir .ssh; cat >.ssh/authorized_keys"', { input });
  return { hub, desk };
}

/** A certificate for a week, with two days left, and the script that renews it. */
export const ADD_CERTIFICATE = `mkdir /etc/clock; cd /etc/clock
issue='openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=clock.mill.test -addext subjectAltName=DNS:clock.mill.test'
issue="$issue -keyout /etc/clock/tls.key -out /etc/clock/tls.crt"
$issue -not_before "$(date -ud '5 days ago' +%Y%m%d%H%M%SZ)" -days 2 2>/dev/null
printf '%s\\n' '#!/bin/sh' "cd /etc/clock; $issue -days 7" >renew; chmod +x renew`;

/** What happens while the laptop is switched off: a password is rotated, and a service is added. */
export async function moveOn({ hub, desk }: Mill): Promise<void> {
  await hub.run(psql("alter role miller password 'made-up-later';"));
  await desk.run(`echo PGPASSWORD=made-up-later >/etc/orders.env; mkdir /srv/clock; echo noon >/srv/clock/time
printf '%s\\n' '[Service]' 'ExecStart=/bin/sleep infinity' '[Install]' WantedBy=multi-user.target >/etc/systemd/system/clock.service
systemctl enable --now clock
${ADD_CERTIFICATE}
printf '%s\\n' '[Service]' Type=oneshot ExecStart=/etc/clock/renew >/etc/systemd/system/renew.service
printf '%s\\n' '[Timer]' OnCalendar=2099-01-01 '[Install]' WantedBy=timers.target >/etc/systemd/system/renew.timer
systemctl enable --now renew.timer`);
}

export const BACK_UP_ROOT =
  'tar -C / --one-file-system --exclude=./var/lib/postgresql --exclude=./dev -c . || [ $? = 1 ]';
export const DUMP = 'cd /; runuser -u postgres -- pg_dumpall >/var/backups/all.sql';
