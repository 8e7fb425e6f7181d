#!/bin/sh
# Lists the records of each DNS server that runs on this host, with its maker's programs. It needs no password or zone transfer.
# The records are in zone file syntax. A line that starts with @@ says whose they are.

samba_records='
import ldb
from samba.auth import system_session
from samba.dcerpc import dnsp
from samba.ndr import ndr_unpack
from samba.param import LoadParm
from samba.samdb import SamDB
settings = LoadParm()
settings.load_default()
db = SamDB(settings.samdb_url(), lp=settings, session_info=system_session(), flags=ldb.FLG_RDONLY)
types = {dnsp.DNS_TYPE_A: "A", dnsp.DNS_TYPE_AAAA: "AAAA", dnsp.DNS_TYPE_PTR: "PTR", dnsp.DNS_TYPE_TXT: "TXT"}
one_line = lambda text: " ".join(str(text).split())
for zone in db.search("", ldb.SCOPE_SUBTREE, "(objectClass=dnsZone)", ["name"], controls=["search_options:1:2"]):
    if str(zone["name"]) in ("RootDNSServers", "..TrustAnchors"):
        continue
    print("@@ zone", one_line(zone["name"]), "primary")
    for node in db.search(zone.dn, ldb.SCOPE_ONELEVEL, "(objectClass=dnsNode)", ["name", "dnsRecord"]):
        for packed in node.get("dnsRecord", []):
            record = ndr_unpack(dnsp.DnssrvRpcRecord, bytes(packed))
            kind = types.get(record.wType)
            if kind is not None:
                value = " ".join(record.data.str) if kind == "TXT" else record.data + ("." if kind == "PTR" else "")
                print(one_line(node["name"]), record.dwTtlSeconds, "IN", kind, one_line(value))
'

dns_read() {
  [ "$(date +%s)" -lt "$dns_deadline" ] && timeout 20 "$@" </dev/null
}

dns_records() {
  dns_read "$@" || printf '\n@@ failed\n'
}

zones_of_samba() {
  dns_records /usr/bin/python3 -B -c "$samba_records"
}

zones_of_powerdns() {
  echo "@@ version $(pdnsutil --version 2>&1 | grep -oE '[0-9]+' | head -n 1)"
  grep -rhE '^ *g[a-z]+-host *=' /etc/powerdns --include='*.conf' | sed -E 's/^[^=]*= *//' | while read -r store _; do
    case $store in '' | /*) continue ;; esac
    echo "@@ database $(timeout 8 getent ahosts "$store" | awk '{ print $1; exit }')"
  done
  secondaries=$(dns_read pdnsutil list-all-zones slave)
  zones=$(dns_read pdnsutil list-all-zones) || echo '@@ failed'
  printf '%s\n' "$zones" | grep -E '^[^ ]+$' | while read -r zone; do
    if printf '%s\n' "$secondaries" | grep -qxF -e "$zone"; then kind=secondary; else kind=primary; fi
    echo "@@ zone $zone $kind"
    echo "\$ORIGIN ."
    dns_records pdnsutil list-zone "$zone"
  done
}

# The journal has the dynamic updates. A secondary zone is in the raw format.
zones_of_bind() {
  settings=$(dns_read named-checkconf -px) || echo '@@ failed'
  folder=$(printf '%s\n' "$settings" | awk -F '"' '$1 ~ /^\tdirectory $/ { print $2 }')
  printf '%s\n' "$settings" | awk -F '"' '
    $1 ~ /^\t*zone $/ { zone = $2; kind = "" }
    /^\t*type (primary|master);/ { kind = "primary" }
    /^\t*type (secondary|slave);/ { kind = "secondary" }
    $1 ~ /^\t*file $/ && kind != "" { print zone, kind, $2; kind = "" }' | while read -r zone kind file; do
    echo "@@ zone $zone $kind"
    set -- -q -j -i none -k ignore -n ignore -r ignore -w "${folder:-/}" -F text -o - "$zone" "$file"
    dns_read named-compilezone "$@" || dns_records named-compilezone -f raw "$@"
  done
}

zones_of_nsd() {
  cd "$(nsd-checkconf -o zonesdir /etc/nsd/nsd.conf)" || echo '@@ failed'
  zones=$(dns_read nsd-checkconf -o zones /etc/nsd/nsd.conf) || echo '@@ failed'
  printf '%s\n' "$zones" | grep . | while read -r zone; do
    echo "@@ zone $zone primary"
    dns_records nsd-checkzone -p "$zone" "$(nsd-checkconf -z "$zone" -o zonefile /etc/nsd/nsd.conf)"
  done
}

zones_of_knot() {
  dns_records knotc zone-read -- | awk '/^\[/ { if ($1 != zone) print "@@ zone", substr($1, 2, length($1) - 2), "primary"; zone = $1; sub(/^[^ ]* /, "") } 1'
}

# These two have single names instead of zones.
zones_of_unbound() {
  dns_read unbound-control list_local_data || dns_records unbound-checkconf -o local-data
}

zones_of_dnsmasq() {
  settings=$(find /etc/dnsmasq.conf /etc/dnsmasq.d -xtype f ! -name '*.dpkg-*' ! -name '*~' -exec awk 1 {} +)
  {
    printf '%s\n' "$settings" | grep -E '^(host-record|address)=' | sed 's/^[^=]*=//' | tr ',/' '  '
    printf '%s\n' "$settings" | grep -qx no-hosts || cat /etc/hosts
    printf '%s\n' "$settings" | sed -n 's/^addn-hosts=//p' | xargs -r -I FILE find FILE -xtype f -exec awk 1 {} +
  } | sed 's/#.*//' | awk '{
    for (a = 1; a <= NF; a++) for (n = 1; n <= NF; n++)
      if ($a ~ /:|^[0-9]+([.][0-9]+)+$/ && $n !~ /:|^[0-9.]+$/) print $n, ($a ~ /:/ ? "AAAA" : "A"), $a
  }'
}

# The last line shows that nothing was cut off.
do_state_zones() {
  dns_deadline=$(($(date +%s) + 60))
  {
    ip -o address | awk '{ sub(/\/.*/, "", $4); print "@@ address", $4 }'
    for server in samba-ad-dc=samba pdns=powerdns named=bind nsd=nsd knot=knot unbound=unbound dnsmasq=dnsmasq; do
      systemctl is-active --quiet "${server%=*}.service" || continue
      echo "@@ program ${server#*=}"
      ("zones_of_${server#*=}")
    done
    echo '@@ end'
  } 2>/dev/null | grep -avE '[[:space:]]IN[[:space:]]+(RRSIG|NSEC3?)[[:space:]]' | head -c 8000000
}
