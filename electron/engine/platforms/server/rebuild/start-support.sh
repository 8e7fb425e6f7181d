#!/bin/sh
# Provides what the services rely on. Each line of the input is a kind and its value.
# It prints what fails and continues, because the services may not need it.

add_mount() {
  path=$(printf '%b' "$(printf '%s\n' "$1" | cut -d ' ' -f 2)")
  findmnt --fstab --mountpoint "$path" || printf '\n%s\n' "$1" >>/etc/fstab
  mkdir -p -- "$path"
  case $1 in *noauto*) return ;; esac
  mountpoint -q -- "$path" || timeout 30 mount --target "$path"
}

# A sandbox cannot create a device file, but can mount one.
add_device() {
  if [ -c "$1" ] || [ ! -c "/dev/${1##*/}" ] || [ ! -d "${1%/*}" ]; then return; fi
  cp -a "/dev/${1##*/}" "$1" || { touch "$1" && mount --bind "/dev/${1##*/}" "$1"; }
}

# A mail server keeps what it cannot deliver. Local delivery takes another route.
hold_mail() {
  {
    printf '%s\n' '[Unit]' 'Description=Hold outgoing mail' 'Before=network.target' '[Install]' \
      'WantedBy=multi-user.target' '[Service]' 'Type=oneshot' 'RemainAfterExit=yes'
    for port in 25 465 587; do
      rule="iif lo ipproto tcp dport $port prohibit"
      printf '%s\n' "ExecStart=ip -4 rule add $rule" "ExecStart=-ip -6 rule add $rule" \
        "ExecStop=-ip -4 rule del $rule" "ExecStop=-ip -6 rule del $rule"
    done
  } >/etc/systemd/system/blackstart-recovery-mail.service
  systemctl enable --now blackstart-recovery-mail.service
}

while read -r kind value; do
  # shellcheck disable=SC2086 # Units are lists.
  case $kind in
    mount) add_mount "$value" ;;
    device) add_device "$value" ;;
    mail) hold_mail ;;
    start | restart) systemctl "$kind" -- $value ;;
  esac </dev/null >/dev/null || echo "$kind"
done
