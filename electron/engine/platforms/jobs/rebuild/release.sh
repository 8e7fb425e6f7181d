#!/bin/sh
# Releases one paused job. With --verify, it only tests that the job's account and files are installed.
# With --check, it tests all that the job needs to start.
# With --run, it runs the released job once, as its scheduler would. With --run --paused, the job may still be paused.
# With --force, it releases the job although the server lacks something.
# shellcheck disable=SC2154 # installed-files.ts sets the variables. Each list has one item on a line.
set -ef
umask 022
PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin:/snap/bin
IFS='
'
is_complete=yes

# Return to normal shows only the lines with this prefix.
tell() {
  printf 'blackstart: %s\n' "$1" >&2
}

lacks() {
  tell "$1"
  is_complete=
}

exists() {
  [ -e "$1" ] || [ -h "$1" ]
}

# A container's own cron is in another PID namespace.
cron_runs() (
  set +f
  grep -lxE 'crond?' /proc/[0-9]*/comm 2>/dev/null | while read -r name; do
    [ "$(readlink "${name%/*}/ns/pid")" != "$(readlink /proc/self/ns/pid)" ] || echo running
  done | grep -q .
)

start_cron() {
  for service in cron crond; do
    if systemctl enable --now "$service" || service "$service" start; then return; fi
  done </dev/null >/dev/null 2>&1
  return 1
}

# A credential that is sealed to the old server's TPM cannot be read on another.
check_credentials() {
  service=$(systemctl show --property=Unit --value -- "$unit" 2>/dev/null) || return 0
  for credential in $(systemctl cat -- "$service" 2>/dev/null | sed -n 's|^LoadCredentialEncrypted=\([^%]*:/[^%]*\)$|\1|p'); do
    [ -d "${credential#*:}" ] || systemd-creds decrypt --name="${credential%%:*}" "${credential#*:}" - >/dev/null 2>&1 ||
      lacks "The credential ${credential#*:} cannot be decrypted. Encrypt it again with systemd-creds."
  done
}

without_pause() {
  LC_ALL=C awk -v mark="$mark " 'index($0, mark) == 1 { $0 = substr($0, length(mark) + 1) } 1'
}

print_crontab() {
  if [ -n "$owner" ]; then crontab -u "$owner" -l; else cat "$file"; fi
} 2>/dev/null

is_paused() {
  LC_ALL=C awk -v mark="$mark " 'index($0, mark) == 1 { found = 1 } END { exit !found }'
}

nothing_to_release() {
  tell "Nothing was released, because $1"
  exit 1
}

release_script() {
  ! exists "$paused_file" || mv -f -- "$paused_file" "$file"
  [ -x "$file" ] || nothing_to_release "$file is missing or not executable. Restore it."
}

release_line() {
  if print_crontab | is_paused; then
    print_crontab | without_pause >"$draft"
  elif print_crontab | LC_ALL=C grep -qxFf "$saved_line"; then
    return
  elif [ -f "$file" ] && is_paused <"$file"; then
    # The crontab command of another distribution uses another folder.
    without_pause <"$file" >"$draft"
  else
    nothing_to_release "the line of $job is no longer in $file. Add it again from $saved_line."
  fi
  if [ -n "$owner" ]; then
    crontab -u "$owner" - <"$draft"
  else
    cat "$draft" >"$file"
    touch "${file%/*}"
  fi
  rm "$draft"
}

# Prints a script that runs the job's line with the variables above it, and with cron's defaults.
print_cron_script() {
  print_crontab | if [ -n "$allows_pause" ]; then without_pause; else cat; fi | LC_ALL=C awk -v saved="$saved_line" -v owner="$owner" '
    function quoted(text) { gsub(/\047/, "\047\"\047\"\047", text); return "\047" text "\047" }
    BEGIN { getline wanted <saved; print "cd; export PATH=/usr/bin:/bin SHELL=/bin/sh" }
    /^[ \t]*[A-Za-z_][A-Za-z0-9_]*[ \t]*=/ {
      name = value = $0
      gsub(/^[ \t]+|[ \t]*=.*/, "", name)
      sub(/^[^=]*=[ \t]*/, "", value)
      sub(/[ \t]+$/, "", value)
      if (value ~ /^(".*"|\047.*\047)$/) value = substr(value, 2, length(value) - 2)
      print "export " name "=" quoted(value)
    }
    # A bare percent sign starts the input of the command, which only cron provides.
    $0 == wanted && !/[^\\]%/ {
      for (fields = ($1 ~ /^@/ ? 1 : 5) + (owner == ""); fields > 0; fields--) sub(/^[ \t]*[^ \t]+[ \t]+/, "")
      gsub(/\\%/, "%")
      print "exec \"$SHELL\" -c " quoted($0) " </dev/null"
      found = 1
      exit
    }
    END { exit !found }'
}

