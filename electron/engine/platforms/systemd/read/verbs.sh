#!/bin/sh
# The read script's requests for systemd services. A forced command answers with names, owners and versions for the whole
# host, so that it notices what was added. It gives contents, commands and variables only for the system's units and paths.
# shellcheck disable=SC2154 # subject.ts and the read script's other parts set the variables.

unit() {
  case $1 in '' | -* | *[!A-Za-z0-9_.:@\\-]*) refuse "$1" ;; esac
  member "$1" "$units$nl$related"
}

# Sets $pid, and fails if the unit is not running.
main_process() {
  unit "$1"
  pid=$(systemctl show --property=MainPID --value -- "$1")
  number "$pid"
  [ "$pid" != 0 ]
}

# Prints the id of each process of the unit.
unit_members() (
  group=$(systemctl show --property=ControlGroup --value -- "$1")
  [ -n "$group" ] || exit
  cd /sys/fs/cgroup || exit
  find ".$group" "unified$group" "systemd$group" -name cgroup.procs -exec cat {} + 2>/dev/null
)

# Prints the arguments that make find match any of the names. Globbing is off, so the patterns stay as they are.
any_name() {
  printf '( -name %s' "$1"
  shift
  printf ' -o -name %s' "$@"
  printf ' )'
}

do_unit() {
  unit "$1"
  shown=DropInPaths,NeedDaemonReload,MainPID,Group,SupplementaryGroups,DynamicUser,AmbientCapabilities,Environment
  shown=$shown,EnvironmentFiles,WorkingDirectory,StateDirectory,ConfigurationDirectory,ReadWritePaths,ReadOnlyPaths
  shown=$shown,BindPaths,BindReadOnlyPaths,RootDirectory,RootImage,StandardOutput,PIDFile,Listen,Paths
  shown=$shown,ExecCondition,ExecStartPre,ExecStart,ExecStartPost,ExecReload,ExecStop,ExecStopPost
  systemctl show --property="$shown" -- "$1"
}

do_unit_text() {
  unit "$1"
  systemctl cat -- "$1"
}

do_environment() {
  main_process "$1" && cat "/proc/$pid/environ"
}

# Prints the program and libraries of the main process, and the files that any process of the unit has open.
do_process() {
  main_process "$1" || return 0
  find "/proc/$pid/exe" -printf 'exe %l\n' || return
  sed -n 's|^[^ ]* ..x. [^/]*/|library /|p' "/proc/$pid/maps" | sort -u
  for process in $(unit_members "$1") $pid; do
    find "/proc/$process/fd" -mindepth 1 -printf 'open %M %l\n' 2>/dev/null
  done | sort -u
}

# Prints the lines of a proxy's configuration that name a site or an upstream server.
do_forwarding() {
  case $1 in
    nginx | caddy | apache2 | httpd | haproxy) ;;
    *) refuse "$1" ;;
  esac
  directives='(proxy|fastcgi|uwsgi|scgi|grpc)_pass|upstream|server(_name)?|include|reverse_proxy|php_fastcgi'
  directives="$directives|ProxyPass(Match)?|RewriteRule|SetHandler|BalancerMember|Server(Name|Alias)"
  find -L "/etc/$1" -maxdepth 4 \( -name '*-available' -o -path '/etc/httpd/[lmrs]*' \) -prune -o -type f -size -1024k \
    -exec grep -IHE "(^|[[:space:];{])($directives)[[:space:]]" {} +
}

# Prints an entry for each link on the way to a path, then one for the path that it resolves to.
do_trace() {
  rest=$1
  at=
  hops=0
  while [ -n "$rest" ]; do
    part=${rest%%/*}
    case $rest in
      */*) rest=${rest#*/} ;;
      *) rest= ;;
    esac
    case $part in '' | .) continue ;; esac
    if [ "$part" = .. ]; then
      at=${at%/*}
    elif [ ! -h "$at/$part" ]; then
      at=$at/$part
    else
      hops=$((hops + 1))
      [ "$hops" -le 16 ] || return
      stat -c "$entry" "$at/$part" || return
      to=$(readlink "$at/$part") || return
      case $to in /*) at= ;; esac
      rest=$to/$rest
    fi
  done
  stat -c "$entry" "${at:-/}"
}

do_interpreter() {
  [ -f "$1" ] && [ -x "$1" ] && head -c 200 -- "$1" | sed -n '1s/^#! *//p'
}

