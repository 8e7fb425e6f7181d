/**
 * The requests for systemd services. A forced command answers with names, owners and versions for the whole host, so that
 * it notices what was added. It gives contents, commands and variables only for the system's units and paths.
 */
import { sh } from './sh.ts';

const RELATIONS = `Id Description LoadState ActiveState UnitFileState FragmentPath SourcePath Type User Triggers Requires Wants
BindsTo PartOf After`;
const SETTINGS = `DropInPaths NeedDaemonReload MainPID Group SupplementaryGroups DynamicUser AmbientCapabilities Environment
EnvironmentFiles WorkingDirectory StateDirectory ConfigurationDirectory ReadWritePaths ReadOnlyPaths BindPaths
BindReadOnlyPaths RootDirectory RootImage StandardOutput PIDFile Listen Paths ExecCondition ExecStartPre ExecStart
ExecStartPost ExecReload ExecStop ExecStopPost`;
const properties = (names: string): string => `--property=${names.split(/\s+/u).join(',')}`;

/** These change while the program does not, or may hold credentials, which a program's layer would store in clear. */
const NOT_PROGRAM = '.git .ssh .gnupg .cache .npm __pycache__ .*_history *.log *.log.[0-9]* *.pid';
const LIBRARIES = '.git node_modules vendor site-packages';
const SURVEYED = `.env* *.env .netrc .npmrc .pgpass config.* *-config.* secrets.* settings*.* local_settings.* *.conf *.cfg *.ini
*.toml *.yml *.yaml *.properties *.key *.pem *.crt *.p12 *.jks *.pfx *.keystore id_rsa id_ecdsa id_ed25519 .htpasswd .git-credentials
.pypirc appsettings*.json credentials *credentials*.json service?account*.json auth.json configuration.php database.php
LocalSettings.php *.db *.sqlite *.sqlite3`;
const anyName = (names: string): string => String.raw`\( -name '${names.split(/\s+/u).join("' -o -name '")}' \)`;

const FORWARDING = [
  String.raw`(proxy|fastcgi|uwsgi|scgi|grpc)_pass|upstream|server(_name)?|include|reverse_proxy|php_fastcgi`,
  'ProxyPass(Match)?|RewriteRule|SetHandler|BalancerMember|Server(Name|Alias)',
].join('|');

