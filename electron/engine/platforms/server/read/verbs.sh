#!/bin/sh
# The read script's requests for a whole server. They follow those for services and jobs. Its scope is every file and unit.
# shellcheck disable=SC2034,SC2154 # The read script's other parts set and use the variables.

extend_scope() {
  paths=$(find / -mindepth 1 -maxdepth 1 ! -name dev ! -name proc ! -name sys)
  related=$({
    systemctl list-units --all --plain --no-legend --full
    systemctl list-unit-files --no-legend --full
  } | awk '{ print $1 }')
}

# Prints nothing unless the whole server can be read and rebuilt.
do_release() {
  [ -s /var/lib/dpkg/status ] && [ -d /run/systemd/system ] && [ "${BLACKSTART_LOGIN_UID:-$(id -u)}" = 0 ] || return
  # shellcheck disable=SC1091
  . /etc/os-release
  echo "$ID ${VERSION_ID:-$VERSION_CODENAME} $(dpkg --print-architecture)"
}

# Prints KEY VALUE lines. The arguments are the destinations of backup jobs.
do_layout() {
  sed 's/^/mount /' /proc/self/mountinfo
  df --local --block-size=1 --output=used,target | sed 's/^ */used /'
  awk 'NR > 1 && $2 == "file" { print "swap", $1 }' /proc/swaps
  awk 'NR > 1 { print ($2 == "00000000" ? 0 : 1), "interface", $1 }' /proc/net/route | sort -s -k 1,1 | cut -c 3-
  find / -maxdepth 1 -type l -lname '*usr/*' -printf 'merged %p\n'
  find /snap -mindepth 2 -maxdepth 2 -name current -printf 'snap %h\n'
  find /etc/libvirt/qemu /etc/pve/qemu-server/ /etc/pve/lxc/ -maxdepth 1 -type f -printf 'machine %f\n'
  systemctl list-unit-files --no-legend --full | awk '$2 == "disabled" { print "disabled", $1 }'
  ! systemctl is-active --quiet docker.service || docker info --format 'engine {{.DockerRootDir}}'
  getent passwd | cut -d: -f6 | while read -r home; do
    for folder in "$home/.local/share/containers" "$home/.local/share/docker"; do
      [ ! -d "$folder" ] || echo "engine $folder"
    done
  done
  for path; do
    [ ! -f "$path/config" ] || [ ! -d "$path/data" ] || echo "repository $(readlink -f -- "$path")"
  done
} 2>/dev/null

# A forking service may have no main process, so `process` does not show its sockets.
do_unit_sockets() {
  unit "$1"
  for process in $(unit_members "$1"); do
    find "/proc/$process/fd" -lname 'socket:*' -printf '%l\n'
  done
}

# A database server works in its data directory.
do_working_folder() {
  main_process "$1" && readlink "/proc/$pid/cwd"
}

# Prints the paths of each package, and those of them that have a checksum.
do_package_files() {
  cd /var/lib/dpkg/info || return
  find . \( -name '*.list' -o -name '*.md5sums' \) -exec tail -v -n +1 {} + | sed 's|^[0-9a-f]\{32\}  *|/|' | gzip -1
}

# Prints the files that differ from their package.
do_changed_files() {
  verify='{ dpkg --verify "$@" || [ $? = 1 ] || echo failed; } | grep --line-buffered -v "^missing" || true'
  dpkg-query -W -f '${db:Status-Status} ${binary:Package}\n' | sed -E '/^(config-files|not-installed) /d; s/.* //' |
    xargs -n 60 -P 2 nice sh -c "$verify" sh
}

# Lists every entry. The arguments are patterns for the paths to leave out.
do_disk_listing() {
  for pattern; do
    shift
    set -- "$@" -o -path "$pattern"
  done
  {
    nice find / -ignore_readdir_race \( -false "$@" \) -prune -o -printf '%y %m:%U:%G:%C@ %n/%D:%i %s %b %T@ %p\0'
    # A listing that was cut off must not look like a smaller server.
    [ $? -gt 1 ] || printf 'end\0'
  } | gzip -1
}

# Prints the SHA-256, the capabilities and the path of each program in these folders that has any.
do_file_capabilities() {
  for folder; do allow "$folder"; done
  command -v getcap >/dev/null || return 0
  # A name can look like a line of getcap, so each file is asked for again.
  nice find "$@" -xdev -type f -perm /111 -exec getcap {} + | sed -E 's/( [a-z_,0-9]*[=+-][eip=+-]*)+$//' |
    while IFS= read -r path; do
      case $path in /*) line=$(getcap "$path") ;; *) line= ;; esac
      [ -z "$line" ] || printf '%.64s\t%s\t%s\n' "$(sha256sum <"$path")" "${line#"$path "}" "$path"
    done
}

# Prints the code in a cache that a process has loaded, and the small files in a cache that a setting names.
do_used_caches() {
  set +f
  cat /proc/[0-9]*/maps | awk '$2 ~ /x/ && $6 ~ /\/(\.cache|\.npm|var\/cache)\// { print "code", $6 }' | sort -u
  grep -rIhoE --exclude-dir='apparmor*' --exclude-dir=.git '(/var/|/root/\.|/home/[^/ ]+/\.)cache/[[:alnum:]_./@+-]+' /etc |
    sort -u | head -n 1000 | xargs -r sh -c 'find "$@" -maxdepth 0 -type f -size -8M -printf "named %p\n"' sh
  return 0
} 2>/dev/null

do_disk_usage() {
  allow "$1"
  nice du -s -x --block-size=1 -- "$1"
}

# Archives the paths that follow the request. Arguments: BYTES_OF_THE_LIST plain|gzip
# A file that is deleted or written meanwhile is no failure.
do_archive() {
  number "$1"
  compression=--no-auto-compress
  [ "$2" != gzip ] || compression='--use-compress-program=gzip -1'
  {
    complaints=$(head -c "$1" <&4 | tar -c -f - "$compression" -b 512 --acls --xattrs --xattrs-include='*' \
      --xattrs-exclude='system.*' --xattrs-exclude='trusted.*' --xattrs-exclude=security.selinux \
      --pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime,delete=mtime \
      --hard-dereference --no-recursion --null --verbatim-files-from --no-unquote -T - 2>&1 >&3)
  } 3>&1
  ! printf %s "$complaints" | grep -vE 'No such file|changed as we read|File removed|File shrank|due to previous errors' >&2
}
