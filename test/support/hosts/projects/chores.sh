#!/bin/bash
# Sets up one job of each kind. The crontabs name 30 February, so that they never run by themselves.
useradd --create-home --uid 1507 clerk
mkdir -p /opt/chores/lib /etc/ledger /srv/ledger /var/backups/ledger /opt/tally /etc/cron.monthly /mnt/archive
echo 'Pier 9 owes 120' >/srv/ledger/accounts.txt
install -m 777 /dev/null /srv/ledger/ledger.db
echo 'nas.invalid:/archive /mnt/archive nfs noauto 0 0' >>/etc/fstab
(
  umask 077
  echo walrus-granite-5521 >/etc/ledger/password
)
cat >/opt/chores/lib/settings <<'END'
BASE=/etc/ledger
export RESTIC_REPOSITORY="${REPO:-/var/lib/ledger-repository}" RESTIC_PASSWORD_FILE="$BASE/password"
END
cat >/opt/chores/save.sh <<'END'
#!/usr/bin/env bash
set -eu
HERE="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$HERE/lib/settings"
OUT=/var/backups/ledger
sqlite3 /srv/ledger/ledger.db .tables || true
sqlite3 :memory: <"$HERE/export.sql" >"$OUT/export.sql" 2>"$OUT/errors.txt"
date >"$OUT/$(date +%F).txt"
[ -e "$RESTIC_REPOSITORY/config" ] || restic init
nice restic backup "$OUT"
restic forget --keep-last 3
END
echo 'SELECT 41;' >/opt/chores/export.sql
mkdir /var/lib/ledger-repository
touch /var/lib/ledger-repository/config /var/backups/ledger/{export.sql,errors.txt}
echo '15 2 30 2 * root flock -n /run/save.lock /opt/chores/save.sh >/var/log/save.log 2>&1' >/etc/cron.d/save
echo '* * * * * root false' >/etc/cron.d/save.disabled
echo '0 4 30 2 * root tar -czf /mnt/archive/ledger.tgz /srv/ledger/accounts.txt' >>/etc/crontab

cat >/opt/tally/tally.pl <<'END'
#!/usr/bin/perl
use lib '/opt/tally';
use Sum;
END
echo 'package Sum; 1;' >/opt/tally/Sum.pm
echo 'yesterday,7' >/opt/tally/result.csv
{
  cat /bin/true
  head -c 1100000 /dev/zero
} >/usr/local/bin/remind
crontab -u clerk - <<'END'
MAILTO=""
0 6 30 2 * cd /opt/tally && perl tally.pl
API_TOKEN=heron-copper-8840
0 7 30 2 * remind --day "$(date +\%F)"
END

printf '#!/bin/sh\nfind /var/backups/ledger -mtime +30 -delete\n' >/etc/cron.monthly/tidy
printf '#!/bin/sh\necho stamped\n' >/usr/local/bin/stamp
echo 'COLOUR=blue' >/etc/default/stamp
printf '[Service]\nType=oneshot\nUser=clerk\nEnvironmentFile=/etc/default/stamp\nExecStart=/usr/local/bin/stamp\n' \
  >/etc/systemd/system/stamp.service
printf '[Timer]\nOnCalendar=*-*-* 05:30:00\n[Install]\nWantedBy=timers.target\n' >/etc/systemd/system/stamp.timer
chmod +x /opt/chores/save.sh /usr/local/bin/{remind,stamp} /etc/cron.monthly/tidy
systemctl enable --now stamp.timer
