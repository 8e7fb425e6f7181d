#!/bin/sh
# Creates an empty data directory, whose configuration is in /etc. Arguments: FOLDER PRODUCT MAJOR_VERSION
# The marker shows that what is in the folder is from an interrupted attempt.
marker=$1.blackstart-stage
[ ! -e "$marker" ] || find "$1" -mindepth 1 -delete
# In a restored directory, this file would override the setting that keeps the server from writing into the old backups.
[ ! -f "$1/postgresql.auto.conf" ] || sed -i '/^ *archive_mode[ =]/d' "$1/postgresql.auto.conf"
[ ! -e "$1/PG_VERSION" ] || exit 0
install -d -o postgres -g postgres -m 700 "$1"
[ -n "$(ls -A "$1")" ] || : >"$marker"
cd / || exit
locale=$(sed -n 's/^LANG="\{0,1\}\([^"]*UTF-8\).*/\1/p' /etc/default/locale 2>/dev/null | head -n 1)
runuser -u postgres -- "/usr/lib/postgresql/$3/bin/initdb" --encoding=UTF8 --locale="${locale:-C.UTF-8}" \
  --auth-local=peer --auth-host=md5 "$1"
rm -f "$marker"