export const SYSTEMD_VERBS = sh`
unit() { case $1 in '' | -* | *[!A-Za-z0-9_.:@\\-]*) refuse "$1" ;; esac; member "$1" "$units$nl$related"; }
main_process() { unit "$1"; pid=$(systemctl show --property=MainPID --value -- "$1"); number "$pid"; [ "$pid" != 0 ]; }
do_systemd() { [ -d /run/systemd/system ] && systemctl --version; }
do_units() {
  kinds=--type=service,socket,timer,path,target
  { systemctl list-units $kinds --all --plain --no-legend --full; systemctl list-unit-files $kinds --no-legend --full; } |
    awk '$1 !~ /@\./ { print $1 }' | sort -u | xargs -r -d '\n' systemctl show ${properties(RELATIONS)} --
}
do_unit() { unit "$1"; systemctl show ${properties(SETTINGS)} -- "$1"; }
do_unit_text() { unit "$1"; systemctl cat -- "$1"; }
do_environment() { main_process "$1" && cat "/proc/$pid/environ"; }
do_process() {
  main_process "$1" || return 0
  find "/proc/$pid/exe" -printf 'exe %l\n' || return
  sed -n 's|^[^ ]* ..x. [^/]*/|library /|p' "/proc/$pid/maps" | sort -u
  group=$(systemctl show --property=ControlGroup --value -- "$1")
  for one in $(cd /sys/fs/cgroup && find ".$group" "unified$group" "systemd$group" -name cgroup.procs -exec cat {} + 2>/dev/null) $pid; do
    find "/proc/$one/fd" -mindepth 1 -printf 'open %M %l\n' 2>/dev/null
  done | sort -u
}
do_sockets() {
  cd /proc/net || return
  awk '$4 == "0A" { print "tcp", $10, $2 }' tcp tcp6; awk '$4 == "07" { print "udp", $10, $2 }' udp udp6
  awk '$4 == "00010000" && $8 ~ /^\// { print "unix", $7, $8 }' unix
}
do_forwarding() {
  case $1 in nginx | caddy | apache2 | httpd | haproxy) ;; *) refuse "$1" ;; esac
  find -L "/etc/$1" -maxdepth 4 \( -name '*-available' -o -path '/etc/httpd/[lmrs]*' \) -prune -o -type f -size -1024k \
    -exec grep -IHE '(^|[[:space:];{])(${FORWARDING})[[:space:]]' {} +
}
do_cron() {
  for folder in /var/spool/cron /var/spool/cron/crontabs; do
    for name; do word "$name"; grep -sl '^[0-9*@]' "$folder/\${name##*/}"; done
  done
  for name; do find /etc/crontab /etc/cron.d -type f -exec awk -v name="$name" '/^[0-9*@]/ && $(/^@/ ? 2 : 6) == name { print FILENAME }' {} +; done
}
do_trace() {
  rest=$1 at= hops=0
  while [ -n "$rest" ]; do
    part=\${rest%%/*}; case $rest in */*) rest=\${rest#*/} ;; *) rest= ;; esac
    case $part in '' | .) continue ;; ..) at=\${at%/*}; continue ;; esac
    if [ ! -h "$at/$part" ]; then at=$at/$part; continue; fi
    [ $((hops += 1)) -le 16 ] && stat -c "$entry" "$at/$part" && to=$(readlink "$at/$part") || return
    case $to in /*) at= ;; esac; rest=$to/$rest
  done
  stat -c "$entry" "\${at:-/}"
}
do_interpreter() { [ -f "$1" ] && [ -x "$1" ] && head -c 200 -- "$1" | sed -n '1s/^#! *//p'; }
do_owners() {
  if [ -s /var/lib/dpkg/status ]; then dpkg-query --search -- "$@"; return; fi
  for path; do name=$(rpm -qf --queryformat '%{NAME}, ' -- "$path") && printf '%s: %s\n' "\${name%, }" "$path"; done
}
do_packages() {
  if [ -s /var/lib/dpkg/status ]; then
    echo dpkg
    dpkg-query -W -f '\${db:Status-Status}\t\${Package}\t\${Version}\t\${Priority}\t\${Pre-Depends},\${Depends}\n'
    awk '$1 == "Package:" { name = $2 } $0 == "Auto-Installed: 1" { print "automatic\t" name }' /var/lib/apt/extended_states
  elif command -v rpm >/dev/null; then echo rpm; rpm -qa --queryformat 'installed\t%{NAME}\t%{VERSION}-%{RELEASE}\n'; fi
}
do_accounts() { getent passwd -- "$@" | cut -d: -f1,3,4,6,7; }
do_groups() { { getent group; getent group -- "$@"; } | cut -d: -f1,3,4; }
do_server() {
  unit "$1"; number "$3"
  case $2 in
    postgres) PGPORT=$3 runuser -u postgres -- sh -c "$read_postgres" ;;
    *) sh -c "$read_mysql" ;;
  esac
}
do_survey() {
  allow "$1"
  find "$1" -mindepth 1 -maxdepth 3 ${anyName(LIBRARIES)} -prune -o \( -type d -o -type l -o ${anyName(SURVEYED)} \) -print0 |
    xargs -0 -r stat -c "$entry"
}
do_ids() { allow "$1"; find "$1" -maxdepth 3 -printf '%U %G\n' | head -n 100000 | sort -u; }
program_files() {
  root=$1; shift
  for one; do shift; set -- "$@" -o -path "$one"; done
  find "$root" \( ${anyName(NOT_PROGRAM)} -o -type s -o -type p "$@" \) ! -samefile "$root" -prune -o -printf "$format"
}
do_digest() {
  allow "$1"
  format='%y %U %G %s\n'; program_files "$@" | awk '{ owners[$2 " " $3]; if ($1 == "f") size += $4 } END { printf "%.0f\n", size; for (one in owners) print one }'
  { format='%y %m %u:%g %p %l\0'; program_files "$@" | sort -z
    format='%y%p\0'; program_files "$@" | sed -zn 's/^f//p' | sort -z | xargs -0 -r sha256sum; } | sha256sum
}
do_program() { allow "$1"; format='.%p\0'; program_files "$@" | sort -z | tar -c -f - --null --no-recursion -T -; }
running_program() {
  main_process "$1" || exit; path=$(readlink "/proc/$pid/exe") || exit; path=\${path% (deleted)}; allow "$path"
}
do_running_digest() {
  running_program "$1"; stat -L --printf '%s\n%u %g\n' "/proc/$pid/exe"
  { stat -L -c '%a %U:%G' "/proc/$pid/exe"; echo "$path"; sha256sum <"/proc/$pid/exe"; } | sha256sum
}
do_running() {
  running_program "$1"
  tar -c -f - -h -C "/proc/$pid" --transform "s,^exe$,.$(printf %s "$path" | sed 's/[\\&,]/\\&/g')," exe
}`;
