#!/bin/bash
# shellcheck disable=SC2016 # The dollar signs are for awk.
# Verifies a MariaDB or MySQL dump, and writes it so that it only affects the target. See ManualStaging.
# It follows read-dump.sh.

# A dump ends with a footer. Without comments, it ends by restoring the settings that it saved at its start.
read_dump '
  statement ~ /^-- ((MySQL|MariaDB) dump [0-9]|Adminer.* dump$)/ { unfinished++; has_marker = has_footer = 1 }
  statement ~ /^-- (Dump completed|[0-9-]+ [0-9]+:[0-9]+:[0-9])/ && unfinished { unfinished-- }
  statement ~ /^\/\*/ && match(statement, /@OLD_[A-Z_]+/) {
    is_saved[substr(statement, RSTART, RLENGTH)] = statement ~ /SET @OLD_/
    has_marker = 1
  }
  statement ~ /^(CREATE TABLE|INSERT|REPLACE) / && database !~ /^(mysql|sys)$/ && !seen[database]++ { print database }
  head != "" { ends_inside = head !~ /^--/ && substr(" " $0, length) !~ /[;\/][ \r]?$/ }
  END {
    if (!has_footer) for (name in is_saved) unfinished += is_saved[name]
    if (!has_marker) printf "" > "unmarked"
    exit unfinished || ends_inside || in_routine
  }' > databases || fail 'The dump is truncated.'
[ -s databases ] || fail 'The dump is truncated, or has no tables.'
[ ! -e unmarked ] || echo 'Warning: this kind of dump has no end marker. Check that the last tables are complete.' >&2

if [ "${ALL_DATABASES:?}" = true ]; then
  ! grep -qx '' databases || fail 'The dump does not create its own databases.'
  ln -s "$BACKUP" data
  # A view on another view can only be created if the definer of that view exists.
  read_dump '
    head ~ /^(\/\*|CREATE )/ && match(head, /DEFINER=`[^`]+`@`[^`]+`/) && database !~ /^(mysql|sys)$/ {
      account = substr(head, RSTART + 8, RLENGTH - 8)
      name = database
      gsub(/`/, "``", name)
      if (seen[account, name]++) next
      print "CREATE USER IF NOT EXISTS " account " ACCOUNT LOCK;"
      print "GRANT SELECT, INSERT, UPDATE, DELETE, EXECUTE, TRIGGER ON `" name "`.* TO " account ";"
    }' > roles.sql
else
  selected=$(select_database)
  # The dump is loaded twice, and a server only accepts a GTID state once.
  SELECTED=$selected read_dump '
    toupper(statement) ~ /^(USE .*;$|(\/\*![0-9]+ )?(CREATE|DROP) DATABASE )/ { next }
    statement ~ /^(SET (@@GLOBAL\.GTID_PURGED|GLOBAL gtid_slave_pos)|CHANGE (MASTER|REPLICATION))/ { is_skipped = 1 }
    is_skipped { is_skipped = $0 !~ /;\r?$/; next }
    statement ~ /^ALTER DATABASE `/ { sub(/`.*` /, "") }
    database == "" || database == ENVIRON["SELECTED"]' > data
  : > roles.sql
fi

echo "SELECT 'All tables are counted.';" > counts.sql
fact form sql
fact databases "$(paste -sd ' ' databases)"
if [ -n "${OWNER-}" ]; then
  fact owners place
else
  fact owners present
fi
