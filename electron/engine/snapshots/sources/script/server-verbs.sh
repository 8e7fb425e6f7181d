#!/bin/sh
# The requests that list what the whole server runs. Every forced command has them, so that the nightly run notices what
# was added. They print names and paths, never file contents, commands or variables.

do_systemd() {
  [ -d /run/systemd/system ] && systemctl --version
}

do_units() {
  kinds=--type=service,socket,timer,path,target
  shown=Id,Description,LoadState,ActiveState,UnitFileState,FragmentPath,SourcePath,Type,User
  shown=$shown,Triggers,Requires,Wants,BindsTo,PartOf,After
  {
    systemctl list-units "$kinds" --all --plain --no-legend --full
    systemctl list-unit-files "$kinds" --no-legend --full
  } | awk '$1 !~ /@\./ { print $1 }' | sort -u | xargs -r -d '\n' systemctl show --property="$shown" --
}

# Prints the type, inode and address of each listening socket.
do_sockets() {
  cd /proc/net || return
  awk '$4 == "0A" { print "tcp", $10, $2 }' tcp tcp6
  awk '$4 == "07" { print "udp", $10, $2 }' udp udp6
  awk '$4 == "00010000" && $8 ~ /^\// { print "unix", $7, $8 }' unix
}

# Prints the packages that own the paths.
do_owners() {
  if [ -s /var/lib/dpkg/status ]; then
    dpkg-query --search -- "$@"
    return
  fi
  for path; do
    name=$(rpm -qf --queryformat '%{NAME}, ' -- "$path") && printf '%s: %s\n' "${name%, }" "$path"
  done
}

inventory_containers() {
  command -v "$1" >/dev/null || return 0
  lookup=.Label
  [ "$1" = docker ] || lookup='index .Labels'
  # A container inherits the project from an image that Compose built. See SET_BY_COMPOSE in container-labels.ts.
  signs=$(printf " ($lookup \"com.docker.compose.%s\")" config-hash container-number project.working_dir)
  format="{{if or$signs}}{{$lookup \"com.docker.compose.project\"}}{{end}}"
  "$1" ps -a --no-trunc --format "container|{{.ID}}|{{.Names}}|{{.Status}}|{{.Image}}|{{.Ports}}|$format" ||
    echo "unlisted|$1"
  format='exited|{{.Id}}|{{len .Mounts}}|{{len .HostConfig.PortBindings}}|{{.HostConfig.RestartPolicy.Name}}'
  "$1" ps -aq --filter status=exited --filter status=created 2>/dev/null |
    xargs -r "$1" container inspect --format "$format" 2>/dev/null || true
}

# Prints the process behind each listening socket. A worker that has inherited the socket comes after its parent.
inventory_processes() {
  {
    do_sockets | sed -nE 's/^(tcp|udp) ([0-9]+) .*/wanted socket:[\2]/p'
    printf '%s\n' /proc/[0-9]*/fd | xargs ls -ln /proc/self/fd/
  } | awk '
    $1 == "wanted" { wanted[$2]; next }
    /^\/proc\// { split($0, parts, "/"); pid = parts[3] + 0 }
    pid && $NF in wanted { print pid, substr($NF, 9, length($NF) - 9) }' | sort -n | awk '!seen[$2]++' |
    while read -r pid inode; do
      program=$(readlink "/proc/$pid/exe" | tr -d '\n')
      program=${program% (deleted)}
      has_config=
      [ -z "$program" ] || [ ! -d "/etc/${program##*/}" ] || has_config=yes
      groups=$(grep -E '^0::|name=systemd:|:pids:' "/proc/$pid/cgroup" | tr '\n|' '  ')
      printf 'process|%s|%s|%s|%s\n' "$inode" "$groups" "$has_config" "$program"
    done
}

