#!/bin/bash
# Starts the Blackstart that is in the kit. The plan vouches for this script, the script for the kit's signer, and the
# signer for the program, which then verifies every other file.
# shellcheck disable=SC2154 # pack-scripts.ts sets SCRIPT, SIGNER and SIGNER_DER above this text.
set -euo pipefail

stop() {
  printf '%s\n' "$@" >&2
  exit 1
}

# After an interrupted update, the new files may not be in their place yet.
path_in_kit() {
  local staged=$KIT/blackstart-update/files/$1
  if [ -e "$KIT/blackstart-update/COMMIT" ] && [ -e "$staged" ]; then echo "$staged"; else echo "$KIT/$1"; fi
}

verify_signature() {
  local signature
  command -v openssl > /dev/null || stop 'OpenSSL 3 is required to verify the kit. Install the package openssl.'
  base64 -d <<< "$SIGNER_DER" > "$work/signer"
  while read -r _ _ signature; do
    base64 -d <<< "$signature" | tail -c 64 > "$work/signature"
    openssl pkeyutl -verify -pubin -keyform DER -inkey "$work/signer" -rawin -in "$work/signed" \
      -sigfile "$work/signature" > /dev/null 2>&1 && return
  done < <(sed '1,/^$/d' "$work/MANIFEST")
  stop 'The signature of the kit is not valid. The kit was changed, or signed with another key. Use another copy.'
}

# The drive may be read-only or mounted noexec, so the program runs from a verified copy. Arguments: SHA256 PATH
unpack_program() {
  local folder=$cache/${1:0:12}
  if [ ! -d "$folder" ]; then
    echo 'Unpacking Blackstart from the kit' >&2
    if ! cp "$(path_in_kit "$2")" "$work/archive" || [ "$(sha256sum < "$work/archive")" != "$1  -" ]; then
      echo "$2 is corrupt, or could not be copied to $cache." >&2
      return
    fi
    mkdir "$work/program"
    tar -xzf "$work/archive" -C "$work/program"
    mv "$work/program" "$folder"
  fi
  blackstart=$folder/resources/program/electron/cli/blackstart
}

find_installed_program() {
  local home
  home=$(getent passwd "${SUDO_USER-}" | cut -d : -f 6 || true)
  blackstart=$(PATH=$PATH:${home:-$HOME}/.local/bin command -v blackstart) ||
    stop "This kit has no usable Blackstart for this computer ($platform), and none is installed." \
      'Install Blackstart from a package or from another kit, and run this script again.' \
      'To recover without Blackstart, follow README.txt in this folder.'
}

# Blackstart starts the first ssh on its PATH.
apply_ssh_options() {
  local ssh
  [ -n "${SSH_OPTIONS-}" ] && ssh=$(command -v ssh) || return 0
  printf '#!/bin/sh\nexec %q %s "$@"\n' "$ssh" "$SSH_OPTIONS" > "$work/ssh"
  chmod +x "$work/ssh"
  PATH=$work:$PATH
}

KIT=${KIT:-$(dirname -- "$(realpath -- "$0")")}
[ -f "$(path_in_kit MANIFEST)" ] || stop "$KIT is not a signed kit. Set KIT to the folder of one."
cache=${XDG_CACHE_HOME:-$HOME/.cache}/blackstart-kit
mkdir -p "$cache"
work=$(mktemp -d "$cache/work.XXXXXX")
trap 'rm -rf "$work"' EXIT
cp "$(path_in_kit MANIFEST)" "$work/MANIFEST"
sed '/^$/,$d' "$work/MANIFEST" > "$work/signed"

platform=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
blackstart=
if read -r sha256 _ _ _ archive < <(grep -E " program/blackstart-[^ /]+-$platform\.tar\.gz$" "$work/signed"); then
  verify_signature
  unpack_program "$sha256" "$archive"
fi
[ -n "$blackstart" ] || find_installed_program
apply_ssh_options
[ -n "${KUBECONFIG-}" ] || unset KUBECONFIG
[ -n "${SSH_AUTH_SOCK-}" ] || unset SSH_AUTH_SOCK

status=0
"$blackstart" kit recover "$KIT" --script "$SCRIPT" --trust "$SIGNER" "$@" || status=$?
printf '\nFor further commands, such as "normal", run: %s%q COMMAND\n' "${SUDO_USER:+sudo -H }" "$blackstart" >&2
exit "$status"
