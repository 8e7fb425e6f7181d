#!/bin/bash
# How a recovery script opens the kit, and removes everything that it has decrypted.
# shellcheck disable=SC2034,SC2154 # The steps and the other parts of the script share the variables.

# Takes the paths of KEYS and WORK. The other temporary folders start with one of them.
remove_folders() {
  [[ $1 != /dev/shm/keys.?????? ]] || rm -rf --one-file-system "$1" "$1".* || return
  [[ $2 != /var/tmp/recovery.?????? ]] || rm -rf --one-file-system "$2" "$2".*
}

clean_up() {
  local _status=$? _socket
  trap '' HUP INT TERM PIPE
  cd / || exit
  save_notes
  {
    close_ssh_connections
    [ ! -e "$KEYS/agent" ] || ssh-add -L | grep -vxFf "$KEYS/agent" | ssh-add -d -
    [ -z "$OWN_AGENT" ] || kill "$OWN_AGENT"
    gpgconf --homedir "$KEYS/gnupg" --kill all
  } > /dev/null 2>&1
  remove_folders "$KEYS" "$WORK" || stop_with "Remove $KEYS* and $WORK* manually. They have keys and decrypted data."
  rm -f "$STATE/folders"
  echo 'The keys and the decrypted files are removed from this computer.'
  [ "$_status" = 0 ] || echo 'The recovery is not complete. To resume it, run the same command again.'
}

# The state has the answers and the finished steps, but no secret. Step numbers only hold for one script and kit.
open_state() {
  local _keys _work
  STATE=$HOME/blackstart-recovery/$(echo "$*" | cat - "$SCRIPT" "$KIT/MANIFEST" | sha256sum | cut -c 1-12)
  mkdir -p "$STATE"/{done,answers} || exit
  chmod 700 "$STATE"
  exec 4> "$STATE/lock"
  flock -n 4 || stop_with 'This recovery is already running.'
  if [ -e "$STATE/folders" ] && read -r _keys _work < "$STATE/folders"; then remove_folders "$_keys" "$_work"; fi
  [ -n "$(find "$STATE"/{done,answers} -type f)" ] || return 0
  explain "This recovery was started before. Its progress and these answers are in $STATE."
  (cd "$STATE/answers" && grep -r .)
  choose 'Continue where it stopped?' resume restart
  [ "$ANSWER" = resume ] || rm -f "$STATE"/{done,answers}/* "$STATE/notes"
}

# The account of a temporary database server could not reach a folder in root's home.
create_folders() {
  KEYS=$(mktemp -d /dev/shm/keys.XXXXXX) || exit
  WORK=$(mktemp -d /var/tmp/recovery.XXXXXX) || exit
  OWN_AGENT=
  trap clean_up EXIT
  trap 'exit 1' HUP INT TERM PIPE
  echo "$KEYS $WORK" > "$STATE/folders"
  COPIES=$(mktemp -d "$WORK.XXXXXX") || exit
  mkdir -m 700 "$KEYS/gnupg"
  : > "$KEYS/output"
  export GNUPGHOME=$KEYS/gnupg XDG_CACHE_HOME=$COPIES/.cache
  exec > >(exec tee -ia "$KEYS/output" 4>&-) 2>&1
}

close_ssh_connections() {
  for _socket in "$KEYS"/ssh-*; do [ ! -S "$_socket" ] || ssh -F none -O exit -S "$_socket" server; done
}

# One connection serves all commands, because a firewall may limit the rate of logins.
prepare_ssh() {
  SSH_OPTIONS="${SSH_OPTIONS-} -o ControlMaster=auto -o ControlPath=$KEYS/ssh-%C -o ControlPersist=10m"
  SSH_OPTIONS+=' -o ConnectTimeout=20 -o ServerAliveInterval=15'
  if [ -S "${SSH_AUTH_SOCK-}" ]; then
    ssh-add -L > "$KEYS/agent"
  elif command -v ssh-agent > /dev/null; then
    SSH_AGENT_PID=
    eval "$(ssh-agent -s -a "$KEYS/agent.socket" 3<&- 4>&-)" > /dev/null
    OWN_AGENT=$SSH_AGENT_PID
  fi
}

has_signature() {
  local _signature
  printf '%s\n' '-----BEGIN PUBLIC KEY-----' "$SIGNER" '-----END PUBLIC KEY-----' > "$KEYS/signer"
  while read -r _ _ _signature; do
    base64 -d <<< "$_signature" | tail -c 64 > "$KEYS/signature"
    openssl pkeyutl -verify -pubin -inkey "$KEYS/signer" -rawin -in "$KEYS/manifest" -sigfile "$KEYS/signature" && return
  done < <(sed '1,/^$/d' "$KIT/MANIFEST")
  return 1
}

# The plan vouches for this script, the script for the signer, and the signer for every other file.
verify_kit() {
  echo "Verifying the kit's signature and files."
  sed '/^$/,$d' "$KIT/MANIFEST" > "$KEYS/manifest"
  if ! has_signature > /dev/null; then
    explain 'The signature of the kit is NOT verified. It was changed or signed with another key, or OpenSSL 3 is missing.'
    choose 'Run its files as root anyway?' ignore
  fi
  sed -nE 's/^([0-9a-f]{64})( [^ ]+){3} /\1  /p' "$KEYS/manifest" > "$KEYS/sums"
  (cd "$KIT" && sha256sum -c --quiet "$KEYS/sums") || choose 'These files are corrupt or were changed.' ignore
}

# A USB drive may not keep the permission to execute.
install_tools() {
  local _folder _program
  mkdir "$COPIES/.kit"
  (cd "$KIT" && cut -c 67- "$KEYS/sums" | grep '^tools/linux-' | xargs -r -d '\n' cp --parents -t "$COPIES/.kit")
  chmod -R u+x "$COPIES/.kit"
  for _folder in "$COPIES"/.kit/tools/*/bin; do PATH=$PATH:$_folder; done
  for _program in "${PROGRAMS[@]}"; do
    command -v "$_program" > /dev/null || echo "$_program is not on this computer or in the kit. A step may need it."
  done
}