inventory_cron() {
  for file in /etc/crontab /etc/anacrontab /etc/cron.d/* /etc/crontabs/* /var/spool/cron/* /var/spool/cron/crontabs/* \
    /var/spool/cron/tabs/*; do
    if [ -f "$file" ]; then
      count=$(grep -E '^[[:space:]]*[0-9*@]' "$file" | grep -cvE 'run-parts.*/etc/(cron\.|periodic/)')
      printf 'cron|%s|%s\n' "$count" "$file"
    fi
  done
  for file in /etc/cron.*ly/* /etc/periodic/*/*; do
    if [ -f "$file" ] && [ -x "$file" ]; then printf 'cron|1|%s\n' "$file"; fi
  done
}

do_inventory() {
  find /var/lib/systemd/linger -type f 2>/dev/null | while read -r file; do echo "linger|$(id -u -- "${file##*/}")"; done
  set +f
  echo "user|${BLACKSTART_LOGIN_UID:-$(id -u)}"
  inventory_containers docker
  # Podman would create its storage if this account has never used it.
  storage=$HOME/.local/share/containers
  [ "$(id -u)" != 0 ] || storage=/var/lib/containers/storage
  [ ! -d "$storage" ] || inventory_containers podman
  inventory_processes
  inventory_cron
  [ -d /run/systemd/system ] || return 0
  systemctl list-sockets --no-legend --full | awk '$1 ~ /:[0-9]+$/ { print "activation|" $1 "|" $2 }'
  find /etc/systemd/system -maxdepth 2 -path '*.d/*.conf' | sed 's/^/drop-in|/'
} 2>/dev/null

# Prints the files in a package's folder that were written well after the folder was created, and that no package owns.
added_config() {
  born=$(stat -c %W "$1")
  [ "$born" -gt 0 ] || return 0
  find "$1" -maxdepth 3 -type f -size +0 -newermt "@$((born + 60))" ! -name '*.dpkg-*' ! -name '*.ucf-*' ! -name '*.rpm*' |
    head -n 200 | grep -vxF -e "$2" | head -n 10 | while read -r file; do
    do_owners "$file" >/dev/null || printf '%s\n' "$file"
  done
}

# Prints a package's priority, its changed config files, and its folders that have data.
do_package_use() {
  word "$1"
  if [ -s /var/lib/dpkg/status ]; then
    about=$(dpkg-query -W -f 'priority|${Priority}\n${Conffiles}\n' "$1")
    printf '%s\n' "${about%%[!a-z|]*}"
    printf '%s\n' "$about" | awk 'NF == 2 { print $2 "  " $1 }' | md5sum -c | sed -n 's/^\(.*\): FAILED$/config|\1/p'
    # The folders of a base package only describe the host itself.
    case ${about#*|} in required* | important* | standard*) return 0 ;; esac
    shipped=$(dpkg-query -L "$1" | grep -E '^/(etc|var/lib)/')
  else
    shipped=$(rpm -ql "$1" | grep -E '^/(etc|var/lib)/')
    rpm -V --nodeps --noscripts --configfiles "$1" | sed -n 's/^..5[^ ]*  *c /config|/p'
  fi
  # Other packages write to shared folders such as /etc/default, so only those that are named after this one, or that only
  # this one ships, count.
  stem=${1%%[-0-9]*}
  printf '%s\n' "$shipped" "/etc/$stem" "/var/lib/$stem" "/etc/$1" "/var/lib/$1" | grep -E '^/(etc|var/lib)/[^/]+$' |
    sort -u | while read -r folder; do
    case $folder in
      "/etc/${stem:-$1}"*) added_config "$folder" "$shipped" | sed 's/^/config|/' ;;
      /etc/*)
        case $folder in *.d | /etc/cron* | /etc/default | /etc/systemd) continue ;; esac
        [ -d "$folder" ] || continue
        [ "$(do_owners "$folder")" = "$1: $folder" ] || continue
        added_config "$folder" "$shipped" | sed 's/^/config|/'
        ;;
      "/var/lib/${stem:-$1}"*) [ -z "$(find "$folder" -xdev -type f -size +0 | head -n 1)" ] || echo "data|$folder" ;;
    esac
  done
} 2>/dev/null
