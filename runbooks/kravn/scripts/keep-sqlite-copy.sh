# Usage: bash keep-sqlite-copy.sh COPY BACKUP
# Renames an existing SQLite database and its journal to the first unused name COPY.~N~.
set -euo pipefail
if [[ $1 -ef $2 ]]; then
  echo "sqlite_copy is the backup itself. Set it to another path." >&2
  exit 1
fi
number=1
while [[ -e $1.~$number~ ]]; do number=$((number + 1)); done
for ending in -wal -shm -journal ''; do
  if [[ -e $1$ending ]]; then mv -v -- "$1$ending" "$1.~$number~$ending"; fi
done
