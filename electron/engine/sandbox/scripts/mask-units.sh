#!/bin/sh
# `mask_units /etc|/run TARGET...` masks what the distribution starts with these targets, unless a throwaway host needs it.
mask_units() {
  masks=$1/systemd/system
  shift
  mkdir -p "$masks"
  for target; do
    for path in "/lib/systemd/system/$target.target.wants"/*.*; do
      case ${path##*/} in
        '*.*' | systemd-journald.s* | systemd-journald-dev-log.socket | systemd-tmpfiles-setup.service | dbus.*) ;;
        *) ln -sf /dev/null "$masks/${path##*/}" ;;
      esac
    done
  done
}
