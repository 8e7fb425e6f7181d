#!/bin/sh
# The requests that find what a system needs from the rest of its host. A forced command answers with names, addresses and
# routing labels for the whole host. It only reads the proxy files and variables that are listed in $routing.
# shellcheck disable=SC2154 # The read script's other parts set the variables.

print_containers() {
  ids=$("$1" ps -aq --no-trunc) || return
  [ -n "$ids" ] || return 0
  format='container ["{{.Id}}",{{json .Name}},{{json .Config.Image}},{{json .State.Pid}},{{json .HostConfig.NetworkMode}}'
  format=$format',{{json .NetworkSettings.Networks}},{{json .HostConfig.PortBindings}}]{{println}}'
  # shellcheck disable=SC2016 # These are variables of the template.
  format=$format'{{range $k, $v := .Config.Labels}}label [{{json $k}},{{json $v}}]{{println}}{{end}}'
  wanted='com\.docker\.compose\.(project|service|config-hash|container-number|project\.working_dir)'
  wanted=$wanted'|traefik\.(enable|[a-z]+\.routers\.[^"]*|[^"]*\.(server\.port|forwardauth\.address))'
  # shellcheck disable=SC2086 # The ids are a list.
  "$1" container inspect --format "$format" $ids | grep -iE "^container |^label \\[\"($wanted)\"" || :
}

# Prints each listening address, with the id of every process that has it open.
print_listeners() {
  {
    awk '$4 == "0A" { print "socket", $10, $2 }' /proc/net/tcp /proc/net/tcp6
    printf '%s\n' /proc/[0-9]*/fd | xargs ls -ln
  } | awk '
    $1 == "socket" { address["socket:[" $2 "]"] = $3; print "listen", $3, 0 }
    /^\/proc\// { split($0, parts, "/") }
    $NF in address { print "listen", address[$NF], parts[3] }'
}

do_neighbours() {
  if [ -n "$engine" ]; then
    print_containers "$engine" || return
  else
    print_containers docker || { [ -w /run/libpod ] && print_containers podman; }
  fi
  set +f
  {
    print_listeners
    printf '%s\n' /proc/[0-9]*/stat | xargs cat | sed -n 's/^\([0-9]*\) (\(.*\)) . \([0-9]*\) .*/process \1 \3 \2/p'
    printf '%s\n' /proc/[0-9]*/cgroup | xargs grep -E '^0::|name=systemd' |
      sed -n 's|^/proc/\([0-9]*\)/.*/system\.slice/\(.*/\)\{0,1\}\([^/]*\.service\).*|unit \1 \3|p'
  } 2>/dev/null
}

# Sets $program to the name of the process $1.
select_proxy() {
  number "$1"
  read -r program <"/proc/$1/comm" || exit
  case $program in nginx | openresty | caddy | traefik) ;; *) refuse "$1" ;; esac
}

# Prints the working directory, and the options that say where the routes and the ports are.
do_proxy_options() {
  select_proxy "$1"
  readlink "/proc/$1/cwd" || echo /
  options='(-c|--config(file)?|--(entrypoints|providers\.(file|docker))[^ =]*)(=[^ ]*| [^- ][^ ]*)?'
  tr '\0' ' ' <"/proc/$1/cmdline" | grep -oiE " ($options|--providers\.[a-z]*|--resume|(reverse|docker)-proxy)"
  tr '\0' '\n' <"/proc/$1/environ" | grep -iE '^TRAEFIK_(ENTRYPOINTS|PROVIDERS_(FILE|DOCKER))'
}

# Sets $top to the root of a proxy's files. A path that a container has named must not open that path on the host.
# Arguments: PROGRAM@host:SUBJECT or PROGRAM@container:SUBJECT, then PID
select_routing() {
  select_proxy "$2"
  member "$1" "$routing"
  case $1 in
    "$program"@host:*) top= ;;
    "$program"@container:*)
      top=/proc/$2/root
      [ "$(stat -L -c %d:%i "$top")" != "$(stat -c %d:%i /)" ] || refuse "$1"
      ;;
    *) refuse "$1" ;;
  esac
}

do_proxy_variable() {
  select_routing "$1" "$2"
  case ${1#*:} in *[!A-Za-z0-9_]*) refuse "$1" ;; esac
  tr '\0' '\n' <"/proc/$2/environ" | sed -n "s/^${1#*:}=//p"
}

# Sets $real to the path $1 without links. A container's absolute link must not lead out of its $top.
resolve_below() {
  rest=$1
  real=
  hops=0
  while [ -n "$rest" ]; do
    part=${rest%%/*}
    rest=${rest#"$part"}
    rest=${rest#/}
    case $part in '' | .) continue ;; esac
    if [ "$part" = .. ]; then
      real=${real%/*}
    elif [ ! -h "$top$real/$part" ]; then
      real=$real/$part
    else
      hops=$((hops + 1))
      [ "$hops" -le 16 ] || return
      to=$(readlink "$top$real/$part") || return
      case $to in /*) real= ;; esac
      rest=$to/$rest
    fi
  done
}

# Prints the path and the text of each file, without private keys.
do_proxy_files() {
  select_routing "$1" "$2"
  pattern=${1#*:}
  [ -x "$top/" ] || return
  fixed=${pattern%%[*?[]*}
  fixed=${fixed%/*}
  resolve_below "$fixed" || return
  folder=$top$real
  [ ! -d "$folder/" ] || [ -x "$folder/" ] || return
  IFS=
  set +f
  for found in "$folder"${pattern#"$fixed"}; do
    resolve_below "${found#"$top"}" || return
    [ -f "$top$real" ] || continue
    [ -r "$top$real" ] || return
    printf '\0%s\0' "$fixed${found#"$folder"}"
    head -c 1000000 "$top$real" | tr -d '\0' | sed '/BEGIN.*PRIVATE KEY.*END/d; /BEGIN.*PRIVATE KEY/,/END.*PRIVATE KEY/d'
  done
}

do_host_addresses() {
  word "$1"
  [ -n "${whole_server:-}" ] || member "$1" "$routing"
  timeout 5 getent ahosts "$1"
}

# Prints the source, mount point and type of each network file system. One in /etc/fstab may only be mounted by a job.
# Credentials in a source are left out.
do_network_mounts() {
  cat /etc/fstab /proc/mounts 2>/dev/null | awk '
    $1 !~ /^#/ && $2 != "/" && $3 ~ /^(nfs4?|cifs|smb3|ceph|davfs|(fuse\.)?(glusterfs|sshfs|rclone|s3fs|gcsfuse))$/ {
      sub(/\/\/.*@/, "//", $1)
      print ($1 ~ /=/ ? $3 : $1), $2, $3
    }'
}
