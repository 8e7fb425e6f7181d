#!/bin/sh
# Lists the tables of the file $1. A host rarely has sqlite3, and opening the database could write to it, so this searches
# for the rows of the schema, in which the type "table" is followed by the name, twice, and the statement.
for file in "$1" "$1-wal"; do
  [ ! -f "$file" ] || head -c 268435456 "$file"
done |
  tr -c '[:alnum:]_' '\n' |
  grep table |
  sed -n 's/^.\{0,3\}table\([[:alnum:]_]\{1,64\}\)\1\(.\{1,3\}CREATE\)\{0,1\}$/\1/p' |
  sort -u |
  sed /^sqlite_/d
