#!/bin/sh
# Runs restic or Borg once for all folders on this file system, and moves each into `ready`, or writes why it failed.
# Arguments: the route, the program, the restore point, the repository, the folders, and the program's options. Each
# line of the folders has an id, a size, and then, after tabs, the destination and the path in the backup.
# Stdin has three lines in base64: the password, Borg's key and the CA certificates. The fourth has NAME:BASE64 for each
# file of root's .ssh, if that is not installed yet. The environment follows, up to an empty line. On the relay, the rest
# of stdin and all of stdout belong to the laptop's server.
# On a standby, the folder `changes` has the patterns and the plan of each folder that is only fetched in part.
route=$1 program=$2 point=$3 repository=$4 folders=$5
shift 5
for variable in $(env | sed -n 's/^\(\(RESTIC\|BORG\)_[A-Z_]*\)=.*/\1/p'); do
  unset "$variable"
done
read -r password
read -r key
read -r certificates
read -r ssh_files
while IFS= read -r variable && [ -n "$variable" ]; do
  export "${variable?}"
done
[ "$route" = direct ] || lock
cd "${work:?}" || exit
PATH=$work/bin:$PATH
hidden=$(mktemp -d -p /dev/shm 2> /dev/null || mktemp -d -p "$work") || exit
helpers=
# shellcheck disable=SC2086 # It has several ids.
trap 'kill $helpers 2> /dev/null; rm -rf "$hidden"' EXIT
trap exit HUP INT TERM

fail() {
  echo "$*" > "$work/failure"
  exit 0
}

# printf is built into the shell, so its arguments are not visible to other processes.
decode() {
  printf %s "$1" | base64 -d
}

has_option() {
  restic restore --help | grep -q -- "$1"
}

tab=$(printf '\t')
printf '%s\n' "$folders" | while IFS=$tab read -r id size destination path; do
  [ ! -e "ready/$id" ] || continue
  case $destination in
    docker:* | podman:*)
      format='{{or (index .Options "device") .Mountpoint}}'
      destination=$("${destination%%:*}" volume inspect --format "$format" -- "${destination#*:}" < /dev/null 2> /dev/null) || continue
      ;;
  esac
  [ "$destination" = . ] || { [ "$work" = "${shared:?}" ] && [ "$(mount_of "$destination")" = "${mount:?}" ]; } || continue
  echo "$id $size $path"
done > wanted

# The program talks to its `ssh` on two pipes, which lead to the laptop.
if [ "$route" = relay ]; then
  mkfifo "$hidden/answers" "$hidden/requests" || exit
  echo "cat $hidden/answers 2> /dev/null & exec cat > $hidden/requests" > "$hidden/ssh"
  exec 3<&0
  # Without the laptop, restic would retry for a quarter of an hour.
  # shellcheck disable=SC2016 # The inner shell expands them.
  sh -c 'trap "kill \$!" TERM; cat <&3 > "$0" & wait $! && kill "$(cat pid)"' "$hidden/answers" 9<&- > /dev/null 2>&1 &
  helpers=$!
  cat "$hidden/requests" 9<&- 3<&- 2> /dev/null &
  helpers="$helpers $!"
  exec 3<&-
  export BORG_RSH="sh $hidden/ssh"
  [ "$program" = borg ] || set -- "$@" -o "sftp.command=sh $hidden/ssh" -o "rclone.program=sh $hidden/ssh"
fi

# ssh takes the home folder from the account database, so only a config file can point it at other keys.
if [ -n "$ssh_files" ] && ssh=$(command -v ssh); then
  export LOGIN_FOLDER="$hidden/login"
  mkdir -p "$LOGIN_FOLDER" login
  for file in $ssh_files; do
    (umask 077 && decode "${file#*:}" > "$LOGIN_FOLDER/${file%%:*}")
  done
  {
    sed -E "s,(~|%d|/root)/\.ssh/,$LOGIN_FOLDER/,g" "$LOGIN_FOLDER/config" 2> /dev/null
    printf '\n%s' 'Host *' "UserKnownHostsFile $LOGIN_FOLDER/known_hosts"
    printf "\nIdentityFile $LOGIN_FOLDER/id_%s" rsa ecdsa ed25519
    printf '\n%s\n' 'Include /etc/ssh/ssh_config'
  } > "$LOGIN_FOLDER.conf"
  # /dev/shm may forbid programs.
  printf '%s\n' '#!/bin/sh' "exec $ssh -F \"\$LOGIN_FOLDER.conf\" \"\$@\"" > login/ssh
  chmod 700 login/ssh
  PATH=$work/login:$PATH
fi

if [ "$program" = restic ]; then
  set -- "$@" --no-lock --no-cache
  [ -n "${RESTIC_REPOSITORY-}" ] || set -- "$@" --repo "$repository"
  if [ -n "$password" ]; then set -- "$@" --password-file /dev/stdin; else set -- "$@" --insecure-no-password; fi
  if [ -n "$certificates" ]; then
    decode "$certificates" > "$hidden/ca.pem"
    set -- "$@" --cacert "$hidden/ca.pem"
  fi