do_packages() {
  if [ -s /var/lib/dpkg/status ]; then
    echo dpkg
    dpkg-query -W -f '${db:Status-Status}\t${Package}\t${Version}\t${Priority}\t${Pre-Depends},${Depends}\n'
    awk '$1 == "Package:" { name = $2 } $0 == "Auto-Installed: 1" { print "automatic\t" name }' /var/lib/apt/extended_states
  elif command -v rpm >/dev/null; then
    echo rpm
    rpm -qa --queryformat 'installed\t%{NAME}\t%{VERSION}-%{RELEASE}\n'
  fi
}

do_accounts() {
  getent passwd -- "$@" | cut -d: -f1,3,4,6,7
}

do_groups() {
  {
    getent group
    getent group -- "$@"
  } | cut -d: -f1,3,4
}

do_server() {
  unit "$1"
  number "$3"
  reader "$2"
  export BLACKSTART_PORT="$3"
  [ -z "$account" ] || exec runuser -u "$account" -- sh -c "$script"
  sh -c "$script"
}

# Lists what may be configuration, a secret or data in a program's folder.
do_survey() {
  allow "$1"
  libraries=$(any_name .git node_modules vendor site-packages)
  surveyed=$(any_name '.env*' '*.env' .netrc .npmrc .pgpass 'config.*' '*-config.*' 'secrets.*' 'settings*.*' \
    'local_settings.*' '*.conf' '*.cfg' '*.ini' '*.toml' '*.yml' '*.yaml' '*.properties' '*.key' '*.pem' '*.crt' \
    '*.p12' '*.jks' '*.pfx' '*.keystore' id_rsa id_ecdsa id_ed25519 .htpasswd .git-credentials .pypirc \
    'appsettings*.json' credentials '*credentials*.json' 'service?account*.json' auth.json configuration.php \
    database.php LocalSettings.php '*.db' '*.sqlite' '*.sqlite3')
  # shellcheck disable=SC2086 # Both are lists of arguments.
  find "$1" -mindepth 1 -maxdepth 3 $libraries -prune -o \( -type d -o -type l -o $surveyed \) -print0 |
    xargs -0 -r stat -c "$entry"
}

do_ids() {
  allow "$1"
  find "$1" -maxdepth 3 -printf '%U %G\n' | head -n 100000 | sort -u
}

# Arguments: FORMAT ROOT [EXCLUDED_PATH]...
program_files() {
  format=$1
  root=$2
  shift 2
  for excluded; do
    shift
    set -- "$@" -o -path "$excluded"
  done
  # These change while the program does not, or may hold credentials, which a program's layer would store in clear.
  skipped=$(any_name .git .ssh .gnupg .cache .npm __pycache__ '.*_history' '*.log' '*.log.[0-9]*' '*.pid')
  # shellcheck disable=SC2086 # It is a list of arguments.
  find "$root" \( $skipped -o -type s -o -type p "$@" \) ! -samefile "$root" -prune -o -printf "$format"
}

# Prints a program's size, its owners, and a digest of its files.
do_digest() {
  allow "$1"
  program_files '%y %U %G %s\n' "$@" | awk '
    { owners[$2 " " $3] }
    $1 == "f" { size += $4 }
    END { printf "%.0f\n", size; for (owner in owners) print owner }'
  {
    program_files '%y %m %u:%g %p %l\0' "$@" | sort -z
    program_files '%y%p\0' "$@" | sed -zn 's/^f//p' | sort -z | xargs -0 -r sha256sum
  } | sha256sum
}

do_program() {
  allow "$1"
  program_files '.%p\0' "$@" | sort -z | tar -c -f - --null --no-recursion -T -
}

# Sets $path to the unit's executable, which may have been replaced on disk since it started.
running_program() {
  main_process "$1" || exit
  path=$(readlink "/proc/$pid/exe") || exit
  path=${path% (deleted)}
  allow "$path"
}

do_running_digest() {
  running_program "$1"
  stat -L --printf '%s\n%u %g\n' "/proc/$pid/exe"
  {
    stat -L -c '%a %U:%G' "/proc/$pid/exe"
    echo "$path"
    sha256sum <"/proc/$pid/exe"
  } | sha256sum
}

do_running() {
  running_program "$1"
  escaped=$(printf %s "$path" | sed 's/[\\&,]/\\&/g')
  tar -c -f - -h -C "/proc/$pid" --transform "s,^exe$,.$escaped," exe
}
