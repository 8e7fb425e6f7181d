#!/bin/bash
# Verifies an SQLite file or SQL dump, and writes the database as one file. See ManualStaging.
ask() {
  sqlite3 -init /dev/null -batch -bail data "$@"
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
  # The last statement fails if the dump has left its transaction open.
  printf '\nBEGIN;\n' | cat "$BACKUP" - | ask > /dev/null || fail 'The dump is truncated or corrupt.'
fi

[ "$(ask 'PRAGMA quick_check')" = ok ] || fail 'The database is truncated or corrupt.'
[ "$(ask 'SELECT count(*) FROM sqlite_master')" -gt 0 ] || fail 'The backup is truncated, or has no tables.'
fact staged_sha256 "$(sha256sum < data | cut -c 1-64)"
