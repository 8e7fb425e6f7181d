# Usage: bash check-mysql-dump.sh DUMP
# Succeeds if the mysqldump file is complete and contains one database.
set -euo pipefail
export LC_ALL=C
if [[ $(tail -n 1 -- "$1") != *'Dump completed'* ]]; then
  echo "The dump is truncated. Select an older backup." >&2
  exit 1
fi
databases=$({ grep -ai '^USE ' -- "$1" || true; } | sort -u | wc -l)
if ((databases > 1)); then
  echo "The dump contains several databases. Select a dump of Kravn's database only." >&2
  exit 1
fi
