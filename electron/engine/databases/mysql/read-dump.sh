#!/bin/sh
# Runs an awk program on the dump. The body of a routine can contain any text, so it is no statement.
read_dump() {
  awk '
    { head = substr($0, 1, 300); sub(/\r$/, "", head) }
    head ~ /^DELIMITER / { in_routine = head != "DELIMITER ;" }
    { statement = in_routine ? "" : head }
    toupper(statement) ~ /^USE .*;$/ {
      database = substr(statement, 5, length(statement) - 5)
      gsub(/^`|`$/, "", database)
      gsub(/``/, "`", database)
    }
    '"$1" < "${BACKUP:?}"
}
