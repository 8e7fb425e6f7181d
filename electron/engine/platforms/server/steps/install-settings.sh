#!/bin/sh
# Moves the staged settings into place, and applies them. It follows functions.sh and login-guard.sh.
# shellcheck disable=SC2154
cd "$settings" || exit
# shellcheck disable=SC2016 # The inner shell expands them.
[ ! -d plan/content ] || find plan/content -type f -exec sh -ec 'for file; do cat "$file" >"root${file#plan/content}"; done' sh {} +
sed 's/^/root/' plan/merged | xargs rm -f
hold_cron_files "$settings"

# Adds the target's own records to a staged file. Of two with one key, the first counts.
# Arguments: PATH KEY SEPARATOR, and then the prefixes of the two files
combine() {
  [ -f "$1" ] && [ -f "root$1" ] || return 0
  perl -e '
    my ($key, $separator) = splice @ARGV, 0, 2;
    $/ = $separator eq "line" ? "\n" : "";
    while (<>) {
      s/\n*\z/$separator eq "line" ? "\n" : "\n\n"/e;
      print unless /$key/ && $seen{$&}++;
    }' "$2" "$3" "$4$1" "$5$1" >combined
  cat combined >"root$1"
}

for file in /etc/hosts /var/lib/dpkg/arch /var/lib/dpkg/triggers/*; do
  combine "$file" '.*' line root ''
done
for file in /var/lib/dpkg/statoverride /var/lib/ucf/hashfile /var/lib/ucf/registry; do
  combine "$file" '/.*' line root ''
done
# The target's answers name its own boot disk.
for file in /var/cache/debconf/*.dat /var/lib/apt/extended_states; do
  combine "$file" '.*(\nArchitecture.*)?' paragraph '' root
done

[ ! -s plan/operator ] || guard_login

# What production has deleted or disabled must not stay in effect.
while IFS= read -r path; do
  set_aside "$path"
done <plan/deleted
for link in /etc/systemd/system/*.wants/*; do
  ! grep -qxF -- "${link##*/}" plan/disabled || systemctl disable --quiet --now -- "${link##*/}" || true
done
for path in /etc/*/*-enabled/* /etc/ssh/sshd_config.d/*; do
  if grep -qxF -- "${path%/*}" plan/folders && ! exists "root$path" && ! dpkg-query -S "$path" >/dev/null 2>&1; then
    set_aside "$path"
  fi
done

[ ! -e /run/blackstart-sandbox ] || sh /run/blackstart-sandbox
# Until here, the firewall is the target's own, which an undo must leave on.
cp plan/firewalls "$state/firewalls"
move_tree "$settings" /

while read -r owner mode path; do
  exists "$path" || install -D -o "${owner%:*}" -g "${owner#*:}" -m "$mode" /dev/null "$path"
done <plan/logs
ldconfig
systemctl daemon-reexec
# The comparison reports whatever of this fails, as it does in a container or with another kernel.
{
  hostname -F /etc/hostname || true
  systemctl try-reload-or-restart dbus.service || true
  systemd-tmpfiles --create || true
  /lib/systemd/systemd-modules-load || true
  /lib/systemd/systemd-sysctl || true
} >/dev/null 2>&1

[ ! -s plan/operator ] || apply_ssh_policy
# The firewall comes last, because it may cut this connection.
: >"$state/installed"
while IFS= read -r unit; do
  rm -f "/etc/systemd/system/$unit.d/blackstart-paused.conf"
  systemctl daemon-reload
  systemctl restart -- "$unit" || echo "failed $unit"
done <plan/firewalls
cd /
rm -rf "$settings"
