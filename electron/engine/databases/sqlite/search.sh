#!/bin/sh
# Searches the database file $1. Without Python's SQLite, it searches the bytes, which name no table.
# shellcheck disable=SC2016 # The backticks quote a name in SQL.
if python3 -B -c 'import sqlite3' 2>/dev/null; then
  exec python3 -B -c '
import json, re, sqlite3, sys, urllib.parse
pattern = re.compile(sys.argv[2].encode())
db = sqlite3.connect("file:" + urllib.parse.quote(sys.argv[1]) + "?mode=ro", uri=True)
tables = db.execute("select name from sqlite_master where type = ? and rootpage > 0", ["table"]).fetchall()
db.text_factory = bytes
for (table,) in tables:
    rows = db.execute("select * from `" + table.replace("`", "``") + "`")
    found = set()
    for row in rows:
        for column, value in zip(rows.description, row):
            if column[0] not in found and isinstance(value, bytes) and pattern.search(value):
                found.add(column[0])
                print(json.dumps(["", table, column[0]]))
print("done")' "$1" "$2" 2>/dev/null
fi
path=$1
shift 2
for file in "$path" "$path-wal"; do
  [ -e "$file" ] || continue
  grep -aqF -e "$(printf '%s\n' "$@")" "$file"
  case $? in
    0) echo '["", "", ""]' ;;
    1) ;;
    *) echo cut ;;
  esac
done
echo 'done'
