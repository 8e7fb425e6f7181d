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

# `override UNIT LINE...` takes precedence over production's settings of a service.
override() {
  folder=/run/systemd/system/$1.d
  shift
  mkdir -p "$folder"
  printf '%s\n' '[Service]' "$@" >"$folder/zz-sandbox-${folder##*/}.conf"
}

# `idle UNIT` keeps a service active without running its program.
idle() {
  override "$1" Type=simple ExecStartPre= ExecStart= 'ExecStart=/bin/sleep infinity'
}

# A user namespace cannot raise a priority.
without_priorities() {
  override service CPUSchedulingPolicy= IOSchedulingClass= Nice=
}
