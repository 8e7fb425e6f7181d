/** Sets up Samba as a domain controller, and PowerDNS with SQLite, on hosts with systemd. */
export const SAMBA_PACKAGES = ['samba-ad-dc', 'samba-ad-provision', 'samba-dsdb-modules', 'winbind'];
export const POWERDNS_PACKAGES = ['pdns-server', 'pdns-backend-sqlite3', 'sqlite3'];
const PASSWORD = 'Made-up-admin-1';

/** The domain is ad.brook.test. */
export const setUpSamba = (address: string): string => `systemctl disable -q --now smbd nmbd winbind samba-ad-dc || true
systemctl mask -q smbd nmbd winbind; rm -f /etc/samba/smb.conf
samba-tool domain provision --realm AD.BROOK.TEST --domain BROOK --server-role dc --adminpass ${PASSWORD} --host-ip ${address} \\
  --option 'interfaces = lo eth0' --option 'bind interfaces only = yes' --option 'prefork children = 1' --option 'dns forwarder =' >/dev/null 2>&1
systemctl reset-failed; systemctl enable -q --now samba-ad-dc
for _ in $(seq 60); do ! ${sambaDns('serverinfo', '')} || break; sleep 1; done`;

/** As the administrator, who then owns the record. */
export function sambaDns(verb: string, args: string): string {
  return `samba-tool dns ${verb} 127.0.0.1 ${args} -U Administrator%${PASSWORD} >/dev/null 2>&1`;
}

/** It listens on the loopback, and is not started. The zone brook.test is empty. */
export const SET_UP_POWERDNS = `database=/var/lib/powerdns/pdns.sqlite3
sqlite3 $database </usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql; chown -R pdns: /var/lib/powerdns
printf '%s\\n' launch+=gsqlite3 gsqlite3-database=$database local-address=127.0.0.1 local-port=5300 security-poll-suffix= >/etc/powerdns/pdns.d/site.conf
pdnsutil create-zone brook.test ns.brook.test`;

/** It answers for brook.test through PowerDNS, and for the domain through its controller. */
export const setUpUnbound = (
  address: string,
  controller = '127.0.0.1@5300',
): string => `rm -f /etc/unbound/unbound.conf.d/root-auto*
cat >/etc/unbound/unbound.conf.d/site.conf <<EOF
server:
  interface: 127.0.0.1
  interface: ${address}
  access-control: 0.0.0.0/0 allow
  module-config: "iterator"
  do-not-query-localhost: no
  local-zone: "test." nodefault
  local-zone: "." refuse
  local-zone: "brook.test." transparent
stub-zone:
  name: brook.test
  stub-addr: 127.0.0.1@5300
forward-zone:
  name: ad.brook.test
  forward-addr: ${controller}
EOF
systemctl reset-failed; systemctl restart pdns unbound`;