else
  export BORG_REPO="$repository" BORG_BASE_DIR="$hidden" BORG_PASSPHRASE_FD=0 LC_ALL=C.UTF-8
  export BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK=yes
  if [ -n "$key" ]; then
    decode "$key" > "$hidden/key"
    export BORG_KEY_FILE="$hidden/key"
  fi
fi

# A store that does not answer would keep the program waiting.
if [ "$route" = direct ]; then
  if [ "$program" = restic ]; then
    decode "$password" | timeout 30 restic "$@" cat snapshot "$point" > /dev/null 2> errors
  else
    decode "$password" | timeout 30 borg "$@" list --last 1 > /dev/null 2> errors
  fi || fail "the store did not answer: $(grep . errors | grep -vE 'unknown unencrypted|^Do you want' | head -n 1 | cut -c 1-300)"
fi

if [ "$program" = restic ]; then
  set -- "$@" restore "$point" --target . --quiet
  ! has_option --sparse || set -- "$@" --sparse
  ! has_option --include-xattr || set -- "$@" '--include-xattr=*'
else
  # A flag such as immutable would block the swap.
  set -- "$@" extract --numeric-ids --sparse --noflags "$point"
fi

needed=0 has_whole=
mkdir -p tree ready
: > patterns
while read -r id size path; do
  needed=$((needed + size))
  path=${path#/}
  if [ -e "changes/$id.plan" ]; then
    remove "tree/$path"
    cat "changes/$id.patterns" >> patterns
    continue
  fi
  has_whole=true
  # From 0.17, restic verifies the files that exist, and fetches only what is missing. Before 0.20, it empties a file
  # that has several names first, and so leaves zeros in it.
  if [ "$program" = restic ] && has_option --overwrite && find "tree/$path" -type f -links +1 -delete 2> /dev/null; then
    needed=$((needed - $(du -sk "tree/$path" | cut -f 1) * 1024))
  else
    remove "tree/$path"
  fi
  [ -n "$path" ] || continue
  if [ "$program" = restic ]; then
    set -- "$@" "--include=/$(printf %s "$path" | sed 's/[][*\\]/\\&/g')"
  else
    set -- "$@" "pp:$path"
  fi
done < wanted
if [ -z "$has_whole" ] && [ ! -s patterns ]; then
  program=true
elif [ "$program" = restic ]; then
  while IFS= read -r pattern; do
    set -- "$@" "--include=$pattern"
  done < patterns
elif [ -s patterns ]; then
  [ -n "$has_whole" ] || echo '- fm:*' >> patterns
  set -- "$@" --patterns-from "$work/patterns"
fi
free=$(($(stat -f -c '%a * %S' .)))
[ "$free" -gt "$needed" ] || fail "it needs $((needed / 1000000 + 1)) MB, but only $((free / 1000000)) MB is free"

mkdir -p tree
cd tree || exit
decode "$password" | "$program" "$@" > /dev/null 2> ../errors 9<&- &
pid=$!
cd .. || exit
echo "$pid" > pid

# Older versions of restic wait for a silent store forever.
(
  idle=0 last=
  while sleep 10; do
    now=$(awk '/^[rw]char/ { sum += $2 } END { print int(sum / 65536) }' "/proc/$pid/io") || exit
    if [ "$now" = "$last" ]; then idle=$((idle + 1)); else idle=0; fi
    last=$now
    [ "$idle" -lt 30 ] || { echo 'no data for five minutes' >> errors && kill "$pid"; }
  done
) < /dev/null > /dev/null 2>&1 9<&- &
helpers="$helpers $! $pid"

# The data is complete if the program only lacked a privilege, or Borg names the files that a repair has changed.
wait "$pid"
status=$?
if [ "$status" != 0 ]; then
  # Borg announces this on every run, because its cache is new.
  sed -i '/previously unknown unencrypted repository/d; /^Do you want to continue/d' errors
  unset_metadata='(chown|xattr|mknod|acl|extended attribute).*(not permitted|invalid argument|not supported)'
  # Neither program says that it was a device that it could not create. A missing file shows when the files are counted.
  if ! mknod trial c 1 3 2> /dev/null && ln -s . trial; then unset_metadata="$unset_metadata|operation not permitted\$"; fi
  rm -f trial
  others=$(grep -viE "$unset_metadata|all-zero\) chunks|^Fatal: There were [0-9]+ errors|^$" errors | head -n 1)
  if [ -n "$others" ] || [ ! -s errors ] || [ "$status" != 1 ]; then
    fail "$program failed: $(printf %s "${others:-it was stopped}" | cut -c 1-300)"
  fi
  ! grep -qiE 'xattr|acl|extended attribute' errors || echo attributes-lost > outcome
fi
echo "$route" > route
while read -r id _ path; do
  remove "ready/$id".*
  [ ! -e "changes/$id.plan" ] || perl changes/join-held.pl "changes/$id.plan" "tree${path%/}" 2> errors ||
    fail "the standby's files cannot be used: $(head -n 1 errors | cut -c 1-300)"
  mv -T -- "tree${path%/}" "ready/$id" || fail "$program did not restore $path, or it cannot be moved"
done < wanted
remove tree
