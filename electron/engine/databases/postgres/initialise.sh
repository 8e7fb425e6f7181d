#!/bin/sh
# Creates an empty data directory, whose configuration is in /etc. Arguments: FOLDER PRODUCT MAJOR_VERSION
# The marker shows an interrupted attempt. Somebody may have put data into the folder since, so its content is kept.
marker=$1.blackstart-stage
if [ -e "$marker" ] && [ -n "$(ls -A "$1" 2>/dev/null)" ]; then
  kept=$1.blackstart-before_$(date -u +%Y%m%d_%H%M%S)
  mkdir -m 700 "$kept"
  find "$1/" -mindepth 1 -maxdepth 1 -exec mv -t "$kept" {} +
fi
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