run_job() {
  case $kind in
    crontab)
      script=$(print_cron_script) || {
        tell "The line of $job is paused, has changed or has a bare %. Run it yourself."
        exit 1
      }
      printf '%s\n' "$script" | env -i PATH="$PATH" su -s /bin/sh -- "$user"
      ;;
    periodic)
      [ -z "$allows_pause" ] || ! exists "$paused_file" || file=$paused_file
      (cd / && "$file" </dev/null)
      ;;
    timer) systemctl start --wait -- "$(systemctl show --property=Unit --value -- "$unit")" ;;
  esac
}

if [ "$1" = --run ]; then
  allows_pause=$2
  run_job
  exit
fi

[ -z "$account" ] || id -- "$account" >/dev/null 2>&1 || lacks "The account $account does not exist."
exists "$file" || exists "$paused_file" || lacks "$file is missing."
for path in $files; do
  exists "$path" || exists "$copies$path" || lacks "$path is missing."
done
if [ "$1" = --verify ]; then
  [ -n "$is_complete" ]
  echo "The job $job is installed."
  exit
fi

for need in $programs; do
  program=${need%%	*}
  case $program in
    /*) [ -e "$program" ] ;;
    *) command -v -- "$program" >/dev/null ;;
  esac || lacks "$program is not installed. ${need#*	}"
done
for path in $mounts; do
  { findmnt --mountpoint "$path" || findmnt --fstab --mountpoint "$path"; } >/dev/null 2>&1 ||
    grep -qF " $path " /proc/mounts ||
    lacks "Nothing is mounted at $path. Mount the network storage there."
done
zone=$(readlink /etc/localtime || cat /etc/timezone 2>/dev/null) || zone=$time_zone
zone=${zone##*/zoneinfo/}
[ -z "$time_zone" ] || [ "${zone#Etc/}" = "$time_zone" ] ||
  lacks "The schedule is for $time_zone, and the server uses $zone. Run \"timedatectl set-timezone $time_zone\", and restart cron."
if [ "$kind" = timer ]; then
  [ -d /run/systemd/system ] || lacks 'The server does not run systemd.'
  check_credentials
fi
[ "$1" != --check ] || exit 0

for path in $shared_programs; do
  [ -e "$path" ] || lacks "$path is not installed. Recover the system that it belongs to."
done
if [ "$kind" != timer ] && [ -n "$is_complete" ]; then
  cron_runs || start_cron || lacks 'cron is not running, and could not be started.'
fi
if [ -z "$is_complete" ] && [ "$1" != --force ]; then
  tell "To release $job anyway, run: sh $0 --force"
  exit 1
fi

# Two jobs of one crontab may be released at the same time.
exec 9>"$draft.lock"
! command -v flock >/dev/null || flock 9

for path in $files; do
  exists "$copies$path" || continue
  if ! exists "$path"; then
    mkdir -p -- "${path%/*}/"
    cp -pP -- "$copies$path" "$path"
  elif [ ! -h "$path" ] && ! cmp -s -- "$copies$path" "$path"; then
    tell "Warning: $path came back with another system, and differs from the job's copy in $copies."
  fi
done
for path in $destinations; do
  [ -e "$path" ] || tell "Warning: the backup destination $path does not exist on this server yet."
done

case $kind in
  crontab) release_line ;;
  periodic) release_script ;;
  timer)
    systemctl daemon-reload
    systemctl enable --now -- "$unit"
    ;;
esac
rm -f -- "$record"
echo "The job $job is released."
