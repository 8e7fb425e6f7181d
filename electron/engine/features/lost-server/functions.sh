#!/bin/sh
# The requests to the copy of a lost server.
cd / || exit

unpack() {
  magic=$(od -An -N2 -tx1 "$1")
  case $magic in
    *28?b5) zstd -dc ;;
    *fd?37) xz -dc ;;
    *42?5a) bzip2 -dc ;;
    *) gzip -dcf ;;
  esac <"$1"
}

# Creates what a rebuild takes from a snapshot, and lists the databases of the dump. Arguments: FILE NAME
prepare_for_dump() {
  outline_dump "$@" | {
    run_definitions
    status=$?
    # The list comes at the end of the dump, so an error must not stop its reader.
    cat
    return $status
  } >/dev/null
} 3>&1

# Prints the settings files that have a password and one of the names on the input, latest first. Any user
# can write to a home folder, so those come last.
list_settings_with() {
  names=$(cat)
  find /etc /opt /srv /var/www /usr/local /var/lib /home -maxdepth 5 -regextype posix-extended \
    -regex '.*/(docker|containerd|dpkg|ucf|node_modules|vendor|tests?)' -prune -o -type f -size -60k \
    ! -iregex '.*((sample|example|dist|old|bak|orig)(\.[a-z]+)?|~)' \
    -iregex '/etc/.*|.*/[^/]*(conf|settings|env|database|db|secrets)[^/]*|.*\.(ini|toml|ya?ml|properties)' \
    \( -path '/home/*' -printf '0 %p\0' -o -printf '%T@ %p\0' \) | sort -zrn | cut -z -d ' ' -f 2- |
    xargs -0 -r grep -lIZwF -e "$names" | xargs -0 -r grep -liE 'pass|://.*:.*@' | head -n 100
} 2>/dev/null

# Prints the id and image of each container that was running during the backup. $1 is the engine's folder.
list_running_containers() {
  for file in "$1"/containers/*/config.v2.json; do
    grep -qs '"Running":true' "$file" || continue
    echo "$(basename "${file%/*}") $(grep -o '"Image":"[^"]*' "$file" | head -n 1 | cut -d '"' -f 4)"
  done
}

list_spools() {
  grep -hxE '/var/spool/[^/]+' /var/lib/dpkg/info/*.list | sort -u
}

# A service may have given up before its database was loaded.
start_again() {
  systemctl list-units --state=failed --plain --no-legend --full | cut -d ' ' -f 1 | while read -r unit; do
    systemctl reset-failed -- "$unit"
    timeout 60 systemctl start -- "$unit" || true
  done
}

# Prints the services that fail or keep restarting within a few seconds.
list_failed() {
  for _ in 1 2 3 4 5; do
    sleep 1
    systemctl list-units --type=service --state=failed,auto-restart --plain --no-legend --full
  done | cut -d ' ' -f 1
  systemctl list-jobs --no-legend --full | awk '$2 ~ /\.service$/ { print $2 }'
}
