#!/bin/sh
# Runs as a unit in the state folder. Unless it is stopped in time, it brings back the target's own login policy, and
# turns production's firewall off. Production's files are kept in production-policy.tar. It follows ssh-server.sh.
# shellcheck disable=SC2154 # login-guard.sh sets $guarded.
flock applying true
sleep 45
trap '' TERM
: >undone
# shellcheck disable=SC2086 # It is a list of paths.
tar -c -f production-policy.tar -C / --ignore-failed-read $guarded
rm -f /etc/ssh/sshd_config.d/* /etc/systemd/system/ssh.socket.d/* /etc/systemd/system/ssh.service.d/* /etc/hosts.deny \
  "$login/listen.conf"
tar -x -p -f policy.tar -C /
# The operator's key may be gone from the home folder by now, and production's keys must stay locked.
include_exceptions /etc/ssh/sshd_config
cp "$login/fallback" "$login/fallback.conf"
listen_with "$(cat listener)"
xargs -r -d '\n' systemctl disable --now -- <firewalls
if [ -s firewalls ]; then
  nft flush ruleset
  for program in iptables ip6tables; do
    for chain in INPUT OUTPUT; do
      $program -P $chain ACCEPT
      $program -F $chain
    done
  done
fi
systemctl disable blackstart-recovery-undo.service
rm -f policy.tar /etc/systemd/system/blackstart-recovery-undo.service
