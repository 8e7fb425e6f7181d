# update-repository.sh OBJECT_STORE REPOSITORY
set -euo pipefail
aws s3 ls "${1%/}/archive/" # With a wrong address, sync would report success.
mkdir -p -- "$2"
kept=$(mktemp -d -- "${2%/}.before-$(date -u +%FT%H%MZ)-XXX")
cp -al -- "$2/." "$kept" 2>/dev/null || cp -r --remove-destination -- "$2/." "$kept"
echo "Kept a copy in $kept"
aws s3 sync --exact-timestamps --no-progress "$1" "$2"
