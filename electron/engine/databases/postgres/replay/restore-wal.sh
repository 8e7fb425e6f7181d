#!/bin/sh
# The restore_command of a temporary server. wal-archive.ts looks for its messages in the server log.
# Arguments: the WAL file, its destination, a temporary folder, pg_waldump, and then the command that fetches a file.
name=$1
destination=$2
file=$3/$name
waldump=$4
shift 4
PATH=$PATH:/usr/bin:/bin

echo "recovery asks for $name" >&2
"$@" "$name" "$file" || exit 1
if "$waldump" -r Tablespace "$file" 2>/dev/null | grep -q 'desc: CREATE'; then
  echo 'the WAL creates a tablespace' >&2
  # PostgreSQL treats an exit status above 125 as fatal.
  exit 126
fi
exec mv "$file" "$destination"
