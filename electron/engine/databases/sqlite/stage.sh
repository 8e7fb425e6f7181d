#!/bin/bash
# Verifies an SQLite file or SQL dump, and writes the database as one file. See ManualStaging.
ask() {
  sqlite3 -init /dev/null -batch -bail data "$@"
}

load_dump() {
  # A dump writes its virtual tables into the schema, which the defensive mode forbids.
  options=(-cmd '.dbconfig defensive off' -cmd '.dbconfig dqs_ddl on')
  if sqlite3 -init /dev/null -safe :memory: .quit 2> /dev/null; then
    options+=(-safe)
  else
    echo 'Warning: sqlite3 before 3.37 cannot keep a dump from running programs.' >&2
  fi
  # The last statement fails if the dump has left its transaction open.
  printf '\nBEGIN;\n' | cat "$BACKUP" - | ask "${options[@]}" > /dev/null
}

if [ "$(head -c 15 "${BACKUP:?}" | tr -d '\0')" = 'SQLite format 3' ]; then
  for ending in '' -wal -journal; do
    [ ! -e "$BACKUP$ending" ] || cat "$BACKUP$ending" > "data$ending"
  done
  # SQLite reads the missing end of the last page as zeros.
  page_size=$(ask 'PRAGMA page_size') || fail 'The database is truncated or corrupt.'
  [ $(($(wc -c < "$BACKUP") % page_size)) = 0 ] || fail 'The database is truncated.'
  ask 'PRAGMA wal_checkpoint(TRUNCATE)' > /dev/null || fail 'The database is truncated or corrupt.'
else
  load_dump || fail 'The dump is truncated or corrupt, or has a command that is not allowed.'
fi

result=$(ask 'PRAGMA quick_check' 2> errors) || true
if [ -z "$result" ] && grep -qE '(no such|unknown) (collation|function|module|tokenizer)' errors; then
  # SQLite refuses a truncated file before it reads the schema.
  echo "Warning: the database is complete, but its integrity check needs the application's own SQLite extensions." >&2
elif [ "$result" != ok ]; then
  fail 'The database is truncated or corrupt.'
fi
[ "$(ask 'SELECT count(*) FROM sqlite_master')" -gt 0 ] || fail 'The backup is truncated, or has no tables.'
fact staged_sha256 "$(sha256sum < data | cut -c 1-64)"
