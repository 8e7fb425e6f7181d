#!/bin/sh
# Runs as a unit in the state folder. Unless it is stopped in time, it brings back the target's own login policy, and
# turns production's firewall off. Production's files are kept in production-policy.tar.
# shellcheck disable=SC2154 # login-guard.sh sets $guarded.
flock applying true
sleep 45
trap '' TERM
: >undone
# shellcheck disable=SC2086 # It is a list of paths.
tar -c -f production-policy.tar -C / --ignore-failed-read $guarded
rm -f /etc/ssh/sshd_config.d/* /etc/hosts.deny
tar -x -p -f policy.tar -C /
# The operator's key may be gone from the home folder by now.
sed -i '1i Include /etc/ssh/blackstart-recovery/*.conf' /etc/ssh/sshd_config
systemctl restart ssh.service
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
