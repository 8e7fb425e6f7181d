#!/bin/sh
# Runs on the target, in a temporary folder with production's lists. It changes nothing, and prints the archive that a
# run would have made on the laptop. Arguments: accounts|packages ATTACK
set -e
umask 022
export LC_ALL=C
mkdir target
cp /etc/passwd /etc/group /etc/shadow /etc/gshadow /var/lib/dpkg/status target
cat /var/lib/dpkg/diversions > target/diversions || true
if [ "$1" = accounts ]; then
  perl merge-accounts.pl "${SUDO_USER:-root}" "$2"
  cat warnings >&2
  chgrp shadow etc/*shadow
  chmod 640 etc/*shadow
  tar -cf - .plan etc/*
else
  perl plan-packages.pl "$(cat own-packages)"
  cp target/status .plan
  install -D -m 644 status var/lib/dpkg/status
  tar -cf - .plan var/lib/dpkg/status
fi
