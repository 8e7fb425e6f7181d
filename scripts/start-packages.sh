#!/bin/sh
# start-packages.sh FOLDER PACKAGE... installs each package, runs its demo, and only then copies it to FOLDER.
# It installs and removes system packages, so it is only for the release workflow's disposable machine.
set -eu
started=$1
shift
mkdir -p "$started"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

start() {
  "$1" --version
  "$1" demo --data-dir "$(mktemp -d "$work/data-XXXXXX")" </dev/null
}

for name; do
  package=$(realpath "$name")
  case $package in
    *.deb)
      sudo apt-get install -y --no-install-recommends "$package"
      start /usr/bin/blackstart
      sudo apt-get purge -y blackstart
      ;;
    *.rpm)
      # On Ubuntu, rpm does not know which libraries are installed.
      sudo rpm --install --nodeps "$package"
      start /usr/bin/blackstart
      sudo rpm --erase blackstart
      ;;
    *.tgz)
      npm install --global --prefix "$work/npm" "$package"
      start "$work/npm/bin/blackstart"
      rm -r "$work/npm"
      ;;
    *)
      echo "$name cannot be started here, so it cannot be released." >&2
      exit 1
      ;;
  esac
  cp "$package" "$started"
done