read_key() {
  local _number
  for ((_number = 1; _number <= THRESHOLD; _number++)); do
    if [ "$THRESHOLD" = 1 ]; then read_answer Key; else read_answer "Share $_number of $THRESHOLD"; fi
    ANSWER=${ANSWER// /}
    if [[ $ANSWER == AGE-* || $THRESHOLD == 1 ]]; then
      printf '%s\n' "$ANSWER" > "$KEY"
      return
    fi
    _shares[_number]=${ANSWER:-${_shares[_number]}}
  done
  printf '%s\n' "${_shares[@]}" | ssss-combine -q -t "$THRESHOLD" 2>&1 | grep -ao 'AGE-SECRET-KEY.*' > "$KEY"
}

unlock_kit() {
  local _shares=()
  KEY=$KEYS/kit.key
  [ -e "$KIT/snapshots/recipient.txt" ] || return 0
  command -v age-keygen > /dev/null || stop_with 'Install the packages age and ssss.'
  if [ "$THRESHOLD" = 1 ]; then
    explain 'Type the snapshot key, which starts with AGE-SECRET-KEY.'
  else
    explain 'Type each share of the snapshot key on one line: its number, a hyphen, then all its lines without the Check column.'
  fi
  read_key
  until age-keygen -y "$KEY" 2> /dev/null | cmp -s - "$KIT/snapshots/recipient.txt"; do
    explain 'That is not the key of this kit. Each sheet says how to check its lines. To keep a share, press Enter.'
    read_key
  done
  ANSWER=
  [ ! -t 3 ] || printf '\033[H\033[2J\033[3J'
  echo 'The key is correct. It is only stored in memory.'
}

# The backups that belong next to the runbooks are encrypted. An answer that names such a folder gets this copy.
decrypt_runbook_data() {
  local _from _to
  [ -d "$KIT/runbook-data" ] || return 0
  echo "Decrypting the backups in the runbooks' folders to $COPIES/runbooks."
  cp -R "$KIT/runbooks/added" "$COPIES/runbooks" || return
  while IFS= read -r _from; do
    _to=$COPIES/runbooks/${_from#*/}
    _to=${_to%.age}
    mkdir -p "${_to%/*}" && age -d -i "$KEY" < "$KIT/$_from" > "$_to" && touch -r "$KIT/$_from" "$_to" && continue
    rm -f "$_to"
    explain "$_from could not be decrypted, so a step cannot use it."
  done < <(cut -c 67- "$KEYS/sums" | grep '^runbook-data/')
}

# Names on the drive are percent-encoded. Arguments: FROM TO
decrypt_folder() (
  cd "$1" || exit
  find . | while IFS= read -r _from; do
    _to=$2.part/$(printf %b "${_from//%/\\x}")
    if [ -d "$_from" ]; then mkdir -p "$_to"; else age -d -i "$KEY" < "$_from" > "$_to"; fi || exit
  done && mv "$2.part" "$2"
)

show_backups() {
  local _folder
  for _folder in "$KIT"/packed-backups/*.age; do
    [ ! -d "$_folder" ] || decrypt_folder "$_folder" "$COPIES/${_folder##*/}" || return
  done
  sed -E "s| packed-backups/([^/]*[.]age)| $COPIES/\1|" "$KIT/rebuild/backups.txt"
  choose 'Use these backups in another terminal. Remove the decrypted copies now?' yes
}

# Sets the variable to the path of a copy, or to nothing for the usual location. Arguments: SCOPE VARIABLE SYSTEM/BACKUP
select_location() {
  local _time _path _folder _kit=
  read -r _ _time _path < <(awk -v name="$3" '$1 == name' "$KIT/rebuild/backups.txt")
  [ -z "$_path" ] || _kit=", kit for the kit's copy of $_time"
  ask_for "$1" "$2" "usual for that location$_kit, or the absolute path of another copy (a restore point or repository)"
  case ${!2}:$_path in
    usual:*) _path= ;;
    /*) _path=${!2} ;;
    kit:?*)
      _folder=$(cut -d / -f 2 <<< "$_path")
      if [[ $_folder == *.age ]]; then
        [ -d "$COPIES/$_folder" ] || decrypt_folder "$KIT/packed-backups/$_folder" "$COPIES/$_folder" || return
        _path=$COPIES/${_path#*/}
      else
        _path=$KIT/$_path
      fi
      ;;
    *)
      rm "$STATE/answers/$1.$2"
      select_location "$@"
      return
      ;;
  esac
  printf -v "$2" %s "$_path"
}

# The kit stores a folder of plain files as an archive. Takes the variable that has its path.
unpack_copy() {
  local _folder=$WORK/$1
  [ -f "${!1}" ] || return 0
  mkdir "$_folder" && tar_with_attributes --numeric-owner --acls -xpf "${!1}" -C "$_folder" &&
    printf -v "$1" %s "$_folder"
}
