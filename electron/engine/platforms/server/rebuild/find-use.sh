#!/bin/sh
# Defines find_use, which prints a line "foreign WHAT" for each sign that someone uses this server. A probe without an
# answer is such a sign. It follows rebuild/host-facts.sh.

# An empty server has only its own catalogues. A running one may keep its data anywhere, and works in that folder.
find_databases() {
  running=$(grep -lxE 'postgres|mysqld|mariadbd|redis-server|valkey-server' /proc/[0-9]*/comm | sed 's/comm$/cwd/' | xargs -r readlink)
  printf '%s\n' /var/lib/postgresql/*/* /var/lib/mysql /var/lib/redis /var/lib/valkey /var/lib/mongodb "$running" | sort -u |
    while read -r folder; do
      [ -d "$folder" ] || continue
      (
        cd "$folder" || { echo unreadable; exit; }
        # PostgreSQL numbers the objects of users from 16384.
        [ ! -e PG_VERSION ] || find base/ -printf '%f\n' | awk '$1 + 0 >= 16384'
        [ ! -d mysql ] || find . -mindepth 2 -maxdepth 2 -type f ! -name db.opt | grep -vE '^\./(mysql|performance_schema|sys|#[^/]*|\.[^/]*)/'
        find . -maxdepth 2 -type f \( -name '*.rdb' -o -name '*.aof' \) -size +256c
        find . -maxdepth 1 -name 'collection-*.wt' | tail -n +6
      ) | grep -q . && echo "foreign a database in $folder"
    done
}

# A provider's image runs its setup scripts as one-shot units. Arguments: USUAL_NAMES
find_services() {
  [ -d /var/lib/dpkg/info ] && [ -d /run/systemd/system ] || return 0
  packaged=$(grep -h '\.service$' /var/lib/dpkg/info/*.list | sed 's|^/usr||')
  [ -n "$packaged" ] || { echo 'foreign services that cannot be listed'; return; }
  for link in /etc/systemd/system/*.wants/*.service /etc/systemd/system/*.requires/*.service; do
    file=$(readlink -e "$link") || continue
    name=${link##*/}
    [ -f "$file" ] || continue
    printf '%s\n' "$packaged" | grep -qxF -- "${file#/usr}" && continue
    echo "${name%.service}" | grep -qE "$1" && continue
    grep -q '^Type=oneshot' "$file" || echo "foreign the service $name"
  done | sort -u
}

# Prints PROTOCOL PORT_IN_HEX SCOPE INODE for each listener. A client's UDP socket has a high port.
list_listeners() {
  grep -H : /proc/net/tcp /proc/net/tcp6 /proc/net/udp /proc/net/udp6 | sed 's|^/proc/net/\(...\)6*:|\1 |' | awk '{
    split($3, own, ":")
    scope = own[1] ~ /^(0000000000000000FFFF0000)?......7F$|^00000000000000000000000001000000$/ ? "local" : "public"
    if ($1 == "tcp" ? $5 == "0A" : $5 == "07" && scope == "public" && own[2] !~ /^[89A-F]/) print $1, own[2], scope, $11
  }'
}

# Prints the programs and units that hold a socket. Arguments: SOCKETS INODE PORT
list_owners() {
  printf '%s\n' "$1" | awk -v inode="$2" '$1 == inode { print $2 }' | while read -r pid; do
    cat "/proc/$pid/comm"
    sed -n 's|.*/\([^/]*\)\.service$|\1|p' "/proc/$pid/cgroup"
    [ "$pid" != 1 ] || systemctl list-sockets --full --no-legend | sed -n "s|^[^ ]*:$3  *\([^ ]*\)\.socket.*|\1|p"
  done
}

# Arguments: USUAL_NAMES LOCAL_NAMES
find_ports() {
  listeners=$(list_listeners)
  # The SSH server listens, so an empty list is no answer.
  [ -n "$listeners" ] || echo 'foreign ports that cannot be listed'
  sockets=$(find /proc/[0-9]*/fd -lname 'socket:*' -printf '%l %h\n' | tr -dc '0-9 \n')
  printf '%s\n' "$listeners" | while read -r protocol hex scope inode; do
    [ -n "$hex" ] || continue
    port=$((0x$hex))
    usual=$1
    [ "$scope" = public ] || usual="$1|$2"
    # A web server without a site only serves its welcome page.
    [ "$port" != 80 ] || usual="$usual|^(nginx|apache2)\$"
    owners=$(list_owners "$sockets" "$inode" "$port")
    printf '%s\n' "$owners" | grep -qE "$usual" && continue
    echo "foreign the open port $port/$protocol$(printf '%s\n' "$owners" | sed -n '1s/..*/ (&)/p')"
  done | sort -u
}

find_sites() {
  for site in /etc/nginx/sites-enabled/* /etc/nginx/conf.d/*.conf /etc/apache2/sites-enabled/*; do
    case $site in
      */default | */default.conf | */000-default.conf) ;;
      *) [ ! -e "$site" ] || echo "foreign the site $site" ;;
    esac
  done
  find /var/www/ -type f ! -path '/var/www/html/index*.html' | grep -q . && echo 'foreign files in /var/www'
}

# Arguments: USUAL_NAMES LOCAL_NAMES, as extended regular expressions for units and programs
find_use() {
  find_databases
  find_services "$1"
  find_ports "$1" "$2"
  find_sites
  return 0
}
